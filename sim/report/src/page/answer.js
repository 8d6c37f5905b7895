// The answer to a question about a cluster: its nodes by zone before and after,
// and the pods that matter.

import {
  addTooltip,
  build,
  byId,
  element,
  readData,
  sumOf,
} from "huddle/basics.js";
import { counted, formatNumber, formatPercent } from "huddle/format.js";
import { MAX_ROWS, keyInWords, scrollFrame, table } from "huddle/tables.js";

const DATA = readData();
const { answer: ANSWER, changes: CHANGES, notes: NOTES, colors: SCALE } = DATA;

const decodeNode = ({ amounts, ...node }) => ({
  ...node,
  amounts: amounts.map(([used, allocatable]) => ({ used, allocatable })),
});

const decodeMap = ({ resources, zones }) => ({
  resources,
  zones: zones.map(([name, nodes]) => ({ name, nodes: nodes.map(decodeNode) })),
});

/** The nodes before and after each case. */
const MAPS = DATA.maps.map(([before, after]) => ({
  before: decodeMap(before),
  after: decodeMap(after),
}));

/** The width of tiles for up to so many nodes. */
const SIZES = [
  { maxNodes: 300, pixels: 18 },
  { maxNodes: 1500, pixels: 10 },
  { maxNodes: Infinity, pixels: 5 },
];

/** Of several cases, each shows so many groups of pods at first. */
const OPEN_ROWS = 8;

/** The share in use of the resource of which a node has the least left. */
const fullness = ({ amounts }) =>
  Math.max(
    0,
    ...amounts.map(({ used, allocatable }) =>
      allocatable > 0 ? used / allocatable : 0,
    ),
  );

function nodeText({ name, is_lost: isLost, amounts }, resources) {
  if (isLost) {
    return `${name}\nlost`;
  }
  const used = amounts.flatMap(({ used: amount, allocatable }, resource) =>
    allocatable > 0
      ? [
          `${resources[resource]}: ${formatNumber(amount, 2)} of ${formatNumber(allocatable, 2)}`,
        ]
      : [],
  );
  return [name, ...used].join("\n");
}

/** The share of a resource that is in use on all of these nodes. */
function shareOf(nodes, resource) {
  const sum = (part) =>
    nodes.reduce((total, { amounts }) => total + amounts[resource][part], 0);
  return sum("allocatable") > 0 ? sum("used") / sum("allocatable") : 0;
}

/**
 * The resource of which the most is in use before anything changes, among those
 * that most nodes have.
 */
function scarcest({ resources, zones }) {
  const nodes = zones.flatMap((zone) => zone.nodes);
  const isUsual = (resource) =>
    nodes.filter(({ amounts }) => amounts[resource].allocatable > 0).length *
      2 >
    nodes.length;
  const shares = resources.map((_, resource) =>
    isUsual(resource) ? shareOf(nodes, resource) : -1,
  );
  return shares.indexOf(Math.max(...shares));
}

/** "zone a: 48 of 50 nodes left, 62% of cpu in use" */
function zoneText(name, nodes, resources, resource) {
  const up = nodes.filter((node) => !node.is_lost);
  if (up.length === 0) {
    return `${name}: lost`;
  }
  const count =
    up.length < nodes.length
      ? `${formatNumber(up.length)} of ${counted(nodes.length, "node")} left`
      : counted(up.length, "node");
  return `${name}: ${count}, ${formatPercent(shareOf(up, resource))} of ${resources[resource]} in use`;
}

function drawMap({ resources, zones }, title, resource) {
  const all = sumOf(zones.map(({ nodes }) => nodes.length));
  const figure = build(
    "figure",
    {
      style: `--tile: ${SIZES.find(({ maxNodes }) => all <= maxNodes).pixels}px`,
    },
    element("figcaption", title),
  );
  for (const { name, nodes } of zones) {
    const tiles = build("div", { class: "tiles", "aria-hidden": true });
    for (const node of nodes) {
      const color =
        SCALE[Math.round(Math.min(fullness(node), 1) * (SCALE.length - 1))];
      tiles.append(
        build(
          "i",
          node.is_lost ? { class: "lost" } : { style: `background: ${color}` },
        ),
      );
    }
    addTooltip(tiles, (event) => {
      const node = nodes[[...tiles.children].indexOf(event.target)];
      return node ? nodeText(node, resources) : "";
    });
    figure.append(
      element("p", zoneText(name, nodes, resources, resource)),
      tiles,
    );
  }
  return figure;
}

