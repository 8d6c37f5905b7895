// The map of a run with entities that move: where they are, whom they obey, and the area of each leader. Takes the place of the tiles.

const PLANE = RUN.moved;
/** More nodes have no areas: their colours would not be seen. */
const MOST_AREAS = 600;
const MOST_NAMED = 40;
const GROUND = { width: 0, at: [], areas: [] };

/** The terms of each entity: {leader, from, to}, by time. */
const TERMS = PLANE ? PLANE.ways.map(() => []) : [];
for (const [entity, leader, from, to] of PLANE?.terms ?? []) TERMS[entity].push({ leader, from, to });
const HAND_OFFS = PLANE ? SUMMARY.hand_offs.map(({ at_ms: at, ...rest }) => ({ ...rest, at: Math.floor(at * 1e3) })).sort((one, other) => one.at - other.at) : [], HAND_OFFS_AT = HAND_OFFS.map(({ at }) => at);
const KIND = (PLANE?.ways.every(({ kind }) => kind === PLANE.ways[0].kind) && PLANE.ways[0]?.kind) || "entity", SOME = KIND === "entity" ? "entities" : /(s|x|ch|sh)$/.test(KIND) ? `${KIND}es` : `${KIND}s`;
const HOW_MANY = PLANE && `${trimmed(PLANE.ways.length)} ${PLANE.ways.length === 1 ? KIND : SOME}`;
const leaderColor = (leader) => (leader === null || leader === undefined ? COLORS.frame : PLANE.colors[leader]);

/** The ends of the map in metres. A few far points of ways, such as errors in a trace, are left out if they would make all else small. */
const EXTENT = PLANE && (() => {
  const placed = PLANE.nodes.filter(({ x }) => x !== null).map(({ x, y }) => [x, y]), points = PLANE.ways.flatMap(({ trips }) => trips.flat());
  const sorted = [1, 2].map((axis) => Float64Array.from(points, (point) => point[axis]).sort());
  const ends = (without) => sorted.map((values, axis) => placed.reduce(([low, high], node) => [Math.min(low, node[axis]), Math.max(high, node[axis])], [values[without] ?? Infinity, values.at(-1 - without) ?? -Infinity]));
  const [all, most] = [ends(0), ends(Math.floor(points.length / 100))], size = (box) => Math.max(...box.map(([low, high]) => high - low)), isCut = size(most) < size(all) / 1.5;
  return { box: isCut ? most : all, isCut };
})();

/** Fits the plane into the canvas, with the same scale in both directions. */
function surveyPlane(canvas) {
  const width = canvas.clientWidth;
  if (GROUND.width === width) return;
  const [[west, east], [south, north]] = EXTENT.box, border = 30, most = width < NARROW ? 460 : 560;
  const scale = Math.min((width - 2 * border) / Math.max(east - west, 1), (most - 2 * border) / Math.max(north - south, 1)), height = Math.max((north - south) * scale + 2 * border, 190);
  const left = (width - (east - west) * scale) / 2, top = (height - (north - south) * scale) / 2;
  const place = (x, y) => [left + (x - west) * scale, top + (north - y) * scale];
  Object.assign(GROUND, { width, height, scale, place, at: PLANE.nodes.map(({ x, y }) => (x === null ? null : place(x, y))) });
  canvas.style.height = `${Math.round(height)}px`;
  GROUND.areas = PLANE.nodes.length > MOST_AREAS ? [] : GROUND.at.map((own) => own && GROUND.at.reduce((area, other) => (!other || other === own ? area : nearer(area, own, other)), [[0, 0], [width, 0], [width, height], [0, height]]));
}

/** The part of a convex area that is nearer to one point than to another. */
function nearer(area, [ax, ay], [bx, by]) {
  const ahead = ([x, y]) => (x - bx) ** 2 + (y - by) ** 2 - (x - ax) ** 2 - (y - ay) ** 2, inside = [];
  area.forEach((from, corner) => {
    const to = area[(corner + 1) % area.length], [start, end] = [ahead(from), ahead(to)], share = start / (start - end);
    if (start >= 0) inside.push(from);
    if (start >= 0 !== end >= 0) inside.push([from[0] + share * (to[0] - from[0]), from[1] + share * (to[1] - from[1])]);
  });
  return inside;
}

