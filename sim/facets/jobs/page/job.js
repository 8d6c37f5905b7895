// One job in the inspector: what it needs, and why it has no place. The reason
// is the one that the run has recorded in jobs.csv.

import { element, sumOf } from "huddle/basics.js";
import { JOBS, RESOURCES, STAGE } from "huddle/cluster.js";
import { foldedTable } from "huddle/folded.js";
import { formatNumber } from "huddle/format.js";
import { linkedCell, select } from "huddle/frame.js";
import { RUN } from "huddle/run.js";
import { amountsText } from "huddle/tiles.js";

/**
 * What a job of a kind needs: with several tasks, all of them together.
 *
 * @param {number} kind
 * @returns {string}
 */
export function needsText(kind) {
  /** @type {number[][]} */
  const demands = STAGE.kinds[kind].demands;
  const total = [...RESOURCES.keys()].map((resource) =>
    sumOf(demands.map((demand) => demand[resource])),
  );
  const tasks = demands.length > 1 ? ` for ${demands.length} tasks` : "";
  return amountsText(total) + tasks;
}

/**
 * The name of a task of a kind, or its number if names were not recorded.
 *
 * @param {number} kind
 * @param {number} task
 * @returns {string}
 */
export const taskName = (kind, task) =>
  STAGE.kinds[kind].graph?.tasks[task] ?? `task ${task + 1}`;

/**
 * A cell that selects a node.
 *
 * @param {number} tile
 */
export const nodeCell = (tile) =>
  linkedCell(STAGE.names[tile], () => select({ node: tile }));

/**
 * The stay of a job that counts at a time: the last that has begun, or else its
 * first. Undefined if it never ran.
 *
 * @param {number} job
 * @param {number} time
 */
export function stayAt(job, time) {
  /** @type {{from: number, to: number, places: {tile: number}[]}[]} */
  const stays = JOBS[job].stays;
  return stays.findLast(({ from }) => from <= time) ?? stays.at(0);
}

/**
 * The tasks of a job that has several, each with its demand and its node.
 *
 * @param {number} job
 * @param {number} time
 * @returns {HTMLElement[]}
 */
export function inspectTasks(job, time) {
  const { kind } = JOBS[job];
  const { demands } = STAGE.kinds[kind];
  if (demands.length <= 1) {
    return [];
  }
  const stay = stayAt(job, time);
  const rowOf = (/** @type {number} */ task) => [
    taskName(kind, task),
    amountsText(demands[task]),
    ...(stay ? [nodeCell(stay.places[task].tile)] : []),
  ];
  const headings = ["task", "needs", ...(stay ? ["node"] : [])];
  return [
    element("h3", "Its tasks"),
    foldedTable("tasks", headings, [...demands.keys()], rowOf),
  ];
}

/**
 * Why a job has no place; undefined if it has one, or no reason is recorded.
 *
 * @param {number} job
 * @returns {string | undefined}
 */
export const reasonOf = (job) => RUN.reasons.texts[RUN.reasons.of_job[job]];

/**
 * @param {number} job
 * @returns {HTMLElement[]}
 */
export function inspectReason(job) {
  const why = reasonOf(job);
  if (why === undefined) {
    return [];
  }
  const alike = Object.keys(RUN.reasons.of_job).filter(
    (other) =>
      JOBS[Number(other)].kind === JOBS[job].kind &&
      RUN.reasons.of_job[other] === RUN.reasons.of_job[job],
  ).length;
  const scope =
    alike > 1
      ? `${formatNumber(alike)} jobs of this kind share this reason, which may be from the moment of only one of them. `
      : "";
  return [
    element("h3", "Why it has no place"),
    element("p", why, "why"),
    element(
      "p",
      `${scope}For more about this one: huddle explain RUN ${job}`,
      "muted small",
    ),
  ];
}
