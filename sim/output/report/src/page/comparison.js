// Compares several runs: tables with a column for each run, and charts with a
// curve for each.

import {
  COLORS,
  build,
  byId,
  element,
  on,
  readColors,
  readData,
} from "huddle/basics.js";
import { paintLines, prepareCanvas } from "huddle/canvas.js";
import {
  AXIS,
  CHARTS,
  addChart,
  addLine,
  addYAxis,
  beginCharts,
  drawCharts,
  zoomBy,
} from "huddle/charts.js";
import {
  counted,
  formatMetric,
  formatNumber,
  formatPercent,
} from "huddle/format.js";
import { followPrinting } from "huddle/print.js";
import { mark, scrollFrame, table } from "huddle/tables.js";

const DATA = readData();
const RUNS = DATA.runs;

/**
 * Six dash patterns, each thin and thick, make twelve lines that are
 * distinguishable without colours.
 */
const DASHES = [[], [9, 4], [2, 3], [12, 3, 2, 3], [5, 2, 5, 8], [16, 6]];
const LETTERS = RUNS.map((_, position) => String.fromCharCode(65 + position));

/** Only requests have conditions and curves. */
const ARE_REQUESTS = DATA.are_requests;

/** Whether the curves of each run are shown. */
const SHOWN = RUNS.map(() => true);

/** The stroke of a run's curves, which is unique. */
function strokeOf(position) {
  const kind = position % DASHES.length;
  // When colours repeat, they get other dashes; a thicker line would stand out.
  const round = Math.floor(position / DASHES.length);
  return {
    color: COLORS[`line${kind + 1}`],
    dash: DASHES[(kind + round) % DASHES.length],
    wide: 2,
  };
}

/** A sample of a run's stroke, for tables and check boxes. */
const sampleOf = (position) =>
  build("canvas", {
    class: "sample",
    "aria-hidden": true,
    "data-run": position,
  });

function paintSamples() {
  for (const canvas of document.querySelectorAll("canvas.sample")) {
    const { context, width, height } = prepareCanvas(canvas);
    const { color, dash, wide } = strokeOf(Number(canvas.dataset.run));
    paintLines(
      context,
      [
        [
          [1, height / 2],
          [width - 1, height / 2],
        ],
      ],
      color,
      wide,
      dash,
    );
  }
}

/** A table with a column for each run, in a scrolling frame. */
function sideBySide(title, what, rows, more, isNumeric) {
  const headings = [what].concat(
    LETTERS.map((letter) => (isNumeric ? `#${letter}` : letter)),
  );
  return scrollFrame(
    title,
    table(headings, rows, rows.length + more),
    isNumeric ? "whole" : "",
  );
}

function showRuns() {
  byId("title").textContent = `Comparison of ${counted(RUNS.length, "run")}`;
  document.title = `${RUNS.map((run) => run.name)
    .join(", ")
    .slice(0, 100)} · Huddle comparison`;
  const letter = (position) =>
    build("td", { class: "mark" }, `${LETTERS[position]} `, sampleOf(position));
  const rows = RUNS.map(({ name, scenario, strategy, runtime }, position) => [
    letter(position),
    name,
    scenario,
    strategy,
    runtime,
  ]);
  byId("runs").append(
    scrollFrame(
      "Runs",
      table(
        ["~letter and line", "run", "scenario", "strategy", "runtime"],
        rows,
      ),
      "whole",
    ),
  );
}

/** Says which release has made each run, if these differ. */
function showReleases() {
  if (RUNS.every(({ release }) => release === RUNS[0].release)) return;
  const releases = RUNS.map(
    ({ release }, position) => `${LETTERS[position]} from ${release}`,
  );
  const note = byId("releases");
  note.hidden = false;
  note.append(
    element("strong", "These runs are from different releases of Huddle:"),
    ` ${releases.join(", ")}. Their metrics may be defined differently, and` +
      " equal seeds do not give equal runs. For a fair comparison, run them" +
      " again with one release.",
  );
}

