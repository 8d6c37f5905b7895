// The list of runs: recorded runs, runs in progress, and scenarios to start.

import { build, byId, element, on, readData } from "huddle/basics.js";
import {
  addPaces,
  chosenPace,
  listen,
  outcomeText,
  send,
  verdictMark,
} from "huddle/connection.js";
import { counted, formatNumber } from "huddle/format.js";
import { MAX_ROWS, scrollFrame, table } from "huddle/tables.js";

const DATA = readData();

/** The minimum and maximum number of runs that one page compares. */
const MIN_RUNS = 2;
const MAX_RUNS = 12;
const SELECTED = new Set();
let LISTING = DATA.listing;

/** The date and the time, which break apart in a narrow window. */
function whenCell(milliseconds) {
  const cell = element("td", undefined, "when");
  if (milliseconds === null) {
    return cell;
  }
  const at = new Date(milliseconds);
  const two = (number) => String(number).padStart(2, "0");
  cell.append(
    element(
      "span",
      `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())}`,
    ),
    " ",
    element(
      "span",
      `${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}`,
    ),
  );
  return cell;
}

/** A cell with a main line and a small second one. */
const twoLines = (first, second) =>
  build("td", {}, first, element("div", second, "muted small"));

/**
 * A link to something with an id; `start` is the address up to the value of its
 * query.
 */
const linkTo = (start, id, text, more = {}) =>
  build("a", { href: `${start}=${encodeURIComponent(id)}`, ...more }, text);

/**
 * A cell with a box that adds an id to those that are `chosen` for a
 * comparison, or removes it.
 */
function choiceCell(chosen, id, name, changed) {
  const box = build("input", {
    type: "checkbox",
    "aria-label": `Compare ${name}`,
  });
  box.checked = chosen.has(id);
  return build(
    "td",
    { class: "mark" },
    on(box, "change", () => {
      chosen[box.checked ? "add" : "delete"](id);
      changed();
    }),
  );
}

function runRow({ id, when, run, study, error }) {
  const noChoice = element("td", undefined, "mark");
  if (study) {
    return [
      noChoice,
      twoLines(linkTo("/study?run", id, study.name), id),
      twoLines(
        element(
          "span",
          `${study.is_good ? "✓ " : ""}study`,
          study.is_good ? "good" : "other",
        ),
        study.result,
      ),
      whenCell(when),
    ];
  }
  if (!run) {
    return [
      noChoice,
      twoLines(element("span", id), "cannot be read"),
      element("td", error, "bad"),
      whenCell(when),
    ];
  }
  const first = twoLines(
    linkTo("/report?run", id, run.scenario),
    `seed ${run.seed} · ${run.strategy} · ${run.runtime} · ${counted(run.nodes, "node")}`,
  );
  if (id !== `${run.scenario}/seed${run.seed}-${run.strategy}-${run.runtime}`) {
    first.append(element("div", id, "muted small"));
  }
  return [
    choiceCell(SELECTED, id, id, showSelected),
    first,
    twoLines(verdictMark(run), outcomeText(run)),
    whenCell(when),
  ];
}

function showRuns() {
  const wanted = byId("filter").value.trim().toLowerCase();
  const has = ({ id, run, study, error }) =>
    [
      id,
      error,
      study && `${study.name} study ${study.result}`,
      run &&
        `${run.scenario} ${run.strategy} ${run.runtime} ${run.state} seed ${run.seed}`,
    ]
      .join(" ")
      .toLowerCase()
      .includes(wanted);
  const fitting = wanted === "" ? LISTING.runs : LISTING.runs.filter(has);
  const shown = fitting.slice(0, MAX_ROWS);
  const runs = byId("runs");
  if (shown.length === 0) {
    const unsearched =
      LISTING.more > 0
        ? ` Only the newest ${counted(LISTING.runs.length, "run")} were searched; for older ones, serve a smaller folder.`
        : "";
    const why =
      LISTING.runs.length > 0
        ? `No run has this in its name, verdict, strategy or seed.${unsearched}`
        : "No runs yet. Start one here, or with huddle run.";
    runs.replaceChildren(element("p", why, "muted"));
    return;
  }
  const node = table(
    ["~selected", "run", "outcome", "recorded"],
    shown.map(runRow),
    fitting.length + (wanted === "" ? LISTING.more : 0),
  );
  node.className = "runs";
  runs.replaceChildren(scrollFrame("Recorded runs", node, "whole"));
}

