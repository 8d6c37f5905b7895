// Paints the replay at one moment: request nodes as boxes above, the container
// graph below.

import {
  COLORS,
  REDUCED_MOTION,
  countUpTo,
  element,
  pixelRatio,
  readableOn,
} from "huddle/basics.js";
import {
  fillBox,
  fillPath,
  paintCross,
  paintLines,
  paintRing,
  prepareCanvas,
  strokePath,
  traceLine,
  useFont,
  withOpacity,
  writeText,
} from "huddle/canvas.js";
import { AXIS } from "huddle/charts.js";
import {
  BIDS,
  GRAPH,
  HISTORY,
  HOLDERS,
  MESSAGES,
  REQUESTS,
  placeOf,
} from "huddle/data.js";
import { formatNumber } from "huddle/format.js";
import { MAP, paintGround } from "huddle/ground.js";
import { holderPlacesAt, holdersAt } from "huddle/outcome.js";
import { paintLoads, paintPaths, pathsAt } from "huddle/paths.js";
import {
  CHIPS,
  CHIP_HEIGHT,
  FRAME,
  HOVER,
  MAX_DOTS,
  MAX_LABELLED,
  MAX_LATENCY,
  NEVER_ENDED,
  PLACES,
  arrange,
  mapPosition,
  radiusOf,
  screenPosition,
  statusAt,
} from "huddle/places.js";
import { attributeNames, attributesAt, unrequestedAt } from "huddle/problem.js";
import { paintRoutes, tasksAt } from "huddle/routes.js";
import { RUN, SELECTION, nextMark } from "huddle/run.js";
import { shorten } from "huddle/shorten.js";
import { viewAt } from "huddle/views.js";
import { ZOOM } from "huddle/zoom.js";

/** Starts a path with the shape of a type of nodes. */
function traceShape(context, kind, [x, y], radius) {
  const corners = RUN.shapes[kind];
  context.beginPath();
  if (corners.length === 0) {
    context.arc(x, y, radius, 0, 2 * Math.PI);
  } else {
    traceLine(
      context,
      corners.map(([across, down]) => [x + across * radius, y + down * radius]),
    );
  }
  context.closePath();
}

export function fillShape(context, kind, at, radius, color) {
  traceShape(context, kind, at, radius);
  fillPath(context, color);
}

/** The box of a request node, if it has one. */
const chipOf = (request) => CHIPS.find((chip) => chip.request === request);

/** Where lines leave a box. */
const footOf = (chip) => [chip.x, chip.y + CHIP_HEIGHT / 2];

export const NO_COLOR = "#c4c4c4";

/**
 * What the colours of nodes show: an attribute, its value at each place, the
 * range of numbers or the kinds, and the colours.
 */
export let PAINT = {
  name: null,
  values: [],
  range: null,
  kinds: [],
  colors: [],
};

/** The colour of a place at a time. Without an attribute, it is its view's. */
function colorOf(place, time) {
  if (PAINT.name !== null) {
    return PAINT.colors[place];
  }
  return HISTORY ? (viewAt(place, time)?.color ?? COLORS.paper) : NO_COLOR;
}

/** The attributes that can colour the nodes. */
export const PAINTABLE = attributeNames();

/**
 * Colours nodes by an attribute as it is at a time: on a scale if all values are
 * numbers, else by kind, the most frequent first. With null, they are coloured by
 * their views.
 */
export function paintBy(name, time) {
  const values = PLACES.map(
    (_, place) =>
      attributesAt(place, time).find((it) => it.name === name)?.value ?? null,
  );
  const known = values.filter((value) => value !== null);
  const numbers = known.map(Number);
  const isScale =
    known.every((value) => value.trim() !== "") &&
    numbers.every(Number.isFinite);
  if (isScale) {
    const [low, high] = numbers.reduce(
      ([low, high], number) => [Math.min(low, number), Math.max(high, number)],
      [Infinity, -Infinity],
    );
    const share = (value) =>
      high > low ? (Number(value) - low) / (high - low) : 0.5;
    const colors = values.map((value) =>
      value === null
        ? NO_COLOR
        : RUN.scale[Math.round(share(value) * (RUN.scale.length - 1))],
    );
    PAINT = {
      name,
      values,
      range: known.length ? [low, high] : null,
      kinds: [],
      colors,
    };
    return;
  }
  const counts = new Map();
  for (const value of known) {
    counts.set(value, (counts.get(value) ?? 0) + 1);
  }
  const kinds = [...counts].sort((a, b) => b[1] - a[1]);
  const places = new Map(kinds.map(([value], place) => [value, place]));
  PAINT = {
    name,
    values,
    range: null,
    kinds,
    colors: values.map((value) => RUN.palette[places.get(value)] ?? NO_COLOR),
  };
}