let LED = { time: -1, leaders: [] };

/** The leader of each node at a time. */
function leadersAt(time) {
  if (LED.time === time) return LED.leaders;
  const leaders = PLANE.nodes.map(() => null);
  for (const [at, node, leader] of PLANE.leaders) {
    if (at > time) break;
    leaders[node] = leader;
  }
  LED = { time, leaders };
  return leaders;
}

const termAt = (entity, time) => TERMS[entity].find(({ from, to }) => from <= time && time < to) ?? (time >= AXIS.end ? TERMS[entity].findLast(({ to }) => to >= AXIS.end) : undefined);

/** Where an entity is; null if it is away. */
function whereAt({ trips }, time) {
  const trip = trips.find((points) => points[0][0] <= time && time <= points.at(-1)[0]);
  if (!trip) return null;
  const next = Math.min(Math.max(trip.findIndex(([at]) => at > time), 1), trip.length - 1), [[from, ax, ay], [to, bx, by]] = time >= trip.at(-1)[0] ? [trip.at(-2), trip.at(-1)] : [trip[next - 1], trip[next]];
  const share = Math.min((time - from) / Math.max(to - from, 1), 1);
  return GROUND.place(ax + (bx - ax) * share, ay + (by - ay) * share);
}

const DOWN = (time) => {
  const { states } = sceneAt(time);
  return new Set(STAGE.names.filter((_, tile) => states[tile] === "d"));
};

/** Fills the area of each leader. A line separates areas, so that nobody needs to tell their colours apart. */
function paintAreas(context, leaders, down) {
  const { areas } = GROUND, isLed = (node) => leaders[node] !== null && !down.has(PLANE.nodes[node].name);
  for (const leader of new Set(leaders)) {
    context.beginPath();
    areas.forEach((area, node) => {
      if (!area || leaders[node] !== leader || !isLed(node)) return;
      traceLine(context, area);
      context.closePath();
    });
    strokePath(context, COLORS.paper, 5);
    faded(context, 0.25, () => fillPath(context, leaderColor(leader)));
  }
}

function paintPlane(canvas, time, span) {
  if (canvas.clientWidth === 0) return;
  surveyPlane(canvas);
  const { context } = prepared(canvas), { at } = GROUND, leaders = leadersAt(time), down = DOWN(time), isCrowded = PLANE.nodes.length > 200;
  paintAreas(context, leaders, down);
  const cut = new Set([...cutsAt(time)].map((link) => JSON.stringify(STAGE.links[link].map((node) => STAGE.names[node]))));
  for (const isCut of [false, true]) {
    const links = PLANE.links.filter((ends) => (cut.size > 0 && cut.has(JSON.stringify(ends.map((node) => PLANE.nodes[node].name)))) === isCut);
    paintLines(context, links.map(([from, to]) => [at[from], at[to]]).filter(([from, to]) => from && to), isCut ? COLORS.bad : COLORS.edge, 1, isCut ? [4, 3] : []);
  }
  const trips = PLANE.ways[VIEW.entity]?.trips ?? [];
  paintLines(context, trips.map((trip) => trip.map(([, x, y]) => GROUND.place(x, y))), COLORS.muted, 1);
  PLANE.nodes.forEach(({ name }, node) => {
    if (!at[node]) return;
    const size = isCrowded ? 2 : 4, disc = (radius, color) => paintDisc(context, at[node], radius, color);
    if (leaders[node] === node && !down.has(name)) disc(size * 2.1, COLORS.ink), disc(size * 2.1 - 1.5, COLORS.paper);
    disc(size, down.has(name) ? COLORS.paper : leaderColor(leaders[node]));
    if (down.has(name)) paintCross(context, at[node], 5, 5, 2.5);
  });
  GROUND.moving = PLANE.ways.map((way) => whereAt(way, time));
  GROUND.moving.forEach((place, entity) => {
    if (!place) return;
    const leader = termAt(entity, time)?.leader ?? null, size = PLANE.ways.length > 200 ? 2 : 4.5;
    const square = (half, color) => fillBox(context, [place[0] - half, place[1] - half, 2 * half, 2 * half], color);
    if (at[leader] && PLANE.ways.length <= MOST_NAMED) faded(context, 0.7, () => paintLines(context, [[place, at[leader]]], leaderColor(leader), 1.6));
    square(size + 1.5, VIEW.entity === entity ? COLORS.dot : COLORS.ink);
    square(size, leaderColor(leader));
  });
  const last = CLOCK.playing ? upTo(HAND_OFFS_AT, time) : 0;
  for (let number = Math.max(upTo(HAND_OFFS_AT, time - span), last - 200); number < last; number++) {
    const { x, y, at: since } = HAND_OFFS[number], age = (time - since) / span;
    faded(context, 1 - age, () => paintRing(context, GROUND.place(x, y), 7 + age * 12, COLORS.dot, 2));
  }
  paintPlaneNames(context, leaders, down);
}

