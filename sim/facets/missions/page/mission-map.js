// The map of a mission: robots with their links and planned routes, and tasks
// in their states.

import { COLORS } from "huddle/basics.js";
import {
  fillBox,
  paintCross,
  paintDisc,
  paintLines,
  paintRing,
  prepareCanvas,
  useFont,
  withOpacity,
  writeText,
} from "huddle/canvas.js";
import {
  MAP,
  legsOf,
  paintDestination,
  paintGround,
  paintLegs,
  stopsOf,
} from "huddle/ground.js";
import {
  HAS_TEAMS,
  MISSION,
  duplicates,
  isCarrying,
  isDown,
  linksAt,
  micros,
  placeAt,
  planAt,
  tasksAt,
  teamText,
  trailOf,
} from "huddle/mission.js";
import { RUN, SELECTION, nextMark } from "huddle/run.js";
import { CLOCK } from "huddle/time.js";
import { ZOOM, tallestMap, zoomed } from "huddle/zoom.js";

/** More robots are not named while the whole map is shown. */
const MAX_NAMED = 20;

const BORDER = 24;

/** A click so many pixels from the middle of a mark hits it. */
const REACH = 8;

/** The radius of a task at which a robot is, which would cover it otherwise. */
const HALO = 15;

/** The share of a cut link that is left at each end. */
const STUB = 0.3;

/** The rows of a grid go down, as in its file. */
const UP = MAP.ground?.is_grid ? -1 : 1;

/** The lowest and the highest x, and the same of y. */
const bounds = () =>
  [0, 1].map((axis) =>
    [
      // No robot leaves a map.
      ...(MAP.ground?.bounds.map((it) => it[axis]) ?? []),
      ...MISSION.robots.flatMap(({ trajectory }) =>
        trajectory
          .slice(0, MAP.ground ? 1 : Infinity)
          .map((it) => it[axis + 1]),
      ),
      ...Object.values(MAP.destinations).map((it) => it[axis]),
      ...MISSION.tasks.map(({ x, y }) => [x, y][axis]),
    ].reduce(
      ([low, high], it) => [Math.min(low, it), Math.max(high, it)],
      [Infinity, -Infinity],
    ),
  );

/** How the map lies on the canvas, and where its marks were last painted. */
const LAYOUT = {
  width: 0,
  height: 0,
  /** How far the mission had come when the map was fitted to it. */
  ended_ms: 0,
  scale: 1,
  /** Where the origin is while the whole map is shown. */
  origin: [0, 0],
  robots: /** @type {[number, number][]} */ ([]),
  tasks: /** @type {({at: number[], reach: number} | null)[]} */ ([]),
};

/** @param {number[]} place */
function onCanvas([x, y]) {
  const { width, height, scale, origin } = LAYOUT;
  const at = [origin[0] + x * scale, origin[1] - UP * y * scale];
  return zoomed(at, [width / 2, height / 2]);
}

/** @param {number} task */
const siteOf = (task) =>
  onCanvas([MISSION.tasks[task].x, MISSION.tasks[task].y]);

/** @param {HTMLCanvasElement} canvas */
function fit(canvas) {
  const width = canvas.clientWidth;
  const { ended_ms } = MISSION;
  if (LAYOUT.width === width && LAYOUT.ended_ms === ended_ms) {
    return;
  }
  const [[west, east], [south, north]] = bounds();
  const scale = Math.min(
    (width - 2 * BORDER) / (east - west || 1e-9),
    (tallestMap(canvas) - 2 * BORDER) / (north - south || 1e-9),
  );
  const height = Math.max((north - south) * scale + 2 * BORDER, 190);
  const origin = [
    (width - (west + east) * scale) / 2,
    (height + UP * (south + north) * scale) / 2,
  ];
  Object.assign(LAYOUT, { width, height, ended_ms, scale, origin });
  canvas.style.height = `${Math.round(height)}px`;
}

/**
 * @param {CanvasRenderingContext2D} context
 * @param {number} time
 */