/** Dashed lines for shortcuts, which are not edges. */
export const SHORTCUT_DASH = [3, 4];
export const LINK_DASH = [1.5, 6];
export const CUT_DASH = [4, 4];
export const STITCH_DASH = [0.5, 5.5];

const edgeWidth = () =>
  PLACES.length <= 60 ? 1.5 : GRAPH.edges.length <= 600 ? 1 : 0.6;

let EDGE_LAYER = null;

/**
 * Edges only change with size, zoom and colours, so they are painted once and
 * copied.
 */
function edgeLayer() {
  const key = [ZOOM.zoom, ZOOM.x, ZOOM.y, COLORS.edge, pixelRatio()].join(" ");
  if (EDGE_LAYER?.frame === FRAME && EDGE_LAYER.key === key) {
    return EDGE_LAYER.canvas;
  }
  const canvas = element("canvas");
  const { context } = prepareCanvas(canvas, FRAME.width, FRAME.height);
  // Many lines together are as dark as few.
  context.globalAlpha = Math.min(
    1,
    Math.max(0.15, (900 * ZOOM.zoom) / GRAPH.edges.length),
  );
  // Links must not be taken for routes, nor for streets.
  if (GRAPH.tasks && !MAP.ground) {
    context.globalAlpha *= 0.35;
  }
  paintLines(
    context,
    GRAPH.edges.map((ends) => ends.map(screenPosition)),
    COLORS.edge,
    edgeWidth(),
    MAP.ground && LINK_DASH,
  );
  paintLines(
    context,
    (GRAPH.shortcuts ?? []).map((ends) => ends.map(screenPosition)),
    COLORS.edge,
    edgeWidth(),
    SHORTCUT_DASH,
  );
  EDGE_LAYER = { frame: FRAME, key, canvas };
  return canvas;
}

/**
 * Paints one moment. Bids and reassignments stay visible for `span`
 * microseconds.
 */
export function paintGraph(canvas, time, span) {
  if (canvas.clientWidth === 0) {
    return;
  }
  if (!FRAME || FRAME.width !== canvas.clientWidth) {
    arrange(canvas);
  }
  const { context, width, height } = prepareCanvas(canvas);
  const holders = REQUESTS.map((_, request) => holderPlacesAt(request, time));
  const held = new Set(holders.flat());
  context.save();
  context.beginPath();
  context.rect(0, FRAME.top - 14, width, height - FRAME.top + 14);
  context.clip();
  if (GRAPH.tasks) {
    paintGround(context, mapPosition);
  }
  context.drawImage(edgeLayer(), 0, 0, width, height);
  const paths = pathsAt(time);
  paintPaths(context, paths, time, span);
  const cut = GRAPH.cuts
    .filter(({ from, until }) => from <= time && (until ?? Infinity) > time)
    .map(({ ends }) => ends.map(screenPosition));
  paintLines(context, cut, COLORS.paper, edgeWidth() + 1);
  paintLines(context, cut, COLORS.ink, edgeWidth(), CUT_DASH);
  if (GRAPH.tasks) {
    paintRoutes(context, time, span);
  }
  // Nodes are above messages, which would bury dense clusters.
  paintMessages(context, time);
  paintNodes(context, time, held);
  if (GRAPH.grouped) {
    paintCounts(context, time);
  }
  context.restore();
  paintBids(context, time, span);
  paintStitches(context, time, span, holders);
  paintLabels(context, held, paths);
  paintChips(context, time, paths);
}

function paintNodes(context, time, held) {
  const thin = PLACES.length > 200 ? 0.6 : 1.2;
  for (let place = 0; place < PLACES.length; place++) {
    const at = screenPosition(place);
    const radius =
      radiusOf(place) * (held.has(place) && !GRAPH.grouped ? 1.3 : 1);
    const status = statusAt(place, time);
    const { kind } = PLACES[place];
    if (place === SELECTION.node) {
      traceShape(context, kind, at, radius + 8);
      strokePath(context, COLORS.ink, 2);
    }
    if (held.has(place) || GRAPH.tasks) {
      const rim = GRAPH.route_colors?.[place] ?? COLORS.stitch;
      fillShape(context, kind, at, radius + 4, rim);
      fillShape(context, kind, at, radius + 1.5, COLORS.paper);
    }
    fillShape(
      context,
      kind,
      at,
      radius,
      status === "up" ? colorOf(place, time) : COLORS.paper,
    );
    strokePath(context, status === "up" ? COLORS.ink : COLORS.frame, thin);
    if (status === "down") {
      paintCross(context, at, radius * 0.8 + 1);
    }
  }
}

