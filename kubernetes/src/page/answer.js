// The answer to a question about a cluster. One case is selected at a time; the
// numbers, the map, the inspector and the details all show that one.

import {
  addTooltip,
  build,
  byId,
  element,
  on,
  readData,
  sumOf,
} from "huddle/basics.js";
import { counted, formatNumber, formatPercent } from "huddle/format.js";
import { MAX_ROWS, keyInWords, scrollFrame, table } from "huddle/tables.js";

const {
  answer: ANSWER,
  maps: MAPS,
  worst: WORST,
  changes: CHANGES,
  notes: NOTES,
} = readData();
const QUESTION = ANSWER.question.split(" ")[0];

/** The size of tiles in pixels, for up to so many nodes. */
const SIZES = [
  { maxNodes: 60, width: 76, height: 48, gap: 10, isNamed: true },
  { maxNodes: 400, width: 22, height: 26, gap: 3 },
  { maxNodes: Infinity, width: 9, height: 12, gap: 1 },
];

/** The mark and the class of a verdict, which is `null` for "Cannot tell". */
function look(yes) {
  if (yes === null) {
    return { mark: "?", className: "" };
  }
  return yes
    ? { mark: "✓", className: "good" }
    : { mark: "✗", className: "bad" };
}

const nodesOf = (map) => map.zones.flatMap((zone) => zone.nodes);
const isUp = (node) => node.is_ready && !node.is_gone;

/** The share of a resource in use on some nodes, "before" or "after". */
function shareOf(nodes, resource, when) {
  const sum = (part) => sumOf(nodes.map(({ usage }) => usage[resource][part]));
  return sum("allocatable") > 0 ? sum(when) / sum("allocatable") : 0;
}

/** The fullest of the resources that most nodes have. */
function scarcest(map) {
  const nodes = nodesOf(map);
  const shares = map.resources.map((_, resource) => {
    const having = nodes.filter(({ usage }) => usage[resource].allocatable > 0);
    return having.length * 2 > nodes.length
      ? shareOf(nodes, resource, "before")
      : -1;
  });
  return shares.indexOf(Math.max(...shares));
}

/** The first two numbers of the page, each as a value and what it counts. */
function countsOf({ yes, about, numbers, groups, outages }) {
  // A workload may have an outage in either phase of a loss.
  const workloads = new Set(outages?.map(({ of }) => of)).size;
  const known = (number) => (yes === null ? "?" : formatNumber(number));
  const all = (number, what) => [formatNumber(number), what];
  switch (QUESTION) {
    case "lose":
      return [
        [
          known(workloads),
          `${workloads === 1 ? "workload is" : "workloads are"} down or below budget without ${about}`,
        ],
        [
          known(numbers.lost),
          `${numbers.lost === 1 ? "pod does" : "pods do"} not run again; ${known(numbers.held_back)} held back`,
        ],
      ];
    case "pending":
      return [
        [
          known(numbers.waiting),
          numbers.waiting === 1 ? "pod waits" : "pods wait",
        ],
        all(numbers.all, "pods in all"),
      ];
    case "shrink":
      return [
        [
          known(numbers.nodes - numbers.needed),
          `of ${counted(numbers.nodes, "node")} can go`,
        ],
        [known(numbers.needed), "nodes stay"],
      ];
    default:
      // `fit` has no group if there is no limit to speak of.
      return groups.flatMap(({ count, total }) => [
        [known(count), `more copies of ${about} fit`],
        all(total - count, "copies are there now"),
      ]);
  }
}

function showNumbers(selected, map, resource, when) {
  const nodes = nodesOf(map);
  const before = formatPercent(shareOf(nodes, resource, "before"));
  const after = formatPercent(shareOf(nodes.filter(isUp), resource, "after"));
  const name = map.resources[resource];
  const use =
    when === "before" || before === after
      ? [before, `of all ${name} is requested`]
      : [after, `of ${name} is requested afterwards; ${before} now`];
  byId("numbers").replaceChildren(
    ...[...countsOf(selected), use].map(([value, what]) =>
      build("div", {}, element("dt", what), element("dd", value)),
    ),
  );
}