function paintTasks(context, time) {
  const size = MISSION.tasks.length > 100 ? 3 : 4.5;
  LAYOUT.tasks = tasksAt(time).map(
    ({ state, holders, present, carrier }, task) => {
      if (state === "not there yet") {
        return null;
      }
      const at = carrier === null ? siteOf(task) : LAYOUT.robots[carrier];
      const robot = carrier ?? present.at(0);
      const reach = robot === undefined ? REACH : HALO;
      if (robot !== undefined) {
        withOpacity(context, state === "in work" ? 0.8 : 0.3, () =>
          paintDisc(context, at, HALO, RUN.robot_colors[robot]),
        );
      }
      const to = MAP.destinations[task] && onCanvas(MAP.destinations[task]);
      if (
        to &&
        (!["done", "expired"].includes(state) || SELECTION.request === task)
      ) {
        const color = RUN.robot_colors[carrier ?? holders[0]] ?? COLORS.paper;
        paintDestination(context, to, size + 2, color);
      }
      if (state === "done") {
        paintDisc(context, at, size * 0.55, COLORS.frame);
      } else if (state === "expired") {
        paintRing(context, at, size, COLORS.bad, 1.5);
      } else if (holders.length === 0) {
        paintRing(context, at, size, COLORS.ink, 1.2);
      } else {
        const color =
          holders.length > MISSION.tasks[task].robots
            ? COLORS.ink
            : RUN.robot_colors[holders[0]];
        paintDisc(context, at, size, color);
      }
      if (SELECTION.request === task) {
        paintRing(context, at, reach + 3, COLORS.dot, 2);
        if (to) {
          paintRing(context, to, REACH + 3, COLORS.dot, 2);
        }
      }
      return { at, reach };
    },
  );
}

/**
 * Says how far the teams have filled up at which any robot is.
 *
 * @param {CanvasRenderingContext2D} context
 * @param {number} time
 */
function paintTeams(context, time) {
  useFont(context, 600, 12, "center");
  tasksAt(time).forEach(({ present }, task) => {
    if (MISSION.tasks[task].robots > 1 && present.length > 0) {
      const [x, y] = siteOf(task);
      const text = teamText(task, present);
      writeText(context, text, x, y + HALO + 8, COLORS.ink, COLORS.paper);
    }
  });
}

/**
 * The trail of the selected robot, and how far it hears and sees.
 *
 * @param {CanvasRenderingContext2D} context
 * @param {number} robot
 * @param {number} time
 */
function paintSelected(context, robot, time) {
  const at = LAYOUT.robots[robot];
  const scale = LAYOUT.scale * ZOOM.zoom;
  const trail = trailOf(MISSION.robots[robot], 0, time).map(onCanvas);
  paintLines(context, [trail], COLORS.muted, 1);
  paintRing(context, at, (MISSION.range ?? 0) * scale, COLORS.muted, 1, [6, 4]);
  paintRing(context, at, MISSION.sensing * scale, COLORS.muted, 1, [1, 3]);
}

/**
 * @param {CanvasRenderingContext2D} context
 * @param {number} time
 */
function paintRobots(context, time) {
  MISSION.robots.forEach((robot, number) => {
    const [x, y] = LAYOUT.robots[number];
    fillBox(
      context,
      [x - 6.5, y - 6.5, 13, 13],
      SELECTION.node === number ? COLORS.dot : COLORS.ink,
    );
    fillBox(
      context,
      [x - 5, y - 5, 10, 10],
      isDown(robot, time) ? COLORS.paper : RUN.robot_colors[number],
    );
  });
}

/**
 * Names robots where there is space, the selected one first.
 *
 * @param {CanvasRenderingContext2D} context
 * @param {number} time
 */
function paintNames(context, time) {
  useFont(context, 600, 12, "center");
  const isSparse = MISSION.robots.length <= MAX_NAMED * ZOOM.zoom ** 2;
  const numbers = [
    ...(SELECTION.node === null ? [] : [SELECTION.node]),
    // The last robot is painted on top of the others at its place.
    ...(isSparse ? [...MISSION.robots.keys()].reverse() : []),
  ];
  /** @type {{x: number, y: number, half: number}[]} */
  const written = [];
  for (const number of numbers) {
    const robot = MISSION.robots[number];
    const name = isDown(robot, time) ? `${robot.name} (down)` : robot.name;
    const [x, y] = LAYOUT.robots[number];
    const half = context.measureText(name).width / 2;
    const isCovered = written.some(
      (it) => Math.abs(it.x - x) < it.half + half && Math.abs(it.y - y) < 13,
    );
    if (!isCovered) {
      written.push({ x, y, half });
      writeText(context, name, x, y - 15, COLORS.ink, COLORS.paper);
    }
  }
}

/**
 * A link that is cut is two stubs that do not meet.
 *
 * @param {CanvasRenderingContext2D} context
 * @param {number} time
 */
function paintLinks(context, time) {
  const { working, cut } = linksAt(time);
  const placesOf = (/** @type {number[]} */ ends) =>
    ends.map((end) => LAYOUT.robots[end]);
  paintLines(context, working.map(placesOf), COLORS.muted, 1, [4, 4]);
  const stubs = cut.map(placesOf).flatMap(([one, other]) => {
    const along = (/** @type {number} */ share) =>
      one.map((start, axis) => start + share * (other[axis] - start));
    return [
      [one, along(STUB)],
      [other, along(1 - STUB)],
    ];
  });
  paintLines(context, stubs, COLORS.bad, 1.5, [2, 3]);
}