/** The number of nodes in a group, if the mark is large enough. */
function paintCounts(context, time) {
  useFont(context, 600, 11, "center");
  PLACES.forEach(({ nodes }, place) => {
    const text = formatNumber(nodes);
    const [x, y] = screenPosition(place);
    const color = colorOf(place, time);
    if (radiusOf(place) * 1.8 >= context.measureText(text).width) {
      writeText(context, text, x, y + 0.5, readableOn(color), color);
    }
  });
}

/**
 * Calls a function for every message in flight at a time, with its position and
 * its progress from 0 to 1.
 */
function eachFlight(time, call) {
  if (!MESSAGES) {
    return;
  }
  const to = countUpTo(MESSAGES.at, time);
  for (
    let index = countUpTo(MESSAGES.at, time - MAX_LATENCY - 1);
    index < to;
    index++
  ) {
    const took = MESSAGES.took[index];
    if (took === null) {
      continue;
    }
    const lasts = took < 0 ? -1 - took : took;
    const gone = time - MESSAGES.at[index];
    if (gone < lasts) {
      call(index, gone / lasts);
    }
  }
  for (const index of NEVER_ENDED) {
    if (MESSAGES.at[index] <= time) {
      call(
        index,
        Math.min(
          0.95,
          (time - MESSAGES.at[index]) / (AXIS.end - MESSAGES.at[index] + 1),
        ),
      );
    }
  }
}

function paintMessages(context, time) {
  const size =
    PLACES.length <= 60
      ? 3.2
      : PLACES.length <= 300 && !GRAPH.grouped
        ? 2.2
        : 1.3;
  let painted = 0;
  const lost = [];
  context.beginPath();
  eachFlight(time, (index, share) => {
    if (painted++ > MAX_DOTS) {
      return;
    }
    const [ax, ay] = screenPosition(MESSAGES.from[index]);
    const [bx, by] = screenPosition(MESSAGES.to[index]);
    const x = ax + (bx - ax) * share;
    const y = ay + (by - ay) * share;
    if (MESSAGES.took[index] !== null && MESSAGES.took[index] < 0) {
      lost.push([x, y]);
    } else {
      context.moveTo(x + size, y);
      context.arc(x, y, size, 0, 2 * Math.PI);
    }
  });
  fillPath(context, COLORS.dot);
  if (PLACES.length <= 300 && !GRAPH.grouped) {
    strokePath(context, COLORS.paper, 1);
  }
  for (const at of lost) {
    paintCross(context, at, size + 0.5);
  }
}

/**
 * Paints recent bids: a growing ring and a line to the request node, which
 * fade.
 */
function paintBids(context, time, span) {
  if (!BIDS) {
    return;
  }
  const first = countUpTo(BIDS.at, time - span);
  const to = countUpTo(BIDS.at, time);
  for (let index = Math.max(first, to - 1500); index < to; index++) {
    const age = (time - BIDS.at[index]) / span;
    const place = placeOf(BIDS.who[index]);
    const chip = chipOf(BIDS.request[index]);
    const color = BIDS.credits[index] === null ? COLORS.bad : COLORS.blue;
    const opacity = 1 - age * 0.85;
    withOpacity(context, opacity, () =>
      paintRing(
        context,
        screenPosition(place),
        radiusOf(place) + 4 + (REDUCED_MOTION.matches ? 4 : age * 12),
        color,
        2,
      ),
    );
    if (chip && PLACES.length <= 200) {
      withOpacity(context, opacity * 0.6, () =>
        paintLines(context, [[footOf(chip), inSight(place)]], color, 1),
      );
    }
  }
}

/**
 * The position of a place on the screen, or the nearest point on the edge of
 * the picture.
 */
function inSight(place) {
  const [x, y] = screenPosition(place);
  return [
    Math.min(Math.max(x, 0), FRAME.width),
    Math.min(Math.max(y, FRAME.top - 14), FRAME.height),
  ];
}

