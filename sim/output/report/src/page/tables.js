// Tables.

import { build, element } from "huddle/basics.js";
import { formatNumber } from "huddle/format.js";

export const MAX_ROWS = 500;

/** ✓, ✗ or –, with a text for screen readers. */
export function mark(ok) {
  const [sign, word, className] =
    ok === null
      ? ["–", "does not apply", "muted"]
      : ok
        ? ["✓", "met", "good"]
        : ["✗", "not met", "bad"];
  return build(
    "td",
    { class: `mark ${className}`, "aria-label": word, title: word },
    sign,
  );
}

/** Tables with more rows have their own scroll bar. */
export const TALL_ROWS = 15;

/**
 * A table; cells are texts or elements. A heading with # is for a column of
 * numbers; one with ~ is only for screen readers.
 */
export function table(headings, rows, total = rows.length) {
  const node = element("table");
  const head = node.createTHead().insertRow();
  for (const heading of headings) {
    const cell = element(
      "th",
      undefined,
      heading.startsWith("#")
        ? "number"
        : heading.startsWith("~")
          ? "hearing"
          : undefined,
    );
    cell.append(
      element(
        "span",
        heading.replace(/^[#~]/, ""),
        heading.startsWith("~") ? "visually-hidden" : undefined,
      ),
    );
    cell.scope = "col";
    head.append(cell);
  }
  const body = node.createTBody();
  for (const row of rows) {
    const line = body.insertRow();
    row.forEach((cell, column) => {
      line.append(cell instanceof Node ? cell : element("td", cell));
      line.lastChild.classList.toggle(
        "number",
        headings[column].startsWith("#"),
      );
    });
  }
  if (total > rows.length) {
    body
      .insertRow()
      .append(
        build(
          "td",
          { class: "muted", colspan: headings.length },
          `and ${formatNumber(total - rows.length)} more`,
        ),
      );
  }
  return node;
}

/** A table with its heading; a tall one is in a scrolling frame. */
export function titledTable(title, headings, rows, total = rows.length) {
  const node = table(headings, rows, total);
  if (rows.length <= TALL_ROWS) {
    return [element("h3", title), node];
  }
  return [element("h3", title), scrollFrame(title, node)];
}

/** A frame that scrolls if its content is too large, also with the keyboard. */
export function scrollFrame(title, content, className = "") {
  return build(
    "div",
    {
      class: `scrolling ${className}`,
      tabindex: 0,
      role: "region",
      "aria-label": `Table: ${title}`,
    },
    content,
  );
}

export const keyInWords = (key) => key.replaceAll("_", " ");