/**
 * A row for each group of pods: what they belong to, how many, why, and their
 * names on demand.
 */
function podTable(groups) {
  const rows = groups.map(({ of, count, total, why, nearest, names }) => {
    const reason = element("td", why);
    if (nearest.length) {
      reason.append(element("div", `nearest: ${nearest.join("; ")}`, "muted"));
    }
    if (names.length) {
      reason.append(
        build(
          "details",
          {},
          element("summary", counted(names.length, "name")),
          element("div", names.join(" "), "small"),
        ),
      );
    }
    return [
      of,
      `${formatNumber(count)} of ${formatNumber(total)} ${ANSWER.counted}`,
      reason,
    ];
  });
  const headings = ["~workload", "~pods", "~reason"];
  const open = ANSWER.cases.length > 1 ? OPEN_ROWS : 4 * OPEN_ROWS;
  const rest = rows.slice(open);
  const more = () =>
    build(
      "details",
      {},
      element("summary", `${formatNumber(rest.length)} more`),
      table(headings, rest.slice(0, MAX_ROWS), rest.length),
    );
  return build(
    "div",
    { class: "pods" },
    table(headings, rows.slice(0, open)),
    ...(rest.length > 0 ? [more()] : []),
  );
}

/** A row for each case, with a link to it if it has a map. */
function overview() {
  const name = ({ yes, about }, position) => {
    const text = `${yes ? "✓" : "✗"} ${about}`;
    return build(
      "td",
      { class: yes ? "good" : "bad" },
      position < MAPS.length
        ? build("a", { href: `#case-${position}` }, text)
        : text,
    );
  };
  const rows = ANSWER.cases
    .slice(0, MAX_ROWS)
    .map((one, position) => [
      name(one, position),
      ...Object.values(one.numbers).map((number) => formatNumber(number)),
    ]);
  return scrollFrame(
    "All cases",
    table(
      [
        "~case",
        ...Object.keys(ANSWER.cases[0].numbers).map(
          (key) => `#${keyInWords(key)}`,
        ),
      ],
      rows,
      ANSWER.cases.length,
    ),
  );
}

function showCase(one, { before, after }, position) {
  const section = build("section", { id: `case-${position}` });
  const maps = element("div", undefined, "maps");
  const numbers = Object.entries(one.numbers)
    .map(
      ([name, number]) =>
        `${formatNumber(number)} ${keyInWords(number === 1 ? name.replace(/s$/, "") : name)}`,
    )
    .join(", ");
  if (ANSWER.cases.length > 1) {
    section.append(
      element(
        "h2",
        `${one.yes ? "✓" : "✗"} ${one.about}: ${numbers}`,
        one.yes ? "good" : "bad",
      ),
    );
  }
  const isSame = JSON.stringify(before) === JSON.stringify(after);
  const resource = scarcest(before);
  maps.append(
    drawMap(before, isSame ? "Now" : "Before", resource),
    ...(isSame ? [] : [drawMap(after, "After", resource)]),
  );
  section.append(maps);
  if (one.groups.length) {
    section.append(podTable(one.groups));
  }
  return section;
}

function showLegend() {
  const colors = build("i", {
    class: "scale",
    style: `background: linear-gradient(90deg, ${SCALE.join(", ")})`,
  });
  const scale = build(
    "li",
    {},
    "empty",
    colors,
    "full: each node by the resource of which it has the least left",
  );
  const lost = build(
    "li",
    {},
    build("i", { class: "lost" }),
    "lost, or not ready",
  );
  const hasLost = MAPS.some(({ after }) =>
    after.zones.some(({ nodes }) => nodes.some((node) => node.is_lost)),
  );
  byId("legend").append(scale, ...(hasLost ? [lost] : []));
}

byId("answer").textContent = ANSWER.answer;
byId("answer").className = ANSWER.yes ? "good" : "bad";
byId("question").textContent = `huddle ask ${ANSWER.question}`;

if (CHANGES.length) {
  const list = build(
    "ul",
    {},
    ...CHANGES.map((change) => element("li", change)),
  );
  byId("question").after(
    build(
      "details",
      { id: "changes" },
      element("summary", "What has changed since the earlier answer"),
      list,
    ),
  );
}

showLegend();

if (ANSWER.cases.length > 1) {
  byId("legend").before(build("div", { id: "overview" }, overview()));
}

byId("cases").append(
  ...MAPS.map((maps, position) =>
    showCase(ANSWER.cases[position], maps, position),
  ),
);

byId("notes").append(...NOTES.map((note) => element("li", note)));