function nodeText(node, resources, when) {
  if (!isUp(node)) {
    return `${node.name}\n${node.is_gone ? "taken away" : "not ready"}`;
  }
  const lines = node.usage.flatMap((usage, resource) =>
    usage.allocatable > 0
      ? [
          `${resources[resource]}: ${formatNumber(usage[when], 2)} of ${formatNumber(usage.allocatable, 2)}`,
        ]
      : [],
  );
  return [node.name, ...lines].join("\n");
}

function drawNode(node, resource, when) {
  if (!isUp(node)) {
    return build("i", { class: node.is_gone ? "gone" : "not-ready" });
  }
  const used = 100 * shareOf([node], resource, when);
  const kept = Math.min(used, 100 * shareOf([node], resource, "before"));
  return build("i", { style: `--kept: ${kept}%; --used: ${used}%` });
}

function showMap(map, resource, when) {
  const all = nodesOf(map);
  const size = SIZES.find(({ maxNodes }) => all.length <= maxNodes);
  const style = `--width: ${size.width}px; --height: ${size.height}px; --gap: ${size.gap}px`;
  const zones = map.zones.flatMap(({ name, nodes }) => {
    const up = nodes.filter(isUp);
    const use =
      up.length > 0
        ? formatPercent(shareOf(up, resource, when))
        : "no node left";
    const tiles = build("div", { class: "tiles", style });
    for (const node of nodes) {
      const label = size.isNamed ? node.name : "";
      const tile = build(
        "div",
        { class: "tile" },
        drawNode(node, resource, when),
        label,
      );
      addTooltip(tile, () => nodeText(node, map.resources, when));
      tiles.append(tile);
    }
    return [build("h2", {}, `${name} `, element("span", use)), tiles];
  });
  byId("zones").replaceChildren(...zones);

  const gains = ({ usage }) => usage[resource][when] > usage[resource].before;
  const keys = [
    [true, { style: "--kept: 100%" }, "requested now"],
    [
      all.some(gains),
      { style: "--used: 100%" },
      QUESTION === "fit" ? "new copies" : "moved here",
    ],
    [true, {}, "free"],
    [
      all.some((node) => node.is_gone),
      { class: "gone" },
      QUESTION === "shrink" ? "can go" : "lost",
    ],
    [
      all.some((node) => !node.is_ready && !node.is_gone),
      { class: "not-ready" },
      "not ready",
    ],
  ];
  byId("legend").replaceChildren(
    ...keys
      .filter(([isShown]) => isShown)
      .map(([, attributes, text]) =>
        build("li", {}, build("i", attributes), text),
      ),
  );
}

const list = (items) =>
  build("ul", {}, ...items.map((item) => element("li", item)));

const countText = ({ count, total, state }) =>
  `${formatNumber(count)} of ${formatNumber(total)} ${state}`;

function outageText({
  of,
  before,
  left,
  budget,
  cause,
  until_deleted: isTemporary,
}) {
  const minimum = budget === null ? "" : `; its budget requires ${budget}`;
  const until = isTemporary ? " until the nodes are deleted" : "";
  return `${of}: ${left} of ${counted(before, "pod")} left${until}${minimum} (${cause})`;
}

function showInspector({ yes, about, outages, doubts }, groups) {
  const { mark, className } = look(yes);
  const parts = [
    ["Down or below their budget", outages.map(outageText)],
    ["Not simulated", doubts],
    [
      QUESTION === "shrink" ? "Nodes" : "Pods",
      groups
        .slice(0, MAX_ROWS)
        .map((group) => `${group.of}: ${countText(group)}`),
    ],
  ].filter(([, items]) => items.length > 0);
  byId("inspector").replaceChildren(
    element("h3", `${mark} ${about}`, className),
    ...parts.flatMap(([title, items]) => [element("h3", title), list(items)]),
    ...(parts.length === 0
      ? [element("p", "No pod is left without a node.")]
      : []),
  );
}

