// A box plot of one metric for each variant. Its outliers and extremes are runs
// that can be selected.

import { build, element, on } from "huddle/basics.js";
import { formatNumber } from "huddle/format.js";
import {
  RUNS,
  metricTitle,
  part,
  runName,
  valueText,
} from "huddle/study-data.js";

/** @typedef {import("huddle/study-data.js").MetricColumn} MetricColumn */
/** @typedef {{row: number, value: number}} Sample */
/** @typedef {(row: number) => void} Select */

/** With more variants, all runs share one box. */
const MAX_BOXES = 150;

/** The most outliers on each side of a box. */
const MAX_OUTLIERS = 10;

/** Values that are further apart than this factor get a log scale. */
const FAR_APART = 100;

const METRICS = RUNS.metrics.filter((metric) => !metric.is_boolean);
const CHOICE = part("spread-metric", HTMLSelectElement);

/**
 * The values of these rows, in rising order, by the name of their box.
 * @param {number[]} rows
 * @param {MetricColumn} metric
 * @returns {[string, Sample[]][]}
 */
function samplesByBox(rows, metric) {
  const variants = new Set(rows.map((row) => RUNS.variant[row]));
  const isPooled = variants.size > MAX_BOXES || RUNS.fields.length === 0;
  /** @type {Map<number, Sample[]>} */
  const boxes = new Map();
  for (const row of rows) {
    const value = metric.values[row];
    if (value !== null) {
      const box = isPooled ? 0 : RUNS.variant[row];
      const samples = boxes.get(box) ?? [];
      samples.push({ row, value });
      boxes.set(box, samples);
    }
  }
  return [...boxes].map(([box, samples]) => [
    isPooled ? "all runs" : RUNS.variants[box].join(", "),
    samples.sort((one, other) => one.value - other.value),
  ]);
}

/**
 * A quantile by nearest rank.
 * @param {Sample[]} samples
 * @param {number} share
 */
const quantile = (samples, share) =>
  samples[Math.ceil(share * samples.length) - 1].value;

/**
 * The lowest and the highest run, and the farthest of those beyond Tukey's
 * fences.
 * @param {Sample[]} samples
 */
function remarkable(samples) {
  const lower = quantile(samples, 0.25);
  const upper = quantile(samples, 0.75);
  const reach = 1.5 * (upper - lower);
  return new Set([
    samples[0],
    ...samples
      .slice(0, MAX_OUTLIERS)
      .filter(({ value }) => value < lower - reach),
    ...samples
      .slice(-MAX_OUTLIERS)
      .filter(({ value }) => value > upper + reach),
    samples[samples.length - 1],
  ]);
}

/** Where values lie between the ends of the axis. */
class Scale {
  /**
   * @param {number} low
   * @param {number} high
   */
  constructor(low, high) {
    this.low = low;
    this.high = high;
    this.isLogarithmic = low > 0 && high > FAR_APART * low;
  }

  /** @param {number} value */
  percent(value) {
    const { low, high } = this;
    if (low === high) {
      return 50;
    }
    return this.isLogarithmic
      ? (100 * Math.log(value / low)) / Math.log(high / low)
      : (100 * (value - low)) / (high - low);
  }

  /** The value in the middle of the axis. */
  middle() {
    return this.isLogarithmic
      ? Math.sqrt(this.low * this.high)
      : (this.low + this.high) / 2;
  }
}

/**
 * The box of some runs, with a button for each remarkable one.
 * @param {Sample[]} samples
 * @param {MetricColumn} metric
 * @param {Scale} scale
 * @param {Select} select
 */
function boxPlot(samples, metric, scale, select) {
  /** @type {(kind: string, from: number, to: number) => HTMLElement} */
  const span = (kind, from, to) =>
    build("span", {
      class: kind,
      style: `left: ${scale.percent(from)}%; right: ${100 - scale.percent(to)}%`,
    });
  const last = samples.length - 1;
  const median =
    (samples[Math.floor(last / 2)].value + samples[Math.ceil(last / 2)].value) /
    2;
  const points = [...remarkable(samples)].map(({ row, value }) => {
    const name = `${runName(row)}; ${metricTitle(metric)}: ${valueText(metric, value)}`;
    // With the keyboard, the sorted table leads to the same runs.
    const point = build("button", {
      type: "button",
      class: "point",
      tabindex: -1,
      title: name,
      "aria-label": name,
      "data-run": RUNS.run[row],
      style: `left: ${scale.percent(value)}%`,
    });
    return on(point, "click", () => select(row));
  });
  return build(
    "div",
    { class: "track" },
    span("range", samples[0].value, samples[last].value),
    span("box", quantile(samples, 0.25), quantile(samples, 0.75)),
    span("median", median, median),
    ...points,
  );
}

/**
 * Draws the chosen metric of these rows.
 * @param {number[]} rows
 * @param {Select} select
 */
export function drawSpread(rows, select) {
  const metric = METRICS[CHOICE.selectedIndex];
  const boxes = metric === undefined ? [] : samplesByBox(rows, metric);
  const plot = part("spread", HTMLElement);
  const axis = part("spread-axis", HTMLElement);
  const note = part("spread-note", HTMLElement);
  if (boxes.length === 0) {
    plot.replaceChildren();
    axis.replaceChildren();
    note.textContent = "None of these runs has this metric.";
    return;
  }

  const scale = new Scale(
    Math.min(...boxes.map(([, samples]) => samples[0].value)),
    Math.max(...boxes.map(([, samples]) => quantile(samples, 1))),
  );
  plot.replaceChildren(
    ...boxes.flatMap(([name, samples]) => [
      element("span", name, "small"),
      boxPlot(samples, metric, scale, select),
    ]),
  );
  const ticks =
    scale.low === scale.high
      ? ["", valueText(metric, scale.low), ""]
      : [scale.low, scale.middle(), scale.high].map((value) =>
          valueText(metric, value),
        );
  axis.replaceChildren(...ticks.map((tick) => element("span", tick)));

  const lacking = rows.filter((row) => metric.values[row] === null).length;
  note.textContent = [
    boxes.length > 1 && `By ${RUNS.fields.join(", ")}.`,
    scale.isLogarithmic && "Log scale.",
    `Boxes: quartiles and median. Points: the lowest and the highest run, and up to ${MAX_OUTLIERS} outliers on each side; select one to repeat it.`,
    lacking > 0 && `Runs without this metric: ${formatNumber(lacking)}.`,
  ]
    .filter(Boolean)
    .join(" ");
}

/**
 * Offers the metrics. The first that differs between runs is chosen, the time
 * to converge and the messages before others.
 * @param {() => void} redraw
 */
export function offerMetrics(redraw) {
  CHOICE.append(...METRICS.map((metric) => new Option(metricTitle(metric))));
  const varying = METRICS.filter(({ is_main, values }) => {
    const first = values.find((value) => value !== null);
    return is_main && values.some((it) => it !== null && it !== first);
  });
  const chosen =
    varying.find(({ key }) => key === "converged_at_ms") ??
    varying.find(({ key }) => key === "messages") ??
    varying[0];
  CHOICE.selectedIndex = Math.max(0, METRICS.indexOf(chosen));
  on(CHOICE, "change", redraw);
}