/** The point where a line from a box meets the mark of a place. */
function edgeOf(place, chip) {
  const [x, y] = inSight(place);
  const dx = chip.x - x;
  const dy = chip.y + CHIP_HEIGHT / 2 - y;
  const distance = Math.hypot(dx, dy);
  const away = Math.min(radiusOf(place) * 1.3 + 5, distance);
  return distance === 0
    ? [x, y]
    : [x + (dx / distance) * away, y + (dy / distance) * away];
}

/**
 * How far from a straight line the control point of a stitch may be, in pixels,
 * the nearest first.
 */
const DETOURS = [0, 40, -40, 80, -80, 130, -130];

/**
 * The control point of a stitch that passes no node except its holder, as far
 * as one is found: else it would seem to end there.
 */
function detour(from, to, holder) {
  const dx = to[0] - from[0];
  const dy = to[1] - from[1];
  const length = Math.hypot(dx, dy) || 1;
  const others =
    PLACES.length > MAX_LABELLED
      ? []
      : [...PLACES.keys()]
          .filter((place) => place !== holder)
          .map((place) => {
            const [x, y] = screenPosition(place);
            const right = x - from[0];
            const down = y - from[1];
            return {
              along: (right * dx + down * dy) / length ** 2,
              aside: (down * dx - right * dy) / length,
              radius: radiusOf(place) + 5,
            };
          });
  // At a share t of its length, the curve is 2t(1 - t) of the control point's
  // distance away from the line.
  const isFree = (distance) =>
    !others.some(
      ({ along, aside, radius }) =>
        along > 0 &&
        along < 1 &&
        Math.abs(aside - 2 * along * (1 - along) * distance) < radius,
    );
  // A curve that rises would pass behind other boxes, and seem to begin there.
  const falls = (distance) => dy / 2 + (dx / length) * distance > 0;
  const distance = DETOURS.filter(falls).find(isFree) ?? 0;
  return [
    (from[0] + to[0]) / 2 - (dy / length) * distance,
    (from[1] + to[1]) / 2 + (dx / length) * distance,
  ];
}

/** Paints a line from each box to each place that holds its request node. */
function paintStitches(context, time, span, holders) {
  context.lineCap = "round";
  for (const chip of CHIPS) {
    const held = HOLDERS[chip.request];
    const since = time - held.at[countUpTo(held.at, time) - 1];
    const fresh = since < span || chip.request === SELECTION.request;
    const places = holders[chip.request];
    const color = places.length > 1 ? COLORS.bad : COLORS.stitch;
    for (const place of places) {
      const end = edgeOf(place, chip);
      context.beginPath();
      context.moveTo(...footOf(chip));
      context.quadraticCurveTo(...detour(footOf(chip), end, place), ...end);
      if (fresh) {
        withOpacity(context, 0.3, () => strokePath(context, color, 7));
      }
      strokePath(context, color, 2.6, STITCH_DASH);
    }
  }
  context.lineCap = "butt";
}

export function labelOf(place) {
  const { name, nodes } = PLACES[place];
  const value = PAINT.values[place];
  if (GRAPH.grouped) {
    return nodes === 1 ? name : `around ${name}`;
  }
  return PLACES.length <= MAX_LABELLED && PAINT.range && value !== null
    ? `${name} (${formatNumber(Number(value), 2)})`
    : name;
}

/** The visible places; none if there are too many to label. */
function nameable() {
  if (PLACES.length <= MAX_LABELLED) {
    return [...PLACES.keys()];
  }
  if (GRAPH.grouped || ZOOM.zoom === 1) {
    return [];
  }
  const inside = [...PLACES.keys()].filter((place) => {
    const [x, y] = screenPosition(place);
    return x > 0 && x < FRAME.width && y > FRAME.top && y < FRAME.height;
  });
  return inside.length <= 2 * MAX_LABELLED ? inside : [];
}

/**
 * Writes the names of the selected node and of holders, and the loads of links
 * and the names of other nodes if they fit.
 */
