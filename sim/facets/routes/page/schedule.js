// When robots do their tasks: the route of one robot in the inspector, and the
// schedule of all as a chart. The chart counts from the earliest shift, not
// from the start of the auction; tables keep the clock of the scenario.

import { COLORS, build, byId, element } from "huddle/basics.js";
import {
  ROW_HEIGHT,
  X_AXIS_HEIGHT,
  addBands,
  addChart,
  addXAxis,
  draw,
  timeStep,
} from "huddle/charts.js";
import { GRAPH, REQUESTS, namedIndex, placeOf } from "huddle/data.js";
import { foldedTable, resultTable } from "huddle/folded.js";
import { formatAmount, formatClock, formatDuration } from "huddle/format.js";
import { linkedCell, select } from "huddle/frame.js";
import { MAP } from "huddle/ground.js";
import { entryOf, isOutcomeAt } from "huddle/outcome.js";
import { routeAt } from "huddle/routes.js";
import { RUN, SUMMARY } from "huddle/run.js";

/**
 * A task on a route, as in summary.json.
 *
 * @typedef {object} Visit
 * @property {string} task
 * @property {number} arrives_s
 * @property {number} starts_s
 * @property {number} [leaves_s] When a delivery is picked up.
 * @property {number} ends_s
 * @property {number} earliest_s
 * @property {number | null} latest_s
 * @property {number} travelled
 * @property {number} worth
 */

/** The most robots in the chart. The table has all. */
const MAX_CHART_ROWS = 100;

/** Routes up to this length are shown whole at once. */
const FIRST_VISITS = 40;

/** @returns {[string, Visit[]][]} */
const schedules = () => Object.entries(SUMMARY.schedules ?? {});

/**
 * A robot's route as a whole, as in summary.json. Runs of 0.1.0 have none.
 *
 * @param {string} robot
 * @returns {{leaves_s: number, ends_s: number, length: number, end?: number[] | null} | undefined}
 */
const tripOf = (robot) => entryOf(SUMMARY.trips ?? {}, robot);

/** What stands in place of a task for the last leg. */
const END_POINT = "(end point)";

/**
 * The tasks of a robot in the outcome, and then its end point if it has one.
 *
 * @param {string} robot
 * @param {string[]} tasks
 */
export const routeText = (robot, tasks) =>
  [...tasks, ...(tripOf(robot)?.end ? [END_POINT] : [])].join(" → ");

/**
 * When the earliest shift begins. A live page learns that at the end.
 *
 * @returns {number}
 */
const start = () => SUMMARY.start_s ?? 0;

/**
 * A time on the axis of the chart, in microseconds.
 *
 * @param {number} seconds
 */
const onAxis = (seconds) => (seconds - start()) * 1e6;

/** @param {number} seconds */
function timeText(seconds) {
  if (start() > 0) {
    return formatClock(seconds);
  }
  return seconds === 0 ? "0 s" : formatDuration(seconds * 1e6);
}

/**
 * An end of a robot's shift as a time; undefined for any other attribute.
 *
 * @param {{name: string, value: string}} attribute
 */
export function shiftText({ name, value }) {
  const isShift = GRAPH.tasks && ["earliest", "latest"].includes(name);
  const seconds = Number(value);
  return isShift && Number.isFinite(seconds) ? timeText(seconds) : undefined;
}

/** @param {Visit} visit */
function windowText({ earliest_s: earliest, latest_s: latest }) {
  if (latest !== null) {
    return `${timeText(earliest)} to ${timeText(latest)}`;
  }
  return earliest > start() ? `from ${timeText(earliest)}` : "any time";
}

/** @param {Visit} visit */
const timesOf = (visit) =>
  [visit.arrives_s, visit.starts_s, visit.ends_s].map(timeText);

/**
 * The route that a robot plans at a time, in order. Only that of the outcome has
 * recorded times.
 *
 * @param {number} place
 * @param {number} time
 * @returns {HTMLElement[]}
 */
