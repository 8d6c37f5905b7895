// The run that a page shows, and the state that its parts share. Times are in
// microseconds.

import { readData } from "huddle/basics.js";
import { AXIS } from "huddle/charts.js";

export const RUN = readData();
export const SUMMARY = RUN.summary;

// Other modules read the end of the axis while they load.
AXIS.end = Math.max(RUN.end, 1);
AXIS.to = AXIS.end;
AXIS.isInstant = RUN.end === 0;

/** What the reader has selected, by index. */
export const SELECTION = { node: null, request: null, job: null };
export const NO_SELECTION = { ...SELECTION };

/**
 * Of some marks that cover each other, the one after the selected one. So each
 * click goes on to the next.
 *
 * @param {{node?: number, request?: number}[]} marks
 */
export function nextMark(marks) {
  const selected = marks.findIndex(
    ({ node, request }) =>
      node === SELECTION.node || request === SELECTION.request,
  );
  return marks[(selected + 1) % marks.length] ?? null;
}

/** The first letter of a choice in the list, and what it selects. */
export const LETTERS = { n: "node", r: "request", j: "job" };

/** Lets the reader select another kind of thing, by a click, the list or a link. */
export function addSelectable(letter, kind) {
  LETTERS[letter] = kind;
  SELECTION[kind] = NO_SELECTION[kind] = null;
}

/**
 * In a comparison, a page shows only its map and its band, and shares time and
 * the scale of the band with the page of the other run.
 */
export const PANE = {
  isActive: window.name === "pane",
  sharedTime: null,
  peak: 1,
};

/**
 * What differs between kinds of runs. `begin` in frame.js fills it.
 *
 * - `subtitle`, `verdict()`: the parts of the two lines below the title.
 * - `numbers(time)`: up to three headline numbers, each as its text and its
 *   label.
 * - `paint(canvas, time, span)`: paints the map; changes stay visible for
 *   `span`.
 * - `describe(time)`: the map in words, for screen readers.
 * - `hit(x, y)`, `tooltip(target)`: what is at a point of the map, and its
 *   tooltip.
 * - `band(frame)`, `outages`: paints the band, in which each {at, until,
 *   what} is shaded.
 * - `inspect(time)`: the elements of the inspector.
 * - `choices()`: what can be selected, as groups {label, letter, names}.
 * - `link(kind, name)`: selects what a link names, and returns a message if
 *   it cannot.
 * - `moments()`, `changes()`: the times for small and large steps; `change`
 *   names the latter.
 * - `begin()`: fills the rest of the page, once.
 * - Optional: `legend()`, `repaint()`, `onSelect()`, `peak()`,
 *   `highlighted()`.
 */
export const VIEWER = {};

/** What the facets of the run make of the viewer, in their order. */
const EXTENSIONS = [];

/**
 * Lets a facet build on the viewer of those before it: `extend` gets that one,
 * and returns the one to use.
 */
export function extendViewer(extend) {
  EXTENSIONS.push(extend);
}

/** The viewer of all facets of the run. */
export const viewerOfRun = () =>
  EXTENSIONS.reduce((viewer, extend) => extend(viewer), {});
