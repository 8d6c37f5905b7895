// The data of the run, and functions that read it at a point in time.

import { countUpTo, prefixSums } from "huddle/basics.js";
import { AXIS } from "huddle/charts.js";
import { counted, formatNumber } from "huddle/format.js";
import { RUN, SUMMARY } from "huddle/run.js";

export const GRAPH = RUN.graph;
export const NAMED = GRAPH ? GRAPH.named : [];

export const REQUESTS = GRAPH
  ? GRAPH.requests
  : RUN.holders.map((held) => ({ name: held.request, kind: "" }));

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

/**
 * Request node → holder in the reported stitching. If the container has several
 * components, it is that of the best one, while the replay shows the view of
 * most nodes.
 */
export const HEADLINE = new Map(RUN.stitching);

/**
 * Holders over time, for each request node: times, and holders from then on
 * (positions among the named nodes, or null). Without samples only the final
 * holder is known.
 */
export const HOLDERS = REQUESTS.map((request, position) => {
  const held = RUN.holders[position];
  if (!held) {
    return endOnly(request.name);
  }
  const { changes, between } = held;
  return {
    at: changes.map(([at]) => at),
    who: changes.map(([, who]) => (typeof who === "number" ? who : null)),
    name: changes.map(([, who]) =>
      typeof who === "number" ? NAMED[who].name : who,
    ),
    between,
  };
});

function endOnly(request) {
  const final = HEADLINE.get(request) ?? null;
  if (final === null) {
    return { at: [], who: [], name: [], between: 0 };
  }
  const holder = NAMED.findIndex(({ name }) => name === final);
  return {
    at: [AXIS.end],
    who: [holder < 0 ? null : holder],
    name: [final],
    between: 0,
  };
}

/**
 * The stretches of time in which holders changed that a live page has not heard
 * of.
 */
export const GAPS = [];

export const isInGap = (time) =>
  GAPS.some(({ from, to }) => from < time && time < to);

/** The times of all reassignments, in order, each once. */
export const REASSIGNMENTS = [
  ...new Set(RUN.time_series ? HOLDERS.flatMap((held) => held.at) : []),
].sort((a, b) => a - b);

/** Times to step through: reassignments, bids, starts and stops. */
export const MOMENTS = [
  ...new Set([
    0,
    ...REASSIGNMENTS,
    ...(BIDS ? BIDS.at : []),
    ...(STATUSES ? STATUSES.at : []),
    AXIS.end,
  ]),
].sort((a, b) => a - b);

/**
 * The holder of a request node at a time, as a position among the named nodes;
 * null if there is none.
 */
export function holderAt(request, time) {
  const index = countUpTo(HOLDERS[request].at, time) - 1;
  return index < 0 ? null : HOLDERS[request].who[index];
}

export function holderName(request, time) {
  const index = countUpTo(HOLDERS[request].at, time) - 1;
  return index < 0 ? null : HOLDERS[request].name[index];
}

export const placeOf = (holder) => NAMED[holder].place;

/** Request nodes whose final holder in the view of most nodes is another. */
export const DIVERGENT = [...REQUESTS.keys()].filter(
  (request) =>
    HEADLINE.has(REQUESTS[request].name) &&
    headlineName(request) !== holderName(request, AXIS.end),
);

/**
 * The holder of a request node in the reported stitching; null if there is
 * none.
 */
export function headlineName(request) {
  return HEADLINE.get(REQUESTS[request].name) ?? null;
}

/** The same as a position among the named nodes. */
export function headlineHolder(request) {
  const name = headlineName(request);
  const holder = NAMED.findIndex((node) => node.name === name);
  return holder < 0 ? null : holder;
}

/** Explains the reported stitching. */
export const HEADLINE_TEXT =
  SUMMARY.components > 1
    ? `that of the best of the ${formatNumber(SUMMARY.components)} components`
    : "the view that most nodes hold as a whole";

/** The request nodes for which both holders are shown. */
export const divergentAt = (time) => (time >= AXIS.end ? DIVERGENT : []);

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
  ({ at_ms: at, what, node, links, until_ms: restored }, position) => {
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
          : `${counted(links, "link")} ${links === 1 ? "fails" : "fail"}`,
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
