// The charts of a request: curves, the holders of request nodes, and the bids
// on one request node.

import { COLORS, byId, countUpTo, element } from "huddle/basics.js";
import { AUCTIONS } from "huddle/bids.js";
import {
  AXIS,
  ROW_HEIGHT,
  VERTICALS,
  X_AXIS_HEIGHT,
  addArea,
  addBands,
  addChart,
  addLegend,
  addLine,
  addYAxis,
  draw,
  drawChart,
} from "huddle/charts.js";
import {
  BIDS,
  DISRUPTIONS,
  HISTORY,
  HOLDERS,
  NAMED,
  RECORDED,
  RECOVERIES,
  REQUESTS,
  bidSampleText,
  namedIndex,
  standingSpans,
} from "huddle/data.js";
import {
  counted,
  formatAmount,
  formatNumber,
  formatPercent,
} from "huddle/format.js";
import { addChoice, select } from "huddle/frame.js";
import { finalHolders, hasLocalViews } from "huddle/outcome.js";
import { RUN, SUMMARY } from "huddle/run.js";
import { shareBelow, viewClasses } from "huddle/views.js";

const MAX_BANDS = 14;

/** Maximum number of bids in a window; of more, an even sample is drawn. */
const MAX_MARKS = 2000;

/** The request node whose bids are shown, and its chart. */
const AUCTION = { request: 0, chart: null };

/** The request nodes with the most reassignments, in their order. */
const bandRows = () =>
  REQUESTS.map((_, request) => request)
    .sort((a, b) => HOLDERS[b].at.length - HOLDERS[a].at.length || a - b)
    .slice(0, MAX_BANDS)
    .sort((a, b) => a - b);

function drawViews(plot) {
  const { series, views } = HISTORY;
  const classes = viewClasses().filter(({ isEmpty }) => !isEmpty);
  const isWide = plot.width >= 900;
  if (isWide) {
    addLegend(
      plot,
      classes.map(({ label, color }) => [label, color]),
    );
  }
  addYAxis(plot, 0, 1, formatPercent);
  // Each area reaches down to the axis, and lower ones are drawn over it.
  for (const { index, color } of [...classes].reverse()) {
    const tops = views.at.map((_, frame) => shareBelow(index + 1, frame));
    addArea(plot, views.at, tops, color);
  }
  addLine(
    plot,
    series.at,
    series.agreement,
    { color: COLORS.ink, wide: 1.5 },
    (share) => `agreement ${formatPercent(share)}`,
  );
  plot.tooltips.push((time) => {
    const frame = countUpTo(views.at, time) - 1;
    const share = (index) =>
      shareBelow(index + 1, frame) - shareBelow(index, frame);
    return classes
      .filter(({ nodes }) => nodes[frame] > 0)
      .map(({ label, index }) => `${formatPercent(share(index))}: ${label}`)
      .join("\n");
  });
}

function drawWelfare(plot) {
  const { at, welfare, optimum, stitched, is_valid: isValid } = HISTORY.series;
  const values = [0, ...welfare, ...optimum.filter((one) => one !== null)];
  addYAxis(plot, Math.min(...values), Math.max(...values));
  at.forEach((time, sample) => {
    if (!isValid[sample]) {
      const right =
        sample + 1 < at.length ? plot.x(at[sample + 1]) : plot.width;
      draw(plot.inner, "rect", {
        x: plot.x(time),
        y: plot.top,
        width: right - plot.x(time),
        height: plot.bottom - plot.top,
        fill: COLORS.bad,
        opacity: 0.15,
      });
    }
  });
  addLine(
    plot,
    at,
    optimum,
    { color: COLORS.good, dash: [6, 4], wide: 2.5 },
    (best) => `optimum ${formatAmount(best)}`,
  );
  addLine(
    plot,
    at,
    welfare,
    { color: COLORS.ink, wide: 1.5 },
    (value, sample) =>
      `welfare ${formatAmount(value)}, ${counted(stitched[sample], "request node")} stitched${isValid[sample] ? "" : ", invalid"}`,
  );
}

