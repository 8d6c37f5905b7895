// The page of a study. All numbers arrive as text, so they equal those of the
// command line.

import { build, byId, element, readData } from "huddle/basics.js";
import { MAX_ROWS, scrollFrame, table } from "huddle/tables.js";

const STUDY = readData();

function showHeader() {
  document.title = `${STUDY.name} · Huddle`;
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
  for (const { label, value } of STUDY.numbers) {
    byId("numbers").append(
      build("div", {}, element("dt", label), element("dd", value)),
    );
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
  byId("main-chart").append(
    main ?? element("p", "There are no charts in this folder.", "muted"),
  );
  byId("more-charts").hidden = others.length === 0;
  byId("more-charts").append(...others);
}

function showConclusions() {
  const panel = byId("conclusions");
  panel.hidden = STUDY.conclusions.length === 0;
  panel.append(...STUDY.conclusions.map((sentence) => element("p", sentence)));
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
  ];
  byId("warnings").append(...STUDY.warnings.map((text) => element("li", text)));
  byId("result").append(
    scrollFrame("means", table(headings, rows.slice(0, MAX_ROWS), rows.length)),
    ...notes.map((note) => element("p", `${note}.`, "muted small")),
  );
}

showHeader();
showCharts();
showConclusions();
showTable();