/** The metrics that differ most, each with its highest and its lowest value. */
function showDifferences() {
  byId("differences-title").parentElement.hidden =
    DATA.differences.length === 0;
  for (const { key, highest, lowest } of DATA.differences) {
    const metricOf = (run) =>
      RUNS[run].metrics.find((metric) => metric.key === key);
    const side = (run) => [
      element("strong", formatMetric(metricOf(run))),
      ` in ${LETTERS[run]} (${RUNS[run].name})`,
    ];
    const [one, other] = [highest, lowest].sort((left, right) => left - right);
    byId("differences").append(
      build(
        "li",
        {},
        `${metricOf(one).name}: `,
        ...side(one),
        ", ",
        ...side(other),
      ),
    );
  }
}

/** The first two runs, each on its own page, with one time for both. */
function showPanes() {
  const end = Math.max(
    ...RUNS.slice(0, DATA.panes.length).map((run) => run.end),
  );
  const frames = DATA.panes.map((srcdoc, position) =>
    build("iframe", {
      title: `${LETTERS[position]}: ${RUNS[position].name}`,
      name: "pane",
      srcdoc,
    }),
  );
  /**
   * When each page would begin by itself, and how many jobs a fault keeps
   * waiting then. Both begin at the worse of these moments, or else at the later
   * one, so that neither shows a run that is half done.
   */
  const begins = [];
  const worseFirst = (one, other) =>
    other.backlog - one.backlog || other.time - one.time;
  let peak = 1;
  window.addEventListener("message", ({ source, data }) => {
    const from = frames.findIndex((frame) => frame.contentWindow === source);
    if (from < 0) {
      return;
    }
    if (data.begins !== undefined) {
      begins[from] = { time: data.begins, backlog: data.backlog };
      peak = Math.max(peak, data.peak);
      if (frames.every((_, other) => begins[other] !== undefined)) {
        const [{ time }] = begins.toSorted(worseFirst);
        frames.forEach((frame) =>
          frame.contentWindow.postMessage(
            { end, time, peak, name: frame.title },
            "*",
          ),
        );
      }
    }
    if (data.height) {
      frames[from].style.height = `${data.height + 4}px`;
    }
    if (data.time !== undefined) {
      frames.forEach(
        (frame, other) =>
          other !== from &&
          frame.contentWindow.postMessage({ time: data.time }, "*"),
      );
    }
  });
  // A page could not tell its new height in time, so on paper it keeps its
  // layout, and is scaled to fit one sheet.
  window.addEventListener("beforeprint", () =>
    frames.forEach(({ style, offsetWidth: width, offsetHeight: height }) => {
      const scale = Math.min(1, 690 / width, 700 / height);
      Object.assign(style, {
        width: `${width}px`,
        transform: `scale(${scale})`,
        marginBottom: `${(scale - 1) * height}px`,
      });
    }),
  );
  window.addEventListener("afterprint", () =>
    frames.forEach(({ style }) =>
      Object.assign(style, { width: "", transform: "", marginBottom: "" }),
    ),
  );
  byId("panes").append(...frames);
}

/**
 * A cell; if it differs from the first run's, a sign says so as well as the
 * colour.
 */
function differing(text, isOther, className = "") {
  return isOther
    ? element("td", `≠ ${text}`, `other ${className}`)
    : element("td", text, className);
}

function showSettings() {
  const settings = byId("settings");
  if (DATA.settings === null) {
    settings.append(
      element(
        "p",
        "The scenario of at least one run is missing, so settings cannot be compared.",
        "muted",
      ),
    );
  } else if (DATA.settings.rows.length === 0) {
    settings.append(
      element(
        "p",
        "The runs have the same scenario and seed. Files that it names are not compared.",
        "muted",
      ),
    );
  } else {
    const rows = DATA.settings.rows.map(({ name: field, values }) => [
      field,
      ...values.map((value, position) =>
        differing(
          value === null ? "not set" : value,
          position > 0 && value !== values[0],
        ),
      ),
    ]);
    settings.append(
      sideBySide("Settings that differ", "field", rows, DATA.settings.more),
    );
  }
}