/** Names leaders and, if they are few, entities, where nothing else is written. */
function paintPlaneNames(context, leaders, down) {
  const label = (name, node) => (GROUND.at[node] ? [name, GROUND.at[node], 600] : [`led by ${name}`, GROUND.at.find((place, other) => place && leaders[other] === node), 600]);
  const named = PLANE.nodes.flatMap(({ name }, node) => (leaders[node] === node || down.has(name) ? [label(name, node)] : [])).filter(([, place]) => place);
  if (PLANE.ways.length <= 12) GROUND.moving.forEach((place, entity) => place && named.push([PLANE.ways[entity].name, place, 400]));
  if (named.length > MOST_NAMED) return;
  const taken = [];
  for (const [name, [x, y], weight] of named) {
    useFont(context, weight, 12, "center");
    const half = context.measureText(name).width / 2 + 2, centre = Math.min(Math.max(x, half), GROUND.width - half);
    const free = [y - 18, y + 18].find((middle) => !taken.some(([left, top, right, bottom]) => centre - half < right && left < centre + half && middle - 8 < bottom && top < middle + 8));
    if (free === undefined) continue;
    taken.push([centre - half, free - 8, centre + half, free + 8]);
    writeText(context, name, centre, free, COLORS.ink, COLORS.paper);
  }
}

const nodeName = (node) => (node === null || node === undefined ? "nobody" : PLANE.nodes[node].name);
const entityCell = (entity) => linkedCell(PLANE.ways[entity].name, () => lookAt({ entity }));

