// How prices came about: their charts, and the state of the bidding.

import { COLORS, countUpTo, element } from "huddle/basics.js";
import {
  AXIS,
  addChart,
  addLegend,
  addLine,
  addYAxis,
  draw,
  drawChart,
} from "huddle/charts.js";
import { HISTORY, REQUESTS } from "huddle/data.js";
import { foldedTable } from "huddle/folded.js";
import { formatAmount } from "huddle/format.js";
import { RUN, SELECTION } from "huddle/run.js";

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

/**
 * By request node, its share of what its holder pays. A live run has none.
 *
 * @returns {Map<string, number>}
 */
const paid = () => new Map(Object.entries(RUN.paid ?? {}));

/** -1 in a purchase, whose costs are shown as positive amounts. */
export const priceSign = () => (RUN.isLive ? HISTORY : RUN)?.price_sign ?? 1;

/** The table of the bidding begins with this many request nodes. */
const FIRST_LOTS = 6;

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
 * @param {Map<string, number>} rings The amounts that are marked at the end.
 */
function drawLines(plot, all, describe, rings) {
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
  const spans = [...lines.map(({ values }) => values), [...rings.values()]];
  const low = Math.min(0, ...spans.map((values) => Math.min(...values)));
  const high = Math.max(...spans.map((values) => Math.max(...values)));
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
  // A ring goes around those that it would hide.
  const marked = named.filter((line) => rings.has(line.request));
  const heights = marked.map((line) => plot.y(rings.get(line.request)));
  for (const [position, line] of [...marked.entries()].toReversed()) {
    const inner = heights
      .slice(0, position)
      .filter((height) => Math.abs(height - heights[position]) < 3);
    draw(plot.svg, "circle", {
      cx: plot.x(AXIS.end),
      cy: heights[position],
      r: 4 + 2.5 * inner.length,
      fill: COLORS.paper,
      stroke: colorOf(line),
      "stroke-width": 2,
    });
  }
}

/** @param {string | null} name */
const linesOf = (name) =>
  columns().find((column) => column.name === name)?.lines ?? [];

export function addPriceCharts() {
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
    const rings = name === null ? paid() : new Map();
    const verb = priceSign() < 0 ? "is paid" : "pays";
    const notes = [
      `a line for each ${which}; select one to highlight it`,
      ...(rings.size > 0
        ? [`A ring marks its share of what its holder ${verb}`]
        : []),
      ...(name === null && RUN.price_falls ? [RUN.price_falls] : []),
    ];
    CHARTS.push(
      addChart(
        name ?? (RUN.has_standing_bids ? "Standing bids" : "Prices"),
        notes.join(". "),
        220,
        (/** @type {any} */ plot) =>
          drawLines(plot, linesOf(name), describe, rings),
      ),
    );
  }
}

export const highlightSelected = () => CHARTS.forEach(drawChart);

/**
 * The price of the selected request node at a time, alone and in words. Undefined
 * if it never has one.
 *
 * @param {number} time
 * @returns {{price: number | null, text: string} | undefined}
 */
export function biddingAt(time) {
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
 * The state of the bidding on all request nodes at a time.
 *
 * @param {number} time
 * @returns {HTMLElement[]}
 */
export function inspectBidding(time) {
  const rows = linesOf(null).flatMap((line) => {
    const sample = countUpTo(line.at, time) - 1;
    return sample < 0 ? [] : [[line.request, priceText(line, sample)]];
  });
  if (rows.length === 0) {
    return [];
  }
  return [
    element("h3", "The bidding so far"),
    foldedTable("bidding", ["for", "price"], rows, (row) => row, FIRST_LOTS),
  ];
}
