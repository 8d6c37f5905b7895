// Adds prices and payments to the viewer of jobs.

import { COLORS, build, byId, element, sumOf } from "huddle/basics.js";
import { addChart, addLegend, addLine, addYAxis } from "huddle/charts.js";
import { JOBS, STAGE } from "huddle/cluster.js";
import { foldedTable, resultTable } from "huddle/folded.js";
import {
  counted,
  formatAmount,
  formatDuration,
  formatNumber,
  formatSignificant,
} from "huddle/format.js";
import { afterFirstSection, definitionList } from "huddle/frame.js";
import { jobCell } from "huddle/job-choice.js";
import { jobsThatAre } from "huddle/jobs.js";
import { RUN, SELECTION, SUMMARY, extendViewer } from "huddle/run.js";

/**
 * The jobs that started in one interval: a row of market.csv.
 *
 * @typedef {object} Interval
 * @property {number} from_ms
 * @property {number} until_ms
 * @property {number} started
 * @property {number} too_expensive
 * @property {number | null} mean_value
 * @property {number | null} mean_payment
 */

/**
 * @type {{
 *   intervals: Interval[],
 *   texts: string[],
 *   jobs: [number | null, number | null][],
 *   awards: [number, number, number, number, number, number, number, number | null][],
 *   bids: [number, number | null, number, number, number, number, number][],
 * }}
 */
const MARKET = RUN.market;

/** @type {{node: string, value: number, bid: number, payment: number, utility: number}[]} */
const ACCOUNTS = SUMMARY.payments;

/** What one node got for one placement, as it was agreed. */
const AWARDS = MARKET.awards.map(
  ([job, placement, node, value, bid, payment, counts, limit]) => ({
    job,
    placement,
    node: MARKET.texts[node],
    value,
    bid,
    payment,
    counts,
    limit: limit === null ? null : MARKET.texts[limit],
  }),
);

/** A bid has no placement if its job was too expensive. */
const BIDS = MARKET.bids.map(
  ([job, placement, task, node, bid, penalty, preempts]) => ({
    job,
    placement,
    task: MARKET.texts[task],
    node: MARKET.texts[node],
    bid,
    penalty,
    preempts: preempts === 1,
  }),
);

/**
 * A purchase has its costs and its prices as positive amounts. A run that goes on
 * has no revenue yet, since its end decides who pays.
 */
function isPurchase() {
  const agreed = MARKET.intervals.map(
    (row) => row.started * (row.mean_payment ?? 0),
  );
  return (RUN.isLive ? sumOf(agreed) : SUMMARY.revenue) <= 0;
}

const words = () =>
  isPurchase()
    ? { value: "cost", bid: "asks", payment: "is paid", total: "spending" }
    : { value: "value", bid: "bids", payment: "pays", total: "revenue" };
const IS_RATE = SUMMARY.payment_per === "second";
const PER = IS_RATE ? " per second" : "";

/**
 * A value, a bid or a payment as it is shown. The sum turns -0 into 0.
 *
 * @param {number} amount
 */
const shown = (amount) => (isPurchase() ? -amount : amount) + 0;

/** @param {number} amount */
const amountText = (amount) => formatAmount(shown(amount));

const hasPrices = () => MARKET.intervals.some(({ started }) => started > 0);

function addPriceChart() {
  if (hasPrices() || RUN.isLive) {
    addChart(
      "Price of a job",
      `in credits${PER}, under ${SUMMARY.payment_rule}; means over the jobs that start in each interval`,
      190,
      drawPrices,
    );
  }
}

/** @param {any} plot */
function drawPrices(plot) {
  if (!hasPrices()) {
    return;
  }
  const { intervals } = MARKET;
  const at = intervals.map(({ from_ms: from }) => from * 1e3);
  const end = intervals[intervals.length - 1].until_ms * 1e3;
  const column = (/** @type {"mean_value" | "mean_payment"} */ key) =>
    intervals.map((row) => (row[key] === null ? null : shown(row[key])));
  const values = column("mean_value");
  const prices = column("mean_payment");
  const all = [...values, ...prices].filter((amount) => amount !== null);
  const describePrice = (
    /** @type {number} */ price,
    /** @type {number} */ sample,
  ) => {
    const { started, too_expensive: refused } = intervals[sample];
    const more = refused > 0 ? `; ${formatNumber(refused)} too expensive` : "";
    return `price ${formatAmount(price)} for ${counted(started, "job")}${more}`;
  };
  addLegend(plot, [
    ["price", COLORS.line2],
    [`true ${words().value}`, COLORS.line1],
  ]);
  addYAxis(plot, Math.min(0, ...all), Math.max(0, ...all));
  addLine(
    plot,
    at,
    values,
    { color: COLORS.line1, wide: 3 },
    (/** @type {number} */ value) => `${words().value} ${formatAmount(value)}`,
    { end },
  );
  const style = { color: COLORS.line2, wide: 1.6 };
  addLine(plot, at, prices, style, describePrice, { end });
}