function inspectPlane(time) {
  const { node, entity } = VIEW, at = element("p", `At ${momentText(time)}:`, "muted small"), since = (from) => momentCell(timeText(from, AXIS.end, 4), from);
  if (entity !== null) {
    const { name, kind } = PLANE.ways[entity], terms = TERMS[entity].filter(({ from }) => from <= time), now = termAt(entity, time);
    return [element("h3", name), at, facts([["type", kind || "none"], ["obeys", now ? nodeName(now.leader) : "nobody"], ["leaders so far", trimmed(terms.length)]]), element("h3", "Whom it obeyed"), table(["from", "leader"], terms.slice(-15).reverse().map(({ from, leader }) => [since(from), nodeName(leader)]), terms.length)];
  }
  const obeying = PLANE.ways.map((_, number) => number).filter((number) => GROUND.moving?.[number] && termAt(number, time));
  if (node !== null) {
    const leaders = leadersAt(time), { name } = PLANE.nodes[node], led = leaders.flatMap((leader, other) => (leader === node && other !== node ? [other] : [])), own = obeying.filter((number) => termAt(number, time).leader === node);
    return [element("h3", `Node ${name}`), at, facts([["state", DOWN(time).has(name) ? "down" : "up"], ["its leader", leaders[node] === node ? "itself" : nodeName(leaders[node])], ["leads", led.length ? led.map(nodeName).join(", ") : "nobody else"]]), element("h3", `${SOME[0].toUpperCase()}${SOME.slice(1)} that obey it`), own.length ? table(["name", "since"], own.map((number) => [entityCell(number), since(termAt(number, time).from)])) : element("p", "None.", "muted")];
  }
  const last = HAND_OFFS.slice(0, upTo(HAND_OFFS_AT, time)).slice(-14).reverse(), names = PLANE.ways.map(({ name }) => name);
  return [element("h3", `At ${momentText(time)}`), element("h3", "Last hand-offs"), last.length ? table(["at", KIND, "from", "to"], last.map(({ at: when, entity: name, from, to }) => [since(when), entityCell(names.indexOf(name)), from, to]), upTo(HAND_OFFS_AT, time)) : element("p", "None so far.", "muted"), element("p", `Click ${/^[aeiou]/.test(KIND) ? "an" : "a"} ${KIND} to see its way and its leaders, or a node to see whom it leads.`, "muted small hint")];
}

const PLANE_VIEWER = {
  numbers(time) {
    const leaders = leadersAt(time), down = DOWN(time), leading = leaders.filter((leader, node) => leader === node && !down.has(PLANE.nodes[node].name)).length;
    const there = PLANE.ways.map((_, entity) => entity).filter((entity) => PLANE.ways[entity].trips.some((trip) => trip[0][0] <= time && time <= trip.at(-1)[0])), obey = there.filter((entity) => termAt(entity, time)).length;
    const undone = SUMMARY.undone > 0 ? `; ${percent(SUMMARY.undone)} of all are undone within 5 min` : "";
    return [
      [trimmed(upTo(HAND_OFFS_AT, time)), `hand-offs so far${undone}`], [`${trimmed(obey)} of ${trimmed(there.length)}`, `${SOME} on their way obey a leader`],
      [trimmed(leading), `${leading === 1 ? "leader" : "leaders"} of ${counted(PLANE.nodes.length, "node")}${down.size > 0 ? `; ${[...down].slice(0, 3).join(", ")}${down.size > 3 ? ", …" : ""} down` : ""}`],
    ];
  },
  paint: paintPlane,
  band(frame) {
    const { context, x, top, bottom, width } = frame, counts = [];
    for (let left = EDGE; left < width - EDGE; left += 5) counts.push([left, upTo(HAND_OFFS_AT, ((left + 5 - EDGE) / (width - 2 * EDGE)) * AXIS.end) - upTo(HAND_OFFS_AT, ((left - EDGE) / (width - 2 * EDGE)) * AXIS.end - 1e-6)]);
    const most = Math.max(1, ...counts.map(([, count]) => count));
    context.fillStyle = RUN.palette[0];
    for (const [left, count] of counts) context.fillRect(left, bottom - (count / most) * (bottom - top - NAMES_HEIGHT), 4, (count / most) * (bottom - top - NAMES_HEIGHT));
    paintNames(frame, [["hand-offs", RUN.palette[0]]]);
    return x;
  },
  hit(x, y) {
    const near = (places, reach) => {
      const distances = places.map((place) => (place ? Math.hypot(place[0] - x, place[1] - y) : Infinity)), least = Math.min(...distances);
      return least <= reach ? distances.indexOf(least) : null;
    };
    const entity = near(GROUND.moving ?? [], 12), node = near(GROUND.at, 12);
    return entity !== null ? { entity } : node !== null ? { node } : null;
  },
  hint: ({ entity, node }) => (entity !== undefined ? `${PLANE.ways[entity].name}\nobeys ${nodeName(termAt(entity, CLOCK.time)?.leader)}` : `${nodeName(node)}\nits leader is ${nodeName(leadersAt(CLOCK.time)[node])}`),
  near: () => [],
  inspect: inspectPlane,
  told: (time) => `${HOW_MANY} among ${counted(PLANE.nodes.length, "node")} at ${momentText(time)}: ${PLANE_VIEWER.numbers(time).map((pair) => pair.join(" ")).join("; ")}`,
  choices: () => [[`${SOME[0].toUpperCase()}${SOME.slice(1)}`, "e", PLANE.ways.map(({ name }) => name)], ["Nodes", "n", PLANE.nodes.map(({ name }) => name)]],
  change: "Hand-off",
  changes: () => [...new Set([...HAND_OFFS_AT, ...STAGE.news.map(({ at }) => at)])].sort((one, other) => one - other),
  moments: () => PLANE_VIEWER.changes(),
  link(kind, name) {
    const found = (kind === "node" ? PLANE.nodes : PLANE.ways).findIndex((one) => one.name === name);
    lookAt(found < 0 ? null : { [kind]: found });
    return found < 0 ? `This run has no ${kind} “${name}”, which the link names.` : "";
  },
  legend() {
    const lacking = [
      PLANE.nodes.some(({ x }) => x === null) && "Leaders without a place are not drawn.", EXTENT.isCut && "A few ways leave the map.",
      STAGE.cuts.length > 0 && "Red, dashed links are down.",
      PLANE.drawn_every > 1 && `The ways are too long for one page: only one in ${trimmed(PLANE.drawn_every)} ${SOME} is drawn, and counted as on its way.`,
    ];
    byId("legend").replaceChildren(...["Discs are nodes, with a ring if they lead.", `Squares are ${SOME}, in the colour of the leader that they obey.`, "The area around a node has the colour of its leader.", ...lacking.filter(Boolean)].map((text) => element("li", text)));
  },
  begin() {
    const order = TERMS.map((_, entity) => entity).sort((one, other) => TERMS[other].length - TERMS[one].length || one - other).slice(0, 40).sort((one, other) => one - other);
    const rows = order.map((entity) => ({ name: PLANE.ways[entity].name, spans: TERMS[entity].map(({ leader, from, to }) => ({ from, to, name: nodeName(leader), color: leaderColor(leader) })) }));
    addChart("Whom they obey", rows.length < TERMS.length ? `the ${rows.length} of ${TERMS.length} ${SOME} with the most leaders` : "each bar is a leader", rows.length * ROW_HEIGHT + FOOT + 12, (plot) => addBands(plot, rows));
  },
};