export function inspectRoute(place, time) {
  /** @type {number[]} */
  const tasks = routeAt(place, time).tasks;
  const heading = element("h3", "Its route");
  if (tasks.length === 0) {
    return [heading, element("p", "It has no task.", "muted")];
  }
  /** @type {Visit[]} */
  const visits = entryOf(SUMMARY.schedules, GRAPH.places[place].name) ?? [];
  // A task has the same times as in the end if all before it are the same.
  const isTimed = tasks.every(
    (task, stop) => REQUESTS[task].name === visits[stop]?.task,
  );
  const isWhole = isTimed && tasks.length === visits.length;
  const trip = isWhole ? tripOf(GRAPH.places[place].name) : undefined;
  const stopRow = (/** @type {number} */ stop) => [
    String(stop + 1),
    linkedCell(REQUESTS[tasks[stop]].name, () =>
      select({ request: tasks[stop] }),
    ),
    ...(isTimed ? timesOf(visits[stop]) : []),
  ];
  const arrival = trip ? timeText(trip.ends_s) : "";
  const endRow = ["", END_POINT, ...(isTimed ? [arrival, "", ""] : [])];
  const rowOf = (/** @type {number} */ stop) =>
    stop < tasks.length ? stopRow(stop) : endRow;
  const stops = [...tasks.keys(), ...(GRAPH.ends[place] ? [tasks.length] : [])];
  const times = isTimed ? ["#arrives", "#starts", "#ends"] : [];
  const headings = ["#stop", "task", ...times];
  const clock = start() > 0 ? "" : " Times count from when the robots set off.";
  const note = isTimed
    ? `It travels ${formatAmount(trip?.length ?? visits[tasks.length - 1].travelled)}.${clock}`
    : "Only the routes of the outcome have recorded times.";
  return [
    heading,
    foldedTable("route", headings, stops, rowOf, FIRST_VISITS),
    element("p", note, "muted small"),
  ];
}

/**
 * When a task is done in the outcome, as entries of a definition list.
 *
 * @param {string} name
 * @param {number} time
 * @returns {string[][]}
 */
export function visitsOf(name, time) {
  if (!isOutcomeAt(time)) {
    return [];
  }
  return schedules().flatMap(([robot, visits]) => {
    const stop = visits.findIndex(({ task }) => task === name);
    if (stop < 0) {
      return [];
    }
    const { starts_s: starts, leaves_s: leaves, ends_s: ends } = visits[stop];
    const when = `from ${timeText(starts)} to ${timeText(ends)}`;
    const carried =
      leaves === undefined ? "" : `, carried from ${timeText(leaves)} on`;
    return [[`stop ${stop + 1} of ${robot}`, when + carried]];
  });
}

/**
 * The row of the schedule for the last leg of a robot, if it has one.
 *
 * @param {string} robot
 * @returns {string[][]}
 */
function lastLegRows(robot) {
  const trip = tripOf(robot);
  if (!trip?.end) {
    return [];
  }
  const travelled = formatAmount(trip.length);
  return [[robot, END_POINT, timeText(trip.ends_s), "", "", "", travelled, ""]];
}

/** The table of all visits of the outcome. */
export function scheduleTable() {
  const rows = schedules().flatMap(([robot, visits]) => [
    ...visits.map((visit) => [
      robot,
      visit.task,
      ...timesOf(visit),
      windowText(visit),
      formatAmount(visit.travelled),
      formatAmount(visit.worth),
    ]),
    ...lastLegRows(robot),
  ]);
  const times = ["#arrives", "#starts", "#ends", "#may start"];
  const headings = ["robot", "task", ...times, "#travelled", "#worth"];
  return resultTable("Schedule", headings, rows);
}

/** @param {string} robot */
function colorOf(robot) {
  const node = namedIndex(robot);
  return GRAPH?.route_colors?.[placeOf(node ?? 0)] ?? COLORS.blue;
}

