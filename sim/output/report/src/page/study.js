// The page of a study. All means arrive as text, so they equal those of the
// command line.

import { build, byId, element } from "huddle/basics.js";
import { STUDY } from "huddle/study-data.js";
import { showRuns } from "huddle/study-runs.js";
import { scrollFrame, table } from "huddle/tables.js";

function showHeader() {
  document.title = `${STUDY.name} · Huddle`;
  byId("home").hidden = !STUDY.is_served;
  byId("title").textContent = STUDY.name;
  byId("verdict").textContent = STUDY.headline;
  byId("which").textContent = [STUDY.description, STUDY.which]
    .filter(Boolean)
    .join(" · ");
  if (STUDY.interrupted > 0) {
    byId("limits").append(
      element(
        "li",
        `The study was interrupted, and lacks ${STUDY.interrupted} of its runs.`,
      ),
    );
  }
  if (STUDY.violated.length > 0) {
    byId("limits").append(
      element("li", `Runs violate invariants: ${STUDY.violated.join(", ")}.`),
    );
  }
  for (const { label, value, ends } of STUDY.numbers) {
    const term = build("dt", {}, label, element("small", ends));
    byId("numbers").append(build("div", {}, term, element("dd", value)));
  }
}

function chartImage({ name, svg }) {
  const image = build("img", {
    src: `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg)}`,
    alt: `The chart ${name}. The table has its means.`,
  });
  return build(
    "div",
    {
      class: "chart",
      tabindex: 0,
      role: "group",
      "aria-label": `Chart: ${name}`,
    },
    image,
  );
}

function showCharts() {
  const [main, ...others] = STUDY.charts.map(chartImage);
  byId("main-chart").hidden = main === undefined;
  byId("main-chart").append(main ?? "");
  byId("more-charts").hidden = others.length === 0;
  byId("more-charts").append(...others);
}

function showConclusions() {
  const panel = byId("conclusions");
  const sentences = [STUDY.optimum, ...STUDY.conclusions].filter(Boolean);
  panel.hidden = sentences.length === 0;
  panel.append(...sentences.map((sentence) => element("p", sentence)));
  if (STUDY.tests !== null) {
    panel.append(element("p", STUDY.tests, "muted small"));
  }
}

function showTable() {
  const [[fields, ...metrics], ...rows] = STUDY.rows;
  const headings = [fields || "~variant", ...metrics.map((name) => `#${name}`)];
  const notes = [
    STUDY.has_intervals ? "Means with [95% confidence intervals]" : "Means",
    ...(STUDY.constant.length > 0
      ? [`The same for all variants: ${STUDY.constant.join(", ")}`]
      : []),
    ...STUDY.notes,
    ...(STUDY.variants > rows.length && STUDY.interrupted === 0
      ? [`These are the first ${rows.length} variants; variants.csv has all`]
      : []),
    ...STUDY.short_names.map(([value, name]) => `${name} stands for ${value}`),
  ];
  byId("warnings").append(...STUDY.warnings.map((text) => element("li", text)));
  const means = table(headings, rows);
  // On a phone, each mean stands below its variant, beside its name.
  for (const row of means.tBodies[0].rows) {
    metrics.forEach((name, at) => (row.cells[at + 1].dataset.metric = name));
  }
  byId("result").append(
    scrollFrame("means", means),
    ...notes.map((note) => element("p", `${note}.`, "muted small")),
  );
}

showHeader();
showCharts();
showConclusions();
showTable();
showRuns();