function paintLabels(context, holders, paths) {
  const named = nameable();
  const first = [SELECTION.node, HOVER.place, ...holders].filter(
    (place) => place !== null,
  );
  const done = new Set();
  const labels = named.map((place) =>
    GRAPH.grouped ? labelOf(place) : PLACES[place].name,
  );
  const taken = [...new Set([...first, ...named])].map((place) => {
    const [x, y] = screenPosition(place);
    // A holder is larger, and has a rim.
    const radius = holders.has(place)
      ? radiusOf(place) * 1.3 + 4
      : radiusOf(place) + 1;
    return [x - radius, y - radius, x + radius, y + radius];
  });
  let count = 0;
  const write = (place) => {
    if (done.has(place) || count > 150) {
      return;
    }
    done.add(place);
    const important =
      place === SELECTION.node || place === HOVER.place || holders.has(place);
    useFont(context, important ? 600 : 400, 12, "center");
    const [x, y] = screenPosition(place);
    const away = radiusOf(place) * (holders.has(place) ? 1.3 : 1) + 14;
    if (y < FRAME.top - 14 || y > FRAME.height || x < 0 || x > FRAME.width) {
      return;
    }
    // Names are only shortened where the whole name does not fit.
    let text = "";
    let wide = 0;
    let free;
    for (const space of [FRAME.width / 3, important ? 170 : 110]) {
      // The value behind a name would make it look unlike the others.
      const label = labelOf(place);
      const name = GRAPH.grouped ? label : PLACES[place].name;
      const value = label.slice(name.length);
      text = shorten(
        context,
        name,
        space - context.measureText(value).width,
        labels,
      );
      if (text) {
        text += value;
      }
      wide = context.measureText(text).width / 2 + 3;
      free = freeArea([x, y], away, wide, taken);
      if (free || text === "") {
        break;
      }
    }
    if (text === "") {
      return;
    }
    const area =
      free ?? (important ? distantArea([x, y], away, wide, taken) : null);
    if (!area) {
      return;
    }
    const isDiagonal = nearestIn(area, [x, y]).every(
      (to, axis) => to !== [x, y][axis],
    );
    if (important && (!free || isDiagonal)) {
      paintLeader(context, [x, y], away - 14, area);
    }
    taken.push(area);
    count++;
    const [left, top, right, bottom] = area;
    withOpacity(context, 0.82, () =>
      fillBox(context, [left, top, right - left, bottom - top], COLORS.paper),
    );
    writeText(
      context,
      text,
      (left + right) / 2,
      (top + bottom) / 2 + 0.5,
      important ? COLORS.ink : COLORS.muted,
    );
  };
  // Holders get the space beside them before loads do.
  first.forEach(write);
  paintLoads(context, paths, (areas) => {
    const free = areas.find(
      (area) =>
        area[1] >= FRAME.top - 14 &&
        !taken.some((other) => overlap(area, other)),
    );
    if (free) {
      taken.push(free);
    }
    return free;
  });
  named.forEach(write);
}

/** The first area for a label, so far away from a point, that covers nothing. */
function freeArea([x, y], away, wide, taken) {
  const spots = [
    [0, away],
    [0, -away],
    [wide + away - 6, 0],
    [-wide - away + 6, 0],
    [wide, away],
    [-wide, away],
    [wide, -away],
    [-wide, -away],
  ];
  return spots
    .map(([dx, dy]) => box(x + dx, y + dy, wide))
    .find((area) => area && !taken.some((other) => overlap(area, other)));
}

/** How many pixels further away a label may be if there is no space nearby. */
const LABEL_DISTANCES = [14, 20, 28, 38, 52, 70, 90];

/** In so many directions, a distant label is tried. */
const LABEL_DIRECTIONS = 24;

/** The point of an area that is nearest to another point. */
const nearestIn = ([left, top, right, bottom], [x, y]) => [
  Math.min(Math.max(x, left), right),
  Math.min(Math.max(y, top), bottom),
];

/**
 * A free area further away, if possible one whose leader line crosses nothing:
 * the label would seem to belong to what it crosses.
 */
function distantArea([x, y], away, wide, taken) {
  const covers = (area) => taken.some((other) => overlap(area, other));
  const free = LABEL_DISTANCES.flatMap((more) =>
    Array.from({ length: LABEL_DIRECTIONS }, (_, direction) => {
      const angle = (2 * Math.PI * direction) / LABEL_DIRECTIONS;
      const across = (away + more + wide - 6) * Math.cos(angle);
      return box(x + across, y + (away + more) * Math.sin(angle), wide);
    }),
  ).filter((area) => area && !covers(area));
  const others = taken.filter((area) => !overlap(area, [x, y, x, y]));
  const isClear = (area) => {
    const [toX, toY] = nearestIn(area, [x, y]);
    const steps = Math.ceil(Math.hypot(toX - x, toY - y) / 3);
    return Array.from({ length: steps }, (_, step) => [
      x + ((toX - x) * step) / steps,
      y + ((toY - y) * step) / steps,
    ]).every((at) => !others.some((other) => overlap([...at, ...at], other)));
  };
  return free.find(isClear) ?? free[0];
}

