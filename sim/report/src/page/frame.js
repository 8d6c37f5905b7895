// The frame of every page: the head with its numbers, the map, the details beside it, and the controls. `VIEWER` says what a kind of run shows in
// them: {which, verdict, numbers, paint, told, band, inspect, hit, hint, choices, moments, changes}.

/** What is selected. */
const VIEW = { node: null, request: null, job: null, entity: null };
const NOTHING = { ...VIEW };
/** The first letter of a choice in the list, and what it selects. */
const LETTERS = { n: "node", r: "request", e: "entity" };

/** Red is for what was not met. What went another way than usual, but as expected, has no colour. */
function toned(isGood, text, name) {
  if (isGood === null || (!isGood && SUMMARY.expectations.some((one) => one.name === name && one.ok))) return element("span", text);
  return element("span", `${isGood ? "✓" : "✗"} ${text}`, isGood ? "good" : "bad");
}

function showHeading() {
  const { expectations, properties } = SUMMARY, missed = expectations.filter((one) => !one.ok).length, broken = properties.filter((one) => !one.ok).length;
  document.title = `${SUMMARY.scenario} · Huddle`;
  byId("title").textContent = SUMMARY.scenario;
  byId("which").textContent = VIEWER.which.filter(Boolean).join(" · ");
  byId("notices").replaceChildren(...SUMMARY.notices.map((notice) => element("li", notice)));
  if (RUN.isLive) return;
  const parts = VIEWER.verdict();
  if (expectations.length > 0) parts.push(toned(missed === 0, missed === 0 ? `${expectations.length === 1 ? "the expectation is" : `all ${expectations.length} expectations are`} met` : `${missed} of ${counted(expectations.length, "expectation")} not met`));
  if (broken > 0) parts.push(toned(false, `${counted(broken, "property").replace(/ys$/, "ies")} violated`));
  byId("verdict").replaceChildren(...parts.flatMap((part, position) => (position > 0 ? [" · ", part] : [part])));
}

/** Shows up to three numbers that answer the question of the run: their texts, and what they are. */
function showNumbers(numbers) {
  const list = byId("numbers");
  if (list.children.length !== numbers.length) list.replaceChildren(...numbers.map(() => built("div", {}, element("dt"), element("dd"))));
  numbers.forEach(([value, what], position) => {
    const [name, number] = list.children[position].children;
    if (name.textContent !== what) name.textContent = what;
    if (number.textContent !== value) number.textContent = value;
  });
}

/** The metrics of the run. Those of frameworks stand in a table; a 0 is only told where it matters. */
function showFigures() {
  const told = RUN.figures.filter(({ key, value, is_main: isMain }) => !key.startsWith("frameworks.") && value !== null && (isMain || value !== 0));
  for (const figure of told) byId("figures").append(built("dt", { title: figure.about }, figure.name), element("dd", figureText(figure)));
}

let INSPECTED = { key: "", at: 0 };

/** Shows the details if they have changed; while the replay plays, a few times a second. */
function inspect(time) {
  const key = `${Object.values(VIEW)} ${Math.round(time)} ${RUN.version ?? ""}`, panel = byId("inspector");
  if (key === INSPECTED.key || (CLOCK.playing && performance.now() - INSPECTED.at < 250)) return;
  INSPECTED = { key, at: performance.now() };
  const hadFocus = panel !== document.activeElement && panel.contains(document.activeElement);
  panel.replaceChildren(...VIEWER.inspect(time));
  if (hadFocus) panel.focus({ preventScroll: true });
}

function paint() {
  const canvas = byId("map"), place = canvas.getBoundingClientRect(), { time } = CLOCK;
  const isSeen = !CLOCK.playing || isPrinted() || (place.bottom > -50 && place.top < window.innerHeight + 50);
  // In a comparison, the other run may go on for longer.
  const own = PANE.isOne ? Math.min(time, RUN.end) : time;
  if (isSeen && VIEWER.paint) VIEWER.paint(canvas, own, rate() * PULSE_SECONDS);
  showNumbers(VIEWER.numbers(own));
  inspect(own);
  byId("time").value = Math.round((time / AXIS.end) * 1e6);
  byId("time").setAttribute("aria-valuetext", momentText(time));
  byId("clock").textContent = `${momentText(time)} of ${momentText(AXIS.end)}`;
  if (!CLOCK.playing && VIEWER.told) canvas.setAttribute("aria-label", VIEWER.told(own));
  moveCursors(Math.min(time, RUN.end));
  tellComparison(time);
}