/**
 * What was agreed in the last interval with a start, by a time.
 *
 * @param {number} time
 * @returns {HTMLElement[]}
 */
function inspectPrices(time) {
  const row = MARKET.intervals.findLast(
    ({ from_ms: from, started }) => from * 1e3 <= time && started > 0,
  );
  const heading = element("h3", "Price of a job");
  if (!row) {
    return [heading, element("p", "None so far.", "muted")];
  }
  const meanText = (/** @type {number | null} */ mean) =>
    formatSignificant(shown(mean ?? 0)) + PER;
  const since = formatDuration(row.from_ms * 1e3);
  return [
    heading,
    definitionList([
      ["price", meanText(row.mean_payment)],
      [`true ${words().value}`, meanText(row.mean_value)],
      ["mean of", `${counted(row.started, "job")} from ${since} on`],
    ]),
  ];
}

function addPayments() {
  const rows = ACCOUNTS.map(({ node, value, bid, payment, utility }) => [
    node,
    ...[value, bid, payment].map(amountText),
    formatAmount(utility),
  ]);
  const numbers = [words().value, words().bid, words().payment, "utility"];
  const headings = ["node", ...numbers.map((name) => `#${name}`)];
  const title = `Payments: ${words().total} of ${amountText(SUMMARY.revenue)}`;
  byId("tables")?.append(...resultTable(title, headings, rows));
}

/**
 * The bids behind one placement of a job, or behind its refusal.
 *
 * @param {number} job
 * @param {number | null} placement
 * @returns {HTMLElement[]}
 */
function bidsTable(job, placement) {
  const bids = BIDS.filter(
    (bid) => bid.job === job && bid.placement === placement,
  );
  if (bids.length === 0) {
    return [];
  }
  const hasTasks = bids.some(({ task }) => task !== bids[0].task);
  const hasPenalties = bids.some(({ penalty }) => penalty !== 0);
  const headings = [
    ...(hasTasks ? ["task"] : []),
    "node",
    `#${words().bid}`,
    ...(hasPenalties ? ["#soft conditions cost"] : []),
  ];
  return [
    element("p", "The best bids that were received:", "muted small"),
    foldedTable(`bids ${placement}`, headings, bids, (bid) => [
      ...(hasTasks ? [bid.task] : []),
      bid.node + (bid.preempts ? ", if it preempts" : ""),
      amountText(bid.bid),
      ...(hasPenalties ? [formatAmount(bid.penalty)] : []),
    ]),
  ];
}

/**
 * The payments for one placement of a job, and its bids.
 *
 * @param {typeof AWARDS} awards
 * @returns {HTMLElement[]}
 */
function inspectPlacement(awards) {
  const { job, placement, counts } = awards[0];
  const time = IS_RATE ? `, for ${formatDuration(counts * 1e6)}` : "";
  const scope = counts > 0 ? time : ", but this placement is not paid for";
  const payments = awards.map(({ node, payment, limit }) =>
    element(
      "p",
      `${node} ${words().payment} ${amountText(payment)}${PER}${scope}${limit ? `; ${limit}` : ""}.`,
    ),
  );
  return [...payments, ...bidsTable(job, placement)];
}

/**
 * @param {number} job
 * @returns {HTMLElement[]}
 */
function inspectDeal(job) {
  const [worth, refusedBid] = MARKET.jobs[job];
  const awards = AWARDS.filter((award) => award.job === job);
  const paid = sumOf(awards.map(({ payment, counts }) => payment * counts));
  const parts = [
    element("h3", "Its price"),
    definitionList([
      ["worth", worth === null ? "not stated" : formatAmount(worth) + PER],
      [isPurchase() ? "its owner pays" : "its owner is paid", amountText(paid)],
    ]),
  ];
  for (const number of new Set(awards.map(({ placement }) => placement))) {
    const own = awards.filter(({ placement }) => placement === number);
    parts.push(...inspectPlacement(own));
  }
  if (refusedBid !== null) {
    const asked = formatAmount(-refusedBid) + PER;
    const excess = formatAmount(-refusedBid - (worth ?? 0));
    const text = `The cheapest placement asked for ${asked}, which is too expensive by ${excess}.`;
    parts.push(element("p", text, "why"), ...bidsTable(job, null));
  }
  return parts;
}

