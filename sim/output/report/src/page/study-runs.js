// The table of all runs of a study: its filters, its order, its pages, and how
// to repeat the selected run.

import { inUnit, leadingAmount } from "huddle/amounts.js";
import { build, element, on } from "huddle/basics.js";
import { formatNumber } from "huddle/format.js";
import {
  RUNS,
  metricTitle,
  part,
  runName,
  valueText,
} from "huddle/study-data.js";
import { readFilters } from "huddle/study-filter.js";
import { drawSpread, offerMetrics } from "huddle/study-spread.js";

/**
 * @typedef {object} Column
 * @property {string} key
 * @property {string[]} names What a filter may call it.
 * @property {string} title
 * @property {boolean} isNumber
 * @property {boolean} isMain
 * @property {(row: number) => string} text
 * @property {(row: number) => number | null} value What it is sorted by.
 * @property {string} [unit] That of its values.
 * @property {string[]} [choices] Its different texts, if it has a menu.
 */

const PAGE_ROWS = 50;

/** Columns with more values than this get no menu. */
const MAX_CHOICES = 100;

const SEARCH = part("search", HTMLInputElement);
const ALL_METRICS = part("all-metrics", HTMLInputElement);
const ALL_ROWS = RUNS.run.map((_, row) => row);

/**
 * A column of whole numbers that name something.
 * @param {string} key
 * @param {(number | string)[]} values
 * @returns {Column}
 */
const numberColumn = (key, values) => ({
  key,
  names: [key],
  title: key,
  isNumber: true,
  isMain: true,
  text: (row) => String(values[row]),
  value: (row) => Number(values[row]),
});

/**
 * The sizes of some texts in the unit of the first, if each is an amount that
 * has one.
 * @param {string[]} texts
 * @returns {{unit: string, sizes: number[]} | null}
 */
function amountsOf(texts) {
  const amounts = texts.map(leadingAmount);
  const unit = amounts[0]?.unit ?? "";
  const sizes = amounts.map((amount, at) =>
    amount?.length === texts[at].length ? inUnit(amount, unit) : null,
  );
  return sizes.every((size) => size !== null) ? { unit, sizes } : null;
}

/**
 * A column of texts, each of which many rows share. Amounts are sorted by size,
 * and other texts as the study lists them.
 * @param {string[]} names
 * @param {string[]} texts
 * @param {number[]} positions For each row, the position of its text.
 * @returns {Column & {choices: string[]}}
 */
function textColumn(names, texts, positions) {
  const choices = [...new Set(texts)];
  const ranks = new Map(choices.map((text, rank) => [text, rank]));
  const amounts = amountsOf(texts);
  const values = amounts?.sizes ?? texts.map((text) => ranks.get(text) ?? null);
  return {
    key: names[0],
    names,
    title: names[0],
    unit: amounts?.unit,
    isNumber: amounts !== null,
    isMain: true,
    text: (row) => texts[positions[row]],
    value: (row) => values[positions[row]],
    choices,
  };
}

const TEXT_COLUMNS = [
  ...RUNS.fields.map((field, position) =>
    textColumn(
      [field, RUNS.paths[position]],
      RUNS.variants.map((values) => values[position]),
      RUNS.variant,
    ),
  ),
  textColumn(["verdict"], RUNS.verdicts, RUNS.verdict),
];

/** @type {Column[]} */
const COLUMNS = [
  numberColumn("run", RUNS.run),
  ...(RUNS.has_problems ? [numberColumn("problem", RUNS.problem)] : []),
  numberColumn("seed", RUNS.seed),
  ...TEXT_COLUMNS,
  ...RUNS.metrics.map((metric) => ({
    key: metric.key,
    names: [metric.key, metric.label, metricTitle(metric)],
    title: metricTitle(metric),
    unit: metric.base_unit,
    isNumber: !metric.is_boolean,
    isMain: metric.is_main,
    text: (/** @type {number} */ row) => valueText(metric, metric.values[row]),
    value: (/** @type {number} */ row) => metric.values[row],
  })),
];

