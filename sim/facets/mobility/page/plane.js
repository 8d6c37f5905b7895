// The map of a run with entities that move: where they are, to which cluster
// head they are attached, and the Voronoi cells of each cluster. Takes the
// place of the tiles.

import { COLORS, byId, countUpTo, element } from "huddle/basics.js";
import {
  fillBox,
  fillPath,
  paintCross,
  paintDisc,
  paintLines,
  paintRing,
  prepareCanvas,
  strokePath,
  traceLine,
  useFont,
  withOpacity,
  writeText,
} from "huddle/canvas.js";
import {
  AXIS,
  AXIS_PADDING,
  ROW_HEIGHT,
  X_AXIS_HEIGHT,
  addBands,
  addChart,
} from "huddle/charts.js";
import { STAGE, cutsAt } from "huddle/cluster.js";
import { foldedTable } from "huddle/folded.js";
import {
  counted,
  formatDuration,
  formatNumber,
  formatPercent,
} from "huddle/format.js";
import {
  definitionList,
  linkedCell,
  momentCell,
  select,
} from "huddle/frame.js";
import { RUN, SELECTION, SUMMARY } from "huddle/run.js";
import { table } from "huddle/tables.js";
import { NARROW, sceneAt } from "huddle/tiles.js";
import {
  BAND_LEGEND_HEIGHT,
  CLOCK,
  momentText,
  paintBandLegend,
} from "huddle/time.js";
import { tallestMap } from "huddle/zoom.js";

export const PLANE = RUN.mobility;

/**
 * The entities with their trajectories. Points are stored as arrays, since
 * there are very many.
 */
const ENTITIES = (PLANE?.entities ?? []).map(({ name, kind, trips }) => ({
  name,
  kind,
  trips: trips.map((trip) => trip.map(([at, x, y]) => ({ at, x, y }))),
}));

/** More nodes have no areas: their colours would not be seen. */
const MAX_AREAS = 600;
const MAX_NAMED = 40;
export const GROUND = { width: 0, at: [], areas: [] };

/** The attachments of each entity: {head, from, to}, by time. */
const ATTACHMENTS = ENTITIES.map(() => []);

for (const { entity, ...attachment } of PLANE?.attachments ?? []) {
  ATTACHMENTS[entity].push(attachment);
}

const HANDOVERS = PLANE
  ? SUMMARY.hand_offs
      .map(({ at_ms: at, ...rest }) => ({ ...rest, at: Math.floor(at * 1e3) }))
      .sort((one, other) => one.at - other.at)
  : [];

const HANDOVERS_AT = HANDOVERS.map(({ at }) => at);

const KIND =
  (ENTITIES.every(({ kind }) => kind === ENTITIES[0].kind) &&
    ENTITIES[0]?.kind) ||
  "entity";

export const KIND_PLURAL =
  KIND === "entity"
    ? "entities"
    : /(s|x|ch|sh)$/.test(KIND)
      ? `${KIND}es`
      : `${KIND}s`;

export const ENTITY_COUNT_TEXT =
  PLANE &&
  `${formatNumber(ENTITIES.length)} ${ENTITIES.length === 1 ? KIND : KIND_PLURAL}`;

const headColor = (head) =>
  head === null || head === undefined ? COLORS.frame : PLANE.colors[head];

/**
 * The ends of the map in metres. A few far points of trajectories, such as
 * errors in a trace, are left out if they would make all else small.
 */
const EXTENT =
  PLANE &&
  (() => {
    const placed = PLANE.nodes
      .filter(({ x }) => x !== null)
      .map(({ x, y }) => [x, y]);
    const points = ENTITIES.flatMap(({ trips }) => trips.flat());
    const sorted = ["x", "y"].map((axis) =>
      Float64Array.from(points, (point) => point[axis]).sort(),
    );
    const ends = (without) =>
      sorted.map((values, axis) =>
        placed.reduce(
          ([low, high], node) => [
            Math.min(low, node[axis]),
            Math.max(high, node[axis]),
          ],
          [values[without] ?? Infinity, values.at(-1 - without) ?? -Infinity],
        ),
      );
    const all = ends(0);
    const max = ends(Math.floor(points.length / 100));
    const size = (box) => Math.max(...box.map(([low, high]) => high - low));
    const isCut = size(max) < size(all) / 1.5;
    return { box: isCut ? max : all, isCut };
  })();

