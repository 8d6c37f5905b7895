// Functions for all scripts of all pages.

/** Whether the page is laid out for paper. */
const isPrinted = () => document.documentElement.classList.contains("print");
/** Canvas pixels per CSS pixel. */
const sharpness = () => (isPrinted() ? 3 : window.devicePixelRatio || 1);

const byId = (id) => document.getElementById(id);

/** An element with plain text. */
function element(tag, text, className) {
  const made = document.createElement(tag);
  if (text !== undefined) made.textContent = text;
  if (className) made.className = className;
  return made;
}

/** An element with attributes, and with other elements or texts in it. */
function built(tag, attributes, ...children) {
  const made = element(tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...children);
  return made;
}

/** Lets an element tell its listener of an event, and returns the element. */
function on(target, event, listener) {
  target.addEventListener(event, listener);
  return target;
}

/** Running sums of differences. */
function summed(differences) {
  let sum = 0;
  return Float64Array.from(differences, (difference) => (sum += difference));
}

/** How many of the sorted items are at most `bound`; `of` gives the number of an item that is none. */
function upTo(sorted, bound, of) {
  let low = 0, high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((of ? of(sorted[middle]) : sorted[middle]) <= bound) low = middle + 1; else high = middle;
  }
  return low;
}

function sumOf(values) {
  let sum = 0;
  for (let position = 0; position < values.length; position++) sum += values[position];
  return sum;
}

/** Formats by their number of decimals, since making one takes long. */
const FORMATS = Array.from({ length: 21 }, (_, places) => new Intl.NumberFormat("en-US", { maximumFractionDigits: places }));

/** A number with so many digits, and more if it is whole: exact where it can be. */
function rounded(value, digits = 3) {
  const places = digits - 1 - Math.floor(Math.log10(Math.abs(value) || 1));
  return trimmed(value, Math.min(Math.max(places, 0), 20));
}

/** Units of time in microseconds, each for times below a limit. */
const TIMES = [["µs", 1, 1e3], ["ms", 1e3, 1e6], ["s", 1e6, 6e8], ["min", 6e7, 7.2e9], ["h", 3.6e9, 3.456e11], ["days", 8.64e10, Infinity]];

/** Microseconds as text, in the unit that fits `whole`. */
function timeText(micros, whole = micros, digits = 3) {
  if (micros === 0) return "0";
  const [name, unit] = TIMES.find(([, , limit]) => Math.abs(whole) < limit);
  return `${rounded(micros / unit, digits)} ${name}`;
}

/** A number with grouped thousands and at most `places` decimals. */
function trimmed(value, places = 6) {
  return FORMATS[places].format(value);
}

/** A share in percent with at most one decimal. Only 1 gives 100%, and only 0 gives 0%. */
function percent(share) {
  const tenths = Math.round(share * 1000);
  return `${trimmed((share > 0 && share < 1 ? Math.min(Math.max(tenths, 1), 999) : tenths) / 10)}%`;
}

/** A metric in words; its unit is that of `Unit::sign`. */
function inUnit(value, unit) {
  if (value === null) return "–";
  switch (unit) {
    case "% of runs": return value === 1 ? "yes" : value === 0 ? "no" : percent(value);
    case "%": return percent(value);
    case "ms": return timeText(value * 1e3);
    case "s": return timeText(value * 1e6);
    case "credits": return rounded(value, 5);
    default: return rounded(value);
  }
}

/** While jobs still wait, a time of waiting is only a lower bound. */
const atLeast = (isOpen) => (isOpen ? "≥ " : "");
const figureText = ({ value, unit, is_open: isOpen }) => atLeast(isOpen && value !== null) + inUnit(value, unit);

function counted(number, one) {
  return `${trimmed(number)} ${one}${number === 1 ? "" : "s"}`;
}

/** The colours of the page, for light or dark mode. */
let COLORS = {};
function readColors() {
  const style = getComputedStyle(document.documentElement);
  for (const name of ["paper", "ink", "muted", "frame", "grid", "panel", "edge", "outage", "free", "crumb", "stitch", "blue", "good", "bad", "dot", "data", "line1", "line2", "line3", "line4", "line5", "line6"]) {
    COLORS[name] = style.getPropertyValue(`--${name}`).trim();
  }
}

/** A text without line breaks and bidirectional control characters. */
const inLine = (text) => text.replace(/[\u0000-\u001f\u007f\u200e\u200f\u202a-\u202e\u2066-\u2069]/g, " ");