function showSelected() {
  const count = SELECTED.size;
  byId("compare").disabled = count < MIN_RUNS || count > MAX_RUNS;
  byId("selected").textContent =
    count === 0
      ? `Select ${MIN_RUNS} to ${MAX_RUNS} runs to compare`
      : `${counted(count, "run")} selected${count > MAX_RUNS ? `, at most ${MAX_RUNS} can be compared` : ""}`;
}

function showRunning({ in_progress: running }) {
  byId("in-progress").hidden = running.length === 0;
  byId("running").replaceChildren(
    ...running.map(({ id, scenario, seed, strategy, runtime }) =>
      build(
        "li",
        {},
        linkTo("/live?run", id, scenario),
        ` · seed ${seed} · ${strategy} · ${runtime}`,
      ),
    ),
  );
}

async function readRuns() {
  try {
    LISTING = await (await fetch("/runs")).json();
  } catch {
    return; // The socket reports the lost connection.
  }
  const listed = new Set(LISTING.runs.map(({ id }) => id));
  for (const id of SELECTED) {
    if (!listed.has(id)) {
      SELECTED.delete(id);
    }
  }
  showRuns();
  showSelected();
}

function showStart() {
  const { scenarios, strategies, error, has_scenarios: hasAny } = DATA;
  byId("start").hidden = scenarios.length === 0;
  const none = byId("start-none");
  none.hidden = scenarios.length > 0;
  none.textContent = hasAny
    ? error
    : "No scenarios to run. Add files or folders with huddle serve --scenario PATH.";
  scenarios.forEach((name) => byId("scenario").append(new Option(name)));
  byId("strategy").append(
    new Option("the scenario's", ""),
    ...strategies.map((name) => new Option(name)),
  );
  addPaces(byId("pace"));
  byId("start").addEventListener("submit", async (event) => {
    event.preventDefault();
    const request = {
      scenario: byId("scenario").value,
      seed: byId("seed").value,
      strategy: byId("strategy").value,
      paused: byId("paused").checked,
      pace: chosenPace(byId("pace")),
    };
    const { run, error: refused } = await send("/start", request);
    byId("start-error").hidden = refused === undefined;
    byId("start-error").textContent = refused || "";
    if (run) {
      location.assign(`/live?run=${encodeURIComponent(run)}`);
    }
  });
}

/** The posted traces, of which two can be compared. */
function showTraces() {
  const chosen = new Set();
  const compare = byId("compare-traces");
  const { traces } = DATA;
  const address = (ids) =>
    `/trace?${ids.map((id) => `trace=${encodeURIComponent(id)}`).join("&")}`;
  byId("here").textContent = location.origin;
  compare.hidden = traces.length < 2;
  compare.addEventListener("click", () =>
    location.assign(address([...chosen].sort())),
  );
  if (traces.length === 0) {
    return;
  }
  const rows = traces.map(({ id, name, when, bytes }) => [
    choiceCell(chosen, id, name, () => (compare.disabled = chosen.size !== 2)),
    build("td", {}, linkTo("/trace?trace", id, name)),
    build(
      "td",
      {},
      linkTo("/trace/text?trace", id, `${formatNumber(bytes / 1e6, 2)} MB`, {
        title: "Save the trace as it was posted",
      }),
    ),
    whenCell(when),
  ]);
  const node = table(["~selected", "trace", "size", "posted"], rows);
  node.className = "runs";
  byId("traces").append(scrollFrame("Traces", node, "whole"));
}

byId("folder").textContent = LISTING.folder;
showStart();
showRuns();
showTraces();
showSelected();
byId("filter").addEventListener("input", showRuns);

byId("compare").addEventListener("click", () =>
  location.assign(
    `/compare?${[...SELECTED].map((id) => `run=${encodeURIComponent(id)}`).join("&")}`,
  ),
);

// A new connection also updates the list, because other commands may have
// recorded runs meanwhile.
let ended = DATA.ended;
let wasConnected = false;

listen("/socket", (message, isFirst) => {
  showRunning(message);
  if (message.ended !== ended || (isFirst && wasConnected)) {
    readRuns();
  }
  ({ ended } = message);
  wasConnected = true;
});