/** A row for each group: what it belongs to, how many, why, and names on demand. */
function showGroups(groups) {
  const rows = groups.slice(0, MAX_ROWS).map((group) => {
    const { why, nearest, names } = group;
    const reason = element("td", why);
    if (nearest.length > 0) {
      reason.append(element("div", `nearest: ${nearest.join("; ")}`, "muted"));
    }
    if (names.length > 10) {
      const summary = element("summary", counted(names.length, "name"));
      reason.append(
        build("details", {}, summary, element("div", names.join(" "), "muted")),
      );
    } else {
      reason.append(element("div", names.join(" "), "muted"));
    }
    return [group.of, countText(group), reason];
  });
  byId("details").hidden = rows.length === 0;
  byId("groups").replaceChildren(
    table(["~of", "~how many", "~why and which"], rows, groups.length),
  );
}

function show() {
  const position = byId("case").value;
  const selected = ANSWER.cases[position];
  const resource = Number(byId("resource").value);
  // What was simulated despite a doubt is not established, so it is not shown.
  const isDecided = selected.yes !== null;
  const when = isDecided ? "after" : "before";
  const groups = isDecided ? selected.groups : [];
  const map = MAPS[position];
  if (!isDecided && QUESTION === "shrink") {
    for (const node of nodesOf(map)) {
      node.is_gone = false;
    }
  }
  showNumbers(selected, map, resource, when);
  showMap(map, resource, when);
  showInspector(selected, groups);
  showGroups(groups);
}

function showOverview() {
  const rows = ANSWER.cases
    .slice(0, MAX_ROWS)
    .map(({ yes, about, numbers }) => {
      const { mark, className } = look(yes);
      const cells = Object.entries(numbers).map(([key, number]) =>
        yes === null && key !== "nodes" ? "?" : formatNumber(number),
      );
      return [element("td", `${mark} ${about}`, className), ...cells];
    });
  const keys = Object.keys(ANSWER.cases[0].numbers);
  const headings = ["case", ...keys.map((key) => `#${keyInWords(key)}`)];
  byId("overview").hidden = false;
  byId("overview").append(
    scrollFrame(
      "Table of all cases",
      table(headings, rows, ANSWER.cases.length),
    ),
  );
}

function showHeading() {
  const [verdict, ...remarks] = ANSWER.answer.split(/(?<=\.) (?=[A-Z0-9])/);
  const { mark, className } = look(ANSWER.yes);
  byId("question").textContent = `huddle ask ${ANSWER.question}`;
  byId("verdict").textContent = `${mark} ${verdict}`;
  byId("verdict").className = className;
  byId("remarks").textContent = remarks.join(" ");
}

/** Fills both choices, and selects the worst case and the scarcest resource. */
function addChoices() {
  const positions = Object.keys(MAPS);
  for (const position of positions) {
    const { yes, about } = ANSWER.cases[position];
    byId("case").append(new Option(`${about} ${look(yes).mark}`, position));
  }

  byId("case").value = WORST;
  byId("case-choice").hidden = positions.length === 1;
  byId("resource").append(
    ...MAPS[WORST].resources.map(
      (name, position) => new Option(name, position),
    ),
  );
  byId("resource").value = scarcest(MAPS[WORST]);
  on(byId("case"), "change", show);
  on(byId("resource"), "change", show);
}

showHeading();
addChoices();
show();
if (ANSWER.cases.length > 1) {
  showOverview();
}
byId("changes").hidden = CHANGES.length === 0;
byId("changes").append(list(CHANGES));
byId("notes").append(...NOTES.map((note) => element("li", note)));
byId("sure").parentElement.hidden = NOTES.length === 0;
