// The clock of the replay, and the band that is the slider of the page.

import { COLORS, byId, countUpTo } from "huddle/basics.js";
import {
  fillBox,
  fillPath,
  prepareCanvas,
  strokeBox,
  traceLine,
  useFont,
  withOpacity,
  writeText,
} from "huddle/canvas.js";
import { AXIS, AXIS_PADDING, timeTicks } from "huddle/charts.js";
import { formatDuration } from "huddle/format.js";
import { PANE, RUN, SUMMARY, VIEWER } from "huddle/run.js";

/**
 * Beside a longer run, the last state of a run goes on, unless the run was cut
 * short.
 */
export const knownUntil = () =>
  PANE.isActive && (SUMMARY.verdict === "exhausted" || SUMMARY.partial)
    ? RUN.end
    : AXIS.end;

/** What a live page says of a moment that it has not received. */
export const MAP_IS_MISSING = "The map of this moment is missing.";

/** A time of the run as text, in the unit of its end. */
export const momentText = (time) =>
  formatDuration(Math.min(time, RUN.end), AXIS.end, 4);

/** How long the replay of the whole run takes at each speed, in seconds. */
export const DURATIONS = [5, 10, 20, 60, 180, 600, 3600];

export const CLOCK = {
  time: AXIS.end,
  playing: false,
  speed: 2,
  last: null,
  dirty: true,
  onFrame: () => {},
};

/** How long a change is seen after it happened, in seconds of the replay. */
export const PULSE_SECONDS = 0.7;

/** Microseconds of the run per second of playback. */
export const rate = () => RUN.speed ?? AXIS.end / DURATIONS[CLOCK.speed];

export function requestRepaint() {
  if (!CLOCK.dirty && !CLOCK.playing) {
    requestAnimationFrame(step);
  }
  CLOCK.dirty = true;
}

export function seek(time) {
  CLOCK.time = Math.min(AXIS.end, Math.max(0, time));
  requestRepaint();
}

export function play(playing) {
  if (playing && CLOCK.time >= AXIS.end) {
    CLOCK.time = 0;
  }
  const wasIdle = !CLOCK.playing && !CLOCK.dirty;
  Object.assign(CLOCK, { playing, last: null, dirty: true });
  byId("play").textContent = playing ? "❚❚ Pause" : "▶ Play";
  byId("play").setAttribute("aria-label", playing ? "Pause" : "Play");
  if (wasIdle) {
    requestAnimationFrame(step);
  }
}

function step(now) {
  if (CLOCK.playing) {
    if (CLOCK.last !== null) {
      CLOCK.time += ((now - CLOCK.last) / 1000) * rate();
    }
    CLOCK.last = now;
    if (CLOCK.time >= AXIS.end) {
      CLOCK.time = AXIS.end;
      play(false);
    }
  }
  CLOCK.dirty = false;
  CLOCK.onFrame();
  if (CLOCK.playing || CLOCK.dirty) {
    requestAnimationFrame(step);
  }
}

export function setSpeed(speed) {
  CLOCK.speed = Math.min(DURATIONS.length - 1, Math.max(0, speed));
  byId("speed").value = CLOCK.speed;
  requestRepaint();
}

/** Goes to the previous or the next of some times. */
export function stepTo(moments, direction) {
  play(false);
  const index =
    direction > 0
      ? countUpTo(moments, CLOCK.time)
      : countUpTo(moments, CLOCK.time - 1e-6) - 1;
  seek(index < 0 ? 0 : index >= moments.length ? AXIS.end : moments[index]);
}

/** Paints the band: what happened over time, with outages shaded and named. */
export function paintBand() {
  const { outages } = VIEWER;
  const { context, width, height } = prepareCanvas(byId("band"));
  const x = (time) =>
    AXIS_PADDING + (time / AXIS.end) * (width - 2 * AXIS_PADDING);
  const top = outages.length > 0 ? 20 : 4;
  const bottom = height - 20;
  const ends = [...outages.map(({ at }) => x(at)), width];
  useFont(context, 400, 12, "left", "top");
  let free = 0;
  outages.forEach(({ at, until, what }, position) => {
    const from = x(at);
    const next =
      ends.slice(position + 1).find((end) => end > from + 8) ?? width;
    fillBox(
      context,
      [
        from,
        0,
        Math.max(x(Math.min(until ?? AXIS.end, AXIS.end)) - from, 2),
        bottom,
      ],
      COLORS.outage,
    );
    // As much of the text as fits: the whole, without the number of nodes, or
    // only who it is.
    const texts =
      from < free
        ? []
        : [
            what,
            what.replace(/ \(.*/, ""),
            what.replace(/ (crash|is|are|leave|go|ha|fail).*/, ""),
          ];
    const text =
      texts.find((one) => context.measureText(one).width <= next - from - 8) ??
      "";
    writeText(context, text, from + 4, 4, COLORS.ink);
    if (text) {
      free = from + context.measureText(text).width + 10;
    }
  });
  VIEWER.band({ context, x, top, bottom, width });
  strokeBox(context, [-1, -1, width + 2, bottom + 1.5], COLORS.muted, 1);
  useFont(context, 400, 12, "center", "top");
  for (const [at, text] of timeTicks(0, AXIS.end, width / 90)) {
    const half = context.measureText(text).width / 2;
    writeText(
      context,
      text,
      Math.min(Math.max(x(at), half), width - half),
      bottom + 5,
      COLORS.muted,
    );
  }
  // The window of the charts below.
  if (AXIS.to - AXIS.from < AXIS.end) {
    strokeBox(
      context,
      [x(AXIS.from), 1, x(AXIS.to) - x(AXIS.from), bottom - 2],
      COLORS.blue,
      2,
    );
  }
}

/** The top of the band is reserved for its legend. */
export const BAND_LEGEND_HEIGHT = 17;

/** Fills the area between two lines of steps. */
export function paintArea(
  { context, x, top, bottom },
  at,
  upper,
  lower,
  max,
  color,
) {
  const y = (value) =>
    bottom -
    (value / Math.max(max, 1e-9)) * (bottom - top - BAND_LEGEND_HEIGHT);
  const steps = (value) =>
    at.flatMap((time, sample) =>
      [time, at[sample + 1] ?? Math.max(time, knownUntil())].map((end) => [
        x(end),
        y(value(sample)),
      ]),
    );
  context.beginPath();
  traceLine(context, steps(upper).concat(steps(lower).reverse()));
  fillPath(context, color);
}

/** A legend in the upper left corner of the band. */
export function paintBandLegend({ context, top, width }, names) {
  let x = AXIS_PADDING;
  useFont(context, 600, 12, "left", "top");
  for (const [name, color] of names) {
    const wide = context.measureText(name).width;
    if (x + wide + 14 > width) {
      return;
    }
    withOpacity(context, 0.8, () =>
      fillBox(context, [x - 2, top - 1, wide + 20, 16], COLORS.paper),
    );
    fillBox(context, [x, top + 2, 10, 10], color);
    writeText(context, name, x + 14, top + 1, COLORS.ink);
    x += wide + 30;
  }
}
