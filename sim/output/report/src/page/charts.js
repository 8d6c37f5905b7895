// Charts as SVG. Those over time show the same window of time on the same
// width, so a moment is at the same place in all of them.

import {
  COLORS,
  FONT,
  build,
  byId,
  countUpTo,
  element,
  on,
  readableOn,
  showTooltip,
} from "huddle/basics.js";
import { TIME_UNITS, formatDuration, formatNumber } from "huddle/format.js";
import { shorten } from "huddle/shorten.js";

/**
 * The end of the time axis, and the window of it that charts show, in
 * microseconds.
 */
export const AXIS = { end: 1, from: 0, to: 1, isInstant: false };
export const CHARTS = [];

/**
 * Padding at both ends of the axis, in pixels: half of the slider's handle,
 * whose middle then stands at its moment.
 */
export const AXIS_PADDING = 8;

/** The height of the labels below a plot. */
export const X_AXIS_HEIGHT = 20;

/**
 * Lines through all charts: {at} in microseconds, and whether they are dashed.
 */
export const VERTICALS = [];

/** On touch screens dragging scrolls the page, and buttons zoom. */
const IS_COARSE = window.matchMedia("(pointer: coarse)").matches;
export const RULER = document.createElement("canvas").getContext("2d");
export const SVG = "http://www.w3.org/2000/svg";

/** Adds an element to a picture. */
export function draw(parent, tag, attributes, text) {
  const node = document.createElementNS(SVG, tag);
  for (const [name, value] of Object.entries(attributes)) {
    node.setAttribute(name, value);
  }
  if (text !== undefined) {
    node.textContent = text;
  }
  parent.append(node);
  return node;
}

/** A name shortened to a width in pixels. */
export function shortenToFit(name, width, others = [], weight = 400) {
  RULER.font = `${weight} 12px ${FONT}`;
  return shorten(RULER, name, width, others);
}

/** The smallest round step that fits at most so many times into a length. */
function roundStep(length, max) {
  const power = 10 ** Math.floor(Math.log10(length / max));
  return [1, 2, 5, 10]
    .map((factor) => factor * power)
    .find((step) => length / step <= max * 1.0001);
}

/** Steps of a time axis in minutes, where a step of seconds would be odd. */
const LONG_STEPS = [
  1, 2, 5, 10, 20, 30, 60, 120, 180, 360, 720, 1440, 2880, 7200, 14400, 43200,
].map((minutes) => minutes * 6e7);

/**
 * The smallest round step of a time axis that fits at most so many times into a
 * length.
 */
export function timeStep(length, max) {
  const round = roundStep(length, max);
  return round <= 2e7
    ? round
    : (LONG_STEPS.find((one) => length / one <= max) ??
        roundStep(length / 8.64e10, max) * 8.64e10);
}

/** The times to label in a window, with their texts. */
export function timeTicks(from, to, max) {
  if (AXIS.isInstant) {
    return [[0, formatDuration(0, 1)]];
  }
  const step = timeStep(to - from, max);
  const ticks = [];
  // Steps of ten minutes are no round numbers of hours, so they stay minutes.
  const units = TIME_UNITS.slice(
    0,
    TIME_UNITS.findIndex(({ limit }) => to < limit) + 1,
  );
  const { name, unit } = units.findLast(
    ({ unit }) => unit <= 1e6 || (step * 100) % unit === 0,
  );
  for (
    let number = Math.ceil(from / step - 1e-9);
    number * step <= to;
    number++
  ) {
    ticks.push([
      number * step,
      number ? `${formatNumber((number * step) / unit)} ${name}` : "0",
    ]);
  }
  return ticks;
}

/**
 * Adds a chart. `paint(plot)` draws it, with the functions below. One that is
 * not over time has an axis of its own (`addXAxis`).
 */
