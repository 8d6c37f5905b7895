// The map of a run of jobs: each node is a tile, in groups by an attribute,
// filled as far as jobs use it, and divided into its GPUs.

import {
  COLORS,
  FONT,
  REDUCED_MOTION,
  pixelRatio,
  readableOn,
  sumOf,
} from "huddle/basics.js";
import {
  fillBox,
  fillPath,
  paintCross,
  paintDisc,
  prepareCanvas,
  strokeBox,
  strokePath,
  useFont,
  withOpacity,
  writeText,
} from "huddle/canvas.js";
import { AXIS, RULER } from "huddle/charts.js";
import {
  COPIES,
  JOBS,
  LEVELS,
  RESOURCES,
  STAGE,
  TILES,
  cutsAt,
} from "huddle/cluster.js";
import {
  counted,
  formatNumber,
  formatPercent,
  formatSignificant,
} from "huddle/format.js";
import { RUN, SELECTION, VIEWER } from "huddle/run.js";
import { shorten } from "huddle/shorten.js";
import { CLOCK } from "huddle/time.js";

/**
 * Few nodes have large tiles, with names, links and the jobs that run there.
 */
export const IS_FEW = TILES <= 60;

/** With more kinds of jobs than there are colours, all have the same. */
export const HAS_KINDS = STAGE.kinds.length <= 7;
export const CUT_OFF_OPACITY = 0.22;
const HEADING = 22;
const GAP = 18;

/** The maximum height of the map, in a wide and in a narrow window. */
const MAX_HEIGHTS = { wide: 430, narrow: 640 };
export const NARROW = 700;

/**
 * How much wider than high a group may be; that with the largest tiles is
 * chosen.
 */
const RATIOS = [1e9, 60, 20, 8, 4, 2, 1];

export const HAS_DRAINS = STAGE.changes.some(
  ({ state }) => state === "drained",
);

/** The heading of a group leaves space for this. */
const LONGEST_STATE = HAS_DRAINS
  ? "99 drained"
  : STAGE.partitions.length > 0
    ? "999 cut off"
    : "999 down";

const MAX_UNITS = 32;

/** More lines of moving jobs would hide the map. */
const MAX_MOVES = 24;
export const MAP = { resource: RUN.scarcest, by: null, laid: null, key: "" };

/** The stays of all jobs and their copies, by start. */
export const STAYS = JOBS.flatMap(({ stays }, job) =>
  stays.map((stay) => ({ job, ...stay })),
)
  .concat(COPIES)
  .map((stay) => ({ ...stay, kind: JOBS[stay.job].kind }))
  .sort((one, other) => one.from - other.from);

/**
 * Orders the stays of a job by their ends. Of two copies that end together, the
 * older one counts.
 */
const byEnd = (one, other) =>
  one.to === other.to ? other.from - one.from : one.to - other.to;

/**
 * Every time that a job was interrupted: from where, when, and where and when it
 * ran again. `at` is infinite if it never did.
 */
export const MOVES = JOBS.flatMap(({ state, stays }, job) =>
  stays.toSorted(byEnd).flatMap(({ to: lost, places }, stay, all) => {
    // After a partition, a job goes on where it has run all the time.
    const [next] = all
      .slice(stay + 1)
      .sort((one, other) => one.from - other.from);
    const isLost = ["lost", "waiting"].includes(state);
    if (lost === Infinity || (!next && !isLost)) {
      return [];
    }
    const task = next
      ? Math.max(
          places.findIndex(
            ({ tile }, position) => next.places[position]?.tile !== tile,
          ),
          0,
        )
      : 0;
    return [
      {
        job,
        lost,
        at: next ? Math.max(next.from, lost) : Infinity,
        from: places[task]?.tile,
        to: next?.places[task]?.tile,
      },
    ];
  }),
).sort((one, other) => one.lost - other.lost);

/**
 * The second colour is close to that of free units, so it comes last where
 * there are such.
 */
export const kindColor = (kind) =>
  RUN.palette[
    !HAS_KINDS || kind === 0
      ? 0
      : CAN_BE_DIVIDED
        ? (kind % (RUN.palette.length - 1)) + 1
        : kind
  ];

