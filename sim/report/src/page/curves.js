// The charts of a request: curves, the holders of request nodes, and the bids
// on one request node.

import { COLORS, byId, element } from "huddle/basics.js";
import {
  AXIS,
  ROW_HEIGHT,
  VERTICALS,
  X_AXIS_HEIGHT,
  addBands,
  addChart,
  addLine,
  addYAxis,
  draw,
  drawChart,
} from "huddle/charts.js";
import {
  BIDS,
  DISRUPTIONS,
  DIVERGENT,
  HEADLINE_TEXT,
  HOLDERS,
  NAMED,
  RECORDED,
  RECOVERIES,
  REQUESTS,
  bidSampleText,
  headlineHolder,
  headlineName,
  standingSpans,
} from "huddle/data.js";
import { counted, formatNumber, formatPercent } from "huddle/format.js";
import { addChoice } from "huddle/frame.js";
import { AUCTIONS, auctionOf } from "huddle/inspector.js";
import { RUN, SUMMARY } from "huddle/run.js";

const MAX_BANDS = 14;

/** Maximum number of bids in a window; of more, an even sample is drawn. */
const MAX_MARKS = 2000;

/** The request node whose bids are shown, and its chart. */
const AUCTION = { request: 0, chart: null };

/** Colours of holders, by name. */
const HOLDER_COLORS = new Map();

function holderColor(name) {
  if (!HOLDER_COLORS.has(name)) {
    HOLDER_COLORS.set(
      name,
      RUN.palette[HOLDER_COLORS.size % RUN.palette.length],
    );
  }
  return HOLDER_COLORS.get(name);
}

/** The request nodes with the most reassignments, in their order. */
const bandRows = () =>
  REQUESTS.map((_, request) => request)
    .sort((a, b) => HOLDERS[b].at.length - HOLDERS[a].at.length || a - b)
    .slice(0, MAX_BANDS)
    .sort((a, b) => a - b);

function addSeries() {
  const { time_series: series } = RUN;
  const caption = (key) => {
    const [title, note] = RUN.captions[key];
    return { title, note };
  };
  const sampled = SUMMARY.sampled_nodes
    ? `; from ${formatNumber(SUMMARY.sampled_nodes)} nodes chosen at random`
    : "";
  const line = () => ({ color: COLORS.blue });
  addChart(
    caption("agreement").title,
    `${caption("agreement").note}${sampled}`,
    140,
    (plot) => {
      addYAxis(plot, 0, 1, formatPercent);
      addLine(
        plot,
        series.at,
        series.agreement,
        line(),
        (share) => `agreement ${formatPercent(share)}`,
      );
    },
  );
  addChart(
    caption("welfare").title,
    `${caption("welfare").note}${sampled}${welfareApart(series)}`,
    130,
    (plot) => {
      addYAxis(
        plot,
        Math.min(0, ...series.welfare),
        Math.max(0, ...series.welfare),
      );
      addLine(
        plot,
        series.at,
        series.welfare,
        line(),
        (welfare, sample) =>
          `welfare ${formatNumber(welfare)}, ${counted(series.stitched[sample], "request node")} stitched`,
      );
    },
  );
  addChart(
    caption("in_flight").title,
    caption("in_flight").note,
    120,
    (plot) => {
      addYAxis(plot, 0, Math.max(1, ...series.in_flight));
      addLine(
        plot,
        series.at,
        series.in_flight,
        line(),
        (flying, sample) =>
          series.watches_all_in_flight
            ? `at most ${counted(flying, "message")} in flight, ${formatNumber(series.messages[sample - 1] ?? 0)} sent before the previous sample`
            : `${counted(flying, "message")} in flight at the next sample, ${formatNumber(series.messages[sample])} sent before it`,
        { looksBack: true, isStems: !series.watches_all_in_flight },
      );
    },
  );
  const count = Math.min(REQUESTS.length, MAX_BANDS);
  if (count === 0) {
    return;
  }
  const note =
    count < REQUESTS.length
      ? `the ${count} of ${REQUESTS.length} request nodes with the most reassignments`
      : "each bar is a holder, by the view of most nodes";
  addChart(
    "Stability: holders of request nodes",
    `${note}${DIVERGENT.length > 0 ? `; the reported stitching is ${HEADLINE_TEXT}` : ""}`,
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
            color: name[index] && holderColor(name[index]),
          }));
          return {
            name: REQUESTS[request].name,
            spans: spans.filter(({ name: held }) => held !== null),
          };
        }),
      ),
  );
}

/** A note if the final welfare differs from that of the reported stitching. */
function welfareApart({ welfare }) {
  const isApart =
    SUMMARY.components > 1 && Math.abs(welfare.at(-1) - SUMMARY.welfare) > 1e-6;
  return isApart
    ? `; that of the reported stitching, the best component's, is ${formatNumber(SUMMARY.welfare)}`
    : "";
}

export function addCharts() {
  for (const { at_ms, what } of DISRUPTIONS) {
    VERTICALS.push({ at: at_ms * 1e3, isDashed: RECOVERIES.includes(what) });
  }
  if (RUN.time_series && (RUN.time_series.at.length > 0 || RUN.isLive)) {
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
  if (!BIDS || REQUESTS.length === 0) {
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
    (request) => showBidsOn(Number(request)),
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
 * final holder, by the reported stitching, are filled and connected.
 */
function drawAuction(plot) {
  const bids = auctionOf(AUCTION.request);
  const last = headlineHolder(AUCTION.request);
  const holder = headlineName(AUCTION.request);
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
      ` · ${holder === null ? "no final holder" : `filled: ${holder}, the ${DIVERGENT.includes(AUCTION.request) ? "holder in the reported stitching" : "final holder"}`}`,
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