export function addChart(caption, note, height, paint, isOverTime = true) {
  const small = element("span", note ? ` · ${note}` : "");
  const title = build(
    "figcaption",
    { id: `chart-${CHARTS.length + 1}` },
    caption,
    small,
  );
  const picture = build("div", {
    role: "img",
    "aria-label": caption,
    style: `height: ${height}px`,
  });
  const lane = build(
    "div",
    { class: "lane" },
    build("div", { hidden: "" }),
    build("div", { class: "chosen", hidden: "" }),
  );
  const save = build(
    "button",
    {
      type: "button",
      title: "Save this chart as an SVG file",
      "aria-label": `Save as SVG: ${caption}`,
    },
    "SVG",
  );
  const frame = build("div", { class: "plot" }, picture, lane);
  const chart = {
    title,
    small,
    picture,
    lane,
    height,
    paint,
    isOverTime,
    tooltips: [],
  };
  byId("charts").append(
    build(
      "figure",
      { "aria-labelledby": title.id },
      title,
      on(save, "click", () => saveChart(chart)),
      frame,
    ),
  );
  CHARTS.push(chart);
  bindChart(chart, frame);
  return chart;
}

const timeAt = ({ lane }, clientX) => {
  const { left, width } = lane.getBoundingClientRect();
  return AXIS.from + ((clientX - left) / width) * (AXIS.to - AXIS.from);
};

export function drawChart(chart) {
  const { picture, height, paint, isOverTime } = chart;
  const width = picture.clientWidth;
  if (width === 0) {
    return;
  }
  const svg = document.createElementNS(SVG, "svg");
  const plot = {
    svg,
    width,
    top: 6,
    bottom: height - X_AXIS_HEIGHT,
    tooltips: [],
  };
  for (const [name, value] of Object.entries({
    width,
    height,
    viewBox: `0 0 ${width} ${height}`,
    "font-family": FONT,
    "font-size": 12,
    "aria-hidden": true,
  })) {
    svg.setAttribute(name, value);
  }
  plot.x = (time) =>
    AXIS_PADDING +
    ((time - AXIS.from) / (AXIS.to - AXIS.from)) * (width - 2 * AXIS_PADDING);
  if (isOverTime) {
    for (const { at, isDashed } of VERTICALS) {
      if (at >= AXIS.from && at <= AXIS.to) {
        draw(svg, "line", {
          x1: plot.x(at),
          x2: plot.x(at),
          y1: 0,
          y2: plot.bottom,
          stroke: COLORS.frame,
          "stroke-width": 1.2,
          "stroke-dasharray": isDashed ? "2 3" : "none",
        });
      }
    }
    drawTicks(plot, timeTicks(AXIS.from, AXIS.to, width / 90));
  }
  // What is outside of the window is cut off.
  plot.inner = draw(svg, "svg", { width, height: plot.bottom + 1 });
  paint(plot);
  Object.assign(chart, { tooltips: plot.tooltips, high: plot.high });
  picture.replaceChildren(svg);
}

export const drawCharts = () => CHARTS.forEach(drawChart);

/** Draws an axis below a plot; labels at its ends stay within the picture. */
function drawTicks({ svg, width, bottom, x }, ticks) {
  draw(svg, "line", {
    x1: 0,
    x2: width,
    y1: bottom + 0.5,
    y2: bottom + 0.5,
    stroke: COLORS.frame,
  });
  for (const [value, text] of ticks) {
    const at = x(value);
    const anchor = at < 30 ? "start" : at > width - 30 ? "end" : "middle";
    draw(svg, "line", {
      x1: at,
      x2: at,
      y1: bottom,
      y2: bottom + 4,
      stroke: COLORS.frame,
    });
    draw(
      svg,
      "text",
      {
        x: at < 30 ? Math.max(at - 4, 0) : at,
        y: bottom + 16,
        fill: COLORS.muted,
        "text-anchor": anchor,
        class: "tick",
      },
      text,
    );
  }
}

/** Gives a plot an x axis from 0 to `high` in place of the time axis. */
export function addXAxis(plot, high, text, stepOf = roundStep) {
  Object.assign(plot, {
    high,
    x: (value) =>
      AXIS_PADDING + (value / high) * (plot.width - 2 * AXIS_PADDING),
  });
  const step = stepOf(high, plot.width / 110);
  const ticks = [];
  for (let value = 0; value <= high * 1.0001; value += step) {
    ticks.push([value, text(value)]);
  }
  drawTicks(plot, ticks);
}

