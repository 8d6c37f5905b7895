// Adds prices and payments to the viewer of a request.

import {
  COLORS,
  build,
  byId,
  countUpTo,
  element,
  sumOf,
} from "huddle/basics.js";
import {
  addChart,
  addLegend,
  addLine,
  addYAxis,
  drawChart,
} from "huddle/charts.js";
import { GRAPH, HISTORY, REQUESTS } from "huddle/data.js";
import { foldedTable, resultTable } from "huddle/folded.js";
import { formatAmount, formatNumber } from "huddle/format.js";
import { definitionList, linkButton, select } from "huddle/frame.js";
import { finalHolders, isOutcomeAt } from "huddle/outcome.js";
import { RUN, SELECTION, SUMMARY, extendViewer } from "huddle/run.js";

/**
 * The prices of one request node, or other values of it.
 *
 * @typedef {object} Line
 * @property {string} request
 * @property {string} color
 * @property {boolean} is_named
 * @property {boolean} is_hidden Unless its request node is selected.
 * @property {number[]} at
 * @property {number[]} values
 * @property {(string | null)[]} holders
 */

/**
 * The columns of prices.csv. That of the prices has no name. A live page gets them with its history.
 *
 * @returns {{name: string | null, lines: Line[]}[]}
 */
const columns = () => (RUN.isLive ? HISTORY?.prices : RUN.prices) ?? [];

/** @type {ReturnType<typeof addChart>[]} */
const CHARTS = [];

/** @param {Line[]} lines */
function selectedOf(lines) {
  const request = REQUESTS[SELECTION.request ?? -1]?.name;
  return lines.find((line) => line.request === request);
}

/**
 * @param {Line} line
 * @param {number} sample
 */
function priceText({ values, holders }, sample) {
  const holder = holders[sample];
  const state = holder === null ? "on offer" : `bid by ${holder}`;
  return `${formatAmount(values[sample])}, ${state}`;
}

/**
 * Draws the lines of one column. While a request node is selected, its line is the only one with a colour.
 *
 * @param {any} plot
 * @param {Line[]} all
 * @param {(line: Line, sample: number) => string} describe
 */
function drawLines(plot, all, describe) {
  if (all.length === 0) {
    return;
  }
  const selected = selectedOf(all);
  const lines = all.filter((line) => !line.is_hidden || line === selected);
  const named = selected ? [selected] : lines.filter((line) => line.is_named);
  const others = lines.filter((line) => !named.includes(line));
  const colorOf = (/** @type {Line} */ line) =>
    line.is_named ? line.color : COLORS.ink;
  addLegend(plot, [
    ...named.map((line) => [line.request, colorOf(line)]),
    ...(others.length > 0 ? [["others", COLORS.edge]] : []),
  ]);
  const low = Math.min(0, ...lines.map(({ values }) => Math.min(...values)));
  const high = Math.max(...lines.map(({ values }) => Math.max(...values)));
  addYAxis(plot, low, high);
  for (const { at, values } of others) {
    addLine(plot, at, values, { color: COLORS.edge, wide: 0.8 }, () => null);
  }
  for (const line of named.toReversed()) {
    addLine(
      plot,
      line.at,
      line.values,
      { color: colorOf(line), wide: selected ? 3 : 1.8 },
      (/** @type {number} */ _value, /** @type {number} */ sample) =>
        `${line.request}: ${describe(line, sample)}`,
    );
  }
}

/** @param {string | null} name */
const linesOf = (name) =>
  columns().find((column) => column.name === name)?.lines ?? [];

function addPriceCharts() {
  // A live run has no prices yet.
  const all = RUN.isLive ? [{ name: null, lines: [] }] : columns();
  for (const { name, lines } of all) {
    const describe =
      name === null
        ? priceText
        : (/** @type {Line} */ line, /** @type {number} */ sample) =>
            formatAmount(line.values[sample]);
    const shown = lines.filter((line) => !line.is_hidden).length;
    const which = RUN.isLive
      ? "request node"
      : `of ${shown} of ${REQUESTS.length} request nodes`;
    CHARTS.push(
      addChart(
        name ?? "Prices",
        `a line for each ${which}; select one to highlight it`,
        220,
        (/** @type {any} */ plot) => drawLines(plot, linesOf(name), describe),
      ),
    );
  }
}

const highlightSelected = () => CHARTS.forEach(drawChart);

/**
 * The price of the selected request node at a time, alone and in words. Undefined
 * if it never has one.
 *
 * @param {number} time
 * @returns {{price: number | null, text: string} | undefined}
 */
function biddingAt(time) {
  const line = selectedOf(linesOf(null));
  if (!line) {
    return undefined;
  }
  const sample = countUpTo(line.at, time) - 1;
  return sample < 0
    ? { price: null, text: "None so far." }
    : { price: line.values[sample], text: priceText(line, sample) };
}

