// A run in progress: what arrives from the server becomes part of the page, as
// if it had been recorded.

import { COLORS, byId, element } from "huddle/basics.js";
import { fillBox, useFont, withOpacity, writeText } from "huddle/canvas.js";
import { AXIS, drawCharts } from "huddle/charts.js";
import {
  addPaces,
  chosenPace,
  listen,
  outcomeText,
  send,
  verdictMark,
} from "huddle/connection.js";

import { KEYS, begin, headlineText } from "huddle/frame.js";
import { RUN, viewerOfRun } from "huddle/run.js";
import {
  CLOCK,
  MAP_IS_MISSING,
  paintBand,
  requestRepaint,
} from "huddle/time.js";

/** The latest message, and what the page still has to do. */
const LIVE = {
  latest: null,
  isDue: false,
  hasFocus: false,
  before: null,
};

/**
 * Debounces the charts: milliseconds between new data and the next drawing of
 * the charts, which collects what arrives meanwhile.
 */
const REDRAW_DELAY = 200;

const PHASES = {
  running: {
    name: "running",
    means:
      "The map follows the run. Drag the handle back to look at an earlier moment.",
  },
  paused: {
    name: "paused",
    means: "The run waits until you resume it or go on step by step.",
  },
  recording: {
    name: "ended, saving",
    means: "The files and charts are being written.",
  },
  failed: { name: "failed", means: "Nothing was recorded." },
};

/** While the run goes on, its own controls take the place of these. */
function showReplayControls(isShown) {
  for (const part of [
    ...["play", "back", "forward"].map(byId),
    byId("speed").parentElement,
  ]) {
    part.hidden = !isShown;
  }
}

function showPhase({ phase, is_stopping: isStopping, ended, failure }) {
  const heading = byId("phase");
  const { name = "", means = "" } = PHASES[phase] ?? {};
  byId("failure").hidden = !failure;
  byId("failure").textContent = failure || "";
  if (ended) {
    if (RUN.hasEnded) {
      return;
    }
    RUN.hasEnded = true;
    const link = element("a", "Open the report");
    link.href = `/report?run=${encodeURIComponent(ended.run)}`;
    link.id = "report";
    if (RUN.about.only_moves) {
      location.replace(link.href);
      return;
    }
    showReplayControls(true);
    const headline = ended.request?.headline;
    if (headline) {
      heading.replaceChildren(headlineText(headline));
      byId("means").replaceChildren(`${headline.stitching} `, link);
    } else {
      heading.replaceChildren(verdictMark(ended), ` · ${outcomeText(ended)}`);
      byId("means").replaceChildren(link);
    }
    return;
  }
  const shown =
    isStopping && phase !== "recording" && phase !== "failed"
      ? "stopping"
      : name;
  // Screen readers announce every change of this heading, so it must not change
  // without need.
  if (heading.textContent !== shown) {
    heading.textContent = shown;
  }
  byId("means").textContent =
    RUN.about.only_moves && phase === "running"
      ? "The report opens when the run is over."
      : means;
}

/** Shows the controls that the run allows. */
function showControl({ phase, is_stopping: isStopping, pace }) {
  const isRunning = phase === "running" || phase === "paused";
  const { can_be_paused: canBePaused, step } = RUN.about;
  if (byId("control").contains(document.activeElement)) {
    LIVE.hasFocus = true;
  }
  for (const id of ["pause", "step", "pace-label"]) {
    byId(id).hidden = !canBePaused || !isRunning;
  }
  byId("stop").hidden = !isRunning;
  const name = phase === "paused" ? "Resume" : "Pause";
  if (byId("pause").textContent !== name) {
    byId("pause").textContent = name;
  }
  for (const id of ["pause", "step", "stop"]) {
    byId(id).setAttribute("aria-disabled", String(isStopping));
  }
  if (byId("pace") !== document.activeElement) {
    byId("pace").value = pace === null ? "" : pace;
  }
  byId("control-note").textContent =
    !isRunning || RUN.about.only_moves
      ? ""
      : canBePaused
        ? `A step goes on to ${step}. Stop ends the run early, after a few more events, and records its state.`
        : "A run of the live runtime happens in wall-clock time and cannot be paused. Stop ends it early and records its state.";
  // The controls disappear with the focus; the link to the report gets it once
  // the run is recorded.
  if (isRunning) {
    LIVE.hasFocus = false;
  } else if (LIVE.hasFocus && byId("report")) {
    LIVE.hasFocus = false;
    byId("report").focus();
  }
}

