// The frame of the page of every run: the header with its numbers, the map, the
// inspector beside it, and the controls. `begin` takes the viewer that fills
// them.

import {
  addTooltip,
  build,
  byId,
  element,
  isPrinted,
  on,
  readColors,
} from "huddle/basics.js";
import {
  AXIS,
  AXIS_PADDING,
  beginCharts,
  drawCharts,
  moveCursors,
  zoomBy,
} from "huddle/charts.js";
import { counted, formatMetric } from "huddle/format.js";
import { followPrinting } from "huddle/print.js";
import { addProfile, drawProfile } from "huddle/profile.js";
import {
  LETTERS,
  NO_SELECTION,
  PANE,
  RUN,
  SELECTION,
  SUMMARY,
  VIEWER,
} from "huddle/run.js";
import {
  CLOCK,
  DURATIONS,
  PULSE_SECONDS,
  momentText,
  paintBand,
  play,
  rate,
  requestRepaint,
  seek,
  setSpeed,
  stepTo,
} from "huddle/time.js";

/**
 * Red is for what was not met. An unusual result that was expected has no
 * colour.
 */
export function statusText(isGood, text, name) {
  if (
    isGood === null ||
    (!isGood && SUMMARY.expectations.some((one) => one.name === name && one.ok))
  ) {
    return element("span", text);
  }
  return element(
    "span",
    `${isGood ? "✓" : "✗"} ${text}`,
    isGood ? "good" : "bad",
  );
}

/** How the run of a request ended. A failure is red even if it was expected. */
export const headlineText = ({ title, is_settled: isSettled }) =>
  element(
    "span",
    `${isSettled ? "✓" : "✗"} ${title}`,
    isSettled ? "good" : "bad",
  );

function showHeading() {
  const { expectations, properties } = SUMMARY;
  const missed = expectations.filter((one) => !one.ok).length;
  const broken = properties.filter((one) => one.ok === false).length;
  document.title = `${SUMMARY.scenario} · Huddle`;
  byId("title").textContent = SUMMARY.scenario;
  byId("which").textContent = VIEWER.subtitle.filter(Boolean).join(" · ");
  byId("notices").replaceChildren(
    ...SUMMARY.notices.map((notice) => element("li", notice)),
  );
  const readings = SUMMARY.tables ?? [];
  byId("inputs").hidden = readings.length === 0;
  byId("readings").replaceChildren(
    ...readings.map((line) => element("li", line)),
  );
  if (RUN.isLive) {
    return;
  }
  const parts = VIEWER.verdict();
  // Expectations are about the end, which an interrupted run has not reached.
  if (expectations.length > 0 && !SUMMARY.partial) {
    parts.push(
      statusText(
        missed === 0,
        missed === 0
          ? `${expectations.length === 1 ? "the expectation is" : `all ${expectations.length} expectations are`} met`
          : `${missed} of ${counted(expectations.length, "expectation")} not met`,
      ),
    );
  }
  if (broken > 0) {
    parts.push(statusText(false, `${counted(broken, "invariant")} violated`));
  }
  byId("verdict").replaceChildren(
    ...parts.flatMap((part, position) =>
      position > 0 ? [" · ", part] : [part],
    ),
  );
}

/**
 * Shows up to three numbers that answer the question of the run: their texts,
 * and what they are.
 */
function showNumbers(numbers) {
  const list = byId("numbers");
  if (list.children.length !== numbers.length) {
    list.replaceChildren(
      ...numbers.map(() => build("div", {}, element("dt"), element("dd"))),
    );
  }
  numbers.forEach(([value, what], position) => {
    const [name, number] = list.children[position].children;
    if (name.textContent !== what) {
      name.textContent = what;
    }
    if (number.textContent !== value) {
      number.textContent = value;
    }
  });
}

/**
 * The metrics of the run. Those that a facet has in a table are left out; a 0 is only
 * shown for main metrics.
 */
function showMetrics() {
  const shown = RUN.metrics.filter(
    ({ value, is_main: isMain, is_in_table: isInTable }) =>
      !isInTable && value !== null && (isMain || value !== 0),
  );
  for (const figure of shown) {
    byId("metrics").append(
      build("dt", { title: figure.about }, figure.name),
      element("dd", formatMetric(figure)),
    );
  }
}

/** What the inspector shows, and since when. An empty key forces an update. */
export const INSPECTED = { key: "", at: 0, isPressed: false };

