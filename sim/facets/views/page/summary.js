// The texts of the page: verdict, stitching and conditions.

import { byId, element } from "huddle/basics.js";
import { showExpectations } from "huddle/expectations.js";
import { resultTable } from "huddle/folded.js";
import { formatAmount, formatDuration } from "huddle/format.js";
import { momentCell } from "huddle/frame.js";
import { finalHolders, whyUnstitched } from "huddle/outcome.js";
import { RUN, SUMMARY } from "huddle/run.js";
import { routeText, scheduleTable } from "huddle/schedule.js";
import { mark } from "huddle/tables.js";

export const VERDICT_MEANINGS = {
  converged:
    "No more messages were sent, and the live nodes of each component do not contradict each other.",
  disagreement:
    "No more messages were sent, but nodes of the same component disagree on the stitching, or no node is left.",
  oscillating: "The state of the run repeats, so it would continue forever.",
  exhausted: "The run reached a limit before it had a result.",
};

/** The holders of a request node in the outcome, or why it has none. */
function holdersCell(request) {
  const holders = finalHolders(request);
  if (holders.length === 1) {
    return holders[0];
  }
  if (holders.length > 1) {
    return element("td", `✗ ${holders.join(", ")}`, "bad");
  }
  const cell = element("td");
  cell.append(element("span", "✗ not stitched", "bad"));
  if (whyUnstitched(request)) {
    cell.append(element("div", whyUnstitched(request), "why muted small"));
  }
  return cell;
}

export function showStitching() {
  const routes = Object.entries(SUMMARY.routes ?? {}).map(([robot, tasks]) => [
    robot,
    routeText(robot, tasks),
  ]);
  const holders = RUN.stitching.map(([name]) => [name, holdersCell(name)]);
  const paths = (SUMMARY.paths ?? []).map(({ from, to, path, cost }) => [
    `${from} → ${to}`,
    path.join("–"),
    formatAmount(cost),
  ]);
  byId("placed").append(
    ...resultTable("Routes", ["robot", "tasks"], routes),
    ...resultTable("Stitching", ["request node", "container node"], holders),
    ...resultTable("Paths", ["edge", "path", "#cost"], paths),
  );
  if (holders.length === 0) {
    byId("placed").append(
      element("h3", "Stitching"),
      element("p", "There are no request nodes.", "muted"),
    );
  }
  byId("tables").append(...splitBrainTable(), ...scheduleTable());
}

/** When request nodes had holders in several partitions. The leading view shows only one of them. */
function splitBrainTable() {
  const spans = SUMMARY.split_brain ?? [];
  const rows = spans.map(({ request, holders, from_ms, until_ms }) => {
    const from = formatDuration(from_ms * 1e3);
    return [
      request,
      holders.join(", "),
      RUN.isStill ? from : momentCell(from, from_ms * 1e3, "Go there"),
      formatDuration(until_ms * 1e3),
    ];
  });
  const total = formatDuration((SUMMARY.held_twice_ms ?? 0) * 1e3);
  const title = `Split brain: ${total}${SUMMARY.held_twice > 0 ? " so far" : ""}; its longest cases`;
  const headings = ["request node", "held by", "#from", "#until"];
  return resultTable(title, headings, rows);
}

export function showConditions() {
  const conditions = SUMMARY.conditions;
  const rows = conditions
    .toSorted((a, b) => (b.ok === false) - (a.ok === false))
    .map(({ condition, nodes, ok, message }) => [
      mark(ok),
      `${condition}: ${nodes.join(", ")}`,
      message,
    ]);
  const judged = byId("conditions");
  const add = (...table) => judged.append(...resultTable(...table));
  add("Conditions", ["~judged", "condition", "because"], rows);
  if (rows.length === 0) {
    judged.append(
      element("h3", "Conditions"),
      element("p", "The request has none.", "muted"),
    );
  }
  const shown = new Set(
    conditions
      .filter((condition) => condition.ok === false)
      .map((condition) => condition.condition),
  );
  const others = SUMMARY.violations.filter(
    (violation) => !shown.has(violation.condition),
  );
  add(
    "Other violations",
    ["~judged", "rule", "because"],
    others.map((rule) => [
      mark(false),
      `${rule.condition}: ${rule.nodes.join(", ")}`,
      rule.message,
    ]),
  );
  add(
    "Validators",
    ["~judged", "validator", "because"],
    SUMMARY.validators.map((one) => [
      mark(one.ok),
      one.name,
      one.message || "passes",
    ]),
  );
  showExpectations(judged);
}
