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
import { entryOf, isOutcomeAt } from "huddle/outcome.js";
import {
  PLACES,
  endPosition,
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
  context.lineJoin = "round";
  PLACES.forEach((_, place) => {
    const { tasks, since } = routeAt(place, time);
    const line = [screenPosition(place), ...tasks.map(taskPosition)];
    const color = GRAPH.route_colors[place];
    const isSelected =
      place === SELECTION.node || tasks.includes(SELECTION.request);
    // A robot that never sets off stays where it is.
    const end = tasks.length > 0 ? endPosition(place) : null;
    const lastLeg = end ? [[line.at(-1), end]] : [];
    if (isSelected || (IS_SMALL && time - since < span)) {
      withOpacity(context, 0.3, () =>
        paintLines(context, [line, ...lastLeg], color, 8),
      );
    }
    const wide = IS_SMALL ? 2.4 : 1.4;
    paintLines(context, [line], color, wide);
    if (end) {
      paintLines(context, lastLeg, color, wide, LAST_LEG_DASH);
      paintEnd(context, end, endRadius(place), color);
    }
    for (const task of tasks) {
      claimants[task].push(color);
    }
  });
  context.lineJoin = "miter";

  const selected =
    SELECTION.node === null ? [] : routeAt(SELECTION.node, time).tasks;
  useFont(context, 400, 12, "center");
  claimants.forEach((colors, task) => {
    const at = taskPosition(task);
    paintTask(context, at, TASK_RADIUS, colors);
    if (task === SELECTION.request) {
      paintRing(context, at, TASK_RADIUS + 6, COLORS.ink, 2);
    }
    const stop = selected.indexOf(task) + 1;
    if (IS_SMALL || stop > 0 || task === SELECTION.request) {
      const [x, y] = at;
      const above = y - TASK_RADIUS - 10;
      const { name } = REQUESTS[task];
      const text = stop > 0 ? `${stop}. ${name}` : name;
      writeText(context, text, x, above, COLORS.ink, COLORS.paper);
    }
  });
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

/** The task at a point of the picture; -1 if there is none. */
export const taskAt = (x, y) =>
  REQUESTS.findIndex((_, task) => {
    const [across, down] = taskPosition(task);
    return Math.hypot(across - x, down - y) <= TASK_RADIUS + 3;
  });