/** Gives a plot a y axis, with labelled grid lines. */
export function addYAxis(
  plot,
  low,
  high,
  text = (value) => formatNumber(value),
) {
  const span = high > low ? high - low : 1;
  const top = plot.top + 10;
  plot.y = (value) =>
    plot.bottom - ((value - low) / span) * (plot.bottom - top);
  const step = roundStep(span, Math.max(1, (plot.bottom - top) / 36));
  for (
    let number = Math.ceil(low / step - 1e-9);
    number * step <= low + span * 1.0001;
    number++
  ) {
    const value = number * step;
    const y = plot.y(value);
    if (value !== low) {
      draw(plot.inner, "line", {
        x1: 0,
        x2: plot.width,
        y1: y,
        y2: y,
        stroke: COLORS.grid,
      });
    }
    if (value !== low || low !== 0) {
      draw(
        plot.svg,
        "text",
        {
          x: AXIS_PADDING,
          y: y - 3,
          fill: COLORS.muted,
          stroke: COLORS.paper,
          "stroke-width": 3,
          "paint-order": "stroke",
        },
        text(Number(value.toPrecision(12))),
      );
    }
  }
}

/**
 * Draws a line through samples, with `describe(value, sample)` as its tooltip.
 * A value is valid until the next sample; with `isStraight`, lines connect
 * samples. Where values are null, there is a gap.
 */
export function addLine(
  plot,
  at,
  values,
  { color, dash = [], wide = 2 },
  describe,
  { isStraight = false, end = AXIS.end } = {},
) {
  let path = "";
  let last = null;
  const place = (time, value) =>
    `${plot.x(time).toFixed(1)} ${plot.y(value).toFixed(1)}`;
  at.forEach((time, sample) => {
    const value = values[sample] ?? null;
    if (last === null && value !== null) {
      path += `M${place(time, value)}`;
    } else if (last !== null && !isStraight) {
      path += `H${plot.x(time).toFixed(1)}`;
    }
    if (value !== null) {
      path += `L${place(time, value)}`;
    }
    last = value;
  });
  if (last !== null && !isStraight) {
    path += `H${plot.x(end).toFixed(1)}`;
  }
  draw(plot.inner, "path", {
    d: path,
    fill: "none",
    stroke: color,
    "stroke-width": wide,
    "stroke-linejoin": "round",
    "stroke-dasharray": dash.join(" ") || "none",
  });
  plot.tooltips.push((time) => {
    const sample = countUpTo(at, time) - 1;
    const value = values[sample] ?? null;
    return value === null || time > end ? null : describe(value, sample);
  });
}

/** Fills the area below a line of steps, each valid until the next one. */
export function addArea(plot, at, values, color) {
  const steps = at.map(
    (time, step) =>
      `H${plot.x(time).toFixed(1)}V${plot.y(values[step]).toFixed(1)}`,
  );
  draw(plot.inner, "path", {
    d: `M${plot.x(at[0] ?? 0)} ${plot.y(0)}${steps.join("")}H${plot.width}V${plot.y(0)}Z`,
    fill: color,
  });
}

/** The height of a row of bars with its name above. */
export const ROW_HEIGHT = 32;

/** With more rows, the tooltip only has the row under the pointer. */
const MAX_TOOLTIP_ROWS = 14;

/**
 * Rows of bars over time: {name, spans}, with {from, to, name, color} for each
 * span. A row may have a `label` in place of its name. `gap` is what the tooltip
 * says between spans.
 */
