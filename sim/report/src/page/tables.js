// Tables, and texts for judged conditions and expectations.

const MOST_ROWS = 500;

/** ✓, ✗ or –, with a text for screen readers. */
function mark(ok) {
  const [sign, word, className] = ok === null ? ["–", "does not apply", "muted"] : ok ? ["✓", "met", "good"] : ["✗", "not met", "bad"];
  return built("td", { class: `mark ${className}`, "aria-label": word, title: word }, sign);
}

/** Tables with more rows have their own scroll bar. */
const TALL_ROWS = 15;

/** A table; cells are texts or elements. A heading with # is for a column of numbers; one with ~ is only for screen readers. */
function table(headings, rows, total = rows.length) {
  const made = element("table");
  const head = made.createTHead().insertRow();
  for (const heading of headings) {
    const cell = element("th", undefined, heading.startsWith("#") ? "number" : heading.startsWith("~") ? "hearing" : undefined);
    cell.append(element("span", heading.replace(/^[#~]/, ""), heading.startsWith("~") ? "heard" : undefined));
    cell.scope = "col";
    head.append(cell);
  }
  const body = made.createTBody();
  for (const row of rows) {
    const line = body.insertRow();
    row.forEach((cell, column) => {
      line.append(cell instanceof Node ? cell : element("td", cell));
      line.lastChild.classList.toggle("number", headings[column].startsWith("#"));
    });
  }
  if (total > rows.length) {
    body.insertRow().append(built("td", { class: "muted", colspan: headings.length }, `and ${trimmed(total - rows.length)} more`));
  }
  return made;
}

/** A table with its heading; a tall one is in a scrolling frame. */
function titledTable(title, headings, rows, total = rows.length) {
  const made = table(headings, rows, total);
  if (rows.length <= TALL_ROWS) return [element("h3", title), made];
  return [element("h3", title), framed(title, made)];
}

/** A frame that scrolls if its content is too large, also with the keyboard. */
function framed(title, content, className = "") {
  return built("div", { class: `scrolling ${className}`, tabindex: 0, role: "region", "aria-label": `Table: ${title}` }, content);
}

const worded = (key) => key.replaceAll("_", " ");

const metricOf = (key) => RUN.figures.find((metric) => metric.key === key);

/** An expected or found value as text. A list has alternatives. */
function inWords(name, value) {
  if (Array.isArray(value)) return value.map((choice) => inWords(name, choice)).join(" or ");
  if (value === null) return "none";
  if (typeof value === "boolean") return name === "validators" ? (value ? "all pass" : "some fail") : value ? "yes" : "no";
  if (typeof value === "number") return inUnit(value, metricOf(name)?.unit);
  if (typeof value !== "object") return value;
  if (name === "stitching") {
    const named = RUN.stitching.map(([request]) => request).filter((request) => Object.hasOwn(value, request));
    return named.map((request) => (value[request] === null ? `${request} not stitched` : `${request} → ${value[request]}`)).join(", ");
  }
  if (name === "validators") return Object.entries(value).map(([one, passes]) => `${one} ${passes === null ? "is missing" : passes ? "passes" : "fails"}`).join(", ");
  if (value.at_least !== undefined && value.at_least === value.at_most) return inWords(name, value.at_least);
  const bound = (words, key) => (value[key] === undefined ? [] : [`${words} ${inWords(name, value[key])}`]);
  return bound("at least", "at_least").concat(bound("at most", "at_most")).join(", ") || "any";
}

/** The properties whose names promise too much. */
const PROPERTIES = { never_twice: "no second copy stays", none_is_lost: "no job is lost unless most nodes that knew it are" };

/** Expectations, and properties that must hold in every run, each with what was found. */
function showJudged(judged) {
  const { expectations, properties } = SUMMARY, broken = properties.filter((one) => !one.ok);
  if (expectations.length) judged.append(...titledTable("Expectations", ["~judged", "expected", "found"], expectations.map((one) => [mark(one.ok), `${metricOf(one.name)?.name ?? worded(one.name)}: ${inWords(one.name, one.expected)}`, inWords(one.name, one.found)])));
  if (broken.length) judged.append(...titledTable("Violated properties", ["~judged", "property", "because"], broken.map((one) => [mark(false), worded(one.name), one.message])));
  else if (properties.length) judged.append(element("p", `✓ The properties of every run were checked and hold: ${properties.map((one) => PROPERTIES[one.name] ?? worded(one.name)).join(", ")}.`, "muted small"));
}