/** The letters of levels, as shares. */
const SHARES = new Map(
  [...RUN.letters].map((letter, level) => [
    letter,
    level / (RUN.letters.length - 1),
  ]),
);

/**
 * An amount, unless it is unlimited: there is no share of that.
 *
 * @param {number} amount
 * @returns {number}
 */
export const limited = (amount) => (amount === Infinity ? 0 : amount);

/** For each resource, whether some node has no limit for it at some time. */
export const HAS_UNLIMITED = RESOURCES.map(
  (_, resource) =>
    STAGE.capacities.some((amounts) => amounts[resource] === Infinity) ||
    STAGE.changes.some(({ capacity }) => capacity[resource] === Infinity),
);

/**
 * The peak capacity of each node for each resource, and its total. Shares refer
 * to this, as in the summary.
 */
const PEAK_CAPACITIES = STAGE.capacities.map((amounts) => amounts.map(limited));

for (const { tile, capacity } of STAGE.changes) {
  PEAK_CAPACITIES[tile] = PEAK_CAPACITIES[tile].map((max, resource) =>
    Math.max(max, limited(capacity[resource])),
  );
}

export const TOTALS = RESOURCES.map((_, resource) =>
  sumOf(PEAK_CAPACITIES.map((amounts) => amounts[resource])),
);

/**
 * Whether a resource has shares: not if it is unlimited wherever it exists.
 *
 * @param {number} resource
 * @returns {boolean}
 */
export const hasShares = (resource) =>
  TOTALS[resource] > 0 || !HAS_UNLIMITED[resource];

/**
 * What jobs hold of a resource on those of some tiles that have a limit for it.
 *
 * @param {{used: Float64Array[], has: number[][]}} scene
 * @param {number} resource
 * @param {number[]} tiles
 * @returns {number}
 */
export const usedUnderLimits = ({ used, has }, resource, tiles) =>
  sumOf(
    tiles.map((tile) =>
      has[tile][resource] === Infinity ? 0 : used[resource][tile],
    ),
  );

/** The first unit of each tile, if the resource on show comes in units. */
export const FIRST_UNITS = new Int32Array(TILES + 1);

if (STAGE.divided !== null) {
  PEAK_CAPACITIES.forEach(
    (amounts, tile) =>
      (FIRST_UNITS[tile + 1] =
        FIRST_UNITS[tile] + Math.round(amounts[STAGE.divided])),
  );
}

const CAN_BE_DIVIDED =
  STAGE.divided !== null &&
  JOBS.length > 0 &&
  PEAK_CAPACITIES.every((amounts) => amounts[STAGE.divided] <= MAX_UNITS);

/** Where the units end that a tile has in a scene. */
export const endOfUnits = ({ has }, tile) =>
  FIRST_UNITS[tile] + Math.round(has[tile][STAGE.divided]);

export const isDivided = () => CAN_BE_DIVIDED && MAP.resource === STAGE.divided;

/**
 * Free capacity in divided nodes is fragmented, so it needs a colour that
 * stands out.
 */
export const freeColor = () => (isDivided() ? COLORS.fragment : COLORS.free);

let SCENE = { key: "" };

/**
 * The nodes at a time: their state, their capacity (`has`), and what jobs hold
 * there.
 */