const state = {
  /** The rows that pass the filters, in the order of runs. */
  filtered: ALL_ROWS,
  /** The same in the order of the table. */
  sorted: ALL_ROWS,
  sortedBy: COLUMNS[0],
  isDescending: false,
  page: 0,
  selected: /** @type {number | null} */ (null),
  /** What had the focus when that run was selected. */
  opener: /** @type {Element | null} */ (null),
  /** The menu of each column that has one. */
  menus: /** @type {Map<Column, HTMLSelectElement>} */ (new Map()),
};

function filter() {
  const terms = readFilters(SEARCH.value, COLUMNS);
  part("search-error", HTMLElement).textContent = terms
    .filter((term) => typeof term === "string")
    .join(" ");
  const filters = terms.filter((term) => typeof term !== "string");
  for (const [column, menu] of state.menus) {
    // The first option is "all".
    const choice = column.choices?.[menu.selectedIndex - 1];
    if (choice !== undefined) {
      filters.push((row) => column.text(row) === choice);
    }
  }
  state.filtered = ALL_ROWS.filter((row) => filters.every((it) => it(row)));
  drawSpread(state.filtered, select);
  sort();
}

/** Runs that lack the value come last in both directions. */
function sort() {
  const { value } = state.sortedBy;
  const direction = state.isDescending ? -1 : 1;
  const keys = Float64Array.from(ALL_ROWS, (row) => {
    const found = value(row);
    return found === null ? Number.MAX_VALUE : direction * found;
  });
  state.sorted = [...state.filtered].sort(
    (one, other) => keys[one] - keys[other],
  );
  showPage(0);
}

/** @param {Column} column */
function heading(column) {
  const isSorted = column === state.sortedBy;
  const button = build(
    "button",
    { type: "button", title: `Sort by ${column.key}`, "data-key": column.key },
    column.title,
  );
  on(button, "click", () => {
    state.isDescending = isSorted && !state.isDescending;
    state.sortedBy = column;
    sort();
    // The table is new, and so is the button that had the focus.
    part("sorted-by", HTMLElement).focus();
  });
  const cell = build("th", { scope: "col" }, button);
  cell.classList.toggle("number", column.isNumber);
  if (isSorted) {
    button.id = "sorted-by";
    cell.setAttribute(
      "aria-sort",
      state.isDescending ? "descending" : "ascending",
    );
  }
  return cell;
}

/**
 * @param {number} row
 * @param {Column[]} columns
 */
function tableRow(row, [first, ...columns]) {
  const button = build(
    "button",
    { type: "button", "aria-label": `Repeat run ${first.text(row)}` },
    first.text(row),
  );
  const line = build(
    "tr",
    { "data-row": row },
    build("td", { class: "number" }, button),
    ...columns.map(({ text, isNumber }) =>
      element("td", text(row), isNumber ? "number" : undefined),
    ),
  );
  return on(line, "click", () => select(row));
}

/** @param {number} page */
function showPage(page) {
  state.page = page;
  const start = page * PAGE_ROWS;
  const rows = state.sorted.slice(start, start + PAGE_ROWS);
  const columns = COLUMNS.filter(({ isMain }) => isMain || ALL_METRICS.checked);
  part("runs-table", HTMLElement).replaceChildren(
    build("thead", {}, build("tr", {}, ...columns.map(heading))),
    build("tbody", {}, ...rows.map((row) => tableRow(row, columns))),
  );
  markSelected();
  const found = state.sorted.length;
  const filtered =
    found < ALL_ROWS.length
      ? `, filtered from ${formatNumber(ALL_ROWS.length)}`
      : "";
  part("runs-count", HTMLElement).textContent =
    found === 0
      ? "No run passes the filters."
      : `Rows ${formatNumber(start + 1)} to ${formatNumber(start + rows.length)} of ${formatNumber(found)}${filtered}`;
  part("previous", HTMLButtonElement).disabled = page === 0;
  part("next", HTMLButtonElement).disabled = start + PAGE_ROWS >= found;
}

function markSelected() {
  for (const line of part("runs-table", HTMLTableElement).rows) {
    const isSelected = line.dataset.row === String(state.selected);
    line.classList.toggle("selected", isSelected);
  }
}

/**
 * What a reader must know about the command of a row.
 * @param {number} row
 */
