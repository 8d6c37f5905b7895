// The record of a mission, and its state at any moment. The record has
// milliseconds; the functions take the microseconds of the page.

import { countUpTo } from "huddle/basics.js";
import { RUN } from "huddle/run.js";

/**
 * @typedef {object} Robot
 * @property {string} name
 * @property {string} [type] Only if a team asks for types.
 * @property {number[][]} trajectory Time, x, y and z of each waypoint.
 * @property {[number, number | null][]} outages
 * @property {[number, number[]][]} routes
 *
 * @typedef {object} Task
 * @property {string} name
 * @property {number} x
 * @property {number} y
 * @property {number} robots How many it needs at once.
 * @property {Record<string, number>} [types] The same by type.
 * @property {number} appears_ms
 * @property {number} opens_ms When its window opens.
 * @property {number | null} closed_ms
 * @property {number | null} done_by
 *
 * @typedef {object} Visit
 * @property {number} task
 * @property {number} robot
 * @property {number} arrived_ms
 * @property {number | null} started_ms
 * @property {number | null} [left_ms] When it sets off with a delivery.
 * @property {number} ended_ms
 * @property {string} outcome
 * @property {boolean} [is_under_way] Whether it outlasts the record.
 * @property {{first: number[], cause: string, reason: string}} [duplicate]
 *
 * @typedef {{from_ms: number, until_ms: number | null, links: number[][]}} Cut
 *
 * @typedef {{time_ms: number, open: number, held_twice: number, done: number}} Progress
 *
 * @typedef {{time_ms: number, busiest: number, mean: number, collisions: number}} ChannelRow
 *
 * @typedef {object} Mission
 * @property {number} start_ms The earliest shift, from which all times count.
 * @property {number} ended_ms
 * @property {number | null} range
 * @property {number} sensing
 * @property {number[][]} fixed_links
 * @property {Cut[]} [cuts]
 * @property {Robot[]} robots
 * @property {Task[]} tasks
 * @property {Visit[]} visits
 * @property {Progress[]} progress
 * @property {ChannelRow[]} [channel] The load of a shared channel.
 */

/**
 * It is empty if the run has recorded only its summary, and grows on a live page.
 *
 * @type {Mission}
 */
export const MISSION = RUN.mission ?? {
  start_ms: 0,
  ended_ms: 0,
  range: null,
  sensing: 0,
  fixed_links: [],
  robots: [],
  tasks: [],
  visits: [],
  progress: [],
};

/** @param {number} milliseconds */
export const micros = (milliseconds) => Math.round(milliseconds * 1e3);

export const duplicates = () =>
  MISSION.visits.filter(({ outcome }) => outcome === "duplicate");

export const HAS_TEAMS = MISSION.tasks.some(({ robots }) => robots > 1);

/**
 * When a robot stops waiting at a task.
 *
 * @param {Visit} visit
 */
export const waitEnds = (visit) => micros(visit.started_ms ?? visit.ended_ms);

/**
 * When a robot stops waiting for the window of a task. From then on, it waits
 * for its team.
 *
 * @param {Visit} visit
 */
export function windowWaitEnds(visit) {
  const { robots, opens_ms: opens } = MISSION.tasks[visit.task];
  const ready = micros(Math.max(opens, visit.arrived_ms));
  return robots > 1 ? Math.min(ready, waitEnds(visit)) : waitEnds(visit);
}

/**
 * The moments at which a count of tasks changes, a robot comes to a task,
 * starts or leaves it, or goes down or up.
 */
export function moments() {
  const all = [
    ...MISSION.progress.map((row) => row.time_ms),
    ...MISSION.visits.flatMap((it) => it.left_ms ?? []),
    ...MISSION.visits.flatMap((it) => [
      it.arrived_ms,
      it.started_ms,
      it.ended_ms,
    ]),
    ...MISSION.robots.flatMap((robot) => robot.outages.flat()),
  ];
  const times = new Set(all.filter((it) => it !== null).map(micros));
  return [...times].sort((one, other) => one - other);
}

/**
 * Whether a robot is at the task of a visit. The last moment shows who still
 * works or waits then, as in a deadlock or a run that goes on.
 *
 * @param {Visit} visit
 * @param {number} time
 */
export function isUnderWay(visit, time) {
  const isOver = micros(visit.ended_ms) <= time && !visit.is_under_way;
  return micros(visit.arrived_ms) <= time && !isOver;
}

/**
 * @param {Visit} visit
 * @param {number} time
 */
export const hasStarted = (visit, time) =>
  visit.started_ms !== null && micros(visit.started_ms) <= time;

/**
 * @param {number} from In milliseconds.
 * @param {number | null} until The same; null if it never ends.
 * @param {number} time
 */
const isDuring = (from, until, time) =>
  micros(from) <= time && (until === null || time < micros(until));

/**
 * The last of some rows that has begun by a time.
 *
 * @template T
 * @param {T[]} rows
 * @param {number} time
 * @param {(row: T) => number} begins In milliseconds.
 */
const positionAt = (rows, time, begins) =>
  countUpTo(rows, time, (/** @type {T} */ row) => micros(begins(row))) - 1;