/** Fits the plane into the canvas, with the same scale in both directions. */
function fitPlane(canvas) {
  const width = canvas.clientWidth;
  if (GROUND.width === width) {
    return;
  }
  const [[west, east], [south, north]] = EXTENT.box;
  const border = 30;
  const max = width < NARROW ? 460 : tallestMap(canvas);
  const scale = Math.min(
    (width - 2 * border) / Math.max(east - west, 1),
    (max - 2 * border) / Math.max(north - south, 1),
  );
  const height = Math.max((north - south) * scale + 2 * border, 190);
  const left = (width - (east - west) * scale) / 2;
  const top = (height - (north - south) * scale) / 2;
  const place = (x, y) => [
    left + (x - west) * scale,
    top + (north - y) * scale,
  ];
  Object.assign(GROUND, {
    width,
    height,
    scale,
    place,
    at: PLANE.nodes.map(({ x, y }) => (x === null ? null : place(x, y))),
  });
  canvas.style.height = `${Math.round(height)}px`;
  GROUND.areas =
    PLANE.nodes.length > MAX_AREAS
      ? []
      : GROUND.at.map(
          (own) =>
            own &&
            GROUND.at.reduce(
              (area, other) =>
                !other || other === own ? area : clipToNearer(area, own, other),
              [
                [0, 0],
                [width, 0],
                [width, height],
                [0, height],
              ],
            ),
        );
}

/** The part of a convex area that is nearer to one point than to another. */
function clipToNearer(area, [ax, ay], [bx, by]) {
  const ahead = ([x, y]) =>
    (x - bx) ** 2 + (y - by) ** 2 - (x - ax) ** 2 - (y - ay) ** 2;
  const inside = [];
  area.forEach((from, corner) => {
    const to = area[(corner + 1) % area.length];
    const start = ahead(from);
    const end = ahead(to);
    const share = start / (start - end);
    if (start >= 0) {
      inside.push(from);
    }
    if (start >= 0 !== end >= 0) {
      inside.push([
        from[0] + share * (to[0] - from[0]),
        from[1] + share * (to[1] - from[1]),
      ]);
    }
  });
  return inside;
}

let HEADS_CACHE = { time: -1, heads: [] };

/** The cluster head of each node at a time. */
function headsAt(time) {
  if (HEADS_CACHE.time === time) {
    return HEADS_CACHE.heads;
  }
  const heads = PLANE.nodes.map(() => null);
  for (const { at, node, head } of PLANE.head_changes) {
    if (at > time) {
      break;
    }
    heads[node] = head;
  }
  HEADS_CACHE = { time, heads };
  return heads;
}

const attachmentAt = (entity, time) =>
  ATTACHMENTS[entity].find(({ from, to }) => from <= time && time < to) ??
  (time >= AXIS.end
    ? ATTACHMENTS[entity].findLast(({ to }) => to >= AXIS.end)
    : undefined);

/** Where an entity is; null if it is away. */
function whereAt({ trips }, time) {
  const trip = trips.find(
    (points) => points[0].at <= time && time <= points.at(-1).at,
  );
  if (!trip) {
    return null;
  }
  const next = Math.min(
    Math.max(
      trip.findIndex(({ at }) => at > time),
      1,
    ),
    trip.length - 1,
  );
  const [from, to] =
    time >= trip.at(-1).at
      ? [trip.at(-2), trip.at(-1)]
      : [trip[next - 1], trip[next]];
  const share = Math.min((time - from.at) / Math.max(to.at - from.at, 1), 1);
  return GROUND.place(
    from.x + (to.x - from.x) * share,
    from.y + (to.y - from.y) * share,
  );
}

const downAt = (time) => {
  const { states } = sceneAt(time);
  return new Set(STAGE.names.filter((_, tile) => states[tile] === "down"));
};

/**
 * Fills the area of each cluster. A line separates areas, so that nobody needs
 * to tell their colours apart.
 */
function paintAreas(context, heads, down) {
  const { areas } = GROUND;
  const hasHead = (node) =>
    heads[node] !== null && !down.has(PLANE.nodes[node].name);
  for (const head of new Set(heads)) {
    context.beginPath();
    areas.forEach((area, node) => {
      if (!area || heads[node] !== head || !hasHead(node)) {
        return;
      }
      traceLine(context, area);
      context.closePath();
    });
    strokePath(context, COLORS.paper, 5);
    withOpacity(context, 0.25, () => fillPath(context, headColor(head)));
  }
}

