// Adds prices and payments to the viewer of a request.

import { build, byId, element } from "huddle/basics.js";
import { GRAPH } from "huddle/data.js";
import { formatAmount } from "huddle/format.js";
import { afterFirstSection } from "huddle/frame.js";
import { isOutcomeAt } from "huddle/outcome.js";
import {
  accounts,
  addPayments,
  auctionsText,
  hasRule,
  inspectAccount,
  inspectPayments,
  paymentFor,
  paymentsText,
} from "huddle/payments.js";
import {
  addPriceCharts,
  biddingAt,
  highlightSelected,
  inspectBidding,
  priceSign,
} from "huddle/prices.js";
import { RUN, SELECTION, SUMMARY, extendViewer } from "huddle/run.js";

/**
 * What is paid for the selected request node. Until the end, there is only the state of the bidding,
 * and under most rules nobody pays that.
 *
 * @param {number} lot
 * @param {number} time
 * @returns {HTMLElement[]}
 */
function inspectLot(lot, time) {
  const bidding = biddingAt(time);
  if (!isOutcomeAt(time) || SUMMARY.partial) {
    const isPaid = SUMMARY.payment_rule === "price" && !SUMMARY.standing_bids;
    const heading = isPaid ? "Its price" : "The bidding so far";
    return bidding ? [element("h3", heading), element("p", bidding.text)] : [];
  }
  if (!bidding && !hasRule()) {
    return [];
  }
  const { text, payment } = paymentFor(lot);
  const parts = [element("h3", "Its price"), element("p", text, "paid")];
  const price = bidding?.price ?? null;
  if (price !== null && priceSign() * price !== payment) {
    const isRead =
      SUMMARY.payment_rule === "price" ||
      (SUMMARY.payment_rule === "first_price" && SUMMARY.standing_bids);
    const role = isRead ? "" : ", which only chose the holder";
    const state = RUN.is_bidding_open
      ? "When the run ended, the bidding on it stood"
      : "The bidding on it ended";
    parts.push(
      element(
        "p",
        `${state} at ${formatAmount(price)}${payment === undefined ? "" : role}.`,
        "muted small",
      ),
    );
  }
  return parts;
}

/**
 * Adds money to what the inspector shows.
 *
 * @param {HTMLElement[]} parts
 * @param {number} time
 */
function withMoney(parts, time) {
  if (SELECTION.request !== null) {
    return afterFirstSection(parts, inspectLot(SELECTION.request, time));
  }
  const isOpen = !isOutcomeAt(time) || SUMMARY.partial;
  if (RUN.isLive && isOpen && SELECTION.node === null) {
    return [...inspectBidding(time), ...parts];
  }
  if (!isOutcomeAt(time) || !hasRule() || accounts().length === 0) {
    return parts;
  }
  if (SELECTION.node === null) {
    return [...inspectPayments(), ...parts];
  }
  // A group of nodes has no account.
  const own = GRAPH.grouped
    ? []
    : inspectAccount(GRAPH.places[SELECTION.node].name);
  return afterFirstSection(parts, own);
}

// The table of payments has the revenue, and the utilities, of which there may be hundreds.
for (const metric of RUN.metrics) {
  const isRevenue = metric.key === "revenue" && accounts().length > 0;
  if (isRevenue || metric.key.startsWith("utility.")) {
    metric.is_in_table = true;
  }
}

extendViewer((/** @type {any} */ viewer) => ({
  ...viewer,
  inspect: (/** @type {number} */ time) =>
    withMoney(viewer.inspect(time), time),
  onSelect() {
    viewer.onSelect?.();
    highlightSelected();
  },
  begin() {
    if (SUMMARY.price_changes !== undefined) {
      addPriceCharts();
    }
    viewer.begin();
    addPayments();
    if (hasRule() && !RUN.isLive) {
      const text = `${paymentsText()} ${auctionsText()}`.trim();
      byId("outcome")?.after(build("p", { id: "paid" }, text));
    }
  },
}));