/** Covers a map that shows another moment, and says so. */
function coverMap(canvas) {
  const context = canvas.getContext("2d");
  const { clientWidth: width, clientHeight: height } = canvas;
  const middle = Math.min(height / 2, 120);
  withOpacity(context, 0.9, () =>
    fillBox(context, [0, 0, width, height], COLORS.paper),
  );
  useFont(context, 600, 14, "center");
  writeText(
    context,
    MAP_IS_MISSING,
    width / 2,
    middle - 11,
    COLORS.ink,
    COLORS.paper,
  );
  writeText(
    context,
    "The report has the whole run.",
    width / 2,
    middle + 11,
    COLORS.ink,
    COLORS.paper,
  );
}

function receive(message, isFirst, update, start) {
  if (message.unknown) {
    byId("control").hidden = true;
    return;
  }
  LIVE.latest = message;
  showPhase(message);
  showControl(message);
  RUN.isMoving = message.phase === "running";
  if (!RUN.isMoving) {
    delete RUN.speed;
  }
  const { now, scene } = message;
  const state = now ?? scene;
  if (!state || RUN.about.only_moves) {
    return;
  }
  const at = Math.max(state.at - start, 0);
  const isAtEnd = isFirst || CLOCK.time >= AXIS.end;
  const isWhole = AXIS.to - AXIS.from >= AXIS.end;
  const before = LIVE.before ?? { at, when: performance.now() - 50 };
  const since = LIVE.before?.at ?? 0;
  LIVE.before = { at, when: performance.now() };
  // How much of the run passes in a second: changes stay visible for a while.
  if (at > before.at && !isFirst && RUN.isMoving) {
    RUN.speed =
      ((at - before.at) / Math.max(performance.now() - before.when, 1)) * 1000;
  }
  RUN.end = AXIS.end = Math.max(at, 1);
  AXIS.isInstant = false;
  // The list of moments to step through depends on the end.
  update(message, since);
  if (isWhole) {
    Object.assign(AXIS, { from: 0, to: AXIS.end });
  }
  if (isAtEnd) {
    CLOCK.time = AXIS.end;
  }
  RUN.version++;
  requestRepaint();
  if (!LIVE.isDue) {
    setTimeout(() => {
      LIVE.isDue = false;
      paintBand();
      drawCharts();
    }, REDRAW_DELAY);
  }
  LIVE.isDue = true;
}

/**
 * Sends a command to the run. The last command counts: a step pauses the run
 * even before the page shows that.
 */
async function command(request) {
  const { error } = await send("/command", { run: RUN.about.id, ...request });
  byId("refused").textContent = error || "";
}

const pauseOrResume = () =>
  command({ act: LIVE.latest?.phase === "paused" ? "resume" : "pause" });

const canStep = () =>
  LIVE.latest &&
  ["running", "paused"].includes(LIVE.latest.phase) &&
  RUN.about.can_be_paused;

/**
 * Starts the page. `update(message, since)` adds a message to the data of the
 * viewer, where `since` is the time of the previous one. `isMissing(time)` says
 * whether the page has missed a moment. Its times count from `start`.
 */
export function beginLive({ update, isMissing, start = 0 }) {
  const viewer = viewerOfRun();
  const replay = { ...KEYS };
  Object.assign(KEYS, {
    " ": (event) =>
      RUN.hasEnded ? replay[" "](event) : canStep() && pauseOrResume(),
    // Only a step beyond the latest moment moves the run on.
    ArrowRight: (event) =>
      canStep() && CLOCK.time >= AXIS.end && !event.shiftKey
        ? command({ act: "step" })
        : replay.ArrowRight(event),
  });
  byId("home").hidden = false;
  byId("verdict").textContent = RUN.about.description;
  byId("verdict").id = "description";
  document.querySelector(".skip").href = "#replay";
  byId("result").hidden = true;
  showReplayControls(false);
  if (RUN.about.only_moves) {
    for (const part of [
      ...["numbers", "choices", "stage"].map(byId),
      document.querySelector("#replay > details"),
      byId("charts").closest("section"),
    ]) {
      part.hidden = true;
    }
    Object.assign(viewer, {
      begin() {},
      band() {},
      paint: null,
      numbers: () => [],
      describe: () => "",
    });
  }
  if (viewer.paint) {
    const { paint } = viewer;
    viewer.paint = (canvas, time, span) => {
      paint(canvas, time, span);
      if (isMissing(time)) {
        coverMap(canvas);
      }
    };
  }
  addPaces(byId("pace"));
  byId("pause").addEventListener("click", pauseOrResume);
  byId("step").addEventListener("click", () => command({ act: "step" }));
  byId("stop").addEventListener("click", () => command({ act: "stop" }));
  byId("pace").addEventListener("change", () =>
    command({ act: "pace", pace: chosenPace(byId("pace")) }),
  );
  begin(viewer);
  listen(
    `/socket?run=${encodeURIComponent(RUN.about.id)}`,
    (message, isFirst) => receive(message, isFirst, update, start),
  );
}