/**
 * The sums over what one node holds. Runs of older releases lack the last two.
 *
 * @typedef {object} Account
 * @property {string} node
 * @property {number} value
 * @property {number} bid
 * @property {number} payment
 * @property {number} utility
 * @property {boolean} [estimated]
 * @property {string | null} [limit]
 */

/** @returns {Account[]} */
const accounts = () => SUMMARY.payments ?? [];

/**
 * What each rule of payment means.
 *
 * @type {Record<string, string>}
 */
const RULES = {
  price: "winners pay the final prices",
  first_price: "winners pay their bids",
  vcg: "Vickrey–Clarke–Groves, computed by an observer",
};

/** The first screen names this many winners, and this many request nodes of each. */
const MAX_WINNERS = 6;
const MAX_LOTS = 3;

/** Whether the run has a rule by which money changes hands. */
const hasRule = () => Object.hasOwn(RULES, SUMMARY.payment_rule);

/**
 * The limits of payments, in words that follow "limited". A warning says why they apply.
 *
 * @type {Record<string, string>}
 */
const LIMITS = {
  pivotal: "to the bid",
  not_optimal: "to the bid",
  price_above_bid: "to the bid",
  reserve: "to the reserve",
  group_reserve: "by the reserves of the group",
};

/**
 * An amount, marked if it is only an estimate.
 *
 * @param {number} amount
 * @param {boolean} [isEstimated]
 */
function amountText(amount, isEstimated) {
  // The sum turns -0 into 0.
  return (isEstimated ? "about " : "") + formatAmount(amount + 0);
}

/** As in the chart, a purchase has its costs and its spending as positive amounts. */
const isPurchase = () =>
  sumOf(accounts().map(({ value }) => value)) < 0 && SUMMARY.revenue <= 0;

/** The name of the rule, and what it means. */
function ruleText() {
  const meaning = RULES[SUMMARY.payment_rule];
  return `${SUMMARY.payment_rule} (${isPurchase() ? meaning.replace(" pay ", " are paid ") : meaning})`;
}

/** The revenue or the spending. */
function totalText() {
  const isSpending = SUMMARY.revenue < 0 || isPurchase();
  const total = amountText(
    Math.abs(SUMMARY.revenue),
    SUMMARY.revenue_gap !== 0,
  );
  return `${isSpending ? "spending" : "revenue"} of ${total}`;
}

/** @param {Account} account */
function paymentText({ payment, estimated }) {
  const isPaid = payment < 0 || (payment === 0 && isPurchase());
  return `${isPaid ? "is paid" : "pays"} ${amountText(Math.abs(payment), estimated)}`;
}

/** @param {Account} account */
const limitText = ({ limit }) => (limit ? ` (limited ${LIMITS[limit]})` : "");

/** The positions of the request nodes that each node holds in the end. */
const lotsByNode = () =>
  Map.groupBy(
    [...REQUESTS.keys()],
    (lot) => finalHolders(REQUESTS[lot].name)[0],
  );

/**
 * Some items in words, and the number of the others.
 *
 * @param {string[]} items
 * @param {number} most
 * @param {string} separator
 */
function firstFew(items, most, separator) {
  const shown = items.slice(0, most).join(separator);
  const more = items.length - most;
  return more > 0
    ? `${shown}${separator}and ${formatNumber(more)} more`
    : shown;
}

/** @param {number[]} [lots] */
const lotsText = (lots = []) =>
  firstFew(
    lots.map((lot) => REQUESTS[lot].name),
    MAX_LOTS,
    ", ",
  );

/** The rule, the total, and the first payments, as a sentence. */
function paymentsText() {
  const rule = `Payment rule: ${ruleText()}`;
  if (SUMMARY.revenue === null) {
    const why = SUMMARY.valid
      ? "a warning below says why"
      : "the outcome is not known to be valid";
    return `${rule}. There are no payments; ${why}.`;
  }
  if (accounts().length === 0) {
    return `${rule}. Nothing is awarded, so nobody pays.`;
  }
  const lots = lotsByNode();
  const each = accounts().map(
    (account) =>
      `${account.node} ${paymentText(account)} for ${lotsText(lots.get(account.node))}`,
  );
  return `${rule}. With ${totalText()} in all, ${firstFew(each, MAX_WINNERS, "; ")}.`;
}

/**
 * All payments, for the inspector.
 *
 * @returns {HTMLElement[]}
 */
