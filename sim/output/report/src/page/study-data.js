// The runs of a study, as `study/runs.rs` embeds them. A row is a position in
// the columns.

import { readData } from "huddle/basics.js";
import { formatSignificant } from "huddle/format.js";

/**
 * @typedef {object} MetricColumn
 * @property {string} key
 * @property {string} label
 * @property {string} unit
 * @property {string} base_unit
 * @property {boolean} is_boolean
 * @property {boolean} is_main
 * @property {(number | null)[]} values
 */

/**
 * @typedef {object} Runs
 * @property {number} total
 * @property {boolean} has_problems
 * @property {string[]} fields
 * @property {string[]} paths
 * @property {string[][]} variants
 * @property {string[]} verdicts
 * @property {string[]} parts
 * @property {string[]} scenarios
 * @property {boolean} is_exact
 * @property {number[]} run
 * @property {number[]} problem
 * @property {string[]} seed
 * @property {number[]} variant
 * @property {number[]} verdict
 * @property {number[][]} command
 * @property {string} link_prefix
 * @property {(string | null)[]} link
 * @property {MetricColumn[]} metrics
 */

export const STUDY = readData();

/** @type {Runs} */
export const RUNS = STUDY.runs;

/**
 * The element with this id, which the page has.
 * @template {HTMLElement} T
 * @param {string} id
 * @param {new () => T} type
 * @returns {T}
 */
export function part(id, type) {
  const found = document.getElementById(id);
  if (!(found instanceof type)) {
    throw new Error(`the page has no ${type.name} #${id}`);
  }
  return found;
}

/**
 * The label of a metric with its unit.
 * @param {MetricColumn} metric
 */
export const metricTitle = ({ label, unit }) =>
  unit === "" ? label : `${label}, ${unit}`;

/**
 * A value of a metric, without its unit.
 * @param {MetricColumn} metric
 * @param {number | null} value
 * @returns {string}
 */
export function valueText(metric, value) {
  if (value === null) {
    return "–";
  }
  if (metric.is_boolean) {
    return value === 1 ? "yes" : "no";
  }
  return formatSignificant(value, 5);
}

/**
 * Which run a row is, in words.
 * @param {number} row
 */
export function runName(row) {
  const problem = RUNS.has_problems ? [`problem ${RUNS.problem[row]}`] : [];
  const details = [
    ...RUNS.variants[RUNS.variant[row]].map(
      (value, field) => `${RUNS.fields[field]} ${value}`,
    ),
    ...problem,
    `seed ${RUNS.seed[row]}`,
  ];
  return `Run ${RUNS.run[row]}: ${details.join(", ")}`;
}