/**
 * Shows the details if they have changed; while the replay plays, a few times a
 * second.
 */
function inspect(time) {
  const key = `${Object.values(SELECTION)} ${Math.round(time)} ${RUN.version ?? ""}`;
  const panel = byId("inspector");
  if (
    key === INSPECTED.key ||
    INSPECTED.isPressed ||
    (CLOCK.playing && performance.now() - INSPECTED.at < 250)
  ) {
    return;
  }
  Object.assign(INSPECTED, { key, at: performance.now() });
  const hadFocus =
    panel !== document.activeElement && panel.contains(document.activeElement);
  panel.replaceChildren(...VIEWER.inspect(time));
  if (hadFocus) {
    panel.focus({ preventScroll: true });
  }
}

/**
 * Keeps the inspector as it is while a button of the pointer is down in it. A
 * link that is replaced between press and release would get no click.
 */
function holdInspectorWhilePressed() {
  byId("inspector").addEventListener("pointerdown", (event) => {
    // A context menu takes the release of any other button.
    INSPECTED.isPressed = event.button === 0 && !event.ctrlKey;
  });
  for (const end of ["pointerup", "pointercancel", "blur"]) {
    window.addEventListener(end, () => {
      if (INSPECTED.isPressed) {
        INSPECTED.isPressed = false;
        requestRepaint();
      }
    });
  }
}

/**
 * Lets a click on the map select what was there at the press, since a robot has
 * moved on by the release.
 *
 * @param {HTMLCanvasElement} canvas
 */
function selectOnClick(canvas) {
  let pressed = null;
  canvas.addEventListener("pointerdown", (event) => {
    pressed = VIEWER.hit(event.offsetX, event.offsetY);
  });
  canvas.addEventListener("click", (event) => {
    select(pressed ?? VIEWER.hit(event.offsetX, event.offsetY));
    pressed = null;
  });
}

function paint() {
  const canvas = byId("map");
  const place = canvas.getBoundingClientRect();
  const { time } = CLOCK;
  const isSeen =
    !CLOCK.playing ||
    isPrinted() ||
    (place.bottom > -50 && place.top < window.innerHeight + 50);
  // In a comparison, the other run may go on for longer.
  const own = PANE.isActive ? Math.min(time, RUN.end) : time;
  showNumbers(VIEWER.numbers(own));
  byId("time").value = Math.round((time / AXIS.end) * 1e6);
  byId("time").setAttribute("aria-valuetext", momentText(time));
  byId("clock").textContent = `${momentText(time)} of ${momentText(AXIS.end)}`;
  // The map takes the height that the texts above it leave.
  if (isSeen && VIEWER.paint) {
    VIEWER.paint(canvas, own, rate() * PULSE_SECONDS);
  }
  inspect(own);
  if (!CLOCK.playing && VIEWER.describe) {
    canvas.setAttribute("aria-label", VIEWER.describe(own));
  }
  moveCursors(Math.min(time, RUN.end));
  tellComparison(time);
}

export function select(target) {
  Object.assign(SELECTION, NO_SELECTION, target);
  const [letter, kind] =
    Object.entries(LETTERS).find(([, kind]) => SELECTION[kind] !== null) ?? [];
  byId("look").value = letter ? `${letter}${SELECTION[kind]}` : "";
  byId("inspector").scrollTop = 0;
  VIEWER.onSelect?.();
  requestRepaint();
}

/** Fills the list of what can be selected. */
export function fillSelectionList() {
  const group = ({ label, letter, names }) =>
    build(
      "optgroup",
      { label },
      ...names.map(
        (name, position) => new Option(name, `${letter}${position}`),
      ),
    );
  byId("look").replaceChildren(
    new Option("everything", ""),
    ...VIEWER.choices()
      .filter(({ names }) => names.length > 0)
      .map(group),
  );
  showChangeButtons();
}

/** Shows the buttons for large steps, if the run has any. */
export function showChangeButtons() {
  for (const [id, text] of [
    ["change-back", `◂◂ ${VIEWER.change}`],
    ["change-forward", `${VIEWER.change} ▸▸`],
  ]) {
    byId(id).textContent = text;
    byId(id).hidden = VIEWER.changes().length === 0;
  }
}

function selectChosen() {
  const { value } = byId("look");
  select(value === "" ? null : { [LETTERS[value[0]]]: Number(value.slice(1)) });
}