/**
 * @param {Robot} robot
 * @param {number} time
 * @returns {number[]} Its x, y and z.
 */
export function placeAt({ trajectory }, time) {
  const passed = positionAt(trajectory, time, ([at]) => at);
  const [since, ...from] = trajectory[Math.max(passed, 0)];
  if (passed + 1 === trajectory.length) {
    return from;
  }
  const [until, ...to] = trajectory[passed + 1];
  const share = (time / 1e3 - since) / (until - since);
  return from.map((start, axis) => start + share * (to[axis] - start));
}

/**
 * The corners of the trajectory of a robot between two times, with both ends.
 *
 * @param {Robot} robot
 * @param {number} from
 * @param {number} until
 */
export function trailOf(robot, from, until) {
  const [first, last] = [from, until].map((time) =>
    positionAt(robot.trajectory, time, ([at]) => at),
  );
  const corners = robot.trajectory.slice(first + 1, last + 1);
  return [
    placeAt(robot, from),
    ...corners.map(([, ...place]) => place),
    placeAt(robot, until),
  ];
}

/**
 * The route of a robot at a time, its position among all its routes, and until
 * when it has it.
 *
 * @param {Robot} robot
 * @param {number} time
 */
export function planAt({ routes }, time) {
  const number = positionAt(routes, time, ([at]) => at);
  const until = micros(routes[number + 1]?.[0] ?? MISSION.ended_ms);
  return { tasks: routes[number]?.[1] ?? [], number, until };
}

/**
 * @param {Robot} robot
 * @param {number} time
 */
export const routeAt = (robot, time) => planAt(robot, time).tasks;

/**
 * Whether the robot of a visit is on its way with a delivery.
 *
 * @param {Visit} visit
 * @param {number} time
 */
export const isCarrying = (visit, time) =>
  typeof visit.left_ms === "number" &&
  micros(visit.left_ms) <= time &&
  isUnderWay(visit, time);

/**
 * @param {Robot} robot
 * @param {number} time
 */
export const isDown = ({ outages }, time) =>
  outages.some(([from, until]) => isDuring(from, until, time));

/** @param {number} time */
export const progressAt = (time) =>
  MISSION.progress[positionAt(MISSION.progress, time, (row) => row.time_ms)];

/**
 * The pairs of robots that are up and in range: those that hear each other, and
 * those whose link a fault has cut.
 *
 * @param {number} time
 */
export function linksAt(time) {
  const { robots, range } = MISSION;
  const places = robots.map((robot) => placeAt(robot, time));
  const links = [...MISSION.fixed_links];
  for (let one = 0; range !== null && range > 0 && one < places.length; one++) {
    for (let other = one + 1; other < places.length; other++) {
      const offset = places[one].map((it, axis) => it - places[other][axis]);
      if (Math.hypot(...offset) <= range) {
        links.push([one, other]);
      }
    }
  }
  const cuts = (MISSION.cuts ?? []).filter((cut) =>
    isDuring(cut.from_ms, cut.until_ms, time),
  );
  const cut = new Set(cuts.flatMap((it) => it.links.map(String)));
  const up = links.filter((ends) =>
    ends.every((end) => !isDown(robots[end], time)),
  );
  return {
    working: up.filter((ends) => !cut.has(String(ends))),
    cut: up.filter((ends) => cut.has(String(ends))),
  };
}

/**
 * The state of each task, the robots that have it on their routes, those that
 * are there, and the one that carries it.
 *
 * @param {number} time
 */
export function tasksAt(time) {
  const tasks = MISSION.tasks.map((task) => {
    let state = micros(task.appears_ms) <= time ? "open" : "not there yet";
    if (task.closed_ms !== null && micros(task.closed_ms) <= time) {
      state = task.done_by === null ? "expired" : "done";
    }
    return {
      state,
      holders: /** @type {number[]} */ ([]),
      present: /** @type {number[]} */ ([]),
      carrier: /** @type {number | null} */ (null),
    };
  });
  for (const visit of MISSION.visits) {
    if (isCarrying(visit, time)) {
      Object.assign(tasks[visit.task], {
        state: "carried",
        carrier: visit.robot,
      });
    } else if (isUnderWay(visit, time)) {
      tasks[visit.task].present.push(visit.robot);
      if (hasStarted(visit, time)) {
        tasks[visit.task].state = "in work";
      }
    }
  }
  MISSION.robots.forEach((robot, number) => {
    for (const task of routeAt(robot, time)) {
      tasks[task].holders.push(number);
    }
  });
  return tasks;
}

/**
 * How far the team of a task has filled up, such as "2 of 3". Robots for which
 * it has no place are counted apart.
 *
 * @param {number} task
 * @param {number[]} present
 */
export function teamText(task, present) {
  const { robots, types } = MISSION.tasks[task];
  const places = new Map(Object.entries(types ?? {}));
  const members = present.filter((robot) => {
    const type = MISSION.robots[robot].type ?? "";
    const left = places.get(type) ?? Infinity;
    places.set(type, left - 1);
    return left > 0;
  }).length;
  const spare = present.length - members;
  return `${members} of ${robots}${spare > 0 ? `, ${spare} spare` : ""}`;
}