export function sceneAt(time) {
  const key = `${time} ${MAP.resource} ${RUN.version ?? ""}`;
  if (SCENE.key === key) {
    return SCENE;
  }
  const states = new Array(TILES).fill("up");
  const has = STAGE.capacities.slice();
  const used = RESOURCES.map(() => new Float64Array(TILES));
  for (const { at, tile, state, capacity } of STAGE.changes) {
    if (at > time) {
      break;
    }
    states[tile] = state;
    has[tile] = capacity;
  }
  const scene = {
    key,
    time,
    states,
    cutOff:
      STAGE.partitions.findLast(({ at }) => at <= time)?.tiles ?? new Set(),
    has,
    used,
    parts:
      HAS_KINDS && JOBS.length > 0
        ? STAGE.kinds.map(() => new Float64Array(TILES))
        : null,
    units: CAN_BE_DIVIDED ? new Float64Array(FIRST_UNITS[TILES]) : null,
    unitKinds: CAN_BE_DIVIDED ? new Uint16Array(FIRST_UNITS[TILES]) : null,
    on: IS_FEW ? STAGE.names.map(() => []) : null,
  };
  const moment =
    JOBS.length > 0 ? -1 : LEVELS.findLastIndex(({ at }) => at <= time);
  if (moment >= 0) {
    LEVELS[moment].letters.forEach((letters, resource) => {
      for (let tile = 0; tile < TILES; tile++) {
        used[resource][tile] =
          SHARES.get(letters[tile]) * limited(has[tile][resource]);
      }
    });
  }
  for (const { job, kind, from, to, places } of STAYS) {
    if (from > time) {
      break;
    }
    if (to <= time) {
      continue;
    }
    const demands = STAGE.kinds[kind].demands;
    for (let part = 0; part < places.length; part++) {
      const { tile, units } = places[part];
      const demand = demands[part];
      for (let resource = 0; resource < demand.length; resource++) {
        used[resource][tile] += demand[resource];
      }
      if (scene.parts) {
        scene.parts[kind][tile] += demand[MAP.resource];
      }
      if (scene.on) {
        scene.on[tile].push({ job, kind, amount: demand[MAP.resource] });
      }
      if (!scene.units) {
        continue;
      }
      for (let place = 0; place < units.length; place++) {
        const unit = FIRST_UNITS[tile] + units[place];
        scene.units[unit] += Math.min(demand[STAGE.divided], 1);
        scene.unitKinds[unit] = kind;
      }
    }
  }
  return (SCENE = scene);
}

/** How many units no job uses, on nodes that take jobs. */
export function wholeUnits(scene) {
  const { units, states } = scene;
  let count = 0;
  for (let tile = 0; tile < TILES; tile++) {
    if (states[tile] === "up") {
      for (
        let unit = FIRST_UNITS[tile];
        unit < endOfUnits(scene, tile);
        unit++
      ) {
        if (units[unit] < 1e-9) {
          count++;
        }
      }
    }
  }
  return count;
}

/** A number of tiles, which are not nodes in a large container. */
export const tilesText = (count) =>
  STAGE.nodesPerTile === 1 ? `${count}` : counted(count, "tile");

/** "96 cpu, 8 gpu" */
export const amountsText = (amounts) =>
  amounts
    .map((amount, resource) =>
      amount > 0
        ? `${amount === Infinity ? "unlimited" : formatNumber(amount, 2)} ${RESOURCES[resource]}`
        : "",
    )
    .filter(Boolean)
    .join(", ") || "nothing";

/** The ways to group nodes: by an attribute, or by capacity. */
export const GROUPINGS = [
  ...STAGE.attributes.map(({ name, values, of }) => ({
    name,
    groupOf: (tile) =>
      of[tile] === null
        ? `no ${name.split("/").pop()}`
        : `${name.split("/").pop()} ${values[of[tile]]}`,
  })),
  { name: "capacity", groupOf: (tile) => amountsText(STAGE.capacities[tile]) },
  { name: "nothing", groupOf: () => "all nodes" },
];

// Unless there are zones, the first attribute that makes few groups.
MAP.by =
  (
    STAGE.attributes.find(({ isZone }) => isZone) ??
    STAGE.attributes.find(
      ({ values }) => values.length <= Math.max(4, TILES / 3),
    )
  )?.name ?? "capacity";

/** The busiest tiles of a group stand first. */
const BUSY = new Float64Array(TILES);

if (!IS_FEW) {
  for (const { from, to, places } of STAYS) {
    for (const { tile } of places) {
      BUSY[tile] += Math.min(to, AXIS.end) - from + 1;
    }
  }
}