/** Paints a line from the rim of a node to its distant label. */
function paintLeader(context, [x, y], radius, area) {
  const end = nearestIn(area, [x, y]);
  const share = radius / (Math.hypot(end[0] - x, end[1] - y) || 1);
  const start = [x + (end[0] - x) * share, y + (end[1] - y) * share];
  paintLines(context, [[start, end]], COLORS.ink, 1.5);
}

/**
 * The area of a label around a point, shifted sideways into the picture; null
 * if it does not fit.
 */
function box(x, y, wide) {
  const centre = Math.min(Math.max(x, wide + 2), FRAME.width - wide - 2);
  const area = [centre - wide, y - 8, centre + wide, y + 8];
  return area[1] >= FRAME.top - 14 && area[3] <= FRAME.height - 2 ? area : null;
}

function overlap(one, other) {
  return (
    one[0] < other[2] &&
    other[0] < one[2] &&
    one[1] < other[3] &&
    other[1] < one[3]
  );
}

/** Paints the request: its edges, in the colours of their paths, and its nodes. */
function paintChips(context, time, paths) {
  const at = new Map(CHIPS.map((chip) => [chip.request, chip]));
  const routed = new Set(paths.map(({ edge }) => edge));
  GRAPH.request_edges.forEach(([from, to], edge) => {
    const a = at.get(from);
    const b = at.get(to);
    if (!a || !b) {
      return;
    }
    context.beginPath();
    context.moveTo(a.x, a.y - (a.y === b.y ? CHIP_HEIGHT / 2 : 0));
    if (a.y === b.y) {
      context.quadraticCurveTo(
        (a.x + b.x) / 2,
        a.y - CHIP_HEIGHT / 2 - 10,
        b.x,
        b.y - CHIP_HEIGHT / 2,
      );
    } else {
      context.lineTo(b.x, b.y);
    }
    if (routed.has(edge)) {
      strokePath(context, GRAPH.paths.colors[edge], 2);
    } else {
      strokePath(context, COLORS.frame, 1.2);
    }
  });
  useFont(context, 600, 12.5, "center");
  const unrequested = unrequestedAt(time);
  for (const chip of CHIPS) {
    const held = holdersAt(chip.request, time).length > 0;
    context.globalAlpha = unrequested.includes(chip.request) ? 0.3 : 1;
    const text = shorten(
      context,
      REQUESTS[chip.request].name,
      chip.maxWidth - 14,
      REQUESTS.map(({ name }) => name),
    );
    chip.wide = Math.max(CHIP_HEIGHT, context.measureText(text).width + 16);
    context.beginPath();
    const box = [
      chip.x - chip.wide / 2,
      chip.y - CHIP_HEIGHT / 2,
      chip.wide,
      CHIP_HEIGHT,
    ];
    if (context.roundRect) {
      context.roundRect(...box, 6);
    } else {
      context.rect(...box);
    }
    fillPath(context, COLORS.panel);
    const [color, wide] =
      chip.request === SELECTION.request
        ? [COLORS.ink, 3.5]
        : held
          ? [COLORS.stitch, 2]
          : [COLORS.frame, 1.3];
    strokePath(context, color, wide, held ? [] : [4, 3]);
    writeText(context, text, chip.x, chip.y + 0.5, COLORS.ink);
  }
  context.globalAlpha = 1;
}

/** The node at a point of the picture: {request}, {node} or null. */
export function hit(x, y) {
  for (const chip of CHIPS) {
    if (
      Math.abs(x - chip.x) <= (chip.wide || CHIP_HEIGHT) / 2 + 2 &&
      Math.abs(y - chip.y) <= CHIP_HEIGHT / 2 + 3
    ) {
      return { request: chip.request };
    }
  }
  let best = null;
  let min = Infinity;
  PLACES.forEach((_, place) => {
    const [px, py] = screenPosition(place);
    const distance = Math.hypot(px - x, py - y);
    if (distance < Math.max(9, radiusOf(place) + 4) && distance < min) {
      best = { node: place };
      min = distance;
    }
  });
  const tasks = GRAPH.tasks
    ? tasksAt(x, y).map((request) => ({ request }))
    : [];
  return nextMark([...(best ? [best] : []), ...tasks]);
}