/** The relative difference to the first run; empty if there is none. */
function changeText(value, first) {
  if (
    typeof value !== "number" ||
    typeof first !== "number" ||
    value === first
  ) {
    return "";
  }
  if (first === 0) {
    return "";
  }
  const change = (value - first) / Math.abs(first);
  if (Math.abs(change) < 0.0005) {
    return " (less than 0.1%)";
  }
  if (Math.abs(change) >= 9.995) {
    return ` (× ${formatNumber(value / first, 1)})`;
  }
  const share = Math.abs(change) * 100;
  const rounded = Number(
    share.toFixed(share < 10 || (share > 99 && share < 101) ? 1 : 0),
  );
  const percentage =
    share < 100
      ? Math.min(rounded, 99.9)
      : share > 100
        ? Math.max(rounded, 100.1)
        : rounded;
  return ` (${change > 0 ? "+" : "−"}${formatNumber(percentage)}%)`;
}

function showMetrics() {
  const row = (name, values, describe, isAmount) => [
    name,
    ...values.map((value, position) =>
      differing(
        `${describe(value, position)}${position > 0 && isAmount ? changeText(value, values[0]) : ""}`,
        position > 0 && value !== values[0],
        "number",
      ),
    ),
  ];
  const byKey = new Map(
    RUNS.flatMap(({ metrics }) =>
      metrics.map((metric) => [metric.key, metric]),
    ),
  );
  const hasValue = ([key]) =>
    RUNS.some(({ metrics }) =>
      metrics.some((metric) => metric.key === key && metric.value !== null),
    );
  const rows = [...byKey].filter(hasValue).map(([key, { name, unit }]) => {
    const metrics = RUNS.map(
      (run) =>
        run.metrics.find((metric) => metric.key === key) ?? { value: null },
    );
    return row(
      name,
      metrics.map(({ value }) => value),
      (_, position) => formatMetric(metrics[position]),
      unit !== "% of runs" && !metrics.some(({ is_open: isOpen }) => isOpen),
    );
  });
  rows.unshift(
    row(
      "verdict",
      RUNS.map(({ verdict }) => verdict),
      String,
    ),
  );
  byId("metrics-note").textContent =
    "≠ and percentages compare with run A. – means no value, such as the time to converge of a run that did not. Measured times are left out.";
  const noun = RUNS.find((run) => run.job_noun !== "job")?.job_noun;
  if (noun) {
    byId("metrics-note").append(
      ` Metrics about jobs count ${noun}s, unless they name whose jobs these are.`,
    );
  }
  byId("metrics").append(sideBySide("Metrics", "metric", rows, 0, true));
}

function holderText(holder) {
  return holder === false
    ? "not requested"
    : holder === null
      ? `✗ not ${DATA.stitching.words.verb}`
      : holder;
}

function showStitching() {
  byId("stitching-title").parentElement.hidden = DATA.stitching === null;
  if (DATA.stitching === null) {
    return;
  }
  const { rows, more, words } = DATA.stitching;
  const title = words.name[0].toUpperCase() + words.name.slice(1);
  byId("stitching-title").textContent = title;
  byId("all-label").append(
    ` Also show ${words.noun}s with the same holder in all runs`,
  );
  const differs = ({ values: holders }) =>
    holders.some((holder) => holder !== holders[0]);
  const different = rows.filter(differs);
  const agreed = rows.length - different.length;
  const left = more > 0 ? ` ${formatNumber(more)} more are not listed.` : "";
  byId("stitching-note").textContent =
    different.length === 0
      ? `All runs have the same ${words.name} of ${counted(rows.length + more, words.noun)}.`
      : `${formatNumber(different.length)} of ${counted(rows.length + more, words.noun)} ${different.length === 1 ? "is" : "are"} ${words.verb} differently.${left}`;
  byId("all-label").hidden = agreed === 0;
  const fill = () => {
    const shown = byId("all").checked ? rows : different;
    const cells = shown.map(({ name: request, values: holders }) => [
      request,
      ...holders.map((holder, position) =>
        differing(holderText(holder), position > 0 && holder !== holders[0]),
      ),
    ]);
    byId("stitching").replaceChildren(
      ...(cells.length ? [sideBySide(title, words.noun, cells, 0)] : []),
    );
  };
  byId("all").addEventListener("change", fill);
  fill();
}