/** Selects the next or the previous entry of the list. */
function selectAdjacent(direction) {
  const { options, selectedIndex } = byId("look");
  byId("look").selectedIndex =
    (selectedIndex + direction + options.length) % options.length;
  selectChosen();
}

/** A button in a text or a table. */
export const linkButton = (text, act, title = "") =>
  on(
    build("button", { class: "link", type: "button", title }, text),
    "click",
    act,
  );

/** The same as a cell of a table. */
export const linkedCell = (...button) => build("td", {}, linkButton(...button));

/** A cell with a time that leads there. */
export const momentCell = (text, time, ...more) =>
  build(
    "td",
    { class: "moment" },
    linkButton(text, () => seek(time), ...more),
  );

/**
 * Adds a list of choices, by default beside the map; `changed` gets the value of
 * the chosen one.
 */
export function addChoice(
  id,
  label,
  options,
  chosen,
  changed,
  parent = byId("choices"),
) {
  const list = build(
    "select",
    { id },
    ...options.map(([value, text]) => new Option(text, value)),
  );
  list.value = chosen;
  list.addEventListener("change", () => {
    changed(list.value);
    requestRepaint();
  });
  parent.append(build("label", {}, `${label} `, list));
}

export const definitionList = (pairs) =>
  build(
    "dl",
    {},
    ...pairs.flatMap(([name, value]) => [
      element("dt", name),
      build("dd", {}, value),
    ]),
  );

/**
 * Adds to the parts of the inspector, before the lists that fill it.
 *
 * @param {HTMLElement[]} parts
 * @param {HTMLElement[]} added
 */
export function afterFirstSection(parts, added) {
  const second = parts.findIndex(
    (part, index) => index > 0 && part.tagName === "H3",
  );
  return parts.toSpliced(second < 0 ? parts.length : second, 0, ...added);
}

export const KEYS = {
  " ": () => play(!CLOCK.playing),
  ArrowLeft: (event) =>
    stepTo(event.shiftKey ? VIEWER.changes() : VIEWER.moments(), -1),
  ArrowRight: (event) =>
    stepTo(event.shiftKey ? VIEWER.changes() : VIEWER.moments(), 1),
  Home: () => seek(0),
  End: () => seek(AXIS.end),
  "+": () => setSpeed(CLOCK.speed - 1),
  "-": () => setSpeed(CLOCK.speed + 1),
  n: () => selectAdjacent(1),
  p: () => selectAdjacent(-1),
  Escape: () => select(null),
  z: () => zoomBy(0.5),
  x: () => zoomBy(2),
};

function bindFrame() {
  const canvas = byId("map");
  byId("play").addEventListener("click", () => play(!CLOCK.playing));
  byId("back").addEventListener("click", () => stepTo(VIEWER.moments(), -1));
  byId("forward").addEventListener("click", () => stepTo(VIEWER.moments(), 1));
  byId("change-back").addEventListener("click", () =>
    stepTo(VIEWER.changes(), -1),
  );
  byId("change-forward").addEventListener("click", () =>
    stepTo(VIEWER.changes(), 1),
  );
  byId("look").addEventListener("change", selectChosen);
  DURATIONS.forEach((seconds, speed) =>
    byId("speed").append(
      new Option(
        `whole run in ${seconds < 120 ? `${seconds} s` : `${seconds / 60} min`}`,
        speed,
      ),
    ),
  );
  byId("speed").addEventListener("change", (event) =>
    setSpeed(Number(event.target.value)),
  );
  byId("speed").value = CLOCK.speed;
  byId("time").addEventListener("input", (event) => {
    play(false);
    seek((Number(event.target.value) / 1e6) * AXIS.end);
  });
  addTooltip(byId("time"), (event) => {
    const time =
      ((event.offsetX - AXIS_PADDING) /
        (event.target.clientWidth - 2 * AXIS_PADDING)) *
      AXIS.end;
    const gone = VIEWER.outages.filter(
      ({ at, until }) => at <= time && time < (until ?? AXIS.end),
    );
    return [
      momentText(Math.max(time, 0)),
      ...gone.map(({ at, what }) => `since ${momentText(at)}: ${what}`),
    ].join("\n");
  });
  addTooltip(canvas, (event) => {
    const target = VIEWER.hit(event.offsetX, event.offsetY);
    canvas.style.cursor = target ? "pointer" : "";
    return target ? VIEWER.tooltip(target) : "";
  });
  selectOnClick(canvas);
  holdInspectorWhilePressed();
  document.addEventListener("keydown", (event) => {
    const { target } = event;
    const isTime = target === byId("time");
    const key = event.key.length === 1 ? event.key.toLowerCase() : event.key;
    const isBusy =
      (["INPUT", "SELECT", "TEXTAREA", "SUMMARY"].includes(target.tagName) &&
        !isTime) ||
      (target.tagName === "BUTTON" && event.key === " ");
    if (
      isBusy ||
      (RUN.isStill && !["n", "p", "Escape"].includes(key)) ||
      event.ctrlKey ||
      event.metaKey ||
      event.altKey ||
      !KEYS[key]
    ) {
      return;
    }
    event.preventDefault();
    KEYS[key](event);
  });
}

