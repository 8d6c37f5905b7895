// The bids in the inspector: those of a container node, and those on a request
// node. At the end of the run, each that has lost comes with its recorded reason.

import { countUpTo, element } from "huddle/basics.js";
import {
  BIDS,
  GRAPH,
  NAMED,
  RECORDED,
  REQUESTS,
  placeOf,
  standingSpans,
} from "huddle/data.js";
import { foldedTable } from "huddle/folded.js";
import { counted, formatAmount, formatDuration } from "huddle/format.js";
import { entryOf, holdersAt, isOutcomeAt } from "huddle/outcome.js";
import { RUN } from "huddle/run.js";

/**
 * @typedef {object} Bid
 * @property {string} bidder
 * @property {number} request
 * @property {number | null} credits Null for a withdrawal.
 * @property {number} at
 */

/**
 * The positions of the bids on each request node, in time order.
 *
 * @type {number[][]}
 */
export const AUCTIONS = REQUESTS.map(() => []);

/**
 * The same for the bids from each place.
 *
 * @type {number[][]}
 */
const BY_PLACE = (GRAPH?.places ?? []).map(() => []);

for (let bid = 0; bid < (BIDS?.at.length ?? 0); bid++) {
  AUCTIONS[BIDS.request[bid]].push(bid);
  BY_PLACE[placeOf(BIDS.who[bid])].push(bid);
}

/**
 * The bids that stand at a time, the highest first: the latest of each bidder
 * on each request node.
 *
 * @param {number[]} positions
 * @param {number} time
 * @returns {Bid[]}
 */
function standing(positions, time) {
  const timeOf = (/** @type {number} */ bid) => BIDS.at[bid];
  /** @type {Map<string, number>} */
  const latest = new Map();
  for (const bid of positions.slice(0, countUpTo(positions, time, timeOf))) {
    latest.set(`${BIDS.who[bid]} ${BIDS.request[bid]}`, bid);
  }
  const credits = (/** @type {number} */ bid) => BIDS.credits[bid] ?? -Infinity;
  // Of withdrawn bids, the one that stood longest comes first.
  const tieBreak = (/** @type {number} */ a, /** @type {number} */ b) =>
    (BIDS.credits[a] === null && timeOf(b) - timeOf(a)) ||
    BIDS.who[a] - BIDS.who[b];
  return [...latest.values()]
    .sort((a, b) => credits(b) - credits(a) || tieBreak(a, b))
    .map((bid) => ({
      bidder: NAMED[BIDS.who[bid]].name,
      request: BIDS.request[bid],
      credits: BIDS.credits[bid],
      at: BIDS.at[bid],
    }))
    .filter(({ bidder, at }) =>
      standingSpans(bidder, at, Infinity).some(
        ({ from, to }) => from <= time && time < to,
      ),
    );
}

/**
 * @param {Bid} bid
 * @param {number} time
 */
const isHeld = ({ bidder, request }, time) =>
  holdersAt(request, time).includes(bidder);

/**
 * @param {Pick<Bid, "bidder" | "request">} bid
 * @returns {string | undefined}
 */
const recordedReason = ({ bidder, request }) =>
  entryOf(entryOf(RUN.reasons, REQUESTS[request].name), bidder);

/**
 * A row of a table of bids.
 *
 * @param {Bid} bid
 * @param {number} time
 * @param {string} label What the row is called.
 */
function bidRow(bid, time, label) {
  const held = isHeld(bid, time);
  const cell = element("td", label);
  const why = !held && isOutcomeAt(time) && recordedReason(bid);
  if (why) {
    cell.append(element("div", why, "why muted small"));
  }
  // In an auction with prices, the reason begins with the one at which it dropped out.
  const withdrawal =
    why && RUN.prices && !RUN.is_bidding_open ? "out" : "withdrawn";
  return [
    element("td", held ? "●" : "", "mark"),
    cell,
    bid.credits === null ? withdrawal : formatAmount(bid.credits),
    formatDuration(bid.at),
  ];
}