function paintPlane(canvas, time, span) {
  if (canvas.clientWidth === 0) {
    return;
  }
  fitPlane(canvas);
  const { context } = prepareCanvas(canvas);
  const { at } = GROUND;
  const heads = headsAt(time);
  const down = downAt(time);
  const isCrowded = PLANE.nodes.length > 200;
  paintAreas(context, heads, down);
  const cut = new Set(
    [...cutsAt(time)].map((link) =>
      JSON.stringify(
        [STAGE.links[link].from, STAGE.links[link].to].map(
          (node) => STAGE.names[node],
        ),
      ),
    ),
  );
  for (const isCut of [false, true]) {
    const links = PLANE.links.filter(
      (ends) =>
        (cut.size > 0 &&
          cut.has(
            JSON.stringify(ends.map((node) => PLANE.nodes[node].name)),
          )) === isCut,
    );
    paintLines(
      context,
      links
        .map(([from, to]) => [at[from], at[to]])
        .filter(([from, to]) => from && to),
      isCut ? COLORS.bad : COLORS.edge,
      1,
      isCut ? [4, 3] : [],
    );
  }
  const trips = ENTITIES[SELECTION.entity]?.trips ?? [];
  paintLines(
    context,
    trips.map((trip) => trip.map(({ x, y }) => GROUND.place(x, y))),
    COLORS.muted,
    1,
  );
  PLANE.nodes.forEach(({ name }, node) => {
    if (!at[node]) {
      return;
    }
    const size = isCrowded ? 2 : 4;
    const disc = (radius, color) => paintDisc(context, at[node], radius, color);
    if (heads[node] === node && !down.has(name)) {
      disc(size * 2.1, COLORS.ink);
      disc(size * 2.1 - 1.5, COLORS.paper);
    }
    disc(size, down.has(name) ? COLORS.paper : headColor(heads[node]));
    if (down.has(name)) {
      paintCross(context, at[node], 5, 5, 2.5);
    }
  });
  GROUND.moving = ENTITIES.map((entity) => whereAt(entity, time));
  GROUND.moving.forEach((place, entity) => {
    if (!place) {
      return;
    }
    const head = attachmentAt(entity, time)?.head ?? null;
    const size = ENTITIES.length > 200 ? 2 : 4.5;
    const square = (half, color) =>
      fillBox(
        context,
        [place[0] - half, place[1] - half, 2 * half, 2 * half],
        color,
      );
    if (at[head] && ENTITIES.length <= MAX_NAMED) {
      withOpacity(context, 0.7, () =>
        paintLines(context, [[place, at[head]]], headColor(head), 1.6),
      );
    }
    square(size + 1.5, SELECTION.entity === entity ? COLORS.dot : COLORS.ink);
    square(size, headColor(head));
  });
  const last = CLOCK.playing ? countUpTo(HANDOVERS_AT, time) : 0;
  for (
    let number = Math.max(countUpTo(HANDOVERS_AT, time - span), last - 200);
    number < last;
    number++
  ) {
    const { x, y, at: since } = HANDOVERS[number];
    const age = (time - since) / span;
    withOpacity(context, 1 - age, () =>
      paintRing(context, GROUND.place(x, y), 7 + age * 12, COLORS.dot, 2),
    );
  }
  paintPlaneNames(context, heads, down);
}

/**
 * Names cluster heads and, if they are few, entities, where nothing else is
 * written.
 */
function paintPlaneNames(context, heads, down) {
  const label = (name, node) =>
    GROUND.at[node]
      ? [name, GROUND.at[node], 600]
      : [
          `cluster of ${name}`,
          GROUND.at.find((place, other) => place && heads[other] === node),
          600,
        ];
  const named = PLANE.nodes
    .flatMap(({ name }, node) =>
      heads[node] === node || down.has(name) ? [label(name, node)] : [],
    )
    .filter(([, place]) => place);
  if (ENTITIES.length <= 12) {
    GROUND.moving.forEach(
      (place, entity) =>
        place && named.push([ENTITIES[entity].name, place, 400]),
    );
  }
  if (named.length > MAX_NAMED) {
    return;
  }
  const taken = [];
  for (const [name, [x, y], weight] of named) {
    useFont(context, weight, 12, "center");
    const half = context.measureText(name).width / 2 + 2;
    const centre = Math.min(Math.max(x, half), GROUND.width - half);
    const free = [y - 18, y + 18].find(
      (middle) =>
        !taken.some(
          ([left, top, right, bottom]) =>
            centre - half < right &&
            left < centre + half &&
            middle - 8 < bottom &&
            top < middle + 8,
        ),
    );
    if (free === undefined) {
      continue;
    }
    taken.push([centre - half, free - 8, centre + half, free + 8]);
    writeText(context, name, centre, free, COLORS.ink, COLORS.paper);
  }
}

const nodeName = (node) =>
  node === null || node === undefined ? "nobody" : PLANE.nodes[node].name;