function groupsOf() {
  const nameOf = GROUPINGS.find(({ name }) => name === MAP.by).groupOf;
  const byName = new Map();
  for (let tile = 0; tile < TILES; tile++) {
    const name = nameOf(tile);
    if (!byName.has(name)) {
      byName.set(name, []);
    }
    byName.get(name).push(tile);
  }
  const size = (tile) => STAGE.capacities[tile][MAP.resource];
  const groups = [...byName].map(([name, tiles]) => ({
    name,
    tiles: IS_FEW
      ? tiles
      : tiles.sort(
          (one, other) =>
            size(other) - size(one) || BUSY[other] - BUSY[one] || one - other,
        ),
    wide: nameWidth(`${name}  100%, ${LONGEST_STATE}`),
  }));
  return groups.sort((one, other) =>
    IS_FEW
      ? one.name.localeCompare(other.name, "en", { numeric: true })
      : other.tiles.length - one.tiles.length,
  );
}

function nameWidth(name) {
  RULER.font = `600 13px ${FONT}`;
  return RULER.measureText(name).width;
}

/**
 * The shape of a tile with this side: of a divided one, of each unit; units
 * stand in two rows.
 */
function shapeOf(side) {
  if (!isDivided()) {
    return { high: side, wide: () => side };
  }
  return {
    high: 2 * side + 4,
    wide: (tile) =>
      Math.max(1, Math.ceil(PEAK_CAPACITIES[tile][MAP.resource] / 2)) * side +
      4,
  };
}

/** Puts groups side by side, each about `ratio` times as wide as high. */
function layOut(groups, width, side, ratio) {
  const { high, wide } = shapeOf(side);
  const at = [];
  const heads = [];
  let x = 0;
  let y = 0;
  let deepest = 0;
  for (const group of groups) {
    const length = sumOf(group.tiles.map(wide));
    const min = Math.min(
      width,
      Math.max(group.wide, ...group.tiles.slice(0, 1).map(wide)),
    );
    const space = Math.min(
      width,
      Math.max(min, Math.min(length, Math.sqrt(length * high * ratio))) + 0.5,
    );
    if (x > 0 && x + space > width) {
      x = 0;
      y = y + deepest + 8;
      deepest = 0;
    }
    let left = 0;
    let top = HEADING;
    for (const tile of group.tiles) {
      if (left > 0 && left + wide(tile) > space) {
        left = 0;
        top = top + high;
      }
      at[tile] = [x + left, y + top];
      left += wide(tile);
    }
    heads.push({ group, x, y, width: space });
    deepest = Math.max(deepest, top + high);
    x += space + GAP;
  }
  return { at, heads, height: y + deepest, side, width };
}

/** Finds the largest tiles with which the map is not too high. */
function arrange(canvas) {
  const width = canvas.clientWidth;
  const key = `${width} ${MAP.by} ${isDivided()} ${isDivided() || MAP.resource}`;
  if (MAP.key === key) {
    return;
  }
  const groups = groupsOf();
  const max = width < NARROW ? MAX_HEIGHTS.narrow : MAX_HEIGHTS.wide;
  const [min, largest] = isDivided()
    ? [2, IS_FEW ? 28 : 14]
    : IS_FEW
      ? [width < NARROW ? 62 : 74, Math.min(150, width / 4.05)]
      : [3, 48];
  let laid = null;
  for (let side = largest; side >= min && !laid; side -= side > 20 ? 2 : 0.5) {
    for (const ratio of RATIOS) {
      const tried = layOut(groups, width, side, ratio);
      if (tried.height <= max && (!laid || tried.height < laid.height)) {
        laid = tried;
      }
    }
  }
  Object.assign(MAP, { key, laid: laid ?? layOut(groups, width, min, 1e9) });
  canvas.style.height = `${Math.ceil(MAP.laid.height + 4)}px`;
}

/** The place of a tile without its margin. */
function boxOf(tile) {
  const [x, y] = MAP.laid.at[tile];
  const { side } = MAP.laid;
  if (IS_FEW && !isDivided()) {
    return [x + side * 0.06, y + 2, side * 0.82, side * 0.82 - 18];
  }
  const { high, wide } = shapeOf(side);
  const gap = isDivided() ? 4 : side > 8 ? 1.5 : 0.7;
  return [x, y, wide(tile) - gap, high - gap];
}

