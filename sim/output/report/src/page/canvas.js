// Painting on canvases. A point is [x, y], and a box is [x, y, width, height],
// in CSS pixels.

import { COLORS, FONT, pixelRatio } from "huddle/basics.js";

/**
 * Clears a canvas and sets its resolution to that of the screen. Returns its
 * context, and its width and height in CSS pixels.
 */
export function prepareCanvas(
  canvas,
  width = canvas.clientWidth,
  height = canvas.clientHeight,
) {
  const ratio = pixelRatio();
  const across = Math.round(width * ratio);
  const down = Math.round(height * ratio);
  if (canvas.width !== across || canvas.height !== down) {
    Object.assign(canvas, { width: across, height: down });
  }
  const context = canvas.getContext("2d");
  context.setTransform(ratio, 0, 0, ratio, 0, 0);
  context.clearRect(0, 0, width, height);
  return { context, width, height };
}

/** Strokes the current path. */
export function strokePath(context, color, wide, dash) {
  context.strokeStyle = color;
  context.lineWidth = wide;
  if (dash) {
    context.setLineDash(dash);
  }
  context.stroke();
  if (dash) {
    context.setLineDash([]);
  }
}

/** Fills the current path. */
export function fillPath(context, color) {
  context.fillStyle = color;
  context.fill();
}

/** Adds a line through points to the current path. */
export const traceLine = (context, points) =>
  points.forEach(([x, y], point) =>
    point ? context.lineTo(x, y) : context.moveTo(x, y),
  );

/**
 * Paints several lines through points, with the stroke style of `strokePath`.
 */
export function paintLines(context, lines, ...pen) {
  context.beginPath();
  for (const points of lines) {
    traceLine(context, points);
  }
  strokePath(context, ...pen);
}

export function paintDisc(context, [x, y], radius, color) {
  context.beginPath();
  context.arc(x, y, radius, 0, 2 * Math.PI);
  fillPath(context, color);
}

export function paintRing(context, [x, y], radius, ...pen) {
  context.beginPath();
  context.arc(x, y, radius, 0, 2 * Math.PI);
  strokePath(context, ...pen);
}

/**
 * Paints the mark of what is down or lost, which reaches so far across and down
 * from its middle.
 */
export function paintCross(context, [x, y], across, down = across, wide = 2) {
  const diagonals = [down, -down].map((slant) => [
    [x - across, y - slant],
    [x + across, y + slant],
  ]);
  paintLines(context, diagonals, COLORS.bad, wide);
}

export function fillBox(context, box, color) {
  context.fillStyle = color;
  context.fillRect(...box);
}

export function strokeBox(context, box, color, wide) {
  Object.assign(context, { strokeStyle: color, lineWidth: wide });
  context.strokeRect(...box);
}

/** Calls a function that paints, with an opacity. */
export function withOpacity(context, opacity, paint) {
  context.globalAlpha = opacity;
  paint();
  context.globalAlpha = 1;
}

/** Sets the font and the alignment of text. */
export function useFont(
  context,
  weight,
  size,
  textAlign = "left",
  textBaseline = "middle",
) {
  Object.assign(context, {
    font: `${weight} ${size}px ${FONT}`,
    textAlign,
    textBaseline,
  });
}

/**
 * Writes a text; with `halo`, with an outline of this colour that keeps it
 * legible over other marks.
 */
export function writeText(context, text, x, y, color, halo) {
  if (halo) {
    Object.assign(context, {
      strokeStyle: halo,
      lineWidth: 3,
      lineJoin: "round",
    }).strokeText(text, x, y);
  }
  context.fillStyle = color;
  context.fillText(text, x, y);
}
