// The answer to a question about a cluster: its nodes by zone before and after, and the pods that matter.

const { answer: ANSWER, maps: MAPS, changes: CHANGES, notes: NOTES, colors: SCALE } = JSON.parse(byId("run").textContent);
/** The width of tiles for up to so many nodes. */
const SIZES = [[300, 18], [1500, 10], [Infinity, 5]];

/** Of several cases, each shows so many groups of pods at first. */
const OPEN_ROWS = 8;

/** The share in use of the resource of which a node has the least left. */
const fullness = ({ amounts }) => Math.max(0, ...amounts.map(([used, has]) => (has > 0 ? used / has : 0)));

function nodeText({ name, is_lost: isLost, amounts }, resources) {
  if (isLost) return `${name}\nlost`;
  const used = amounts.flatMap(([amount, has], resource) => (has > 0 ? [`${resources[resource]}: ${trimmed(amount, 2)} of ${trimmed(has, 2)}`] : []));
  return [name, ...used].join("\n");
}

/** The share of a resource that is in use on all of these nodes. */
function shareOf(nodes, resource) {
  const sum = (part) => nodes.reduce((total, { amounts }) => total + amounts[resource][part], 0);
  return sum(1) > 0 ? sum(0) / sum(1) : 0;
}

/** The resource of which the most is in use before anything changes, among those that most nodes have. */
function scarcest({ resources, zones }) {
  const nodes = zones.flatMap(([, some]) => some);
  const isUsual = (resource) => nodes.filter(({ amounts }) => amounts[resource][1] > 0).length * 2 > nodes.length;
  const shares = resources.map((_, resource) => (isUsual(resource) ? shareOf(nodes, resource) : -1));
  return shares.indexOf(Math.max(...shares));
}

/** "zone a: 48 of 50 nodes left, 62% of cpu in use" */
function zoneText(name, nodes, resources, resource) {
  const up = nodes.filter((node) => !node.is_lost);
  if (up.length === 0) return `${name}: lost`;
  const count = up.length < nodes.length ? `${trimmed(up.length)} of ${counted(nodes.length, "node")} left` : counted(up.length, "node");
  return `${name}: ${count}, ${percent(shareOf(up, resource))} of ${resources[resource]} in use`;
}

function drawMap({ resources, zones }, title, resource) {
  const all = sumOf(zones.map(([, nodes]) => nodes.length));
  const figure = built("figure", { style: `--tile: ${SIZES.find(([most]) => all <= most)[1]}px` }, element("figcaption", title));
  for (const [name, nodes] of zones) {
    const tiles = built("div", { class: "tiles", "aria-hidden": true });
    for (const node of nodes) {
      const color = SCALE[Math.round(Math.min(fullness(node), 1) * (SCALE.length - 1))];
      tiles.append(built("i", node.is_lost ? { class: "lost" } : { style: `background: ${color}` }));
    }
    addTip(tiles, (event) => {
      const node = nodes[[...tiles.children].indexOf(event.target)];
      return node ? nodeText(node, resources) : "";
    });
    figure.append(element("p", zoneText(name, nodes, resources, resource)), tiles);
  }
  return figure;
}

/** A row for each group of pods: what they belong to, how many, why, and their names on demand. */
function podTable(groups) {
  const rows = groups.map(({ of, count, total, why, nearest, names }) => {
    const reason = element("td", why);
    if (nearest.length) reason.append(element("div", `nearest: ${nearest.join("; ")}`, "muted"));
    if (names.length) reason.append(built("details", {}, element("summary", counted(names.length, "name")), element("div", names.join(" "), "small")));
    return [of, `${trimmed(count)} of ${trimmed(total)} ${ANSWER.counted}`, reason];
  });
  const headings = ["~workload", "~pods", "~reason"], open = ANSWER.cases.length > 1 ? OPEN_ROWS : 4 * OPEN_ROWS, rest = rows.slice(open);
  const more = () => built("details", {}, element("summary", `${trimmed(rest.length)} more`), table(headings, rest.slice(0, MOST_ROWS), rest.length));
  return built("div", { class: "pods" }, table(headings, rows.slice(0, open)), ...(rest.length > 0 ? [more()] : []));
}

/** A row for each case, with a link to it if it has a map. */
function overview() {
  const name = ({ yes, about }, position) => {
    const text = `${yes ? "✓" : "✗"} ${about}`;
    return built("td", { class: yes ? "good" : "bad" }, position < MAPS.length ? built("a", { href: `#case-${position}` }, text) : text);
  };
  const rows = ANSWER.cases.slice(0, MOST_ROWS).map((one, position) => [name(one, position), ...Object.values(one.numbers).map((number) => trimmed(number))]);
  return framed("All cases", table(["~case", ...Object.keys(ANSWER.cases[0].numbers).map((key) => `#${worded(key)}`)], rows, ANSWER.cases.length));
}

function showCase(one, [before, after], position) {
  const section = built("section", { id: `case-${position}` }), maps = element("div", undefined, "maps");
  const numbers = Object.entries(one.numbers).map(([name, number]) => `${trimmed(number)} ${worded(number === 1 ? name.replace(/s$/, "") : name)}`).join(", ");
  if (ANSWER.cases.length > 1) section.append(element("h2", `${one.yes ? "✓" : "✗"} ${one.about}: ${numbers}`, one.yes ? "good" : "bad"));
  const isSame = JSON.stringify(before) === JSON.stringify(after), resource = scarcest(before);
  maps.append(drawMap(before, isSame ? "Now" : "Before", resource), ...(isSame ? [] : [drawMap(after, "After", resource)]));
  section.append(maps);
  if (one.groups.length) section.append(podTable(one.groups));
  return section;
}

function showLegend() {
  const colors = built("i", { class: "scale", style: `background: linear-gradient(90deg, ${SCALE.join(", ")})` });
  const scale = built("li", {}, "empty", colors, "full: each node by the resource of which it has the least left");
  const lost = built("li", {}, built("i", { class: "lost" }), "lost, or not ready");
  const hasLost = MAPS.some(([, { zones }]) => zones.some(([, nodes]) => nodes.some((node) => node.is_lost)));
  byId("legend").append(scale, ...(hasLost ? [lost] : []));
}

byId("answer").textContent = ANSWER.answer;
byId("answer").className = ANSWER.yes ? "good" : "bad";
byId("question").textContent = `huddle ask ${ANSWER.question}`;
if (CHANGES.length) {
  const list = built("ul", {}, ...CHANGES.map((change) => element("li", change)));
  byId("question").after(built("details", { id: "changes" }, element("summary", "What has changed since the earlier answer"), list));
}
showLegend();
if (ANSWER.cases.length > 1) byId("legend").before(built("div", { id: "overview" }, overview()));
byId("cases").append(...MAPS.map((maps, position) => showCase(ANSWER.cases[position], maps, position)));
byId("notes").append(...NOTES.map((note) => element("li", note)));
