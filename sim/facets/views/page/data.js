// The data of the run, and functions that read it at a point in time.

import { countUpTo, prefixSums } from "huddle/basics.js";
import { AXIS } from "huddle/charts.js";
import { counted, formatNumber } from "huddle/format.js";
import { RUN, SUMMARY } from "huddle/run.js";

export const GRAPH = RUN.graph;
export const NAMED = GRAPH ? GRAPH.named : [];

export const REQUESTS = GRAPH
  ? GRAPH.requests
  : (RUN.history?.holders ?? []).map((held) => ({
      name: held.request,
      kind: "",
    }));

export const TRAFFIC = RUN.traffic;

export const BIDS = TRAFFIC && {
  ...TRAFFIC.bids,
  at: prefixSums(TRAFFIC.bids.at),
};

export const MESSAGES = TRAFFIC &&
  TRAFFIC.messages && {
    ...TRAFFIC.messages,
    at: prefixSums(TRAFFIC.messages.at),
  };

export const STATES = TRAFFIC &&
  TRAFFIC.states && { ...TRAFFIC.states, at: prefixSums(TRAFFIC.states.at) };

export const STATUSES = TRAFFIC &&
  TRAFFIC.statuses && {
    up: [],
    ...TRAFFIC.statuses,
    at: prefixSums(TRAFFIC.statuses.at),
  };

/** The nodes whose events were recorded; null if all were. */
export const RECORDED = SUMMARY.event_nodes ?? null;

/** Curves, holders and views over time; null if they were not recorded. */
export let HISTORY;

/**
 * Holders over time, for each request node: times, and holders from then on
 * (names, and positions among the named nodes, or null).
 */
export let HOLDERS;

/** The times at which any request node is reassigned, in order, each once. */
export let REASSIGNMENTS;

/** Times to step through: changes of views, bids, starts and stops. */
export let MOMENTS;

const sortedOnce = (times) => [...new Set(times)].sort((a, b) => a - b);

/** The positions of the named nodes by their names. */
const NAMED_INDEX = new Map(NAMED.map(({ name }, index) => [name, index]));

/** The position of a node among the named ones, to which it may be added. */
function named(name, place) {
  if (!NAMED_INDEX.has(name) && place !== null) {
    NAMED_INDEX.set(name, NAMED.push({ name, place }) - 1);
  }
  return NAMED_INDEX.get(name) ?? null;
}

/** The position of a node among the named ones; null if it is not named. */
export const namedIndex = (name) => NAMED_INDEX.get(name) ?? null;

/** Without samples, no leading view is known. */
const NEVER_HELD = {
  at: [],
  name: [],
  place: [],
  reassignments: { at: [], count: [] },
  between: 0,
};

/** Takes over a history: once for a report, again and again for a live run. */
export function setHistory(history) {
  HISTORY = history;
  HOLDERS = REQUESTS.map((_, position) => {
    const held = history?.holders[position] ?? NEVER_HELD;
    const who = held.name.map((name, index) => named(name, held.place[index]));
    return { ...held, who };
  });
  REASSIGNMENTS = sortedOnce(
    HOLDERS.flatMap(({ reassignments: { at, count } }) =>
      at.filter((_, index) => count[index] > 0),
    ),
  );
  MOMENTS = sortedOnce([
    0,
    ...(history?.series.at ?? []),
    ...(BIDS ? BIDS.at : []),
    ...(STATUSES ? STATUSES.at : []),
    AXIS.end,
  ]);
}

setHistory(RUN.history);

/** How often a request node has been reassigned up to a time. */
export function reassignmentsUpTo(request, time) {
  const { at, count } = HOLDERS[request].reassignments;
  return count[countUpTo(at, time) - 1] ?? 0;
}

/** The holder of a request node in the leading view; null if there is none. */
export function holderName(request, time) {
  const index = countUpTo(HOLDERS[request].at, time) - 1;
  return index < 0 ? null : HOLDERS[request].name[index];
}

export const placeOf = (holder) => NAMED[holder].place;

export const bidSampleText = () =>
  sampleText(
    BIDS.at.length,
    BIDS.total,
    "bid",
    "each bidder's highest and a random sample",
  );

/**
 * "10 of 40 messages included, an even sample", or how else they were chosen;
 * empty if all are.
 */
export function sampleText(kept, total, what, chosen = "an even sample") {
  if (kept >= total) {
    return "";
  }
  return kept === 0
    ? `none of ${counted(total, what)} included`
    : `${formatNumber(kept)} of ${counted(total, what)} included, ${chosen}`;
}

/** Crashes, recoveries and link failures, in time order. */
export const DISRUPTIONS = SUMMARY.disturbances ?? [];

/** Disruptions in which something fails, and those in which it recovers. */
const FAILURES = ["crashes", "leaves", "fail"];
export const RECOVERIES = ["starts", "continues", "work"];

/** What is gone for a while, for the band. */
export const OUTAGES = DISRUPTIONS.flatMap(
  (
    { at_ms: at, what, node, links, partition, until_ms: restored },
    position,
  ) => {
    if (!FAILURES.includes(what)) {
      return [];
    }
    const back = node
      ? DISRUPTIONS.slice(position + 1).find(
          (later) => later.node === node && RECOVERIES.includes(later.what),
        )?.at_ms
      : restored;
    return [
      {
        at: at * 1e3,
        until: back === undefined ? null : back * 1e3,
        what: node
          ? `${node} ${what}`
          : (partition ??
            `${counted(links, "link")} ${links === 1 ? "fails" : "fail"}`),
      },
    ];
  },
);

/**
 * The spans of time, in microseconds, in which a node's bid stands: not while
 * the node is down, nor later if it lost its memory. When the problem changes,
 * all bid anew.
 */
export function standingSpans(node, from, to) {
  const spans = [{ from, to }];
  let isStanding = true;
  for (const { at_ms, what, node: other } of DISRUPTIONS) {
    const at = at_ms * 1e3;
    // The times of bids are cut to whole microseconds.
    if (at < from + 1 || at >= to) {
      continue;
    }
    // Nodes that are cut off do not hear of the change.
    if (
      what === "problem" &&
      SUMMARY.components <= 1 &&
      !OUTAGES.some((gone) => gone.at <= at && at < (gone.until ?? Infinity))
    ) {
      return spans.map((span) => ({
        from: span.from,
        to: Math.min(span.to, at),
      }));
    }
    if (other !== node) {
      continue;
    }
    if (FAILURES.includes(what) && isStanding) {
      spans.at(-1).to = at;
      isStanding = false;
    } else if (what === "continues" && !isStanding) {
      spans.push({ from: at, to });
      isStanding = true;
    }
  }
  return spans;
}
