// Long tables that show their first rows, and the others on request.

import { build, element, on } from "huddle/basics.js";
import { formatNumber } from "huddle/format.js";
import { MAX_ROWS, TALL_ROWS, scrollFrame, table } from "huddle/tables.js";

/** @typedef {(string | Node)[]} Row */

/** The rows that a table in the inspector begins with. */
const FIRST_ROWS = 14;

/** Tables with more columns do not fit a phone, and scroll. */
const WIDE_COLUMNS = 3;

/**
 * How many rows the reader has opened, by the key of the table. The inspector
 * builds its tables anew at every moment, and they must stay open.
 *
 * @type {Map<string, number>}
 */
const OPENED = new Map();

/**
 * A table with a row for each item, of which only the first are built at once.
 *
 * @template Item
 * @param {string} key Tells the table from the others of the page.
 * @param {string[]} headings As for `table`.
 * @param {Item[]} items
 * @param {(item: Item) => Row} rowOf
 * @param {number} [first] The number of rows that it begins with.
 * @returns {HTMLTableElement}
 */
export function foldedTable(key, headings, items, rowOf, first = FIRST_ROWS) {
  const shown = OPENED.get(key) ?? first;
  const rows = items.slice(0, shown).map((item) => rowOf(item));
  const node = table(headings, rows);
  const left = items.length - shown;
  if (left <= 0) {
    return node;
  }
  const text =
    left <= MAX_ROWS
      ? `Show ${formatNumber(left)} more`
      : `Show ${formatNumber(MAX_ROWS)} of ${formatNumber(left)} more`;
  const button = build("button", { class: "link more", type: "button" }, text);
  on(button, "click", () => {
    OPENED.set(key, shown + MAX_ROWS);
    const longer = foldedTable(key, headings, items, rowOf, first);
    node.replaceWith(longer);
    // The keyboard goes on at the first new row.
    const row = longer.tBodies[0].rows[shown];
    row.tabIndex = -1;
    row.focus({ preventScroll: true });
  });
  const cell = build("td", { colspan: headings.length }, button);
  node.createTFoot().insertRow().append(cell);
  return node;
}

/**
 * A table below the replay with its heading; nothing if it has no rows.
 *
 * @param {string} title
 * @param {string[]} headings
 * @param {Row[]} rows
 * @returns {HTMLElement[]}
 */
export function resultTable(title, headings, rows) {
  if (rows.length === 0) {
    return [];
  }
  const node = foldedTable(title, headings, rows, (row) => row, MAX_ROWS);
  const isLarge = rows.length > TALL_ROWS || headings.length > WIDE_COLUMNS;
  return [element("h3", title), isLarge ? scrollFrame(title, node) : node];
}
