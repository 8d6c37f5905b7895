// The layout of the replay: request nodes as boxes above, the container graph
// below.

import { FONT, countUpTo } from "huddle/basics.js";
import { RULER } from "huddle/charts.js";
import {
  DISRUPTIONS,
  GRAPH,
  HOLDERS,
  MESSAGES,
  RECORDED,
  REQUESTS,
  STATUSES,
} from "huddle/data.js";
import { ZOOM, tallestMap, zoomed } from "huddle/zoom.js";

/** The height of the box of a request node, and of a row of boxes. */
export const CHIP_HEIGHT = 24;
const CHIP_ROW_HEIGHT = 36;
const MAX_CHIP_ROWS = 4;
export const MAX_DOTS = 4000;
export const MAX_LABELLED = 60;

/** The most disruptions that a summary lists. */
export const MAX_DISRUPTIONS = 1000;

/** The place under the pointer. */
export const HOVER = { place: null };

export const PLACES = GRAPH ? GRAPH.places : [];

/**
 * Per place: times of its starts and stops, and whether it is up afterwards.
 */
export const UPS = PLACES.map(() => ({ at: [], up: [] }));

if (STATUSES && !GRAPH.grouped) {
  STATUSES.place.forEach((place, index) => {
    UPS[place].at.push(STATUSES.at[index]);
    UPS[place].up.push(STATUSES.up[index]);
  });
}

// A class in Python notes no starts: its nodes are up from the beginning.
if (
  STATUSES &&
  STATUSES.at.length === STATUSES.total &&
  UPS.every(({ up }) => !up[0])
) {
  for (const ups of UPS.filter(({ at }) => at[0] !== 0)) {
    ups.at.unshift(0);
    ups.up.unshift(1);
  }
}

// Runs without events, and those in progress, still know their faults, unless
// they are so many that their list was cut short.
const FAULTS_OF_NODES =
  !STATUSES && !GRAPH?.grouped && DISRUPTIONS.length < MAX_DISRUPTIONS
    ? DISRUPTIONS.filter(({ node }) => node)
    : [];

for (const { at_ms: at, what, node } of FAULTS_OF_NODES) {
  const ups = UPS[PLACES.findIndex(({ name }) => name === node)];
  const isUp = what === "starts" || what === "continues";
  if (!ups) {
    continue;
  }
  if (ups.at.length === 0 && !isUp) {
    Object.assign(ups, { at: [0], up: [1] });
  }
  ups.at.push(at * 1e3);
  ups.up.push(Number(isUp));
}

export const MAX_LATENCY = MESSAGES
  ? MESSAGES.took.reduce(
      (max, took) =>
        Math.max(max, took === null ? 0 : took < 0 ? -1 - took : took),
      0,
    )
  : 0;

export const NEVER_ENDED = MESSAGES
  ? MESSAGES.took.flatMap((took, index) => (took === null ? [index] : []))
  : [];

/**
 * The boxes of request nodes; if there are too many, of those with the most
 * reassignments.
 */
export let CHIPS = [];
export let FRAME = null;

/** Whether the events of a node, or of a whole group, were not recorded. */
export const isUnrecorded = (place) =>
  RECORDED !== null && PLACES[place].recorded === 0;

/**
 * Whether a node is waiting for its start, up or down; "up" if that was not
 * recorded.
 */
export function statusAt(place, time) {
  const ups = UPS[place];
  if (
    (!STATUSES && ups.at.length === 0) ||
    GRAPH.grouped ||
    isUnrecorded(place)
  ) {
    return "up";
  }
  const index = countUpTo(ups.at, time) - 1;
  return index < 0 ? "waiting" : ups.up[index] ? "up" : "down";
}

/**
 * The radius of a place. The area of a group is proportional to its number of
 * nodes, and most of the picture stays free.
 */
export const radiusOf = (place) =>
  FRAME.radii[place] * Math.min(1.8, Math.sqrt(ZOOM.zoom));

function radii(area) {
  const count = PLACES.length;
  const space =
    ((area.right - area.left) * (area.bottom - area.top) * 0.16) / Math.PI;
  if (!GRAPH.grouped) {
    const usual =
      count <= 12
        ? 12
        : count <= 60
          ? 9
          : count <= 200
            ? 6
            : count <= 500
              ? 4.5
              : 3.5;
    return PLACES.map(() => Math.min(usual, Math.sqrt(space / count)));
  }
  const unit = Math.sqrt(
    space / PLACES.reduce((sum, place) => sum + place.nodes, 0),
  );
  return PLACES.map((place) =>
    Math.min(28, Math.max(3, unit * Math.sqrt(place.nodes))),
  );
}

/**
 * Separates overlapping places, as far as space allows: neighbours repeatedly
 * push each other apart.
 */
function spread(at, radii, gap, area) {
  const cell = 2 * Math.max(...radii, 1) + gap;
  for (let round = 0; round < 60; round++) {
    const grid = new Map();
    let moved = false;
    at.forEach(([x, y], place) => {
      const key = Math.floor(x / cell) * 1e5 + Math.floor(y / cell);
      if (grid.has(key)) {
        grid.get(key).push(place);
      } else {
        grid.set(key, [place]);
      }
    });
    at.forEach((one, place) => {
      const column = Math.floor(one[0] / cell);
      const row = Math.floor(one[1] / cell);
      for (let near = 0; near < 9; near++) {
        for (const other of grid.get(
          (column + (near % 3) - 1) * 1e5 + row + Math.floor(near / 3) - 1,
        ) || []) {
          if (other <= place) {
            continue;
          }
          const dx = at[other][0] - one[0];
          const dy = at[other][1] - one[1];
          const distance = Math.hypot(dx, dy);
          const wanted = radii[place] + radii[other] + gap;
          if (distance >= wanted) {
            continue;
          }
          const push = (wanted - distance) / 2;
          const [ux, uy] =
            distance > 1e-6
              ? [dx / distance, dy / distance]
              : [Math.cos(other), Math.sin(other)];
          one[0] = one[0] - ux * push;
          one[1] = one[1] - uy * push;
          at[other][0] = at[other][0] + ux * push;
          at[other][1] = at[other][1] + uy * push;
          moved = moved || push > 0.3;
        }
      }
    });
    for (const one of at) {
      one[0] = Math.min(Math.max(one[0], area.left), area.right);
      one[1] = Math.min(Math.max(one[1], area.top), area.bottom);
    }
    if (!moved) {
      return;
    }
  }
}

