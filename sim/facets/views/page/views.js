// What each node believes over time, and the colours of these views.

import { COLORS, countUpTo } from "huddle/basics.js";
import { GRAPH, HISTORY, REQUESTS } from "huddle/data.js";

/** The changes of each place's view, collected anew when the history grows. */
const CHANGES = { views: null, byPlace: [] };

function changesOf(place) {
  const { views } = HISTORY;
  if (CHANGES.views !== views) {
    CHANGES.views = views;
    CHANGES.byPlace = GRAPH.places.map(() => []);
    views.changes.place.forEach((own, change) =>
      CHANGES.byPlace[own].push(change),
    );
  }
  return CHANGES.byPlace[place];
}

/** The classes of views that any node was in. The last one is the empty view. */
export function viewClasses() {
  const { classes } = HISTORY.views;
  return classes
    .map((one, index) => ({
      ...one,
      index,
      isEmpty: index === classes.length - 1,
      // A node that has no stitching in mind is left blank, also in dark mode.
      color: index === classes.length - 1 ? COLORS.paper : one.color,
    }))
    .filter(({ nodes }) => nodes.some((count) => count > 0));
}

/**
 * The view of a place at a time: its number, colour and label, since when the
 * place has held it and, unless it is very rare, its holders and welfare. Null
 * if the node is down or its view was not recorded.
 */
export function viewAt(place, time) {
  const { changes, classes, described } = HISTORY.views;
  const own = changesOf(place);
  const change = own[countUpTo(own, time, (one) => changes.at[one]) - 1];
  if (change === undefined || changes.view[change] === null) {
    return null;
  }
  const index = changes.class[change];
  return {
    number: changes.view[change],
    since: changes.at[change],
    label: classes[index].label,
    color: index === classes.length - 1 ? COLORS.paper : classes[index].color,
    ...described[changes.view[change]],
  };
}

/** The share of the live nodes that are in the classes before an index. */
export function shareBelow(index, frame) {
  let live = 0;
  let below = 0;
  HISTORY.views.classes.forEach(({ nodes }, own) => {
    live += nodes[frame];
    below += own < index ? nodes[frame] : 0;
  });
  return below / Math.max(live, 1);
}

/** The holders of a view as rows of a table: request node and holder. */
export const holderRows = ({ holders }) =>
  REQUESTS.map(({ name }, request) => [name, holders[request] ?? "nobody"]);
