// The expectations and invariants of a run, each with its result.

import { element } from "huddle/basics.js";
import { formatInUnit } from "huddle/format.js";
import { RUN, SUMMARY } from "huddle/run.js";
import { keyInWords, mark, titledTable } from "huddle/tables.js";

const metricOf = (key) => RUN.metrics.find((metric) => metric.key === key);

/** An expected or found value as text. A list has alternatives. */
function inWords(name, value) {
  if (Array.isArray(value)) {
    return value.map((choice) => inWords(name, choice)).join(" or ");
  }
  if (value === null) {
    return "none";
  }
  if (typeof value === "boolean") {
    return name === "validators"
      ? value
        ? "all pass"
        : "some fail"
      : value
        ? "yes"
        : "no";
  }
  if (typeof value === "number") {
    return formatInUnit(value, metricOf(name)?.unit);
  }
  if (typeof value !== "object") {
    return value;
  }
  if (name === "stitching") {
    const named = RUN.stitching
      .map(([request]) => request)
      .filter((request) => Object.hasOwn(value, request));
    return named
      .map((request) =>
        value[request] === null
          ? `${request} not stitched`
          : `${request} → ${value[request]}`,
      )
      .join(", ");
  }
  if (name === "validators") {
    return Object.entries(value)
      .map(
        ([one, passes]) =>
          `${one} ${passes === null ? "is missing" : passes ? "passes" : "fails"}`,
      )
      .join(", ");
  }
  if (name === "routes") {
    return Object.entries(value)
      .map(([robot, tasks]) => `${robot}: ${tasks.join(" → ") || "no task"}`)
      .join("; ");
  }
  if (name === "paths") {
    return Object.entries(value)
      .flatMap(([from, paths]) =>
        Object.entries(paths).map(
          ([to, path]) => `${from} → ${to}: ${path?.join("–") ?? "no path"}`,
        ),
      )
      .join("; ");
  }
  if (value.at_least !== undefined && value.at_least === value.at_most) {
    return inWords(name, value.at_least);
  }
  return (
    Object.entries(value)
      .map(([key, part]) => `${keyInWords(key)} ${inWords(name, part)}`)
      .join(", ") || "any"
  );
}

/** What invariants mean whose names alone would claim too much. */
const INVARIANTS = {
  never_twice: "no second copy stays",
  none_is_lost: "no job is lost unless most nodes that knew it are",
};

/**
 * Expectations, and the invariants of the run, each with its verdict.
 */
export function showExpectations(judged) {
  const { expectations, properties: invariants } = SUMMARY;
  const violated = invariants.filter((one) => one.ok === false);
  const holding = invariants.filter((one) => one.ok === true);
  const unchecked = invariants.filter((one) => one.ok === null);
  const inFull = (one) => INVARIANTS[one.name] ?? keyInWords(one.name);
  if (expectations.length) {
    judged.append(
      ...titledTable(
        "Expectations",
        ["~judged", "expected", "found"],
        expectations.map((one) => [
          mark(one.ok),
          `${metricOf(one.name)?.name ?? keyInWords(one.name)}: ${inWords(one.name, one.expected)}`,
          inWords(one.name, one.found),
        ]),
      ),
    );
  }
  if (violated.length) {
    judged.append(
      ...titledTable(
        "Violated invariants",
        ["~judged", "invariant", "because"],
        violated.map((one) => [mark(false), keyInWords(one.name), one.message]),
      ),
    );
  }
  if (holding.length) {
    judged.append(
      element(
        "p",
        `✓ These invariants were checked and hold: ${holding.map(inFull).join(", ")}.`,
        "muted small",
      ),
    );
  }
  for (const reason of new Set(unchecked.map((one) => one.message))) {
    const names = unchecked
      .filter((one) => one.message === reason)
      .map((one) => keyInWords(one.name));
    judged.append(
      element(
        "p",
        `Not checked: ${names.join(", ")} (${reason}).`,
        "muted small",
      ),
    );
  }
}