function showConditions() {
  byId("conditions-title").parentElement.hidden = !ARE_REQUESTS;
  const { rows, more } = DATA.conditions;
  if (rows.length === 0) {
    return byId("conditions").append(
      element("p", "All conditions have the same result in all runs.", "muted"),
    );
  }
  const cells = rows.map(({ name, values }) => [
    name,
    ...values.map((value) =>
      value === "absent" ? element("td", "not set", "muted") : mark(value),
    ),
  ]);
  byId("conditions").append(
    sideBySide("Conditions with different results", "condition", cells, more),
  );
}

/** Adds a chart with a line for each run that has samples and is selected. */
function addCurves([name, meaning], height, key, isShare, describe, shapeOf) {
  const values = RUNS.flatMap(({ time_series: series }) => series?.[key] ?? []);
  addChart(name, meaning, height, (plot) => {
    addYAxis(
      plot,
      Math.min(0, ...values),
      isShare ? 1 : Math.max(key === "welfare" ? 0 : 1, ...values),
      isShare ? formatPercent : formatNumber,
    );
    RUNS.forEach(
      ({ time_series: series, end }, position) =>
        series &&
        SHOWN[position] &&
        addLine(
          plot,
          series.at,
          series[key],
          strokeOf(position),
          (value) => `${LETTERS[position]}: ${describe(value)}`,
          { end, ...shapeOf?.(series) },
        ),
    );
  });
}

function showCurves() {
  const recorded = RUNS.filter((run) => run.time_series);
  byId("curves").hidden = !ARE_REQUESTS;
  if (recorded.length < RUNS.length && ARE_REQUESTS) {
    const missing = LETTERS.filter(
      (_, position) => !RUNS[position].time_series,
    ).join(", ");
    byId("charts").before(
      element(
        "p",
        `There are no samples over time of ${missing} (--record metrics records them).`,
        "muted",
      ),
    );
  }
  byId("shown").hidden = recorded.length === 0;
  if (recorded.length === 0) {
    return;
  }
  AXIS.end = Math.max(...recorded.map((run) => run.end));
  const { captions } = DATA;
  addCurves(captions.agreement, 170, "agreement", true, formatPercent);
  addCurves(captions.welfare, 150, "welfare", false, formatNumber);
  addCurves(
    ["Messages", "sent so far; straight lines connect samples"],
    150,
    "messages",
    false,
    formatNumber,
    () => ({ isStraight: true }),
  );
  RUNS.forEach((run, position) => {
    if (!run.time_series) {
      return;
    }
    const box = on(
      build("input", { type: "checkbox", checked: "" }),
      "change",
      () => {
        SHOWN[position] = box.checked;
        drawCharts();
      },
    );
    byId("shown").append(
      build(
        "label",
        {},
        box,
        sampleOf(position),
        element("span", `${LETTERS[position]} · ${run.name}`),
      ),
    );
  });
}

function begin() {
  readColors();
  showReleases();
  showDifferences();
  showRuns();
  showPanes();
  showSettings();
  showMetrics();
  showStitching();
  showConditions();
  showCurves();
  beginCharts();
  const everything = () => {
    readColors();
    paintSamples();
    drawCharts();
  };
  window
    .matchMedia("(prefers-color-scheme: dark)")
    .addEventListener("change", everything);
  window.addEventListener("resize", everything);
  followPrinting(everything);
  document.addEventListener("keydown", (event) => {
    const key = event.key.toLowerCase();
    if (
      event.ctrlKey ||
      event.metaKey ||
      event.altKey ||
      event.target.tagName === "INPUT" ||
      !"zx".includes(key) ||
      CHARTS.length === 0
    ) {
      return;
    }
    zoomBy(key === "z" ? 0.5 : 2);
  });
  everything();
  byId("charts").dataset.drawn = "";
}

begin();