/** Cache of shortened names, which animations need again and again. */
const CUT = new Map();
/** Maximum number of other names from which a shortened name must differ. */
const MOST_OTHERS = 500;
/** The least number of letters of a useful beginning or end. */
const LEAST_LETTERS = 3;

/** A name shortened to a width: an ellipsis replaces its middle, or another part if the rest would also match another name. */
function shortened(context, text, width, others = []) {
  const shown = inLine(text);
  if (context.measureText(shown).width <= width) return shown;
  const key = [context.font, Math.floor(width), others.length, shown].join("\n");
  if (!CUT.has(key)) {
    if (CUT.size > 5000) CUT.clear();
    const among = others.slice(0, MOST_OTHERS).map(inLine).filter((other) => other !== shown);
    CUT.set(key, cut(Array.from(shown), Math.floor(width), (part) => context.measureText(part).width, among));
  }
  return CUT.get(key);
}

/** Shortens letters to a width, as `shorten.rs` does: leaves out a domain that other names share; or keeps beginning and end, as even as
 * possible, if no other name matches them; else the part around the first letter in which the name differs from similar ones. */
function cut(letters, width, measure, others) {
  const all = letters.length, ends = [0], room = width - measure("…");
  for (const letter of letters) ends.push(ends[ends.length - 1] + measure(letter));
  const text = (from, until) => letters.slice(from, until).join("");
  const splits = [];
  for (let head = 0; head < all && ends[head] <= room; head++) {
    let from = all;
    while (from > head + 1 && ends[all] - ends[from - 1] <= room - ends[head]) from--;
    if (head + all - from > 0) splits.push([head, from]);
  }
  const uneven = ([head, from]) => Math.abs(head - all + from) + (head < all - from ? 0.5 : 0);
  splits.sort((a, b) => uneven(a) - uneven(b));
  const isOwn = ([head, from]) => !others.some((other) => other.length >= head + all - from && other.startsWith(text(0, head)) && other.endsWith(text(from, all)));
  const halves = ([head, from]) => `${text(0, head).trimEnd()}…${text(from, all).trimStart()}`;
  const dot = letters.indexOf(".");
  const isShared = dot > 0 && others.some((other) => other.endsWith(text(dot, all)));
  const host = isShared && [dot, dot + 1].find((end) => ends[end] <= room && isOwn([end, all]));
  if (host) return `${text(0, host)}…`;
  // If only a very short beginning or end fits, a part from the middle is more useful.
  const isEven = ([head, from]) => Math.min(head, all - from) >= LEAST_LETTERS;
  const even = splits.find((split) => isEven(split) && isOwn(split));
  if (even) return halves(even);
  const differs = Math.min(all - 1, Math.max(0, ...others.map((other) => alike(letters, Array.from(other)))));
  let from = differs + 1;
  while (from > 0 && ends[differs + 1] - ends[from - 1] <= room - measure("…")) from--;
  const kept = text(from, differs + 1);
  if (kept && others.length > 0 && !others.some((other) => other.includes(kept))) return `…${kept}…`;
  return splits.length ? halves(splits.find(isOwn) ?? splits[0]) : "";
}

/** Number of letters that two names share at their beginning. */
function alike(one, other) {
  const differs = one.findIndex((letter, at) => letter !== other[at]);
  return differs < 0 ? one.length : differs;
}

/** Black or white, whichever has the higher contrast (relative luminance as in WCAG 2). */
function readableOn(color) {
  const [red, green, blue] = [1, 3, 5].map((at) => parseInt(color.slice(at, at + 2), 16) / 255).map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue > 0.179 ? "#000000" : "#ffffff";
}

const FONT = "system-ui, -apple-system, 'Segoe UI', 'DejaVu Sans', sans-serif";
const CALM = window.matchMedia("(prefers-reduced-motion: reduce)");

/** Shows a tooltip beside the pointer; an empty text hides it. */
function tip(event, text) {
  const shown = byId("tip");
  shown.hidden = text === "";
  if (text === "") return;
  shown.textContent = text;
  const { offsetWidth: wide, offsetHeight: high } = shown;
  shown.style.left = `${Math.min(event.clientX + 14, window.innerWidth - wide - 8)}px`;
  shown.style.top = `${event.clientY + 16 + high > window.innerHeight ? event.clientY - high - 10 : event.clientY + 16}px`;
}

/** Shows the tooltip that `textAt(event)` gives while the pointer is over an element. */
function addTip(target, textAt) {
  target.addEventListener("pointermove", (event) => tip(event, textAt(event)));
  target.addEventListener("pointerleave", (event) => tip(event, ""));
}
