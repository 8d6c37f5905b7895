// What all pages need: their data, DOM helpers, binary search, colours and
// tooltips.

/** Whether the page is laid out for paper. */
export const isPrinted = () =>
  document.documentElement.classList.contains("print");

/** Canvas pixels per CSS pixel. */
export const pixelRatio = () =>
  isPrinted() ? 3 : window.devicePixelRatio || 1;

export const byId = (id) => document.getElementById(id);

/** The JSON that is embedded in the page. */
export const readData = () => JSON.parse(byId("run").textContent);

/** An element with plain text. */
export function element(tag, text, className) {
  const node = document.createElement(tag);
  if (text !== undefined) {
    node.textContent = text;
  }
  if (className) {
    node.className = className;
  }
  return node;
}

/** An element with attributes, and with other elements or texts in it. */
export function build(tag, attributes, ...children) {
  const node = element(tag);
  for (const [name, value] of Object.entries(attributes)) {
    node.setAttribute(name, value);
  }
  node.append(...children);
  return node;
}

/** Adds an event listener, and returns the element. */
export function on(target, event, listener) {
  target.addEventListener(event, listener);
  return target;
}

/** Decodes a delta-encoded column. */
export function prefixSums(differences) {
  let sum = 0;
  return Float64Array.from(differences, (difference) => (sum += difference));
}

/**
 * How many of the sorted items are at most `bound`, by binary search. `keyOf`
 * gives the sort key of items that are not numbers.
 */
export function countUpTo(sorted, bound, keyOf) {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((keyOf ? keyOf(sorted[middle]) : sorted[middle]) <= bound) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

export function sumOf(values) {
  let sum = 0;
  for (let position = 0; position < values.length; position++) {
    sum += values[position];
  }
  return sum;
}

/** The colours of the page, for light or dark mode. */
export const COLORS = /** @type {Record<string, string>} */ ({});

export function readColors() {
  const style = getComputedStyle(document.documentElement);
  for (const name of [
    "paper",
    "ink",
    "muted",
    "frame",
    "grid",
    "panel",
    "edge",
    "outage",
    "free",
    "fragment",
    "stitch",
    "blue",
    "good",
    "bad",
    "dot",
    "data",
    "line1",
    "line2",
    "line3",
    "line4",
    "line5",
    "line6",
  ]) {
    COLORS[name] = style.getPropertyValue(`--${name}`).trim();
  }
}

/**
 * Black or white, whichever has the higher contrast (relative luminance as in
 * WCAG 2).
 */
export function readableOn(color) {
  const [red, green, blue] = [1, 3, 5]
    .map((at) => parseInt(color.slice(at, at + 2), 16) / 255)
    .map((part) =>
      part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4,
    );
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue > 0.179
    ? "#000000"
    : "#ffffff";
}

export const FONT =
  "system-ui, -apple-system, 'Segoe UI', 'DejaVu Sans', sans-serif";

export const REDUCED_MOTION = window.matchMedia(
  "(prefers-reduced-motion: reduce)",
);

/** Shows a tooltip beside the pointer; an empty text hides it. */
export function showTooltip(event, text) {
  const shown = byId("tip");
  shown.hidden = text === "";
  if (text === "") {
    return;
  }
  shown.textContent = text;
  const { offsetWidth: wide, offsetHeight: high } = shown;
  shown.style.left = `${Math.min(event.clientX + 14, window.innerWidth - wide - 8)}px`;
  shown.style.top = `${event.clientY + 16 + high > window.innerHeight ? event.clientY - high - 10 : event.clientY + 16}px`;
}

/**
 * Shows the tooltip that `textAt(event)` gives while the pointer is over an
 * element.
 */
export function addTooltip(target, textAt) {
  target.addEventListener("pointermove", (event) =>
    showTooltip(event, textAt(event)),
  );
  target.addEventListener("pointerleave", (event) => showTooltip(event, ""));
}
