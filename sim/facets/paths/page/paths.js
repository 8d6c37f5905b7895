// Paints the paths of the replay: a line along the links that each edge of the
// request takes in the leading view, and the load of these links.

import { COLORS, countUpTo } from "huddle/basics.js";
import {
  fillBox,
  paintLines,
  useFont,
  withOpacity,
  writeText,
} from "huddle/canvas.js";
import { GRAPH, HISTORY, REQUESTS } from "huddle/data.js";
import { formatAmount } from "huddle/format.js";
import { isOutcomeAt } from "huddle/outcome.js";
import { PLACES, screenPosition } from "huddle/places.js";
import { RUN, SELECTION } from "huddle/run.js";

/** The width of a path, and the most that those on one link take together. */
export const PATH_WIDTH = 3.5;
const MAX_WIDTH = 14;

/** Maximum number of links whose load is written, the fullest first. */
const MAX_LOADS = 24;

/** Whether each edge has a colour of its own. */
export const hasOwnColors = () =>
  new Set(GRAPH.paths.colors).size === GRAPH.paths.colors.length;

/** A request edge by its ends. */
export const edgeName = (edge) =>
  GRAPH.request_edges[edge].map((end) => REQUESTS[end].name).join(" → ");

/**
 * The paths of the leading view at a time, and at the end those of the outcome:
 * {at, edge, places, links}.
 */
export function pathsAt(time) {
  if (!GRAPH?.paths) {
    return [];
  }
  const changes =
    !HISTORY || isOutcomeAt(time) ? RUN.final_paths : HISTORY.paths;
  const count = countUpTo(changes, time, ({ at }) => at);
  const latest = new Map(changes.slice(0, count).map((it) => [it.edge, it]));
  return [...latest.values()]
    .filter(({ edge, places }) => places.length && GRAPH.request_edges[edge])
    .sort((a, b) => a.edge - b.edge);
}

/** The places on a path by their names. */
export const pathText = ({ places }) =>
  places.map((place) => PLACES[place].name).join("–");

/**
 * The fullest resource of each link that carries anything, the fullest link
 * first: {ends, name, load, capacity, share}. A capacity of null is unlimited.
 */
export function loadsOf(paths) {
  const links = new Map();
  for (const { edge, places, links: taken } of paths) {
    taken.forEach(({ id, capacities }, hop) => {
      if (!links.has(id)) {
        const ends = places.slice(hop, hop + 2);
        links.set(id, { ends, capacities, edges: [] });
      }
      links.get(id).edges.push(edge);
    });
  }
  const byShare = (a, b) => b.share - a.share;
  const fullest = ({ ends, capacities, edges }) =>
    GRAPH.paths.resources
      .map(({ name, demands }, resource) => {
        const load = edges.reduce((sum, edge) => sum + demands[edge], 0);
        const capacity = capacities[resource];
        const share = capacity ? load / capacity : 0;
        return { ends, name, load, capacity, share };
      })
      .filter(({ load }) => load > 0)
      .sort(byShare)
      .slice(0, 1);
  return [...links.values()].flatMap(fullest).sort(byShare);
}

/** Such as "16/20". With several resources, it names the resource. */
export function loadText({ name, load, capacity }) {
  const limit = capacity === null ? "" : `/${formatAmount(capacity)}`;
  const resource = GRAPH.paths.resources.length > 1 ? ` ${name}` : "";
  return formatAmount(load) + limit + resource;
}

/**
 * Paints paths. Those on one link run side by side. One that is new, or ends at
 * the selected request node, is highlighted.
 */
export function paintPaths(context, paths, time, span) {
  const lanes = new Map();
  for (const { at, edge, places } of paths) {
    const color = GRAPH.paths.colors[edge];
    const isNew = HISTORY && !isOutcomeAt(time) && time - at < span;
    if (isNew || GRAPH.request_edges[edge].includes(SELECTION.request)) {
      withOpacity(context, 0.25, () =>
        paintLines(context, [places.map(screenPosition)], color, 12),
      );
    }
    for (let hop = 1; hop < places.length; hop++) {
      const ends = places.slice(hop - 1, hop + 1).sort((a, b) => a - b);
      const lane = lanes.get(String(ends)) ?? { ends, colors: [] };
      lane.colors.push(color);
      lanes.set(String(ends), lane);
    }
  }
  for (const { ends, colors } of lanes.values()) {
    const [[ax, ay], [bx, by]] = ends.map(screenPosition);
    const length = Math.hypot(bx - ax, by - ay) || 1;
    const wide = Math.min(PATH_WIDTH, MAX_WIDTH / colors.length);
    colors.forEach((color, lane) => {
      const shift = (wide * (lane - (colors.length - 1) / 2)) / length;
      const dx = (ay - by) * shift;
      const dy = (bx - ax) * shift;
      const line = [
        [ax + dx, ay + dy],
        [bx + dx, by + dy],
      ];
      paintLines(context, [line], color, wide);
    });
  }
}

/**
 * Writes the loads beside the middle of their links. `claim` is given areas,
 * and takes and returns the first one that is free, if any is.
 */
export function paintLoads(context, paths, claim) {
  useFont(context, 400, 11, "center");
  for (const load of loadsOf(paths).slice(0, MAX_LOADS)) {
    const [[ax, ay], [bx, by]] = load.ends.map(screenPosition);
    const length = Math.hypot(bx - ax, by - ay);
    // A link within a group is not on the map.
    if (length === 0) {
      continue;
    }
    const text = loadText(load);
    const wide = context.measureText(text).width / 2 + 2;
    const across = (ay - by) / length;
    const down = (bx - ax) / length;
    const away = Math.abs(across) * wide + Math.abs(down) * 7 + 5;
    const area = claim(
      [away, -away, 0].map((distance) => {
        const x = (ax + bx) / 2 + across * distance;
        const y = (ay + by) / 2 + down * distance;
        return [x - wide, y - 7, x + wide, y + 7];
      }),
    );
    if (area) {
      const [left, top] = area;
      withOpacity(context, 0.85, () =>
        fillBox(context, [left, top, 2 * wide, 14], COLORS.paper),
      );
      writeText(context, text, left + wide, top + 7.5, COLORS.ink);
    }
  }
}