export function addBands(plot, rows, gap = "nobody") {
  const holders = [
    ...new Set(rows.flatMap(({ spans }) => spans.map(({ name }) => name))),
  ];
  rows.forEach(({ name, label = name, spans }, row) => {
    const top = plot.top + row * ROW_HEIGHT;
    draw(
      plot.svg,
      "text",
      { x: AXIS_PADDING, y: top + 9, fill: COLORS.muted },
      shortenToFit(
        label,
        plot.width - 20,
        rows.map((other) => other.name),
      ),
    );
    for (const { from, to, name: held, color } of spans) {
      const left = Math.max(plot.x(from), 0);
      const wide = Math.max(Math.min(plot.x(to), plot.width) - left, 0.8);
      if (left > plot.width || plot.x(to) < 0) {
        continue;
      }
      draw(plot.inner, "rect", {
        x: left.toFixed(1),
        y: top + 13,
        width: Math.max(wide - (wide > 4 ? 1 : 0), 0.8).toFixed(1),
        height: 15,
        fill: color,
      });
      const text =
        wide < 24
          ? ""
          : shortenToFit(held, wide - 8, holders, 600).replace(/^.?….?$/, "");
      if (text) {
        draw(
          plot.inner,
          "text",
          {
            x: left + 4,
            y: top + 25,
            fill: readableOn(color),
            "font-weight": 600,
          },
          text,
        );
      }
    }
  });
  plot.tooltips.push((time, x, y) => {
    const under = Math.floor((y - plot.top) / ROW_HEIGHT);
    const shown =
      rows.length <= MAX_TOOLTIP_ROWS
        ? rows
        : rows.slice(Math.max(under, 0), under + 1);
    return shown
      .map(
        ({ name, spans }) =>
          `${name}: ${spans.find(({ from, to }) => from <= time && time < to)?.name ?? gap}`,
      )
      .join("\n");
  });
}

/** A legend above a plot, in as many rows as it needs. */
export function addLegend(plot, names) {
  let x = AXIS_PADDING;
  let y = 3;
  RULER.font = `600 12px ${FONT}`;
  for (const [name, color] of names) {
    const wide = 30 + RULER.measureText(name).width;
    if (x > AXIS_PADDING && x + wide > plot.width) {
      x = AXIS_PADDING;
      y = y + 15;
    }
    draw(plot.svg, "rect", { x, y, width: 10, height: 10, fill: color });
    draw(plot.svg, "text", { x: x + 14, y: y + 9, fill: COLORS.ink }, name);
    x += wide;
  }
  plot.top += y + 11;
}

/** Saves a chart as it is shown, with its caption and background. */
function saveChart({ title, picture, height }) {
  const caption = title.firstChild.textContent;
  const whole = document.createElementNS(SVG, "svg");
  const width = picture.clientWidth;
  const shown = picture.firstChild.cloneNode(true);
  for (const [name, value] of Object.entries({
    width,
    height: height + 30,
    viewBox: `0 0 ${width} ${height + 30}`,
    "font-family": FONT,
  })) {
    whole.setAttribute(name, value);
  }
  draw(whole, "rect", { width, height: height + 30, fill: COLORS.paper });
  draw(
    whole,
    "text",
    {
      x: AXIS_PADDING,
      y: 18,
      fill: COLORS.ink,
      "font-size": 14,
      "font-weight": 600,
    },
    caption,
  );
  shown.setAttribute("y", 30);
  whole.append(shown);
  const href = URL.createObjectURL(
    new Blob([new XMLSerializer().serializeToString(whole)], {
      type: "image/svg+xml",
    }),
  );
  build("a", { href, download: `${caption}.svg` }).click();
}

/** Marks a time on every chart; `null` hides the mark. */
export function moveCursors(time) {
  const share = time === null ? -1 : (time - AXIS.from) / (AXIS.to - AXIS.from);
  for (const { lane, isOverTime } of CHARTS) {
    lane.firstChild.hidden = share < 0 || share > 1 || !isOverTime;
    lane.firstChild.style.left = `${share * 100}%`;
  }
}

/**
 * What the page does when the charts were zoomed, and when a moment was chosen
 * in one.
 */
const CHART_HANDLERS = { zoomed: () => {}, go: () => {}, now: () => null };

/** Shows a window of time. */
function zoomTo(from, to) {
  const length = Math.min(Math.max(to - from, AXIS.end / 1e5, 1), AXIS.end);
  const start = (from + to - length) / 2;
  AXIS.from = Math.min(Math.max(start, 0), AXIS.end - length);
  AXIS.to = AXIS.from + length;
  byId("window").textContent =
    length === AXIS.end
      ? "the whole run"
      : `${formatDuration(AXIS.from, AXIS.end, 4)} to ${formatDuration(AXIS.to, AXIS.end, 4)}`;
  drawCharts();
  CHART_HANDLERS.zoomed();
}

