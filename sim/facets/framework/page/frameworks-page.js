// Adds frameworks to the page of a run of jobs, which are their hosts.

import { byId, countUpTo, element } from "huddle/basics.js";
import { addChart, addLine, addYAxis, draw } from "huddle/charts.js";
import {
  atLeast,
  formatDuration,
  formatMetric,
  formatNumber,
  formatSignificant,
} from "huddle/format.js";
import { definitionList } from "huddle/frame.js";
import {
  CLIENTS,
  approximateUnless,
  inUseAt,
  named,
  stroke,
} from "huddle/jobs.js";
import { RUN, SUMMARY } from "huddle/run.js";
import { scrollFrame, table } from "huddle/tables.js";

/**
 * @typedef {object} Framework What the summary says of a framework.
 * @property {{mean: number} | null} wait_s
 * @property {{waiting: number}} jobs
 * @property {{target: number | null}} ratio
 */

/**
 * Values by sample, such as `waiting` and `held`. A ratio is null while nothing
 * is pending.
 *
 * @typedef {Record<string, number[]>} Series
 */

/**
 * @typedef {object} Metric
 * @property {string} key
 * @property {string} name
 * @property {number | null} value
 * @property {string} unit
 * @property {boolean} is_open
 * @property {boolean} is_main
 * @property {boolean} [is_in_table]
 */

/** @typedef {{inner: Element, width: number, y: (value: number) => number}} Plot */

/** @type {[string, Framework][]} */
const FRAMEWORKS = Object.entries(SUMMARY.frameworks);

/** @type {Metric[]} */
const METRICS = RUN.metrics.filter((/** @type {Metric} */ { key }) =>
  key.startsWith("frameworks."),
);

/**
 * The state of a framework at a time. A long run keeps only some of its
 * changes; between those, there is only a mean, marked with ≈.
 *
 * @param {string} name
 * @param {number} time
 */
function frameworkAt(name, time) {
  const series = RUN.frameworks[name];
  const moment = Math.max(0, countUpTo(series.at, time) - 1);
  /** @type {(key: string) => number} */
  const mean = (key) => series.means[key][moment] ?? 0;
  /** @param {string} key */
  const isKnown = (key) => mean(key) === (series[key][moment] ?? 0);
  const isSteady = isKnown("waiting") && isKnown("running");
  /** @param {string} key */
  const now = (key) =>
    approximateUnless(isKnown(key)) + formatNumber(mean(key), 0);
  const ratio = (isSteady ? series : series.means).ratio[moment] ?? null;
  return {
    now,
    isSteady,
    waiting: mean("waiting"),
    ratio:
      ratio === null
        ? "nothing pending"
        : approximateUnless(isSteady) + formatSignificant(ratio),
  };
}

/** @param {number} time */
function frameworkNumbers(time) {
  const numbers = FRAMEWORKS.map(([name, { wait_s: waits, jobs }]) => {
    return {
      name,
      ...frameworkAt(name, time),
      waits: waits?.mean ?? 0,
      mean: waits
        ? atLeast(jobs.waiting > 0) + formatDuration(waits.mean * 1e6)
        : "–",
    };
  });
  if (numbers.length === 1) {
    const [{ now, mean }] = numbers;
    return [
      [now("waiting"), `jobs wait, ${now("running")} run`],
      [now("held"), `hosts held, ${now("wanted")} wanted`],
      [mean, "mean wait over the whole run"],
    ];
  }
  const slowest = numbers.reduce((one, other) =>
    other.waits > one.waits ? other : one,
  );
  const queues =
    numbers.length === 2
      ? numbers.map(({ name, now, mean }) => [
          now("waiting"),
          `waiting in ${name}; the mean wait is ${mean}`,
        ])
      : [
          [
            approximateUnless(numbers.every(({ isSteady }) => isSteady)) +
              formatNumber(
                numbers.reduce((sum, { waiting }) => sum + waiting, 0),
                0,
              ),
            `waiting in ${numbers.length} frameworks`,
          ],
          [slowest.mean, `the longest mean wait, in ${slowest.name}`],
        ];
  return [...queues, inUseAt(time)];
}

