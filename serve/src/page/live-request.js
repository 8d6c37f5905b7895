// Starts the live page of a request.

import { GAPS, HOLDERS, NAMED, REASSIGNMENTS, isInGap } from "huddle/data.js";
import { beginLive } from "huddle/live.js";
import { REQUEST_VIEWER } from "huddle/request.js";
import { RUN } from "huddle/run.js";

/** How many reassignments the server had counted at its last message. */
let knownReassignments = 0;

/** The state of a request: samples, and who holds what. */
function updateRequest({ phase, now, trail, reassignments }, since) {
  // A long trail is thinned, so it may lack the present. The next message cuts
  // this point off again.
  const { time_series: series } = RUN;
  const present = ["running", "paused"].includes(phase)
    ? [{ ...now, messages: now.sent }]
    : [];
  const points = [...trail.points, ...present];
  for (const name of [
    "at",
    "agreement",
    "welfare",
    "messages",
    "in_flight",
    "stitched",
  ]) {
    series[name].length = trail.from;
    series[name].push(...points.map((point) => point[name]));
  }
  const change = (at, request, name) => {
    const held = HOLDERS[request];
    const last = held?.at.length - 1;
    if (!held || (held.name[last] ?? null) === name || at < held.at[last]) {
      return;
    }
    const holder = NAMED.findIndex((node) => node.name === name);
    held.at.push(at);
    held.name.push(name);
    held.who.push(holder < 0 ? null : holder);
    if (REASSIGNMENTS.at(-1) !== at) {
      REASSIGNMENTS.push(at);
    }
  };
  // The server keeps only the last changes. They also tell who held what just
  // before them.
  if (reassignments.total - reassignments.last.length > knownReassignments) {
    const known = reassignments.last[0].at;
    const first = (request) =>
      reassignments.last.find((one) => one.request === request);
    GAPS.push({ from: since, to: known });
    now.holders.forEach((name, request) =>
      change(known, request, first(request) ? first(request).from : name),
    );
  }
  knownReassignments = reassignments.total;
  for (const { at, request, to } of reassignments.last) {
    change(at, request, to);
  }
  now.holders.forEach((name, request) => change(now.at, request, name));
}

beginLive(REQUEST_VIEWER, { update: updateRequest, isMissing: isInGap });