function commandNote(row) {
  if (RUNS.command[row].length === 0) {
    return "The folder of this study does not say how its runs were started. With the same scenario and settings, this seed repeats the run.";
  }
  const path = RUNS.scenarios.length === 1 ? RUNS.scenarios[0] : "its path";
  const live = RUNS.is_exact ? "" : " A live run never repeats exactly.";
  return `Run it in a folder from which ${path} leads to the scenario, unchanged since the study.${live}`;
}

/**
 * Shows how to repeat the run of a row.
 * @param {number | null} row
 */
function select(row) {
  state.selected = row;
  markSelected();
  part("selected", HTMLElement).hidden = row === null;
  if (row === null) {
    return;
  }
  const command = RUNS.command[row].map((it) => RUNS.parts[it]).join("");
  part("selected-name", HTMLElement).textContent = runName(row);
  part("command", HTMLElement).textContent = command;
  part("command", HTMLElement).hidden = command === "";
  part("command-note", HTMLElement).textContent = commandNote(row);
  part("copy", HTMLElement).hidden = command === "";
  part("copy", HTMLElement).textContent = "Copy";
  const link = part("open-run", HTMLAnchorElement);
  link.hidden = RUNS.link[row] === null;
  link.href = RUNS.link_prefix + (RUNS.link[row] ?? "");
  // The panel follows all rows of the table, which the keyboard would have to pass.
  if (!part("selected", HTMLElement).contains(document.activeElement)) {
    state.opener = document.activeElement;
  }
  part(command === "" ? "close" : "copy", HTMLElement).focus({
    preventScroll: true,
  });
}

/** Closes the panel. If that has the focus, it goes back to where it came from. */
function closePanel() {
  const panel = part("selected", HTMLElement);
  const hadFocus = panel.contains(document.activeElement);
  const rowButton = document.querySelector("#runs-table .selected button");
  const opener =
    state.opener?.isConnected && state.opener !== document.body
      ? state.opener
      : rowButton;
  select(null);
  if (hadFocus && opener instanceof HTMLElement) {
    opener.focus({ preventScroll: true });
  }
}

/** The clipboard API is closed to a page in a sandbox, as under `serve`. */
function copyCommand() {
  getSelection()?.selectAllChildren(part("command", HTMLElement));
  if (document.execCommand("copy")) {
    part("copy", HTMLElement).textContent = "Copied";
  }
}

/** A menu for each column of texts with a few values. */
function offerMenus() {
  for (const column of TEXT_COLUMNS) {
    const { choices, key, title } = column;
    if (choices.length < 2 || choices.length > MAX_CHOICES) {
      continue;
    }
    const options = ["all", ...choices].map((choice) => new Option(choice));
    const menu = build("select", { "data-key": key }, ...options);
    state.menus.set(column, on(menu, "change", filter));
    part("menus", HTMLElement).append(build("label", {}, `${title} `, menu));
  }
}

/** Fills the section of all runs. */
export function showRuns() {
  part("runs", HTMLElement).hidden = ALL_ROWS.length === 0;
  if (RUNS.total > ALL_ROWS.length) {
    part("runs-limit", HTMLElement).textContent =
      `These are the first ${formatNumber(ALL_ROWS.length)} of ${formatNumber(RUNS.total)} runs. runs.parquet has all.`;
  }
  offerMenus();
  offerMetrics(() => drawSpread(state.filtered, select));
  on(SEARCH, "input", filter);
  on(ALL_METRICS, "change", () => showPage(state.page));
  ALL_METRICS.disabled = COLUMNS.every(({ isMain }) => isMain);
  on(part("previous", HTMLElement), "click", () => showPage(state.page - 1));
  on(part("next", HTMLElement), "click", () => showPage(state.page + 1));
  on(part("copy", HTMLElement), "click", copyCommand);
  on(part("close", HTMLElement), "click", closePanel);
  document.addEventListener("keydown", (event) => {
    // In the filter, Escape clears the text.
    if (event.key === "Escape" && (event.target !== SEARCH || !SEARCH.value)) {
      closePanel();
    }
  });
  // After Back, a browser fills the controls in again, and tells none of them.
  window.addEventListener("pageshow", ({ persisted }) => {
    if (!persisted) {
      filter();
    }
  });
  filter();
}