function middleOf(tile) {
  const [x, y, wide, high] = boxOf(tile);
  return [x + wide / 2, y + high / 2];
}

/**
 * Each unit is a square, filled as far as jobs use it. Small ones have no gaps,
 * so that every light spot in a node is free capacity.
 */
function paintUnits(context, scene) {
  const { units, unitKinds, states } = scene;
  const { side, at } = MAP.laid;
  const gap = side > 7 ? 1 : 0;
  const pixels = pixelRatio();
  const areas = new Map(
    [freeColor(), ...STAGE.kinds.map((_, kind) => kindColor(kind))].map(
      (color) => [color, []],
    ),
  );
  const free = areas.get(freeColor());
  const used = STAGE.kinds.map((_, kind) => areas.get(kindColor(kind)));
  for (let tile = 0; tile < TILES; tile++) {
    const first = FIRST_UNITS[tile];
    const end = endOfUnits(scene, tile);
    const [left, top] = at[tile];
    const held = units[first];
    const color = used[unitKinds[first]];
    if (states[tile] === "down") {
      continue;
    }
    if (first === end) {
      // A drained node keeps its width.
      const [, , wide] = boxOf(tile);
      strokeBox(
        context,
        [left + 0.5, top + 0.5, wide - 1, 2 * side - 1],
        states[tile] === "drained" && FIRST_UNITS[tile + 1] > first
          ? COLORS.muted
          : COLORS.free,
        1,
      );
      continue;
    }
    // Most nodes are all free or all in use: one rectangle is painted faster
    // than many.
    let same =
      gap === 0 && (end - first) % 2 === 0 && (held === 0 || held === 1)
        ? first + 1
        : end + 1;
    while (
      same < end &&
      units[same] === held &&
      (held === 0 || used[unitKinds[same]] === color)
    ) {
      same++;
    }
    if (same === end) {
      (held === 0 ? free : color).push(
        left,
        top,
        ((end - first) / 2) * side,
        2 * side,
      );
      continue;
    }
    for (let unit = first; unit < end; unit++) {
      const x = left + ((unit - first) >> 1) * side;
      const y = top + ((unit - first) % 2) * side;
      const size = side - gap;
      // A tenth of a unit is seen, however small it is.
      const high = Math.min(
        size * units[unit],
        units[unit] > 0.9 ? size : size - 1 / pixels,
      );
      if (high < size - 0.001) {
        free.push(x, y, size, size - high);
      }
      if (high > 0) {
        used[unitKinds[unit]].push(x, y + size - high, size, high);
      }
    }
  }
  // Between rectangles that end within a pixel there would be lines, which look
  // like free capacity.
  const snapped = (length) => Math.round(length * pixels) / pixels;
  for (const [color, places] of areas) {
    context.fillStyle = color;
    for (let place = 0; place < places.length; place += 4) {
      const x = snapped(places[place]);
      const y = snapped(places[place + 1]);
      context.fillRect(
        x,
        y,
        snapped(places[place] + places[place + 2]) - x,
        snapped(places[place + 1] + places[place + 3]) - y,
      );
    }
  }
}

/**
 * Each node is a square, filled from below by what its jobs hold. One without
 * the resource on show is only an outline.
 */
function paintFillings(context, { used, has, states, parts }) {
  const boxes = STAGE.names.map((_, tile) => boxOf(tile));
  const amount = (tile) => has[tile][MAP.resource];
  context.fillStyle = COLORS.free;
  boxes.forEach(
    (box, tile) =>
      amount(tile) > 0 && states[tile] !== "down" && context.fillRect(...box),
  );
  boxes.forEach(
    ([x, y, wide, high], tile) =>
      amount(tile) === 0 &&
      states[tile] !== "down" &&
      strokeBox(
        context,
        [x + 0.5, y + 0.5, wide - 1, high - 1],
        states[tile] === "drained" ? COLORS.muted : COLORS.free,
        1,
      ),
  );
  const filled = new Float64Array(TILES);
  (parts ?? [used[MAP.resource]]).forEach((held, kind) => {
    context.fillStyle = kindColor(kind);
    boxes.forEach(([x, y, wide, high], tile) => {
      const share = held[tile] / amount(tile);
      if (!(share > 0) || states[tile] === "down") {
        return;
      }
      context.fillRect(
        x,
        y + high * Math.max(1 - filled[tile] - share, 0),
        wide,
        high * Math.min(share, 1),
      );
      filled[tile] += share;
    });
  });
}