/**
 * Follows links with a time in milliseconds and a selection: `#t=12.5&node=A`.
 */
function followLink() {
  const asked = new URLSearchParams(location.hash.slice(1));
  const time = asked.get("t");
  const notes = [];
  if (time !== null && time.trim() !== "") {
    if (!Number.isFinite(Number(time))) {
      notes.push(
        `The time in the link, “${time}”, is not a number of milliseconds.`,
      );
    } else if (!RUN.isStill) {
      seek(Number(time) * 1e3);
    }
  }
  const kind = ["request", ...Object.values(LETTERS)].find((kind) =>
    asked.has(kind),
  );
  if (kind) {
    notes.push(VIEWER.link(kind, asked.get(kind)));
  }
  byId("link-note").textContent = notes.filter(Boolean).join(" ");
  byId("link-note").hidden = byId("link-note").textContent === "";
}

/** Repaints everything that is not painted at each step. */
export function repaint() {
  VIEWER.legend?.();
  VIEWER.repaint?.();
  paintBand();
  paint();
  drawProfile();
}

function joinComparison() {
  if (!PANE.isActive) {
    return;
  }
  document.documentElement.classList.add("pane");
  window.addEventListener("message", ({ source, data }) => {
    if (source !== window.parent) {
      return;
    }
    if (data.end) {
      Object.assign(AXIS, { end: data.end, from: 0, to: data.end });
    }
    if (data.peak) {
      PANE.peak = data.peak;
    }
    if (data.name) {
      document.querySelector("h1").textContent = data.name;
    }
    PANE.sharedTime = Math.min(data.time ?? CLOCK.time, AXIS.end);
    seek(PANE.sharedTime);
    if (data.end) {
      repaint();
    }
  });
  new ResizeObserver(() =>
    window.parent.postMessage({ height: document.body.scrollHeight }, "*"),
  ).observe(document.body);
  window.parent.postMessage(
    {
      begins: CLOCK.time,
      backlog: RUN.backlog ?? 0,
      peak: VIEWER.peak?.() ?? 1,
    },
    "*",
  );
}

/**
 * Tells the comparison that the time has changed here, once it has said at what
 * time both runs begin.
 */
function tellComparison(time) {
  if (!PANE.isActive || PANE.sharedTime === null || time === PANE.sharedTime) {
    return;
  }
  PANE.sharedTime = time;
  window.parent.postMessage({ time }, "*");
}

/** Starts the page with the viewer of its run. */
export function begin(viewer) {
  Object.assign(VIEWER, viewer);
  CLOCK.onFrame = paint;
  readColors();
  if (RUN.shown !== undefined) {
    CLOCK.time = RUN.shown;
  }
  showHeading();
  showMetrics();
  VIEWER.begin();
  addProfile(RUN.profile);
  bindFrame();
  fillSelectionList();
  if (RUN.isStill) {
    byId("replay-tools").hidden = byId("timeline").hidden = true;
  }
  beginCharts({
    zoomed: () => {
      paintBand();
      drawProfile();
      requestRepaint();
    },
    go: seek,
    now: () => CLOCK.time,
  });
  followLink();
  window.addEventListener("hashchange", followLink);
  window.addEventListener("resize", () => {
    paintBand();
    requestRepaint();
  });
  window.addEventListener("scroll", requestRepaint, { passive: true });
  window
    .matchMedia("(prefers-color-scheme: dark)")
    .addEventListener("change", () => {
      readColors();
      drawCharts();
      repaint();
    });
  followPrinting(repaint);
  repaint();
  CLOCK.dirty = false;
  byId("charts").dataset.drawn = "";
  joinComparison();
}