function lookAt(target) {
  Object.assign(VIEW, NOTHING, target);
  const [letter, kind] = Object.entries(LETTERS).find(([, kind]) => VIEW[kind] !== null) ?? [];
  byId("look").value = letter ? `${letter}${VIEW[kind]}` : "";
  VIEWER.looked?.();
  touch();
}

/** Fills the list of what can be selected. */
function fillLook() {
  const group = ([label, letter, names]) => built("optgroup", { label }, ...names.map((name, position) => new Option(name, `${letter}${position}`)));
  byId("look").replaceChildren(new Option("everything", ""), ...VIEWER.choices().map(group));
  for (const [id, text] of [["change-back", `◂◂ ${VIEWER.change}`], ["change-forward", `${VIEWER.change} ▸▸`]]) {
    byId(id).textContent = text;
    byId(id).hidden = VIEWER.changes().length === 0;
  }
}

function lookAtChosen() {
  const { value } = byId("look");
  lookAt(value === "" ? null : { [LETTERS[value[0]]]: Number(value.slice(1)) });
}

/** Selects the next or the previous entry of the list. */
function lookFurther(direction) {
  const { options, selectedIndex } = byId("look");
  byId("look").selectedIndex = (selectedIndex + direction + options.length) % options.length;
  lookAtChosen();
}

/** A button in a text or a table. */
const linked = (text, act, title = "") => on(built("button", { class: "link", type: "button", title }, text), "click", act);

/** The same as a cell of a table. */
const linkedCell = (...button) => built("td", {}, linked(...button));
/** A cell with a time that leads there. */
const momentCell = (text, time, ...more) => built("td", { class: "moment" }, linked(text, () => go(time), ...more));

/** Adds a list of choices, by default above the map; `changed` gets the value of the chosen one. */
function addChoice(id, label, options, chosen, changed, parent = byId("choices")) {
  const list = built("select", { id }, ...options.map(([value, text]) => new Option(text, value)));
  list.value = chosen;
  list.addEventListener("change", () => {
    changed(list.value);
    touch();
  });
  parent.append(built("label", {}, `${label} `, list));
}

const facts = (pairs) => built("dl", {}, ...pairs.flatMap(([name, value]) => [element("dt", name), built("dd", {}, value)]));

const KEYS = {
  " ": () => play(!CLOCK.playing),
  ArrowLeft: (event) => stepTo(event.shiftKey ? VIEWER.changes() : VIEWER.moments(), -1),
  ArrowRight: (event) => stepTo(event.shiftKey ? VIEWER.changes() : VIEWER.moments(), 1),
  Home: () => go(0),
  End: () => go(AXIS.end),
  "+": () => setSpeed(CLOCK.speed - 1),
  "-": () => setSpeed(CLOCK.speed + 1),
  n: () => lookFurther(1),
  p: () => lookFurther(-1),
  Escape: () => lookAt(null),
  z: () => zoomBy(0.5),
  x: () => zoomBy(2),
};

