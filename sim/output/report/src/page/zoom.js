// The part of a map that is visible: its height, its zoom, and dragging it.

import { byId, isPrinted } from "huddle/basics.js";
import { PANE } from "huddle/run.js";
import { requestRepaint } from "huddle/time.js";

/** @typedef {[number, number]} Point */

/** The factor of the map, and by how many pixels it is shifted. */
export const ZOOM = { zoom: 1, x: 0, y: 0 };

const MAX_ZOOM = 20;

/** A pointer that moves more pixels than this drags, and does not click. */
const MAX_CLICK_DISTANCE = 4;

const MIN_HEIGHT = 340;
const MAX_HEIGHT = 600;

/** What the band and a row of the legend need below the map, in pixels. */
const BELOW_MAP = 150;

/**
 * The greatest height of the map at which the band is on the first screen.
 *
 * @param {HTMLCanvasElement} canvas
 * @returns {number}
 */
export function tallestMap(canvas) {
  if (PANE.isActive || isPrinted()) {
    return MAX_HEIGHT;
  }
  const top = canvas.getBoundingClientRect().top + window.scrollY;
  const left = window.innerHeight - top - BELOW_MAP;
  return Math.min(MAX_HEIGHT, Math.max(MIN_HEIGHT, left));
}

/**
 * Where a point of the whole map is on the canvas.
 *
 * @param {number[]} point
 * @param {number[]} centre The point that stays in its place.
 * @returns {Point}
 */
export const zoomed = ([x, y], [centreX, centreY]) => [
  centreX + (x - centreX) * ZOOM.zoom + ZOOM.x,
  centreY + (y - centreY) * ZOOM.zoom + ZOOM.y,
];

/** @param {number} factor 0 shows the whole map. */
function zoomMap(factor) {
  const zoom = Math.min(MAX_ZOOM, Math.max(1, ZOOM.zoom * factor));
  const ratio = zoom === 1 ? 0 : zoom / ZOOM.zoom;
  Object.assign(ZOOM, { zoom, x: ZOOM.x * ratio, y: ZOOM.y * ratio });
  requestRepaint();
}

/** @param {HTMLElement} canvas */
function bindDragging(canvas) {
  /** @type {{pointer: Point, shift: Point} | null} */
  let pressed = null;
  let isDragged = false;
  canvas.addEventListener("pointerdown", (event) => {
    pressed = {
      pointer: [event.clientX, event.clientY],
      shift: [ZOOM.x, ZOOM.y],
    };
    isDragged = false;
    canvas.setPointerCapture(event.pointerId);
  });
  canvas.addEventListener("pointermove", (event) => {
    if (pressed === null) {
      return;
    }
    const across = event.clientX - pressed.pointer[0];
    const down = event.clientY - pressed.pointer[1];
    isDragged ||= Math.hypot(across, down) > MAX_CLICK_DISTANCE;
    if (isDragged && ZOOM.zoom > 1) {
      ZOOM.x = pressed.shift[0] + across;
      ZOOM.y = pressed.shift[1] + down;
      requestRepaint();
    }
  });
  for (const end of ["pointerup", "pointercancel"]) {
    canvas.addEventListener(end, () => (pressed = null));
  }
  canvas.addEventListener("click", (event) => {
    if (isDragged) {
      event.stopImmediatePropagation();
    }
  });
}

/** Shows the buttons that zoom the map, and binds them and the pointer. */
export function bindZoom() {
  const canvas = /** @type {HTMLElement} */ (byId("map"));
  const buttons = /** @type {HTMLElement} */ (byId("zoom"));
  buttons.hidden = false;
  bindDragging(canvas);
  canvas.addEventListener(
    "wheel",
    (event) => {
      // The wheel alone scrolls the page, and not every map can be zoomed.
      if ((event.ctrlKey || event.metaKey) && !buttons.hidden) {
        event.preventDefault();
        zoomMap(event.deltaY < 0 ? 1.2 : 1 / 1.2);
      }
    },
    { passive: false },
  );
  byId("graph-in")?.addEventListener("click", () => zoomMap(1.5));
  byId("graph-out")?.addEventListener("click", () => zoomMap(1 / 1.5));
  byId("graph-all")?.addEventListener("click", () => zoomMap(0));
}
