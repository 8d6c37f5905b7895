// The data of the run, and functions that read it at a point in time.

const GRAPH = RUN.graph;
const NAMED = GRAPH ? GRAPH.named : [];
const REQUESTS = GRAPH ? GRAPH.requests : RUN.holders.map((held) => ({ name: held.request, kind: "" }));

const TRAFFIC = RUN.traffic;
const BIDS = TRAFFIC && { ...TRAFFIC.bids, at: summed(TRAFFIC.bids.at) };
const MESSAGES = TRAFFIC && TRAFFIC.messages && { ...TRAFFIC.messages, at: summed(TRAFFIC.messages.at) };
const STATES = TRAFFIC && TRAFFIC.states && { ...TRAFFIC.states, at: summed(TRAFFIC.states.at) };
const STATUSES = TRAFFIC && TRAFFIC.statuses && { up: [], ...TRAFFIC.statuses, at: summed(TRAFFIC.statuses.at) };
/** The nodes whose events were recorded; null if all were. */
const RECORDED = SUMMARY.event_nodes ?? null;

/** Holders over time, for each request node: times, and holders from then on (positions among the named nodes, or null). Without
 * samples only the final holder is known. */
const HOLDERS = REQUESTS.map((request, position) => {
  const held = RUN.holders[position];
  if (!held) return endOnly(request.name);
  const { changes, between } = held;
  return {
    at: changes.map(([at]) => at),
    who: changes.map(([, who]) => (typeof who === "number" ? who : null)),
    name: changes.map(([, who]) => (typeof who === "number" ? NAMED[who][0] : who)),
    between,
  };
});

function endOnly(request) {
  const found = RUN.stitching.find(([name, holder]) => name === request && holder !== null);
  if (!found) return { at: [], who: [], name: [], between: 0 };
  const holder = NAMED.findIndex(([name]) => name === found[1]);
  return { at: [AXIS.end], who: [holder < 0 ? null : holder], name: [found[1]], between: 0 };
}

/** The stretches of time in which holders changed that a live page has not heard of. */
const GAPS = [];
const isInGap = (time) => GAPS.some(([from, to]) => from < time && time < to);

/** The times of all reassignments, in order, each once. */
const REASSIGNMENTS = [...new Set(RUN.time_series ? HOLDERS.flatMap((held) => held.at) : [])].sort((a, b) => a - b);
/** Times to step through: reassignments, bids, starts and stops. */
const MOMENTS = [...new Set([0, ...REASSIGNMENTS, ...(BIDS ? BIDS.at : []), ...(STATUSES ? STATUSES.at : []), AXIS.end])].sort((a, b) => a - b);

/** The holder of a request node at a time, as a position among the named nodes; null if there is none. */
function holderAt(request, time) {
  const index = upTo(HOLDERS[request].at, time) - 1;
  return index < 0 ? null : HOLDERS[request].who[index];
}

function holderName(request, time) {
  const index = upTo(HOLDERS[request].at, time) - 1;
  return index < 0 ? null : HOLDERS[request].name[index];
}

const placeOf = (holder) => NAMED[holder][1];

/** Request node → holder in the reported stitching. If the container has several components, it is that of the best one,
 * while the replay shows the view of most nodes. */
const HEADLINE = new Map(RUN.stitching);
/** Request nodes whose final holder in the view of most nodes is another. */
const DIVERGENT = [...REQUESTS.keys()].filter((request) => HEADLINE.has(REQUESTS[request].name) && headlineName(request) !== holderName(request, AXIS.end));

/** The holder of a request node in the reported stitching; null if there is none. */
function headlineName(request) {
  return HEADLINE.get(REQUESTS[request].name) ?? null;
}

/** The same as a position among the named nodes. */
function headlineHolder(request) {
  const name = headlineName(request), holder = NAMED.findIndex(([other]) => other === name);
  return holder < 0 ? null : holder;
}

/** Explains the reported stitching. */
const HEADLINE_TEXT = SUMMARY.components > 1 ? `that of the best of the ${trimmed(SUMMARY.components)} components` : "the view that most nodes hold as a whole";
/** The request nodes for which both holders are shown. */
const divergentAt = (time) => (time >= AXIS.end ? DIVERGENT : []);

/** sampleText for bids. */
const bidSampleText = () => sampleText(BIDS.at.length, BIDS.total, "bid", "each bidder's highest and a random sample");

/** "10 of 40 messages included, an even sample", or how else they were chosen; empty if all are. */
function sampleText(kept, total, what, chosen = "an even sample") {
  if (kept >= total) return "";
  return kept === 0 ? `none of ${counted(total, what)} included` : `${trimmed(kept)} of ${counted(total, what)} included, ${chosen}`;
}

/** Crashes, returns and broken links, in time order. */
const DISTURBANCES = SUMMARY.disturbances ?? [];
/** Disturbances in which something is lost, and those in which it returns. */
const LOSSES = ["crashes", "leaves", "fail"], RETURNS = ["starts", "continues", "work"];
/** What is gone for a while, for the band. */
const OUTAGES = DISTURBANCES.flatMap(({ at_ms: at, what, node, links, until_ms: mended }, position) => {
  if (!LOSSES.includes(what)) return [];
  const back = node ? DISTURBANCES.slice(position + 1).find((later) => later.node === node && RETURNS.includes(later.what))?.at_ms : mended;
  return [{ at: at * 1e3, until: back === undefined ? null : back * 1e3, what: node ? `${node} ${what}` : `${counted(links, "link")} ${links === 1 ? "fails" : "fail"}` }];
});

/** The spans of time, in microseconds, in which a node's bid stands: not while the node is down, nor later if it lost its memory. When the problem changes, all bid anew. */
function standingSpans(node, from, to) {
  const spans = [[from, to]];
  let isStanding = true;
  for (const { at_ms, what, node: other } of DISTURBANCES) {
    const at = at_ms * 1e3;
    // The times of bids are cut to whole microseconds.
    if (at < from + 1 || at >= to) continue;
    // Nodes that are cut off do not hear of the change.
    if (what === "problem" && SUMMARY.components <= 1 && !OUTAGES.some((gone) => gone.at <= at && at < (gone.until ?? Infinity))) return spans.map(([start, end]) => [start, Math.min(end, at)]);
    if (other !== node) continue;
    if (LOSSES.includes(what) && isStanding) [spans[spans.length - 1][1], isStanding] = [at, false];
    else if (what === "continues" && !isStanding) isStanding = spans.push([at, to]) > 0;
  }
  return spans;
}