if (PLANE && SUMMARY.jobs.arrived === 0) {
  const { which, verdict } = VIEWER;
  which.push(HOW_MANY);
  Object.assign(VIEWER, PLANE_VIEWER, { which, verdict, begin: () => (PLANE_VIEWER.begin(), showDisturbed(), showJudged(byId("conditions"))) });
} else if (PLANE) {
  // Jobs and entities have a map each.
  const tiles = { ...VIEWER }, maps = [["tiles", "how full nodes are"], ["plane", `where ${SOME} are`]];
  const link = (VIEWER.link = (kind, name) => {
    const choice = byId("map-of"), map = { entity: "plane", job: "tiles" }[kind] ?? choice.value;
    if (map !== choice.value) Object.assign(choice, { value: map }).dispatchEvent(new Event("change"));
    return (map === "tiles" ? tiles : PLANE_VIEWER).link(kind, name);
  });
  VIEWER.begin = () => {
    tiles.begin();
    PLANE_VIEWER.begin();
    addChoice("map-of", "Map:", maps, "tiles", (name) => {
      Object.assign(GROUND, { width: 0 });
      Object.assign(MAP, { key: "" });
      Object.assign(INSPECTED, { key: "" });
      Object.assign(VIEWER, name === "tiles" ? tiles : PLANE_VIEWER, { begin: tiles.begin, link });
      fillLook();
      lookAt(null);
      repaint();
    });
  };
}