/**
 * Places the boxes for a width of the picture. Returns where the space below
 * them starts.
 */
export function arrangeChips(width) {
  // With routes, request nodes are on the map.
  if (GRAPH.tasks) {
    return 14;
  }
  const columns = Math.max(1, Math.floor((width - 140) / 96));
  const chosen = REQUESTS.map((_, request) => request)
    .sort((a, b) => HOLDERS[b].at.length - HOLDERS[a].at.length || a - b)
    .slice(0, columns * MAX_CHIP_ROWS)
    .sort((a, b) => a - b);
  RULER.font = `600 12.5px ${FONT}`;
  const widest =
    Math.max(
      0,
      ...chosen.map(
        (request) => RULER.measureText(REQUESTS[request].name).width,
      ),
    ) + 30;
  // Names are whole if that takes few rows.
  const fullColumns = Math.min(
    columns,
    Math.max(1, Math.floor((width - 140) / widest)),
  );
  const rows = Math.max(
    1,
    Math.ceil(
      chosen.length /
        (chosen.length <= 3 * fullColumns ? fullColumns : columns),
    ),
  );
  const perRow = Math.ceil(chosen.length / rows) || 1;
  const cell = Math.min(
    (width - 140) / (perRow + (rows > 1 ? 0.5 : 0)),
    Math.max(190, widest),
  );
  // Boxes of full rows stand between those above, so that stitches are seen.
  const aside = rows > 1 && chosen.length === rows * perRow ? cell / 4 : 0;
  CHIPS = chosen.map((request, position) => {
    const row = Math.floor(position / perRow);
    const inRow = Math.min(perRow, chosen.length - row * perRow);
    return {
      request,
      x:
        (width - 120) / 2 +
        ((position % perRow) - (inRow - 1) / 2) * cell +
        (row % 2 ? aside : -aside),
      y: 26 + row * CHIP_ROW_HEIGHT,
      maxWidth: cell - 12,
    };
  });
  return 26 + rows * CHIP_ROW_HEIGHT + 22;
}

/** Sets the height of the picture and places everything in it. */
export function arrange(canvas) {
  const width = canvas.clientWidth;
  const top = arrangeChips(width);
  const margins = { side: 46, above: 12, below: 34 };
  const across = Math.max(GRAPH.size[0], 1e-9);
  const down = Math.max(GRAPH.size[1], 1e-9);
  const wide = width - 2 * margins.side;
  const natural = Math.min(wide / across, 150) * 1.5 * down;
  const height = Math.round(
    Math.min(
      tallestMap(canvas),
      Math.max(320, top + margins.above + natural + margins.below),
    ),
  );
  canvas.style.height = `${height}px`;
  const area = {
    left: margins.side,
    right: width - margins.side,
    top: top + margins.above,
    bottom: height - margins.below,
  };
  let sx = wide / across;
  let sy = (area.bottom - area.top) / down;
  // A map of routes is to scale.
  const stretch = GRAPH.tasks ? 1 : 2;
  [sx, sy] = [Math.min(sx, sy * stretch, 150), Math.min(sy, sx * stretch, 150)];
  const left = (area.left + area.right - GRAPH.size[0] * sx) / 2;
  const above = (area.top + area.bottom - GRAPH.size[1] * sy) / 2;
  const sizes = radii(area);
  const at = PLACES.map((place) => [left + place.x * sx, above + place.y * sy]);
  if (!GRAPH.tasks) {
    spread(at, sizes, PLACES.length <= MAX_LABELLED ? 8 : 1.5, area);
  }
  FRAME = {
    width,
    height,
    top,
    centre: [(area.left + area.right) / 2, (area.top + area.bottom) / 2],
    at,
    origin: [left, above],
    scale: sx,
    tasks: GRAPH.tasks?.map(([x, y]) => [left + x * sx, above + y * sy]),
    ends: GRAPH.ends?.map(
      (end) => end && [left + end[0] * sx, above + end[1] * sy],
    ),
    radii: GRAPH.tasks ? sizes.map((radius) => radius * 0.7) : sizes,
  };
}

/** The position of a place on the screen. */
export const screenPosition = (place) => zoomed(FRAME.at[place], FRAME.centre);

/** With routes, the position of a request node on the screen. */
export const taskPosition = (request) =>
  zoomed(FRAME.tasks[request], FRAME.centre);

/** The same for the end point of a robot; null if it has none. */
export const endPosition = (place) =>
  FRAME.ends[place] && zoomed(FRAME.ends[place], FRAME.centre);

/**
 * With routes, the position of an `x` and a `y` on the screen.
 *
 * @param {number[]} place
 */
export function mapPosition(place) {
  const [corner, factors] = GRAPH.projection;
  const at = FRAME.origin.map(
    (origin, axis) =>
      origin + (place[axis] - corner[axis]) * factors[axis] * FRAME.scale,
  );
  return zoomed(at, FRAME.centre);
}
