// The map behind robots and tasks, the paths on it, and the destinations of
// deliveries. Planned routes and missions share them.

import { COLORS, element, pixelRatio } from "huddle/basics.js";
import {
  fillPath,
  paintLines,
  prepareCanvas,
  strokeBox,
  strokePath,
  traceLine,
  withOpacity,
} from "huddle/canvas.js";
import { RUN } from "huddle/run.js";

/**
 * @typedef {object} Ground
 * @property {number[][]} bounds Its lowest x and y, and its highest.
 * @property {boolean} is_grid Its y then points down.
 * @property {number[][][]} streets
 * @property {[number[], number[], number][]} walls Two corners, and the blocked share.
 * @property {string | null} note
 *
 * @typedef {object} MapRecord As in map.json.
 * @property {boolean} has_coordinates
 * @property {boolean} is_matrix
 * @property {Ground | null} ground
 * @property {Record<number, number[]>} destinations By task.
 * @property {Record<string, number[][]>} legs By their stops, such as "r0 t7".
 *
 * @typedef {(place: number[]) => number[]} Projection From x and y to the canvas.
 *
 * @typedef {{key: string, at: number[]}} Stop Its name in `legs`, and its place on the canvas.
 *
 * @typedef {object} Leg
 * @property {number[][]} corners On the canvas.
 * @property {boolean} isLoaded Whether it leads to a destination.
 * @property {boolean} isMissing Whether it stands for a path that was not recorded.
 */

/**
 * On a live page, its legs follow the run.
 *
 * @type {MapRecord}
 */
export const MAP = RUN.map ?? {
  has_coordinates: true,
  is_matrix: false,
  ground: null,
  destinations: {},
  legs: {},
};

export const HAS_DELIVERIES = Object.keys(MAP.destinations).length > 0;

/** A straight line in place of a path is dotted. */
const MISSING_DASH = [1, 4];

/** What a reader must know about the map; empty if nothing. */
export function mapNote() {
  if (!MAP.has_coordinates) {
    return "The places have no coordinates, so there is no map.";
  }
  if (MAP.is_matrix) {
    return "Trips come from a matrix: a line shows the order of the stops, and not the way.";
  }
  const dotted =
    "A dotted, straight part of a route stands for a path that is not recorded.";
  return MAP.ground ? `${MAP.ground.note ?? ""} ${dotted}`.trim() : "";
}

/** The ground as it was last painted, and what that depended on. */
const LAYER = {
  key: "",
  canvas: /** @type {HTMLCanvasElement} */ (element("canvas")),
};

/**
 * @param {CanvasRenderingContext2D} context
 * @param {Ground} ground
 * @param {Projection} project
 */
function paintWalls(context, { walls, bounds }, project) {
  const boxOf = (/** @type {number[][]} */ corners) => {
    const [[left, top], [right, bottom]] = corners.map(project);
    return /** @type {const} */ ([left, top, right - left, bottom - top]);
  };
  // Rectangles that are filled together have no seams.
  for (const share of new Set(walls.map((wall) => wall[2]))) {
    context.beginPath();
    for (const [from, to] of walls.filter((wall) => wall[2] === share)) {
      context.rect(...boxOf([from, to]));
    }
    withOpacity(context, share * 0.8, () => fillPath(context, COLORS.edge));
  }
  strokeBox(context, boxOf(bounds), COLORS.edge, 1);
}

/**
 * Paints the map, if there is one. It only changes with size, zoom and colours,
 * so it is painted once and copied.
 *
 * @param {CanvasRenderingContext2D} context
 * @param {Projection} project
 */
export function paintGround(context, project) {
  const { ground } = MAP;
  if (!ground) {
    return;
  }
  const { clientWidth: width, clientHeight: height } = context.canvas;
  const corners = ground.bounds.map(project);
  const key = [width, height, corners, COLORS.edge, pixelRatio()].join(" ");
  if (key !== LAYER.key) {
    LAYER.key = key;
    const layer = prepareCanvas(LAYER.canvas, width, height).context;
    if (ground.is_grid) {
      paintWalls(layer, ground, project);
    }
    const streets = ground.streets.map((street) => street.map(project));
    layer.lineJoin = "round";
    paintLines(layer, streets, COLORS.edge, ground.note ? 0.6 : 1.2);
  }
  context.drawImage(LAYER.canvas, 0, 0, width, height);
}

/**
 * The stops of some tasks: their places, and the destinations of deliveries.
 *
 * @param {number[]} tasks
 * @param {(task: number) => number[]} siteOf Where a task is on the canvas.
 * @param {Projection} project
 * @returns {Stop[]}
 */
export const stopsOf = (tasks, siteOf, project) =>
  tasks.flatMap((task) => {
    const place = { key: `t${task}`, at: siteOf(task) };
    const destination = MAP.destinations[task];
    return destination
      ? [place, { key: `d${task}`, at: project(destination) }]
      : [place];
  });

/**
 * The legs from stop to stop.
 *
 * @param {Stop[]} stops
 * @param {Projection} project
 * @returns {Leg[]}
 */
export const legsOf = (stops, project) =>
  stops.slice(1).map((to, position) => {
    const from = stops[position];
    const path = MAP.legs[`${from.key} ${to.key}`];
    return {
      corners: path?.map(project) ?? [from.at, to.at],
      isLoaded: to.key.startsWith("d"),
      isMissing: !path && MAP.ground !== null,
    };
  });

/**
 * Paints legs. Those of deliveries are twice as wide.
 *
 * @param {CanvasRenderingContext2D} context
 * @param {Leg[]} legs
 * @param {string} color
 * @param {number} wide
 * @param {number[]} [dash]
 */
export function paintLegs(context, legs, color, wide, dash) {
  context.save();
  context.lineJoin = "round";
  // Round ends join the legs of a route, but would close the gaps of dashes.
  context.lineCap = dash ? "butt" : "round";
  // Legs that are stroked together are no darker where they overlap.
  for (const isLoaded of [false, true]) {
    for (const isMissing of [false, true]) {
      const alike = legs.filter(
        (leg) => leg.isLoaded === isLoaded && leg.isMissing === isMissing,
      );
      if (alike.length > 0) {
        const lines = alike.map((leg) => leg.corners);
        const width = isLoaded ? 2 * wide : wide;
        paintLines(
          context,
          lines,
          color,
          width,
          isMissing ? MISSING_DASH : dash,
        );
      }
    }
  }
  context.restore();
}

/**
 * Paints the destination of a delivery as a diamond.
 *
 * @param {CanvasRenderingContext2D} context
 * @param {number[]} at
 * @param {number} radius
 * @param {string} color
 */
export function paintDestination(context, [x, y], radius, color) {
  context.beginPath();
  traceLine(context, [
    [x, y - radius],
    [x + radius, y],
    [x, y + radius],
    [x - radius, y],
  ]);
  context.closePath();
  fillPath(context, color);
  strokePath(context, COLORS.ink, 1);
}