/** @param {number} time */
function inspectFrameworks(time) {
  return FRAMEWORKS.flatMap(([name]) => {
    const { now, ratio } = frameworkAt(name, time);
    return [
      element("h3", name),
      definitionList([
        ["hosts held", now("held")],
        ["hosts wanted", now("wanted")],
        ["jobs running", now("running")],
        ["jobs waiting", now("waiting")],
        ["ratio", ratio],
      ]),
    ];
  });
}

function addTable() {
  const metrics = METRICS.filter(
    ({ key, is_main: isMain }) => isMain || /jobs\.(refused|lost)$/.test(key),
  );
  const columns = [
    ...new Set(metrics.map(({ name }) => name.split(": ").at(-1))),
  ];
  const rows = FRAMEWORKS.map(([framework]) => [
    framework,
    ...columns.flatMap((column) =>
      metrics
        .filter(({ name }) => name === `${framework}: ${column}`)
        .map((metric) => formatMetric(metric)),
    ),
  ]);
  byId("tables")?.append(
    element("h3", "Frameworks"),
    scrollFrame(
      "Frameworks",
      table(["framework", ...columns.map((column) => `#${column}`)], rows),
    ),
    element(
      "p",
      "A host is a share of a node that a framework holds for its jobs, until it releases it.",
      "muted small",
    ),
  );
}

/**
 * A chart of some counts of a framework, which are cut off at `max`.
 *
 * @param {string} name
 * @param {string} caption
 * @param {string[]} keys
 */
function addCounts(name, caption, keys, max = Infinity) {
  /** @type {{at: number[], means: Series}} */
  const { at, means: series } = RUN.frameworks[name];
  const highest = Math.max(1, ...keys.flatMap((key) => series[key]));
  addChart(
    `${name}: ${caption}`,
    highest > max ? `more than ${formatNumber(max)} are drawn at the top` : "",
    150,
    (/** @type {Plot} */ plot) => {
      named(plot, keys);
      addYAxis(plot, 0, Math.min(highest, max));
      keys.forEach((key, position) =>
        addLine(
          plot,
          at,
          series[key].map((value) => value && Math.min(value, max)),
          stroke(position),
          (/** @type {number} */ _, /** @type {number} */ sample) =>
            `${formatSignificant(series[key][sample])} ${key}`,
        ),
      );
    },
  );
}

/**
 * A chart of the ratio of a framework, if it ever had one.
 *
 * @param {string} name
 * @param {number} target
 */
function addRatio(name, target) {
  /** @type {{at: number[], means: Series}} */
  const { at, means: series } = RUN.frameworks[name];
  if (series.ratio.every((value) => value === null)) {
    return;
  }
  addChart(
    `${name}: ratio`,
    `the controller tries to reach ${formatNumber(target)}, the dashed line${series.ratio.some((value) => value > 4 * target) ? `; more than ${formatNumber(4 * target)} is cut off` : ""}`,
    130,
    (/** @type {Plot} */ plot) => {
      addYAxis(
        plot,
        0,
        Math.min(4 * target, Math.max(target * 1.2, ...series.ratio)),
      );
      draw(plot.inner, "line", {
        x1: 0,
        x2: plot.width,
        y1: plot.y(target),
        y2: plot.y(target),
        stroke: stroke(1).color,
        "stroke-dasharray": "5 4",
        "stroke-width": 1.5,
      });
      addLine(
        plot,
        at,
        series.ratio,
        stroke(0),
        (/** @type {number} */ value) => `ratio ${formatSignificant(value)}`,
      );
    },
  );
}

function addCharts() {
  for (const [name, { ratio }] of FRAMEWORKS) {
    if (ratio.target !== null) {
      addRatio(name, ratio.target);
    }
    // A framework can want far more than there is, which would flatten what it
    // holds.
    const held = Math.max(1, ...RUN.frameworks[name].means.held);
    addCounts(name, "hosts", ["held", "wanted"], Math.ceil(2 * held));
    addCounts(name, "jobs", ["running", "waiting"]);
  }
}

// A page that follows a run knows nothing of them yet.
if (FRAMEWORKS.length > 0) {
  Object.assign(CLIENTS, {
    series: Object.values(RUN.frameworks),
    numbers: frameworkNumbers,
    inspect: inspectFrameworks,
    addTables: addTable,
    addCharts,
  });
  for (const metric of METRICS) {
    metric.is_in_table = true;
  }
}