/**
 * What a node has earned in the whole run.
 *
 * @param {number} tile
 * @returns {HTMLElement[]}
 */
function inspectEarnings(tile) {
  // A tile of several nodes has no account.
  if (STAGE.nodesPerTile > 1) {
    return [];
  }
  const account = ACCOUNTS.find(({ node }) => node === STAGE.names[tile]);
  return [
    element("h3", "What it earns in the whole run"),
    account
      ? definitionList([
          [words().payment, amountText(account.payment)],
          [words().value, amountText(account.value)],
          ["utility", formatAmount(account.utility)],
        ])
      : element("p", "Nothing: it has run no job.", "muted"),
  ];
}

/**
 * Whether a job still waits at the end of the run, since its last offer was too expensive.
 *
 * @param {number} job
 */
const isPricedOut = (job) =>
  JOBS[job].state === "waiting" && (MARKET.jobs[job]?.[1] ?? null) !== null;

/**
 * Those of these jobs that wait at a time.
 *
 * @param {number} time
 * @returns {HTMLElement[]}
 */
function inspectPricedOut(time) {
  const jobs = jobsThatAre("waiting", time).filter(isPricedOut);
  if (jobs.length === 0) {
    return [];
  }
  const rowOf = (/** @type {number} */ job) => {
    const [worth, refusedBid] = MARKET.jobs[job];
    const asked = formatAmount(-(refusedBid ?? 0));
    return [jobCell(job), worth === null ? "–" : formatAmount(worth), asked];
  };
  return [
    element("h3", "Waiting, and too expensive in the end"),
    foldedTable("priced out", ["#job", "#worth", "#last ask"], jobs, rowOf),
  ];
}

/** @param {number} time */
function inspectMoney(time) {
  if (SELECTION.job !== null && MARKET.jobs[SELECTION.job]) {
    return inspectDeal(SELECTION.job);
  }
  if (SELECTION.node !== null) {
    return inspectEarnings(SELECTION.node);
  }
  return SELECTION.job === null ? inspectPricedOut(time) : [];
}

/** Says on the first screen under which rule how much was paid. */
function showTotals() {
  const sum = `Payment rule: ${SUMMARY.payment_rule}, with total ${words().total} of ${amountText(SUMMARY.revenue)}`;
  const period =
    SUMMARY.measurement?.from_ms > 0
      ? " after the warm-up, which the total includes"
      : "";
  const mean =
    SUMMARY.mean_payment === null
      ? ""
      : `; ${formatSignificant(shown(SUMMARY.mean_payment))} for a job on average${period}`;
  const refused = SUMMARY.refused.too_expensive;
  const waiting = [...JOBS.keys()].filter(isPricedOut).length;
  const expensive = [
    refused > 0 ? ` Too expensive: ${counted(refused, "job")}.` : "",
    waiting > 0
      ? ` Too expensive, and still waiting: ${counted(waiting, "job")}.`
      : "",
  ].join("");
  byId("outcome")?.after(
    build("p", { id: "paid" }, `${sum}${mean}.${expensive}`),
  );
}

// The table of payments has the total, and the utilities, of which there may be hundreds.
// Of two metrics that differ only in their sign, the main one is shown.
for (const metric of RUN.metrics) {
  const { key } = metric;
  const isTotal = key === "revenue" || key === "spending";
  const isMean = key === "mean_payment" || key === "mean_price";
  if (
    (isTotal && ACCOUNTS.length > 0) ||
    ((isTotal || isMean) && !metric.is_main) ||
    key === "is_stream" ||
    key.startsWith("utility.")
  ) {
    metric.is_in_table = true;
  }
}

// A rate that supersedes the total comes before it.
/** @type {string[]} */
const keys = RUN.metrics.map((/** @type {{key: string}} */ { key }) => key);
const total = keys.indexOf("welfare");
const rate = keys.indexOf("welfare_per_s");
if (total >= 0 && rate > total && RUN.metrics[rate].is_main) {
  RUN.metrics.splice(total, 0, ...RUN.metrics.splice(rate, 1));
}

extendViewer((/** @type {any} */ viewer) => ({
  ...viewer,
  subtitle: [...viewer.subtitle, `payment ${SUMMARY.payment_rule}`],
  // A live page knows what was agreed, but no single deals and no accounts.
  inspect: (/** @type {number} */ time) =>
    RUN.isLive
      ? [...inspectPrices(time), ...viewer.inspect(time)]
      : afterFirstSection(viewer.inspect(time), inspectMoney(time)),
  begin() {
    addPriceChart();
    viewer.begin();
    addPayments();
    if (!RUN.isLive) {
      showTotals();
    }
  },
}));