/**
 * Draws the lines between the tasks of a robot: solid while it travels, dotted
 * while it waits.
 *
 * @param {any} plot
 * @param {string} robot
 * @param {Visit[]} visits
 * @param {number} y
 * @param {string} color
 */
function drawTravel(plot, robot, visits, y, color) {
  const trip = tripOf(robot);
  visits.forEach((visit, stop) => {
    const leaves = visits[stop - 1]?.ends_s ?? trip?.leaves_s ?? 0;
    const isLast = stop === visits.length - 1;
    const toEnd =
      trip && isLast && trip.ends_s > visit.ends_s
        ? [{ from: visit.ends_s, to: trip.ends_s, dash: "none" }]
        : [];
    for (const { from, to, dash } of [
      { from: leaves, to: visit.arrives_s, dash: "none" },
      { from: visit.arrives_s, to: visit.starts_s, dash: "2 3" },
      ...toEnd,
    ]) {
      draw(plot.inner, "path", {
        d: `M${plot.x(onAxis(from))} ${y}H${plot.x(onAxis(to))}`,
        stroke: color,
        "stroke-width": 2,
        "stroke-dasharray": dash,
      });
    }
  });
}

/**
 * Adds the schedule of the outcome as a Gantt chart, if there are routes. Without
 * coordinates, it takes the place of the map.
 */
export function addScheduleChart() {
  const all = schedules();
  const shown = all.slice(0, MAX_CHART_ROWS);
  const picture = byId("map")?.parentElement;
  if (!MAP.has_coordinates) {
    const text =
      RUN.isLive && !RUN.hasEnded
        ? "The schedule follows when the run has ended."
        : "No robot has a task, so there is no schedule.";
    byId("no-schedule")?.remove();
    if (shown.length === 0) {
      picture?.append(build("p", { id: "no-schedule", class: "muted" }, text));
    }
  }
  if (shown.length === 0) {
    return;
  }
  const ends = shown.map(
    ([robot, visits]) => tripOf(robot)?.ends_s ?? visits.at(-1)?.ends_s ?? 0,
  );
  const end = Math.max(1e3, ...ends.map(onAxis));
  const paint = (/** @type {any} */ plot) => {
    const label = (/** @type {number} */ time) =>
      time === 0 ? "0" : formatDuration(time, end);
    addXAxis(plot, end * 1.01, label, timeStep);
    // A task that takes no time is still a mark that can be pointed at.
    const shortest = (end * 6) / plot.width;
    const rows = shown.map(([robot, visits], row) => {
      const color = colorOf(robot);
      const y = plot.top + row * ROW_HEIGHT + 20.5;
      drawTravel(plot, robot, visits, y, color);
      const spans = visits.flatMap((visit) => {
        const {
          task,
          starts_s: starts,
          leaves_s: leaves,
          ends_s: ends,
        } = visit;
        const from = onAxis(starts);
        const to = Math.max(onAxis(leaves ?? ends), from + shortest);
        const work = { from, to, name: task, color };
        const trip = {
          from: to,
          to: onAxis(ends),
          name: `carries ${task}`,
          color,
        };
        return leaves !== undefined && trip.from < trip.to
          ? [work, trip]
          : [work];
      });
      const route = routeText(
        robot,
        visits.map(({ task }) => task),
      );
      return { name: robot, label: `${robot}: ${route}`, spans };
    });
    addBands(plot, rows, "no task");
  };
  const which =
    shown.length < all.length
      ? `; ${shown.length} of ${all.length} robots`
      : "";
  const chart = addChart(
    "Schedule",
    `time since the robots set off; a bar is a task, a line is travel, and dots are waiting${which}`,
    shown.length * ROW_HEIGHT + X_AXIS_HEIGHT + 10,
    paint,
    false,
  );
  if (!MAP.has_coordinates) {
    picture?.append(chart.title.parentElement ?? "");
  }
}