/**
 * The way that a robot has before it, through all tasks of its route.
 *
 * @param {number} number Of the robot.
 * @param {number} time
 * @param {boolean} isLoaded Whether it has picked up the first of them.
 */
function plannedLegs(number, time, isLoaded) {
  const robot = MISSION.robots[number];
  const plan = planAt(robot, time);
  const stops = stopsOf(plan.tasks, siteOf, onCanvas).slice(isLoaded ? 1 : 0);
  const here = { key: `r${number}.${plan.number}`, at: LAYOUT.robots[number] };
  const legs = legsOf([here, ...stops], onCanvas);
  if (!MAP.ground || legs.length === 0) {
    return legs;
  }
  // For as long as a robot keeps a route, it drives the way that it has planned.
  const [first] = legs;
  const visit = MISSION.visits.find(
    (it) =>
      it.robot === number &&
      it.task === plan.tasks[0] &&
      micros(it.arrived_ms) <= plan.until &&
      time <= micros(it.ended_ms),
  );
  if (visit && !isLoaded) {
    const until = Math.max(time, micros(visit.arrived_ms));
    first.corners = trailOf(robot, time, until).map(onCanvas);
    first.isMissing = false;
  } else if (!first.isMissing) {
    const trail = trailOf(robot, time, Math.max(time, plan.until));
    first.corners = [...trail.map(onCanvas), ...first.corners];
  }
  return legs;
}

/**
 * @param {HTMLCanvasElement} canvas
 * @param {number} time
 * @param {number} span For so long, a ring spreads from a duplicate visit.
 */
export function paintMap(canvas, time, span) {
  if (canvas.clientWidth === 0 || MISSION.robots.length === 0) {
    return;
  }
  fit(canvas);
  const { context } = prepareCanvas(canvas);
  LAYOUT.robots = MISSION.robots.map((robot) => onCanvas(placeAt(robot, time)));
  paintGround(context, onCanvas);
  const carried = new Set(
    MISSION.visits.filter((it) => isCarrying(it, time)).map((it) => it.robot),
  );
  MISSION.robots.forEach((_, number) => {
    const legs = plannedLegs(number, time, carried.has(number));
    withOpacity(
      context,
      SELECTION.node === null || SELECTION.node === number ? 0.8 : 0.2,
      () => paintLegs(context, legs, RUN.robot_colors[number], 1.5),
    );
  });
  // Robots that head for one task have their routes along their link.
  paintLinks(context, time);
  if (SELECTION.node !== null) {
    paintSelected(context, SELECTION.node, time);
  }
  paintTasks(context, time);
  // A spare robot has only come in vain once the team is complete without it.
  for (const { task, ended_ms: ended } of duplicates()) {
    const age = (time - micros(ended)) / span;
    if (age >= 0) {
      paintCross(context, siteOf(task), 5);
    }
    if (age >= 0 && age < 1) {
      withOpacity(context, 1 - age, () =>
        paintRing(context, siteOf(task), 8 + age * 20, COLORS.bad, 2),
      );
    }
  }
  paintRobots(context, time);
  paintNames(context, time);
  if (HAS_TEAMS) {
    paintTeams(context, time);
  }
}

/** @typedef {{node?: number, request?: number}} Mark */

/**
 * The robots and tasks at a point of the canvas: the robot on top, the tasks
 * beneath it, and then the other robots.
 *
 * @param {number} x
 * @param {number} y
 * @returns {Mark[]}
 */
function marksAt(x, y) {
  const away = (/** @type {number[]} */ at) => Math.hypot(at[0] - x, at[1] - y);
  const robots = LAYOUT.robots
    .flatMap((at, node) => (away(at) <= REACH ? [{ node }] : []))
    .reverse();
  const tasks = LAYOUT.tasks
    .flatMap((task, request) =>
      task && away(task.at) <= task.reach
        ? [{ request, distance: away(task.at) }]
        : [],
    )
    .sort((one, other) => one.distance - other.distance)
    .map(({ request }) => ({ request }));
  return [...robots.slice(0, 1), ...tasks, ...robots.slice(1)];
}

/**
 * The robot or the task that a click on a point of the canvas selects.
 *
 * @param {number} x
 * @param {number} y
 */
export const hit = (x, y) => nextMark(marksAt(x, y));

/** @param {Mark} mark */
export function tooltip({ node, request = 0 }) {
  if (node === undefined) {
    return `${MISSION.tasks[request].name}\n${tasksAt(CLOCK.time)[request].state}`;
  }
  const { name } = MISSION.robots[node];
  const [top, beneath] = marksAt(...LAYOUT.robots[node]);
  return top.node !== node || beneath?.request === undefined
    ? name
    : `${name}\nA second click selects ${MISSION.tasks[beneath.request].name}.`;
}