/** A large tile shows each job, the links of its node, and its name. */
function paintLarge(context, scene) {
  const cut = cutsAt(scene.time);
  for (const isCut of [false, true]) {
    context.beginPath();
    STAGE.links.forEach(
      ({ from, to }, link) =>
        cut.has(link) === isCut &&
        scene.states[from] !== "down" &&
        scene.states[to] !== "down" &&
        curve(context, middleOf(from), middleOf(to)),
    );
    strokePath(
      context,
      isCut ? COLORS.bad : COLORS.edge,
      1.2,
      isCut ? [4, 3] : [],
    );
  }
  STAGE.names.forEach((name, tile) => {
    const [x, y, wide, high] = boxOf(tile);
    const state = scene.states[tile];
    const has = scene.has[tile][MAP.resource];
    useFont(context, 400, 12, "center");
    context.save();
    context.beginPath();
    context.roundRect(x, y, wide, high, 5);
    fillPath(context, state === "up" && has > 0 ? COLORS.free : COLORS.paper);
    context.clip();
    let top = y + high;
    const jobs = state === "down" || has === 0 ? [] : scene.on[tile];
    if (
      jobs.length === 0 &&
      scene.used[MAP.resource][tile] > 0 &&
      state !== "down"
    ) {
      jobs.push({ job: null, kind: 0, amount: scene.used[MAP.resource][tile] });
    }
    for (const { job, kind, amount } of jobs) {
      const tall = (amount / has) * high;
      top -= tall;
      fillBox(
        context,
        [x, top, wide, tall - (jobs.length > 1 && tall > 3 ? 1 : 0)],
        kindColor(kind),
      );
      if (SELECTION.job !== null && job === SELECTION.job) {
        strokeBox(
          context,
          [x + 1.5, top + 1.5, wide - 3, tall - 4],
          COLORS.ink,
          3,
        );
      }
      if (tall < 14 || job === null) {
        continue;
      }
      writeText(
        context,
        shorten(context, STAGE.kinds[kind].name, wide - 6),
        x + wide / 2,
        top + tall / 2,
        readableOn(kindColor(kind)),
      );
    }
    context.restore();
    const shown = shorten(context, name, wide + 10, STAGE.names);
    const space = context.measureText(shown).width / 2 + 3;
    withOpacity(context, 0.85, () =>
      fillBox(
        context,
        [x + wide / 2 - space, y + high + 1, 2 * space, 15],
        COLORS.paper,
      ),
    );
    writeText(
      context,
      shown,
      x + wide / 2,
      y + high + 9,
      state === "up" ? COLORS.ink : COLORS.muted,
    );
    // The outline of the tile is still the current path.
    strokePath(
      context,
      state === "down" ? COLORS.bad : COLORS.frame,
      1.2,
      state === "up" ? [] : [4, 3],
    );
    if (state === "drained") {
      writeText(context, "drained", ...middleOf(tile), COLORS.ink);
    } else if (state === "up" && has === Infinity) {
      // Its jobs fill nothing of it.
      const [left, middle] = middleOf(tile);
      const count =
        JOBS.length > 0 ? counted(scene.on[tile].length, "task") : "";
      writeText(context, "unlimited", left, middle - 7, COLORS.ink);
      writeText(context, count, left, middle + 8, COLORS.ink);
    }
  });
}

