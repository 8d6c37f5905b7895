// Paints the routes of the replay: tasks at their places, and the route that
// each robot plans for itself at one moment. Until the robots agree, several
// routes can lead through one task.

import { COLORS, countUpTo } from "huddle/basics.js";
import {
  fillPath,
  paintDisc,
  paintLines,
  paintRing,
  useFont,
  withOpacity,
  writeText,
} from "huddle/canvas.js";
import { GRAPH, HISTORY, REQUESTS } from "huddle/data.js";
import {
  MAP,
  legsOf,
  paintDestination,
  paintLegs,
  stopsOf,
} from "huddle/ground.js";
import { entryOf, isOutcomeAt } from "huddle/outcome.js";
import {
  PLACES,
  endPosition,
  mapPosition,
  radiusOf,
  screenPosition,
  taskPosition,
} from "huddle/places.js";
import { SELECTION, SUMMARY } from "huddle/run.js";

/** Up to this number of tasks, they are named and marks are large. */
const MAX_NAMED = 40;

const IS_SMALL = REQUESTS.length <= MAX_NAMED;
const TASK_RADIUS = IS_SMALL ? 5.5 : 3.2;

/** The last leg is dashed, since it leads to no task. */
export const LAST_LEG_DASH = [7, 4];

const TASK_INDEX = new Map(REQUESTS.map(({ name }, task) => [name, task]));

/**
 * The route of a robot at a time, as positions of request nodes, and since when
 * it has had it.
 */
export function routeAt(place, time) {
  if (!HISTORY || isOutcomeAt(time)) {
    const names = entryOf(SUMMARY.routes, PLACES[place].name) ?? [];
    return {
      tasks: names.map((task) => TASK_INDEX.get(task)),
      since: -Infinity,
    };
  }
  const changes = HISTORY.routes[place] ?? [];
  const [since, tasks] = changes[
    countUpTo(changes, time, ([at]) => at) - 1
  ] ?? [-Infinity, []];
  return { tasks, since };
}

/** Paints one moment. A new route stays highlighted for `span` microseconds. */
export function paintRoutes(context, time, span) {
  const claimants = REQUESTS.map(() => []);
  PLACES.forEach((_, place) => {
    const { tasks, since } = routeAt(place, time);
    const stops = [
      { key: `r${place}`, at: screenPosition(place) },
      ...stopsOf(tasks, taskPosition, mapPosition),
    ];
    const legs = legsOf(stops, mapPosition);
    const color = GRAPH.route_colors[place];
    const isSelected =
      place === SELECTION.node || tasks.includes(SELECTION.request);
    // A robot that never sets off stays where it is.
    const end = tasks.length > 0 ? endPosition(place) : null;
    const lastLeg = end
      ? legsOf([stops.at(-1), { key: `e${place}`, at: end }], mapPosition)
      : [];
    if (isSelected || (IS_SMALL && time - since < span)) {
      const lines = [...legs, ...lastLeg].map((leg) => leg.corners);
      context.lineJoin = "round";
      withOpacity(context, 0.3, () => paintLines(context, lines, color, 8));
    }
    const wide = IS_SMALL ? 2.4 : 1.4;
    paintLegs(context, legs, color, wide);
    if (end) {
      paintLegs(context, lastLeg, color, wide, LAST_LEG_DASH);
      paintEnd(context, end, endRadius(place), color);
    }
    for (const task of tasks) {
      claimants[task].push(color);
    }
  });
  context.lineJoin = "miter";

  const selected =
    SELECTION.node === null ? [] : routeAt(SELECTION.node, time).tasks;
  claimants.forEach((colors, task) => {
    const at = taskPosition(task);
    const to = destinationOf(task);
    if (to) {
      paintDestination(context, to, TASK_RADIUS + 2, colors[0] ?? COLORS.paper);
      if (task === SELECTION.request) {
        paintRing(context, to, TASK_RADIUS + 6, COLORS.ink, 2);
      }
    }
    paintTask(context, at, TASK_RADIUS, colors);
    if (task === SELECTION.request) {
      paintRing(context, at, TASK_RADIUS + 6, COLORS.ink, 2);
    }
  });
  paintNames(context, selected);
}

/**
 * Names tasks where there is space, the selected ones first. On a map, several
 * often share a node.
 *
 * @param {CanvasRenderingContext2D} context
 * @param {number[]} route That of the selected robot.
 */
function paintNames(context, route) {
  useFont(context, 400, 12, "center");
  const tasks = new Set([
    ...(SELECTION.request === null ? [] : [SELECTION.request]),
    ...route,
    ...(IS_SMALL ? REQUESTS.keys() : []),
  ]);
  const written = [];
  for (const task of tasks) {
    const [x, y] = taskPosition(task);
    const stop = route.indexOf(task) + 1;
    const { name } = REQUESTS[task];
    const text = stop > 0 ? `${stop}. ${name}` : name;
    const half = context.measureText(text).width / 2;
    const isCovered = written.some(
      (it) => Math.abs(it.x - x) < it.half + half && Math.abs(it.y - y) < 11,
    );
    if (!isCovered) {
      written.push({ x, y, half });
      writeText(
        context,
        text,
        x,
        y - TASK_RADIUS - 10,
        COLORS.ink,
        COLORS.paper,
      );
    }
  }
}

/** The places by their coordinates. */
const STARTS = new Map(PLACES.map(({ x, y }, place) => [`${x},${y}`, place]));

/** The end point of a robot frames any robot that starts there. */
function endRadius(place) {
  const start = STARTS.get(GRAPH.ends[place].join());
  return start === undefined ? TASK_RADIUS + 1 : radiusOf(start) + 6;
}

/** Paints an end point as a hollow square. */
export function paintEnd(context, [x, y], radius, color) {
  const corners = [
    [-1, -1],
    [1, -1],
    [1, 1],
    [-1, 1],
    [-1, -1],
    [1, -1],
  ];
  const outline = corners.map(([across, down]) => [
    x + across * radius,
    y + down * radius,
  ]);
  paintLines(context, [outline], color, 1.8);
}

/** Paints a task with a sector for each route that it is on, in its colour. */
export function paintTask(context, at, radius, colors) {
  paintDisc(context, at, radius, COLORS.paper);
  const angle = (2 * Math.PI) / colors.length;
  colors.forEach((color, sector) => {
    context.beginPath();
    context.moveTo(...at);
    context.arc(...at, radius, sector * angle, (sector + 1) * angle);
    fillPath(context, color);
  });
  if (colors.length !== 1) {
    const color = colors.length === 0 ? COLORS.muted : COLORS.ink;
    paintRing(context, at, radius, color, 1.2);
  }
}

/**
 * Where a delivery goes, on the screen; undefined for any other task.
 *
 * @param {number} task
 */
const destinationOf = (task) =>
  MAP.destinations[task] && mapPosition(MAP.destinations[task]);

/**
 * The tasks whose places are at a point of the picture, and then those whose
 * destinations are.
 *
 * @param {number} x
 * @param {number} y
 * @returns {number[]}
 */
export function tasksAt(x, y) {
  const hits = (positionOf) =>
    [...REQUESTS.keys()].filter((task) => {
      const at = positionOf(task);
      return at && Math.hypot(at[0] - x, at[1] - y) <= TASK_RADIUS + 3;
    });
  return [...new Set([...hits(taskPosition), ...hits(destinationOf)])];
}