function inspectPayments() {
  const lots = lotsByNode();
  const sign = isPurchase() ? -1 : 1;
  const link = (/** @type {number} */ request) =>
    linkButton(REQUESTS[request].name, () => select({ request }));
  const rowOf = (/** @type {Account} */ { node, payment, estimated }) => [
    build(
      "td",
      {},
      ...(lots.get(node) ?? []).flatMap((lot) => [", ", link(lot)]).slice(1),
    ),
    node,
    amountText(sign * payment, estimated),
  ];
  const headings = ["for", "winner", isPurchase() ? "#is paid" : "#pays"];
  return [
    element("h3", "Payments"),
    foldedTable("winners", headings, accounts(), rowOf),
  ];
}

/**
 * What is paid for a request node. A holder has one payment for all that it holds.
 *
 * @param {number} lot
 * @returns {{text: string, payment?: number}}
 */
function paymentFor(lot) {
  const [holder] = finalHolders(REQUESTS[lot].name);
  const account = accounts().find(({ node }) => node === holder);
  if (!hasRule()) {
    return { text: "Nobody pays, since the scenario has no rule of payment." };
  }
  if (!account) {
    return { text: "Nobody pays for it." };
  }
  const others =
    lotsByNode()
      .get(holder)
      ?.filter((other) => other !== lot) ?? [];
  const together =
    others.length > 0 ? ` together with ${lotsText(others)}` : "";
  return {
    text: `${holder} ${paymentText(account)} for it${together}${limitText(account)}, by the rule ${ruleText()}.`,
    payment: account.payment,
  };
}

/**
 * The account of a container node, for the inspector; nothing if it holds nothing.
 *
 * @param {string} name
 * @returns {HTMLElement[]}
 */
function inspectAccount(name) {
  const account = accounts().find(({ node }) => node === name);
  if (!account) {
    return [];
  }
  const sign = isPurchase() ? -1 : 1;
  return [
    element("h3", "Its payment"),
    element(
      "p",
      `It ${paymentText(account)}${limitText(account)}, by the rule ${ruleText()}.`,
    ),
    definitionList([
      [isPurchase() ? "cost" : "value", amountText(sign * account.value)],
      ["bid", amountText(sign * account.bid)],
      ["utility", amountText(account.utility, account.estimated)],
    ]),
  ];
}

/** Adds the table of all accounts below the replay. */
function addPayments() {
  if (accounts().length === 0) {
    return;
  }
  const lots = lotsByNode();
  const sign = isPurchase() ? -1 : 1;
  const headings = isPurchase()
    ? ["node", "holds", "#cost", "#bid", "#is paid", "#utility"]
    : ["node", "holds", "#value", "#bid", "#payment", "#utility"];
  const rows = accounts().map((account) => [
    account.node + limitText(account),
    lotsText(lots.get(account.node)),
    amountText(sign * account.value),
    amountText(sign * account.bid),
    amountText(sign * account.payment, account.estimated),
    amountText(account.utility, account.estimated),
  ]);
  byId("tables")?.append(
    ...resultTable(`Payments: ${totalText()}`, headings, rows),
  );
}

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
    const heading =
      SUMMARY.payment_rule === "price" ? "Its price" : "The bidding so far";
    return bidding ? [element("h3", heading), element("p", bidding.text)] : [];
  }
  if (!bidding && !hasRule()) {
    return [];
  }
  const { text, payment } = paymentFor(lot);
  const parts = [element("h3", "Its price"), element("p", text, "paid")];
  const price = bidding?.price ?? null;
  if (price !== null && price !== payment) {
    const role =
      SUMMARY.payment_rule === "price" ? "" : ", which only chose the holder";
    parts.push(
      element(
        "p",
        `The bidding on it ended at ${formatAmount(price)}${payment === undefined ? "" : role}.`,
        "muted small",
      ),
    );
  }
  return parts;
}

/**
 * The state of the bidding on all request nodes at a time.
 *
 * @param {number} time
 * @returns {HTMLElement[]}
 */
function inspectBidding(time) {
  const rows = linesOf(null).flatMap((line) => {
    const sample = countUpTo(line.at, time) - 1;
    return sample < 0 ? [] : [[line.request, priceText(line, sample)]];
  });
  if (rows.length === 0) {
    return [];
  }
  return [
    element("h3", "The bidding so far"),
    foldedTable("bidding", ["for", "price"], rows, (row) => row, MAX_WINNERS),
  ];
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
      byId("outcome")?.after(build("p", { id: "paid" }, paymentsText()));
    }
  },
}));

/**
 * @param {HTMLElement[]} parts
 * @param {HTMLElement[]} added
 */
function afterFirstSection(parts, added) {
  const second = parts.findIndex(
    (part, index) => index > 0 && part.tagName === "H3",
  );
  return parts.toSpliced(second < 0 ? parts.length : second, 0, ...added);
}