/** A bent line, or its first part; returns where it ends. */
function curve(context, [ax, ay], [bx, by], share = 1) {
  const cx = (ax + bx) / 2 + (by - ay) * 0.12;
  const cy = (ay + by) / 2 - (bx - ax) * 0.12;
  const mx = ax + (cx - ax) * share;
  const my = ay + (cy - ay) * share;
  const nx = cx + (bx - cx) * share;
  const ny = cy + (by - cy) * share;
  const end = [mx + (nx - mx) * share, my + (ny - my) * share];
  context.moveTo(ax, ay);
  context.quadraticCurveTo(mx, my, ...end);
  return end;
}

/** Jobs that migrate to another node. */
function paintMoves(context, time, span) {
  const moves = MOVES.filter(
    ({ from, to, at }) =>
      at <= time &&
      time - at < span &&
      from !== to &&
      from !== undefined &&
      to !== undefined,
  );
  // The end of a run stays on show, and should show where jobs are.
  if (moves.length > MAX_MOVES && time >= RUN.end && !RUN.isMoving) {
    return;
  }
  for (const { from, to, at } of moves.slice(-MAX_MOVES)) {
    const age = (time - at) / span;
    context.globalAlpha = 1 - age * 0.6;
    context.beginPath();
    const end = curve(
      context,
      middleOf(from),
      middleOf(to),
      REDUCED_MOTION.matches || (!CLOCK.playing && !RUN.isMoving)
        ? 1
        : Math.min(1, age * 1.6),
    );
    strokePath(context, COLORS.dot, 2);
    paintDisc(context, end, IS_FEW ? 5 : 3, COLORS.dot);
  }
  context.globalAlpha = 1;
}

/**
 * Whether what jobs hold on a tile is only known as a level, as in large and
 * live runs. Levels are exact for empty and for full tiles.
 */
const isRounded = ({ used, has }, tile, resource) =>
  JOBS.length === 0 &&
  used[resource][tile] > 0 &&
  used[resource][tile] < has[tile][resource];

/** "12 of 16 in use" */
export function useText(scene, tile, resource) {
  const used = scene.used[resource][tile];
  if (scene.has[tile][resource] === Infinity) {
    // Levels say nothing of such a node.
    return JOBS.length > 0
      ? `${formatSignificant(used, 4)} in use, without a limit`
      : "unlimited";
  }
  return `${isRounded(scene, tile, resource) ? `≈ ${formatSignificant(used, 2)}` : formatSignificant(used, 4)} of ${formatNumber(scene.has[tile][resource], 2)} in use`;
}

/**
 * What is in use on the nodes of a group: the share of their peak capacity, and
 * how many are down.
 */
function groupUse({ tiles }, scene) {
  const { states, cutOff } = scene;
  const has = sumOf(tiles.map((tile) => PEAK_CAPACITIES[tile][MAP.resource]));
  const share =
    has > 0 ? usedUnderLimits(scene, MAP.resource, tiles) / has : null;
  const [down, drained] = ["down", "drained"].map(
    (state) => tiles.filter((tile) => states[tile] === state).length,
  );
  return {
    share: share === null ? null : Number(share.toFixed(9)),
    down,
    drained,
    cutOff: tiles.filter((tile) => cutOff.has(tile)).length,
  };
}

export const groupText = (group, scene) => {
  const { share, down, drained, cutOff } = groupUse(group, scene);
  const closed = [
    down > 0 && `${tilesText(down)} down`,
    cutOff === group.tiles.length && "cut off",
    cutOff > 0 && `${tilesText(cutOff)} cut off`,
    drained > 0 && `${tilesText(drained)} drained`,
  ].find(Boolean);
  const shareText = () =>
    group.tiles.some((tile) => isRounded(scene, tile, MAP.resource))
      ? `≈ ${Math.round(share * 100)}%`
      : formatPercent(share);
  return down === group.tiles.length
    ? "down"
    : [share === null ? null : shareText(), closed].filter(Boolean).join(", ");
};

