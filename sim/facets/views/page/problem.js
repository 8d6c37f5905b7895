// The problem at a moment: events can change the attributes of container nodes,
// and what is requested.

import { countUpTo } from "huddle/basics.js";
import { DISRUPTIONS, GRAPH, REQUESTS } from "huddle/data.js";
import { RUN, SUMMARY } from "huddle/run.js";

/** @typedef {{name: string, value: string}} Attribute */

/**
 * @typedef {object} Problem
 * @property {number} at From when it holds.
 * @property {number[]} unrequested The request nodes that it does not have.
 * @property {Record<number, Attribute[]>} attributes Of the places that change.
 */

/** @type {Problem[]} */
const PROBLEMS = GRAPH?.problems ?? [];

const HAS_CHANGES = DISRUPTIONS.some(
  (/** @type {{what: string}} */ { what }) => what === "problem",
);

/**
 * When the attributes on the page are those of one moment only, as are those of
 * groups: words for that moment. Otherwise an empty text.
 */
export const ATTRIBUTES_MOMENT =
  HAS_CHANGES && (PROBLEMS.length === 0 || GRAPH.grouped)
    ? `at the ${RUN.isLive ? "start" : "end"} of the run`
    : "";

/**
 * The position of the problem that holds at a time; -1 if it never changes.
 *
 * @param {number} time
 * @returns {number}
 */
export const problemAt = (time) =>
  countUpTo(PROBLEMS, time, (/** @type {Problem} */ { at }) => at) - 1;

/**
 * @param {number} place
 * @param {number} time
 * @returns {Attribute[]}
 */
export function attributesAt(place, time) {
  for (let problem = problemAt(time); problem >= 0; problem--) {
    const changed = PROBLEMS[problem].attributes[place];
    if (changed) {
      return changed;
    }
  }
  return GRAPH.places[place].attributes;
}

/** The names of all attributes that some place has at some time. */
export function attributeNames() {
  /** @type {{attributes: Attribute[]}[]} */
  const places = GRAPH?.places ?? [];
  const lists = [
    ...places.map(({ attributes }) => attributes),
    ...PROBLEMS.flatMap(({ attributes }) => Object.values(attributes)),
  ];
  return [...new Set(lists.flat().map(({ name }) => name))];
}

/**
 * The request nodes that are not requested at a time: not yet, or not any more.
 *
 * @param {number} time
 * @returns {number[]}
 */
export function unrequestedAt(time) {
  if (PROBLEMS.length > 0) {
    return PROBLEMS[problemAt(time)].unrequested;
  }
  // Without a record of the changes, only the end is known.
  /** @type {string[]} */
  const withdrawn = time >= RUN.end ? (SUMMARY.withdrawn ?? []) : [];
  return [...REQUESTS.keys()].filter((request) =>
    withdrawn.includes(REQUESTS[request].name),
  );
}
