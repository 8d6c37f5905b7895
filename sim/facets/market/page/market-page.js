// Adds prices and payments to the viewer of a request.

import { byId, countUpTo, element } from "huddle/basics.js";
import { addChart, addLegend, addLine, addYAxis } from "huddle/charts.js";
import { REQUESTS } from "huddle/data.js";
import { resultTable } from "huddle/folded.js";
import { formatAmount, formatNumber } from "huddle/format.js";
import { RUN, SELECTION, SUMMARY, extendViewer } from "huddle/run.js";

/**
 * The prices of one request node, or other values of it.
 *
 * @typedef {object} Line
 * @property {string} request
 * @property {string} color
 * @property {boolean} is_named
 * @property {number[]} at
 * @property {number[]} values
 * @property {(string | null)[]} holders
 */

/**
 * The columns of prices.csv. That of the prices has no name.
 *
 * @type {{name: string | null, lines: Line[]}[]}
 */
const COLUMNS = RUN.prices ?? [];

/**
 * @param {Line} line
 * @param {number} sample
 */
function priceText({ values, holders }, sample) {
  const holder = holders[sample];
  const state = holder === null ? "on offer" : `bid by ${holder}`;
  return `${formatNumber(values[sample])}, ${state}`;
}

/**
 * @param {any} plot
 * @param {Line[]} lines
 * @param {(line: Line, sample: number) => string} describe
 */
function drawLines(plot, lines, describe) {
  const named = lines.filter((line) => line.is_named);
  addLegend(
    plot,
    named.map(({ request, color }) => [request, color]),
  );
  const low = Math.min(0, ...lines.map(({ values }) => Math.min(...values)));
  const high = Math.max(...lines.map(({ values }) => Math.max(...values)));
  addYAxis(plot, low, high);
  for (const line of [...lines].reverse()) {
    addLine(
      plot,
      line.at,
      line.values,
      { color: line.color, wide: line.is_named ? 1.8 : 0.8 },
      (/** @type {number} */ _value, /** @type {number} */ sample) =>
        line.is_named ? `${line.request}: ${describe(line, sample)}` : null,
    );
  }
}

function addPriceCharts() {
  for (const { name, lines } of COLUMNS) {
    const describe =
      name === null
        ? priceText
        : (/** @type {Line} */ line, /** @type {number} */ sample) =>
            formatNumber(line.values[sample]);
    const which = `a line for each of ${lines.length} of ${REQUESTS.length} request nodes`;
    addChart(name ?? "Prices", which, 220, (/** @type {any} */ plot) =>
      drawLines(plot, lines, describe),
    );
  }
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

/** @type {Account[]} */
const ACCOUNTS = SUMMARY.payments ?? [];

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

function addPayments() {
  if (ACCOUNTS.length === 0) {
    return;
  }
  // As in the chart, a purchase has its costs and its spending as positive amounts.
  const value = ACCOUNTS.reduce((sum, account) => sum + account.value, 0);
  const isPurchase = value < 0 && SUMMARY.revenue <= 0;
  const sign = isPurchase ? -1 : 1;
  const headings = isPurchase
    ? ["node", "#cost", "#bid", "#is paid", "#utility"]
    : ["node", "#value", "#bid", "#payment", "#utility"];
  const rows = ACCOUNTS.map(({ node, limit, estimated, ...account }) => [
    limit ? `${node} (limited ${LIMITS[limit]})` : node,
    amountText(sign * account.value),
    amountText(sign * account.bid),
    amountText(sign * account.payment, estimated),
    amountText(account.utility, estimated),
  ]);
  const total = amountText(sign * SUMMARY.revenue, SUMMARY.revenue_gap !== 0);
  const title = `Payments: ${isPurchase ? "spending" : "revenue"} of ${total}`;
  byId("tables")?.append(...resultTable(title, headings, rows));
}

/**
 * The price of the selected request node at a time, for the inspector.
 *
 * @param {number} time
 * @returns {HTMLElement[]}
 */
function inspectPrice(time) {
  const request = REQUESTS[SELECTION.request ?? -1]?.name;
  const prices = COLUMNS.find(({ name }) => name === null);
  const line = prices?.lines.find((one) => one.request === request);
  if (!line) {
    return [];
  }
  const sample = countUpTo(line.at, time) - 1;
  const text = sample < 0 ? "None so far." : priceText(line, sample);
  return [element("h3", "Its price"), element("p", text)];
}

// The table of payments has the revenue, and the utilities, of which there may be hundreds.
for (const metric of RUN.metrics) {
  const isRevenue = metric.key === "revenue" && ACCOUNTS.length > 0;
  if (isRevenue || metric.key.startsWith("utility.")) {
    metric.is_in_table = true;
  }
}

extendViewer((/** @type {any} */ viewer) => ({
  ...viewer,
  inspect: (/** @type {number} */ time) => [
    ...viewer.inspect(time),
    ...inspectPrice(time),
  ],
  begin() {
    addPriceCharts();
    viewer.begin();
    addPayments();
  },
}));
