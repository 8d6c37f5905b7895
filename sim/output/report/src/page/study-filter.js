// Reads the filter of the table of runs: words, and comparisons such as
// `valid=no` or `time to converge > 1.2 s`. Names and numbers count as the page
// shows them, and as runs.csv has them.

import { inUnit, leadingAmount } from "huddle/amounts.js";
import { RUNS } from "huddle/study-data.js";

/** @typedef {import("huddle/study-runs.js").Column} Column */
/** @typedef {(row: number) => boolean} Filter */

/**
 * @typedef {object} Term
 * @property {Filter | string} filter Or why the term is not understood.
 * @property {number} length The number of its characters.
 */

/** @type {Record<string, (value: number, bound: number) => boolean>} */
const COMPARISONS = {
  "<": (value, bound) => value < bound,
  "<=": (value, bound) => value <= bound,
  "≤": (value, bound) => value <= bound,
  ">": (value, bound) => value > bound,
  ">=": (value, bound) => value >= bound,
  "≥": (value, bound) => value >= bound,
  "=": (value, bound) => value === bound,
};

const SIGN = /^ ?([<>]=?|[=≤≥]) ?/;

/** Rounding for the table changes a number by less than this share. */
const ROUNDING = 1e-4;

/** @param {string} text */
const plain = (text) => text.toLowerCase().trim().replaceAll(/\s+/g, " ");

/** @param {string} text */
const firstWord = (text) => text.split(" ", 1)[0];

/**
 * The longest of some values that a text begins with, as whole words.
 * @param {string} text
 * @param {string[]} values
 * @returns {string | undefined}
 */
const leadingValue = (text, values) =>
  values
    .map(plain)
    .filter((value) => value !== "" && `${text} `.startsWith(`${value} `))
    .sort((one, other) => other.length - one.length)[0];

/**
 * Compares a column of numbers with the amount that a text begins with.
 * @param {Column} column
 * @param {string} sign
 * @param {string} text
 * @returns {Term}
 */
function amountTerm(column, sign, text) {
  const unit = column.unit?.toLowerCase() ?? "";
  const amount = leadingAmount(text);
  const bound = amount?.unit ? inUnit(amount, unit) : (amount?.number ?? null);
  const length = amount?.length ?? firstWord(text).length;
  if (bound === null) {
    const form = unit === "" ? "without a unit" : `in ${column.unit}`;
    return { filter: `Compare “${column.key}” with a number ${form}.`, length };
  }
  /** @type {Filter} */
  const filter = (row) => {
    const value = column.value(row);
    if (value === null) {
      return false;
    }
    // A number that is copied from the table must equal its cell.
    const isNear = Math.abs(value - bound) <= ROUNDING * Math.abs(bound);
    const shown = isNear ? leadingAmount(column.text(row)) : null;
    const isShown = shown !== null && shown.number === amount?.number;
    return COMPARISONS[sign](isShown ? bound : value, bound);
  };
  return { filter, length };
}

/**
 * Compares a column of texts with the value that a text begins with.
 * @param {Column} column
 * @param {string} sign
 * @param {string} text
 * @returns {Term}
 */
function valueTerm(column, sign, text) {
  const value = leadingValue(text, column.choices ?? []) ?? firstWord(text);
  const word = value.replace(/^true$/, "yes").replace(/^false$/, "no");
  return {
    filter:
      sign === "="
        ? (row) => [value, word].includes(plain(column.text(row)))
        : `“${column.key}” has no numbers; compare it with =.`,
    length: value.length,
  };
}

/**
 * The comparison that a text begins with, if it begins with the name of a
 * column and a sign. Of columns with the same name, the first counts.
 * @param {string} text
 * @param {Column[]} columns
 * @returns {Term | null}
 */
function comparison(text, columns) {
  for (const column of columns) {
    for (const name of column.names.map(plain)) {
      const sign = text.startsWith(name) && text.slice(name.length).match(SIGN);
      if (sign) {
        const start = name.length + sign[0].length;
        const read = column.isNumber ? amountTerm : valueTerm;
        const { filter, length } = read(column, sign[1], text.slice(start));
        return { filter, length: start + length };
      }
    }
  }
  return null;
}

/**
 * The word or the whole value that a text begins with. It selects the runs with
 * that seed, or with a value or a verdict that contains it.
 * @param {string} text
 * @param {Column[]} columns
 * @returns {Term}
 */
function wordTerm(text, columns) {
  const choices = columns.flatMap((column) => column.choices ?? []);
  const word = leadingValue(text, choices) ?? firstWord(text);
  const matches = new Set(choices.filter((it) => plain(it).includes(word)));
  const [whole, name] =
    text.match(/^([^<>=≤≥]*?) ?(?:[<>]=?|[=≤≥]) ?\S*/) ?? [];
  if (whole !== undefined && matches.size === 0 && !RUNS.seed.includes(word)) {
    const names = columns.filter((it) => it.isMain).map((it) => it.title);
    return {
      filter: `There is no column “${name}”; try ${names.join("; ")}.`,
      length: whole.length,
    };
  }
  const texts = columns.filter((column) => column.choices !== undefined);
  return {
    filter: (row) =>
      RUNS.seed[row] === word || texts.some((it) => matches.has(it.text(row))),
    length: word.length,
  };
}

/**
 * A filter for each term of a search; in place of one that is not understood,
 * the reason.
 * @param {string} search
 * @param {Column[]} columns
 * @returns {(Filter | string)[]}
 */
export function readFilters(search, columns) {
  const filters = [];
  let rest = plain(search);
  while (rest !== "") {
    const term = comparison(rest, columns) ?? wordTerm(rest, columns);
    filters.push(term.filter);
    rest = rest.slice(term.length).trimStart();
  }
  return filters;
}