function bindFrame() {
  const canvas = byId("map");
  byId("play").addEventListener("click", () => play(!CLOCK.playing));
  byId("back").addEventListener("click", () => stepTo(VIEWER.moments(), -1));
  byId("forward").addEventListener("click", () => stepTo(VIEWER.moments(), 1));
  byId("change-back").addEventListener("click", () => stepTo(VIEWER.changes(), -1));
  byId("change-forward").addEventListener("click", () => stepTo(VIEWER.changes(), 1));
  byId("look").addEventListener("change", lookAtChosen);
  DURATIONS.forEach((seconds, speed) => byId("speed").append(new Option(`whole run in ${seconds < 120 ? `${seconds} s` : `${seconds / 60} min`}`, speed)));
  byId("speed").addEventListener("change", (event) => setSpeed(Number(event.target.value)));
  byId("speed").value = CLOCK.speed;
  byId("time").addEventListener("input", (event) => {
    play(false);
    go((Number(event.target.value) / 1e6) * AXIS.end);
  });
  addTip(byId("time"), (event) => {
    const time = ((event.offsetX - EDGE) / (event.target.clientWidth - 2 * EDGE)) * AXIS.end, gone = OUTAGES.filter(({ at, until }) => at <= time && time < (until ?? AXIS.end));
    return [momentText(Math.max(time, 0)), ...gone.map(({ at, what }) => `since ${momentText(at)}: ${what}`)].join("\n");
  });
  addTip(canvas, (event) => {
    const target = VIEWER.hit(event.offsetX, event.offsetY);
    canvas.style.cursor = target ? "pointer" : "";
    return target ? VIEWER.hint(target) : "";
  });
  canvas.addEventListener("click", (event) => lookAt(VIEWER.hit(event.offsetX, event.offsetY)));
  document.addEventListener("keydown", (event) => {
    const { target } = event, isTime = target === byId("time"), key = event.key.length === 1 ? event.key.toLowerCase() : event.key;
    const isBusy = (["INPUT", "SELECT", "TEXTAREA", "SUMMARY"].includes(target.tagName) && !isTime) || (target.tagName === "BUTTON" && event.key === " ");
    if (isBusy || (RUN.isStill && !["n", "p", "Escape"].includes(key)) || event.ctrlKey || event.metaKey || event.altKey || !KEYS[key]) return;
    event.preventDefault();
    KEYS[key](event);
  });
}

/** Follows links with a time in milliseconds and a selection: `#t=12.5&node=A`. */
function followLink() {
  const asked = new URLSearchParams(location.hash.slice(1)), time = asked.get("t"), notes = [];
  if (time !== null && time.trim() !== "") {
    if (!Number.isFinite(Number(time))) notes.push(`The time in the link, “${time}”, is not a number of milliseconds.`);
    else if (!RUN.isStill) go(Number(time) * 1e3);
  }
  const kind = ["request", "node", "job", "entity"].find((kind) => asked.has(kind));
  if (kind) notes.push(VIEWER.link(kind, asked.get(kind)));
  byId("link-note").textContent = notes.filter(Boolean).join(" ");
  byId("link-note").hidden = byId("link-note").textContent === "";
}

/** Repaints everything that is not painted at each step. */
function repaint() {
  VIEWER.legend?.();
  VIEWER.repaint?.();
  paintBand();
  paint();
  drawProfile();
}

/** In a comparison, a page shows only its map and its band, and shares time and the scale of the band with the page of the other run. */
const PANE = { isOne: window.name === "pane", told: null, most: 1 };

function joinComparison() {
  if (!PANE.isOne) return;
  document.documentElement.classList.add("pane");
  window.addEventListener("message", ({ source, data }) => {
    if (source !== window.parent) return;
    if (data.end) Object.assign(AXIS, { end: data.end, from: 0, to: data.end });
    if (data.most) PANE.most = data.most;
    if (data.name) document.querySelector("h1").textContent = data.name;
    PANE.told = Math.min(data.time ?? CLOCK.time, AXIS.end);
    go(PANE.told);
    if (data.end) repaint();
  });
  new ResizeObserver(() => window.parent.postMessage({ height: document.body.scrollHeight }, "*")).observe(document.body);
  window.parent.postMessage({ begins: CLOCK.time, peak: VIEWER.peak?.() ?? 1 }, "*");
}

/** Tells the comparison that the time has changed here, once it has said at what time both runs begin. */
function tellComparison(time) {
  if (!PANE.isOne || PANE.told === null || time === PANE.told) return;
  PANE.told = time;
  window.parent.postMessage({ time }, "*");
}

function begin() {
  readColors();
  if (RUN.shown !== undefined) CLOCK.time = RUN.shown;
  showHeading();
  showFigures();
  VIEWER.begin();
  addProfile(RUN.profile);
  bindFrame();
  fillLook();
  if (RUN.isStill) byId("replay-tools").hidden = byId("timeline").hidden = true;
  beginCharts({ zoomed: () => (paintBand(), drawProfile(), touch()), go, now: () => CLOCK.time });
  followLink();
  window.addEventListener("hashchange", followLink);
  window.addEventListener("resize", () => (paintBand(), touch()));
  window.addEventListener("scroll", touch, { passive: true });
  window.matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => (readColors(), drawCharts(), repaint()));
  followPrinting(repaint);
  repaint();
  CLOCK.dirty = false;
  byId("charts").dataset.drawn = "";
  joinComparison();
}