/**
 * Says where the reasons are that a table of bids does not have.
 *
 * @param {Bid[]} bids
 * @param {number} time
 * @returns {string}
 */
function missingReasons(bids, time) {
  const lost = bids.filter((bid) => bid.credits !== null && !isHeld(bid, time));
  if (lost.length === 0) {
    return "";
  }
  if (GRAPH.tasks) {
    return "A bid on a task depends on the rest of the route, so it has no reason of its own.";
  }
  if (!isOutcomeAt(time)) {
    return "Why a bid has lost is shown at the end of the run.";
  }
  const missing = lost.filter((bid) => !recordedReason(bid)).length;
  return missing === 0
    ? ""
    : `The run has recorded no reason for ${counted(missing, "lost bid")}. Try huddle explain.`;
}

/**
 * @param {string} key
 * @param {Bid[]} bids
 * @param {number} time
 * @param {{heading: string, of: (bid: Bid) => string}} label
 * @returns {HTMLElement[]}
 */
function bidTable(key, bids, time, label) {
  if (bids.length === 0) {
    return [
      element("p", isOutcomeAt(time) ? "None." : "None so far.", "muted"),
    ];
  }
  const hasReasons = isOutcomeAt(time) && bids.some(recordedReason);
  const heading = label.heading + (hasReasons ? ", and why it lost" : "");
  const sample =
    BIDS.at.length < BIDS.total
      ? ", of those shown"
      : RECORDED
        ? ", of those recorded"
        : "";
  return [
    foldedTable(key, ["~holds it", heading, "#bid", "#since"], bids, (bid) =>
      bidRow(bid, time, label.of(bid)),
    ),
    element(
      "p",
      `● holder. The latest bids${sample}, the highest first. ${missingReasons(bids, time)}`,
      "muted small",
    ),
  ];
}

/** Why the page has no bids. */
function withoutBids() {
  if (BIDS) {
    return "The events of this run list no bids.";
  }
  return !RUN.isLive
    ? "Bids were not recorded (--record events records them)."
    : RUN.hasEnded
      ? "This page has the views only. Recorded bids are in the report."
      : "This page has the views only. Recorded bids are in the report, once the run is over.";
}

/**
 * What stands in place of bids that the page does not have: the recorded reasons.
 *
 * @param {string} heading
 * @param {any[][]} all Names, each with its reason.
 * @param {number} time
 */
function reasonsAlone(heading, all, time) {
  const rows = isOutcomeAt(time) ? all.filter(([, why]) => why) : [];
  return [
    element("p", withoutBids(), "muted"),
    ...(rows.length > 0
      ? [foldedTable("reasons", [heading, "why not"], rows, (row) => row)]
      : []),
  ];
}

/**
 * The bids on a request node at a time.
 *
 * @param {number} request
 * @param {number} time
 * @returns {HTMLElement[]}
 */
export function inspectBidsOn(request, time) {
  if (!BIDS?.total) {
    const reasons = entryOf(RUN.reasons, REQUESTS[request].name) ?? {};
    return reasonsAlone("node", Object.entries(reasons), time);
  }
  const bids = standing(AUCTIONS[request], time);
  return bidTable("bids on", bids, time, {
    heading: "bidder",
    of: ({ bidder }) => bidder,
  });
}

/**
 * The bids of a container node, or of the nodes of a group, at a time.
 *
 * @param {number} place
 * @param {number} time
 * @returns {HTMLElement[]}
 */
export function inspectBidsOf(place, time) {
  if (!BIDS?.total) {
    const bidder = GRAPH.places[place].name;
    const reasons = [];
    for (const [request, { name }] of REQUESTS.entries()) {
      reasons.push([name, recordedReason({ bidder, request })]);
    }
    return reasonsAlone("request node", reasons, time);
  }
  return bidTable("bids of", standing(BY_PLACE[place], time), time, {
    heading: "bid on",
    of: ({ bidder, request }) =>
      REQUESTS[request].name + (GRAPH.grouped ? `, by ${bidder}` : ""),
  });
}