/** Nodes that are cut off stand on a tinted ground. */
function paintCutOff(context, { cutOff }) {
  const { high, wide } = shapeOf(MAP.laid.side);
  // One path, so that the tint is even where the areas of tiles meet.
  context.beginPath();
  for (const tile of cutOff) {
    const [x, y] = MAP.laid.at[tile];
    context.rect(x - 2, y - 2, wide(tile) + 2, high + 2);
  }
  withOpacity(context, CUT_OFF_OPACITY, () => fillPath(context, COLORS.bad));
}

/** The nodes of a scheduler have a frame, and say so if they are large. */
function paintSchedulers(context, { states }) {
  for (const tile of STAGE.schedulers) {
    const [x, y, wide, high] = boxOf(tile);
    strokeBox(context, [x, y, wide, high], COLORS.ink, IS_FEW ? 2.5 : 1.5);
    if (IS_FEW && !isDivided() && states[tile] === "up") {
      useFont(context, 400, 11, "center");
      fillBox(context, [x - 3, y - 2, wide + 6, 16], COLORS.ink);
      writeText(context, "scheduler", x + wide / 2, y + 6, COLORS.paper);
    }
  }
}

export function paintTiles(canvas, time, span) {
  if (canvas.clientWidth === 0) {
    return;
  }
  arrange(canvas);
  const { context } = prepareCanvas(canvas);
  const scene = sceneAt(time);
  paintCutOff(context, scene);
  if (isDivided()) {
    paintUnits(context, scene);
  } else if (IS_FEW) {
    paintLarge(context, scene);
  } else {
    paintFillings(context, scene);
  }
  scene.states.forEach((state, tile) => {
    if (state !== "down") {
      return;
    }
    const [, , wide, high] = boxOf(tile);
    paintCross(
      context,
      middleOf(tile),
      wide * 0.28,
      high * 0.28,
      IS_FEW ? 2.5 : 1,
    );
  });
  paintSchedulers(context, scene);
  paintMoves(context, time, span);
  for (const { group, x, y, width: space } of MAP.laid.heads) {
    useFont(context, 600, 13, "left", "top");
    const name = shorten(context, group.name, Math.max(space - 60, 60));
    const wide = context.measureText(name).width;
    writeText(context, name, x, y + 3, COLORS.ink);
    useFont(context, 400, 13, "left", "top");
    writeText(
      context,
      groupText(group, scene),
      x + wide + 8,
      y + 3,
      group.tiles.some((tile) => scene.cutOff.has(tile))
        ? COLORS.bad
        : COLORS.ink,
    );
  }
  for (const [tile, color] of [
    ...(VIEWER.highlighted?.() ?? []).map((tile) => [tile, COLORS.dot]),
    ...(SELECTION.node === null ? [] : [[SELECTION.node, COLORS.ink]]),
  ]) {
    const [x, y, wide, high] = boxOf(tile);
    strokeBox(context, [x - 2, y - 2, wide + 4, high + 4], color, 2.5);
  }
}

/** The tile at a point of the map. */
export function tileAt(x, y) {
  if (!MAP.laid) {
    return null;
  }
  const tile = STAGE.names.findIndex((_, tile) => {
    const [left, top, wide, high] = boxOf(tile);
    return x >= left && x <= left + wide && y >= top && y <= top + high;
  });
  return tile < 0 ? null : { node: tile };
}

export function tileTooltip({ node }) {
  const scene = sceneAt(CLOCK.time);
  const { has, states } = scene;
  const state = states[node] === "up" ? "" : states[node];
  const name =
    STAGE.nodesPerTile === 1
      ? STAGE.names[node]
      : `${STAGE.names[node]} and ${counted(STAGE.nodesPerTile - 1, "other")}`;
  const uses = RESOURCES.map((resource, position) =>
    has[node][position] > 0
      ? `${resource}: ${useText(scene, node, position)}`
      : null,
  );
  return [
    name,
    state,
    scene.cutOff.has(node) && "cut off",
    STAGE.schedulers.includes(node) && "runs the scheduler",
    ...(state === "down" ? [] : uses),
    ...STAGE.attributes.map(({ name, values, of }) =>
      of[node] === null ? null : `${name}: ${values[of[node]]}`,
    ),
  ]
    .filter(Boolean)
    .join("\n");
}