function drawMessages(plot, chart) {
  const { interval_ms: intervalMs, sent, caption } = HISTORY.series.rate;
  const interval = intervalMs * 1e3;
  // The intervals of a live run grow with it.
  chart.title.firstChild.textContent = caption;
  addYAxis(plot, 0, Math.max(1, ...sent));
  sent.forEach((count, bar) => {
    const left = plot.x(bar * interval);
    const width = plot.x((bar + 1) * interval) - left;
    draw(plot.inner, "rect", {
      x: left,
      y: plot.y(count),
      width: width > 4 ? width - 1 : width,
      height: plot.y(0) - plot.y(count),
      fill: RUN.palette[4],
    });
  });
  plot.tooltips.push(
    (time) =>
      `${counted(sent[Math.floor(time / interval)] ?? 0, "message")} sent in this interval`,
  );
}

function addSeries() {
  const { series } = HISTORY;
  const [viewsTitle, viewsNote] = RUN.captions.views;
  const [welfareTitle, welfareNote] =
    RUN.captions[hasLocalViews() ? "welfare_of_holdings" : "welfare"];
  const sampled = SUMMARY.sampled_nodes
    ? `; from a random sample of ${formatNumber(SUMMARY.sampled_nodes)} nodes`
    : "";
  const marks = [
    series.optimum.some((one) => one !== null) && "; dashed: the optimum",
    (RUN.isLive || series.is_valid.includes(false)) && "; shaded: invalid",
  ]
    .filter(Boolean)
    .join("");
  const rounds = RUN.has_standing_bids
    ? ". Nodes can agree after each round, while the bids go on"
    : "";
  if (!hasLocalViews()) {
    addChart(
      viewsTitle,
      `${viewsNote}; the line is the share of the leading one${sampled}${rounds}`,
      190,
      drawViews,
    );
  }
  addChart(
    welfareTitle,
    `${welfareNote}${marks}${welfareApart(series)}`,
    130,
    drawWelfare,
  );
  const messages = addChart(series.rate.caption, "", 120, (plot) =>
    drawMessages(plot, messages),
  );
  const count = Math.min(REQUESTS.length, MAX_BANDS);
  if (count === 0) {
    return;
  }
  const note =
    count < REQUESTS.length
      ? `the ${count} of ${REQUESTS.length} request nodes with the most reassignments`
      : `${hasLocalViews() ? "" : "in the leading view; "}the final holder is blue`;
  addChart(
    "Stability: holders of request nodes",
    note,
    count * ROW_HEIGHT + X_AXIS_HEIGHT + 10,
    (plot) =>
      addBands(
        plot,
        bandRows().map((request) => {
          const { at, name } = HOLDERS[request];
          const spans = at.map((from, index) => ({
            from,
            to: at[index + 1] ?? Infinity,
            name: name[index],
            color: finalHolders(REQUESTS[request].name).includes(name[index])
              ? HISTORY.colors.final
              : HISTORY.colors.other,
          }));
          return {
            name: REQUESTS[request].name,
            spans: spans.filter(({ name: held }) => held !== null),
          };
        }),
      ),
  );
}

/** A note if the last leading view is worth more or less than the outcome. */
function welfareApart({ welfare }) {
  const isApart = Math.abs(welfare.at(-1) - SUMMARY.welfare) > 1e-6;
  return isApart
    ? `; that of the outcome is ${formatAmount(SUMMARY.welfare)}`
    : "";
}

export function addCharts() {
  for (const { at_ms, what } of DISRUPTIONS) {
    VERTICALS.push({ at: at_ms * 1e3, isDashed: RECOVERIES.includes(what) });
  }
  if (HISTORY && (HISTORY.series.at.length > 0 || RUN.isLive)) {
    addSeries();
  } else {
    byId("charts").append(
      element(
        "p",
        "The run has no samples over time (--record metrics records them).",
        "muted",
      ),
    );
  }
  if (!BIDS || BIDS.total === 0 || REQUESTS.length === 0) {
    return;
  }
  AUCTION.request = AUCTIONS.reduce(
    (best, bids, request) =>
      bids.length > AUCTIONS[best].length ? request : best,
    0,
  );
  AUCTION.chart = addChart(
    `Bids on ${REQUESTS[AUCTION.request].name}`,
    "",
    200,
    drawAuction,
  );
  const options = REQUESTS.map(({ name }, request) => [request, name]);
  addChoice(
    "auction",
    "Bids on",
    options,
    AUCTION.request,
    (request) => select({ request: Number(request) }),
    byId("chart-tools"),
  );
}