/**
 * Zooms by a factor around a time, or around the middle if that is not visible.
 */
export function zoomBy(factor, around = CHART_HANDLERS.now()) {
  const isVisible = around !== null && around >= AXIS.from && around <= AXIS.to;
  const centre = isVisible ? around : (AXIS.from + AXIS.to) / 2;
  const length = (AXIS.to - AXIS.from) * factor;
  const from = centre - ((centre - AXIS.from) / (AXIS.to - AXIS.from)) * length;
  zoomTo(from, from + length);
}

function bindChart(chart, frame) {
  let pressed = null;
  const { lane, isOverTime } = chart;
  const chosen = lane.lastChild;
  frame.addEventListener("pointermove", (event) => {
    const { top, left, width } = lane.getBoundingClientRect();
    const time = isOverTime
      ? timeAt(chart, event.clientX)
      : ((event.clientX - left) / width) * chart.high;
    const shown = chart.tooltips
      .map((describe) =>
        describe(
          time,
          event.clientX - left + AXIS_PADDING,
          event.clientY - top,
        ),
      )
      .filter(Boolean);
    showTooltip(
      event,
      [
        isOverTime &&
          shown.length > 0 &&
          formatDuration(Math.max(time, 0), AXIS.end, 4),
        ...shown,
      ]
        .filter(Boolean)
        .join("\n"),
    );
    if (pressed === null || event.shiftKey) {
      return;
    }
    const [from, to] = [pressed, event.clientX].sort(
      (one, other) => one - other,
    );
    chosen.hidden = to - from <= 4;
    Object.assign(chosen.style, {
      left: `${from - left}px`,
      width: `${to - from}px`,
    });
  });
  frame.addEventListener("pointerleave", (event) => showTooltip(event, ""));
  if (!isOverTime) {
    return;
  }
  frame.addEventListener("pointerdown", ({ clientX, pointerType }) => {
    pressed = IS_COARSE || pointerType === "touch" ? null : clientX;
    // A drag that redraws the chart may end without a click.
    chart.isDragged = false;
  });
  window.addEventListener("pointerup", ({ clientX, shiftKey }) => {
    const from = pressed;
    chosen.hidden = true;
    pressed = null;
    if (from === null || Math.abs(clientX - from) <= 4) {
      return;
    }
    const [one, other] = [from, clientX]
      .sort((a, b) => a - b)
      .map((x) => timeAt(chart, x));
    if (shiftKey) {
      zoomTo(
        AXIS.from + timeAt(chart, from) - timeAt(chart, clientX),
        AXIS.to + timeAt(chart, from) - timeAt(chart, clientX),
      );
    } else {
      zoomTo(Math.max(one, 0), Math.min(other, AXIS.end));
    }
    chart.isDragged = true;
  });
  frame.addEventListener("click", ({ clientX }) => {
    if (!chart.isDragged) {
      CHART_HANDLERS.go(timeAt(chart, clientX));
    }
    chart.isDragged = false;
  });
  frame.addEventListener("dblclick", () => zoomTo(0, AXIS.end));
  frame.addEventListener(
    "wheel",
    (event) => {
      if (!event.ctrlKey && !event.metaKey) {
        return;
      }
      event.preventDefault();
      zoomBy(event.deltaY < 0 ? 1 / 1.3 : 1.3, timeAt(chart, event.clientX));
    },
    { passive: false },
  );
}

/** Draws the charts, and connects their buttons. */
export function beginCharts(shown = {}) {
  Object.assign(CHART_HANDLERS, shown);
  byId("chart-tools").hidden = !CHARTS.some(({ isOverTime }) => isOverTime);
  byId("chart-in").addEventListener("click", () => zoomBy(0.5));
  byId("chart-out").addEventListener("click", () => zoomBy(2));
  byId("chart-all").addEventListener("click", () => zoomTo(0, AXIS.end));
  window.addEventListener("resize", drawCharts);
  zoomTo(0, AXIS.end);
}