const entityCell = (entity) =>
  linkedCell(ENTITIES[entity].name, () => select({ entity }));

function inspectPlane(time) {
  const { node, entity } = SELECTION;
  const at = element("p", `At ${momentText(time)}:`, "muted small");
  const since = (from) => momentCell(formatDuration(from, AXIS.end, 4), from);
  if (entity !== null) {
    const { name, kind } = ENTITIES[entity];
    const attachments = ATTACHMENTS[entity].filter(({ from }) => from <= time);
    const now = attachmentAt(entity, time);
    return [
      element("h3", name),
      at,
      definitionList([
        ["type", kind || "none"],
        ["attached to", now ? nodeName(now.head) : "nobody"],
        ["cluster heads so far", formatNumber(attachments.length)],
      ]),
      element("h3", "Its cluster heads"),
      foldedTable(
        "heads",
        ["from", "cluster head"],
        attachments.reverse(),
        ({ from, head }) => [since(from), nodeName(head)],
      ),
    ];
  }
  const attached = ENTITIES.map((_, number) => number).filter(
    (number) => GROUND.moving?.[number] && attachmentAt(number, time),
  );
  if (node !== null) {
    const heads = headsAt(time);
    const { name } = PLANE.nodes[node];
    const members = heads.flatMap((head, other) =>
      head === node && other !== node ? [other] : [],
    );
    const own = attached.filter(
      (number) => attachmentAt(number, time).head === node,
    );
    return [
      element("h3", `Node ${name}`),
      at,
      definitionList([
        ["state", downAt(time).has(name) ? "down" : "up"],
        [
          "its cluster head",
          heads[node] === node ? "itself" : nodeName(heads[node]),
        ],
        ["members", members.length ? members.map(nodeName).join(", ") : "none"],
      ]),
      element(
        "h3",
        `${KIND_PLURAL[0].toUpperCase()}${KIND_PLURAL.slice(1)} attached to it`,
      ),
      own.length
        ? table(
            ["name", "since"],
            own.map((number) => [
              entityCell(number),
              since(attachmentAt(number, time).from),
            ]),
          )
        : element("p", "None.", "muted"),
    ];
  }
  const last = HANDOVERS.slice(0, countUpTo(HANDOVERS_AT, time)).reverse();
  const names = ENTITIES.map(({ name }) => name);
  return [
    element("h3", `At ${momentText(time)}`),
    element("h3", "Last handovers"),
    last.length
      ? foldedTable(
          "handovers",
          ["at", KIND, "from", "to"],
          last,
          ({ at: when, entity: name, from, to }) => [
            since(when),
            entityCell(names.indexOf(name)),
            from,
            to,
          ],
        )
      : element("p", "None so far.", "muted"),
    element(
      "p",
      `Click ${/^[aeiou]/.test(KIND) ? "an" : "a"} ${KIND} to see its trajectory and its cluster heads, or a node to see its cluster.`,
      "muted small hint",
    ),
  ];
}