export function showBidsOn(request) {
  if (!AUCTION.chart) {
    return;
  }
  AUCTION.request = request;
  byId("auction").value = request;
  const caption = `Bids on ${REQUESTS[request].name}`;
  AUCTION.chart.title.firstChild.textContent = caption;
  AUCTION.chart.picture.setAttribute("aria-label", caption);
  drawChart(AUCTION.chart);
}

/**
 * Bids are rings and withdrawals are crosses at the lower edge. Those of the
 * final holder are filled and connected.
 */
function drawAuction(plot) {
  const bids = AUCTIONS[AUCTION.request];
  const [holder = null] = finalHolders(REQUESTS[AUCTION.request].name);
  const last = namedIndex(holder);
  const own =
    last === null ? [] : bids.filter((index) => BIDS.who[index] === last);
  const inSight = (index) =>
    BIDS.at[index] >= AXIS.from && BIDS.at[index] <= AXIS.to;
  const seen = bids.filter(
    (index) =>
      BIDS.who[index] !== last && (bids.length <= MAX_MARKS || inSight(index)),
  );
  const others =
    seen.length <= MAX_MARKS
      ? seen
      : Array.from(
          { length: MAX_MARKS },
          (_, mark) => seen[Math.floor((mark * seen.length) / MAX_MARKS)],
        );
  if (AUCTION.chart) {
    AUCTION.chart.small.textContent = [
      ` · ${holder === null ? "no final holder" : `filled: ${holder}, the final holder`}`,
      "crosses at the lower edge are withdrawals",
      RECORDED &&
        `only the bids of ${formatNumber(RECORDED.length)} of ${counted(SUMMARY.nodes, "node")} were recorded`,
      bidSampleText(),
      bids.length === 0 && "no bids",
      others.length < seen.length &&
        `${formatNumber(others.length)} of ${formatNumber(seen.length)} others drawn, an even sample: zoom in for more`,
    ]
      .filter(Boolean)
      .join("; ");
  }
  const credits = bids
    .map((index) => BIDS.credits[index])
    .filter((one) => one !== null);
  const low = Math.min(0, ...credits);
  const foot = plot.bottom;
  plot.bottom -= 14;
  addYAxis(plot, low, Math.max(low, ...credits));
  const marks = [];
  const mark = (index, color, isFilled) => {
    const x = plot.x(BIDS.at[index]);
    const value = BIDS.credits[index];
    const y = value === null ? foot - 6 : plot.y(value);
    const shown = `${NAMED[BIDS.who[index]].name} ${value === null ? "withdraws" : `bids ${formatNumber(value)}`}`;
    if (value === null) {
      draw(plot.inner, "path", {
        d: `M${x - 3} ${y - 3}l6 6m0 -6l-6 6`,
        stroke: color,
        "stroke-width": 2,
      });
    } else {
      draw(plot.inner, "circle", {
        cx: x,
        cy: y,
        r: isFilled ? 4 : 3.2,
        fill: isFilled ? color : "none",
        stroke: color,
        "stroke-width": 1.3,
      });
    }
    marks.push([x, y, shown]);
  };
  others.forEach((index) => mark(index, COLORS.data, false));
  own.forEach((index, position) => {
    const next = own[position + 1];
    const value = BIDS.credits[index];
    const until = next === undefined ? AXIS.end : BIDS.at[next];
    for (const { from, to } of value === null
      ? []
      : standingSpans(holder, BIDS.at[index], until)) {
      draw(plot.inner, "line", {
        x1: plot.x(from),
        x2: plot.x(to),
        y1: plot.y(value),
        y2: plot.y(value),
        stroke: COLORS.stitch,
        "stroke-width": 2,
      });
    }
    mark(index, COLORS.stitch, true);
  });
  plot.tooltips.push((time, x, y) => {
    const near = marks
      .filter(([left, top]) => Math.hypot(left - x, top - y) < 12)
      .sort(
        (one, other) =>
          Math.hypot(one[0] - x, one[1] - y) -
          Math.hypot(other[0] - x, other[1] - y),
      );
    return [...new Set(near.map(([, , shown]) => shown))]
      .slice(0, 5)
      .join("\n");
  });
}