export const PLANE_VIEWER = {
  numbers(time) {
    const heads = headsAt(time);
    const down = downAt(time);
    const headCount = heads.filter(
      (head, node) => head === node && !down.has(PLANE.nodes[node].name),
    ).length;
    const there = ENTITIES.map((_, entity) => entity).filter((entity) =>
      ENTITIES[entity].trips.some(
        (trip) => trip[0].at <= time && time <= trip.at(-1).at,
      ),
    );
    const attached = there.filter((entity) =>
      attachmentAt(entity, time),
    ).length;
    const undone =
      SUMMARY.undone > 0
        ? `; ${formatPercent(SUMMARY.undone)} of all are ping-pong handovers, undone within 5 min`
        : "";
    return [
      [
        formatNumber(countUpTo(HANDOVERS_AT, time)),
        `handovers so far${undone}`,
      ],
      [
        `${formatNumber(attached)} of ${formatNumber(there.length)}`,
        `${KIND_PLURAL} en route are attached to a cluster head`,
      ],
      [
        formatNumber(headCount),
        `${headCount === 1 ? "cluster head" : "cluster heads"} of ${counted(PLANE.nodes.length, "node")}${down.size > 0 ? `; ${[...down].slice(0, 3).join(", ")}${down.size > 3 ? ", …" : ""} down` : ""}`,
      ],
    ];
  },
  paint: paintPlane,
  band(frame) {
    const { context, top, bottom, width } = frame;
    const counts = [];
    for (let left = AXIS_PADDING; left < width - AXIS_PADDING; left += 5) {
      counts.push([
        left,
        countUpTo(
          HANDOVERS_AT,
          ((left + 5 - AXIS_PADDING) / (width - 2 * AXIS_PADDING)) * AXIS.end,
        ) -
          countUpTo(
            HANDOVERS_AT,
            ((left - AXIS_PADDING) / (width - 2 * AXIS_PADDING)) * AXIS.end -
              1e-6,
          ),
      ]);
    }
    const max = Math.max(1, ...counts.map(([, count]) => count));
    context.fillStyle = RUN.palette[0];
    for (const [left, count] of counts) {
      context.fillRect(
        left,
        bottom - (count / max) * (bottom - top - BAND_LEGEND_HEIGHT),
        4,
        (count / max) * (bottom - top - BAND_LEGEND_HEIGHT),
      );
    }
    paintBandLegend(frame, [["handovers", RUN.palette[0]]]);
  },
  hit(x, y) {
    const near = (places, reach) => {
      const distances = places.map((place) =>
        place ? Math.hypot(place[0] - x, place[1] - y) : Infinity,
      );
      const min = Math.min(...distances);
      return min <= reach ? distances.indexOf(min) : null;
    };
    const entity = near(GROUND.moving ?? [], 12);
    const node = near(GROUND.at, 12);
    return entity !== null ? { entity } : node !== null ? { node } : null;
  },
  tooltip: ({ entity, node }) =>
    entity !== undefined
      ? `${ENTITIES[entity].name}\nattached to ${nodeName(attachmentAt(entity, CLOCK.time)?.head)}`
      : `${nodeName(node)}\nits cluster head is ${nodeName(headsAt(CLOCK.time)[node])}`,
  highlighted: () => [],
  inspect: inspectPlane,
  describe: (time) =>
    `${ENTITY_COUNT_TEXT} among ${counted(PLANE.nodes.length, "node")} at ${momentText(time)}: ${PLANE_VIEWER.numbers(
      time,
    )
      .map((pair) => pair.join(" "))
      .join("; ")}`,
  choices: () => [
    {
      label: `${KIND_PLURAL[0].toUpperCase()}${KIND_PLURAL.slice(1)}`,
      letter: "e",
      names: ENTITIES.map(({ name }) => name),
    },
    { label: "Nodes", letter: "n", names: PLANE.nodes.map(({ name }) => name) },
  ],
  change: "Handover",
  changes: () =>
    [...new Set([...HANDOVERS_AT, ...STAGE.events.map(({ at }) => at)])].sort(
      (one, other) => one - other,
    ),
  moments: () => PLANE_VIEWER.changes(),
  link(kind, name) {
    const found = (kind === "node" ? PLANE.nodes : ENTITIES).findIndex(
      (one) => one.name === name,
    );
    select(found < 0 ? null : { [kind]: found });
    return found < 0
      ? `This run has no ${kind} “${name}”, which the link names.`
      : "";
  },
  legend() {
    const lacking = [
      PLANE.nodes.some(({ x }) => x === null) &&
        "Cluster heads without a position are not drawn.",
      EXTENT.isCut && "A few trajectories leave the map.",
      STAGE.linkFailures.length > 0 && "Red, dashed links are down.",
      PLANE.drawn_every > 1 &&
        `The trajectories are too long for one page: only one in ${formatNumber(PLANE.drawn_every)} ${KIND_PLURAL} is drawn, and counted as en route.`,
    ];
    byId("legend").replaceChildren(
      ...[
        "Discs are nodes, with a ring if they are cluster heads.",
        `Squares are ${KIND_PLURAL}, in the colour of their cluster head.`,
        "The area around a node has the colour of its cluster head.",
        ...lacking.filter(Boolean),
      ].map((text) => element("li", text)),
    );
  },
  begin() {
    const order = ATTACHMENTS.map((_, entity) => entity)
      .sort(
        (one, other) =>
          ATTACHMENTS[other].length - ATTACHMENTS[one].length || one - other,
      )
      .slice(0, 40)
      .sort((one, other) => one - other);
    const rows = order.map((entity) => ({
      name: ENTITIES[entity].name,
      spans: ATTACHMENTS[entity].map(({ head, from, to }) => ({
        from,
        to,
        name: nodeName(head),
        color: headColor(head),
      })),
    }));
    addChart(
      "Attachment to cluster heads",
      rows.length < ATTACHMENTS.length
        ? `the ${rows.length} of ${ATTACHMENTS.length} ${KIND_PLURAL} with the most handovers`
        : "each bar is a cluster head",
      rows.length * ROW_HEIGHT + X_AXIS_HEIGHT + 12,
      (plot) => addBands(plot, rows),
    );
  },
};
