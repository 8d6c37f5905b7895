// What the page of a request shows: its numbers, and the replay of the auction
// with its controls.

import { COLORS, byId, countUpTo, element, sumOf } from "huddle/basics.js";
import { fillBox, paintLines, useFont, writeText } from "huddle/canvas.js";
import { addCharts, showBidsOn } from "huddle/curves.js";
import {
  DISRUPTIONS,
  GRAPH,
  HISTORY,
  HOLDERS,
  MESSAGES,
  MOMENTS,
  NAMED,
  OUTAGES,
  REASSIGNMENTS,
  RECORDED,
  REQUESTS,
  TRAFFIC,
  bidSampleText,
  placeOf,
  reassignmentsUpTo,
  sampleText,
} from "huddle/data.js";
import {
  atLeast,
  counted,
  formatAmount,
  formatAttribute,
  formatDuration,
  formatNumber,
  formatPercent,
} from "huddle/format.js";
import { MAP, mapNote } from "huddle/ground.js";
import { addChoice, headlineText, select } from "huddle/frame.js";
import {
  inspectNode,
  inspectNothing,
  inspectRequest,
} from "huddle/inspector.js";
import { showLegend } from "huddle/legend.js";
import {
  differsFromLeadingView,
  hasLocalViews,
  holdersText,
  isLeadingViewAt,
  isOutcomeAt,
} from "huddle/outcome.js";
import {
  CHIPS,
  FRAME,
  HOVER,
  MAX_DISRUPTIONS,
  PLACES,
  arrangeChips,
} from "huddle/places.js";
import { problemAt, unrequestedAt } from "huddle/problem.js";
import {
  PAINT,
  PAINTABLE,
  hit,
  labelOf,
  paintBy,
  paintGraph,
} from "huddle/replay.js";
import { RUN, SELECTION, SUMMARY } from "huddle/run.js";
import { addScheduleChart } from "huddle/schedule.js";
import {
  VERDICT_MEANINGS,
  showConditions,
  showStitching,
} from "huddle/summary.js";
import {
  BAND_LEGEND_HEIGHT,
  CLOCK,
  knownUntil,
  momentText,
  paintArea,
  paintBandLegend,
  requestRepaint,
} from "huddle/time.js";
import { shareBelow, viewAt, viewClasses } from "huddle/views.js";
import { bindZoom } from "huddle/zoom.js";

/** Maximum number of request nodes in texts for screen readers. */
const MAX_DESCRIBED = 12;

/** Names the node under the pointer. */
function bindHover() {
  const hover = (place) => {
    if (place !== HOVER.place) {
      HOVER.place = place;
      requestRepaint();
    }
  };
  byId("map").addEventListener("pointermove", (event) =>
    hover(hit(event.offsetX, event.offsetY)?.node ?? null),
  );
  byId("map").addEventListener("pointerleave", () => hover(null));
}

/** The problem whose attributes colour the nodes. */
let paintedProblem = null;

function paintMap(canvas, time, span) {
  if (paintedProblem !== problemAt(time)) {
    paintedProblem = problemAt(time);
    paintBy(PAINT.name, time);
    showLegend();
  }
  paintGraph(canvas, time, span);
}

const heldText = (request, time) =>
  unrequestedAt(time).includes(request)
    ? "not requested at this time"
    : `held by ${holdersText(request, time)}`;

function nodeTooltip(place) {
  const { name, kind, nodes } = PLACES[place];
  const value = PAINT.values[place];
  const view = HISTORY && viewAt(place, CLOCK.time);
  const painted =
    PAINT.name !== null && value !== null
      ? `\n${PAINT.name} ${formatAttribute(value)}`
      : view
        ? `\n${view.label}`
        : "";
  if (GRAPH.grouped) {
    return `${counted(nodes, "node")} around ${name}${painted}`;
  }
  const type =
    kind < GRAPH.kinds.length
      ? GRAPH.kinds[kind].name
      : "one of the rarer types";
  return `${name}${type ? `\ntype ${type}` : ""}${painted}`;
}

/** Lets the reader colour nodes by their views, the default, or an attribute. */
function addColorChoice() {
  // Coordinates say what the picture already shows.
  const telling = PAINTABLE.filter(
    (name) => !/^(x|y|lon|lat|longitude|latitude)$/i.test(name),
  );
  const attribute =
    PAINTABLE.find((name) => name.endsWith("rank")) ??
    telling[0] ??
    PAINTABLE[0];
  paintBy(HISTORY ? null : (attribute ?? null), CLOCK.time);
  const options = PAINTABLE.map((name, index) => [index, name]);
  if (HISTORY) {
    options.unshift([-1, "what they believe"]);
  }
  if (options.length > 1) {
    addChoice(
      "paint",
      "Colour nodes by",
      options,
      PAINTABLE.indexOf(PAINT.name),
      (index) => {
        paintBy(PAINTABLE[index] ?? null, CLOCK.time);
        showLegend();
      },
    );
  }
}

/** How many messages the map shows. It has more than the protocol's own. */
function messagesNote() {
  const { total, within } = MESSAGES;
  if (total === 0) {
    return RECORDED
      ? "They sent and received no messages"
      : "No message was sent";
  }
  const others = SUMMARY.acknowledgements;
  const what = `${RECORDED ? "recorded " : ""}${others > 0 ? "transmission" : "message"}`;
  const all =
    total === 1
      ? `The only ${what} is shown`
      : `All ${counted(total, what)} are shown`;
  const parts =
    others === 0
      ? ""
      : `; the run had ${counted(SUMMARY.messages, "message")}, and ${formatNumber(others)} more for acknowledgements and retransmissions`;
  const hidden =
    within === 0
      ? ""
      : `; ${formatNumber(within)} within a group and not visible`;
  const shown = sampleText(MESSAGES.at.length + within, total, what) || all;
  return shown + hidden + parts;
}

/** What is not on the page, and why. */
function notes() {
  const notes = [];
  if (
    HISTORY &&
    !RUN.isLive &&
    [...REQUESTS.keys()].some(differsFromLeadingView)
  ) {
    notes.push(
      "The replay and the charts show the leading view. The outcome is different, and the map shows it at the end of the run",
    );
  }
  if (GRAPH.grouped) {
    notes.push(
      `The container has ${formatNumber(SUMMARY.nodes)} nodes, too many to show each of them. Each mark is a group of neighbouring nodes, with their number, the shape of the central node, and the colour of the view of one of them. There are ${formatNumber(PLACES.length)} groups.`,
    );
  }
  if (!GRAPH.grouped) {
    notes.push(mapNote(), GRAPH.cuts_note);
  }
  if (DISRUPTIONS.length >= MAX_DISRUPTIONS) {
    notes.push(
      `Only the first ${formatNumber(MAX_DISRUPTIONS)} faults and recoveries are marked`,
    );
  }
  if (GRAPH.edges.length < GRAPH.edges_total) {
    notes.push(
      `${formatNumber(GRAPH.edges.length)} of ${formatNumber(GRAPH.edges_total)} lines between them are drawn.`,
    );
  }
  if (!TRAFFIC) {
    notes.push(
      RUN.isLive
        ? ""
        : "Bids and messages were not recorded (--record events records them).",
    );
  } else {
    if (RECORDED) {
      notes.push(
        `Events of ${formatNumber(RECORDED.length)} of ${counted(SUMMARY.nodes, "container node")} were recorded: their bids, state changes and messages`,
      );
    }
    notes.push(MESSAGES && messagesNote(), bidSampleText());
  }
  const hidden = HOLDERS.reduce((sum, held) => sum + held.between, 0);
  if (hidden > 0) {
    notes.push(
      `${counted(hidden, "reassignment")} between samples cannot be shown`,
    );
  }
  if (!HISTORY) {
    notes.push(
      "There are no samples over time (--record metrics records them), so only the end is shown.",
    );
  }
  if (REQUESTS.length > CHIPS.length && CHIPS.length > 0) {
    notes.push(
      `${CHIPS.length} of ${counted(REQUESTS.length, "request node")} are drawn: those with the most reassignments`,
    );
  }
  byId("replay-notes").textContent = notes
    .filter(Boolean)
    .map((text) => (text.endsWith(".") ? text : `${text}.`))
    .join(" ");
}

RUN.isStill = !((HISTORY || TRAFFIC) && RUN.end > 0) && !RUN.isLive;

/**
 * The moment of least agreement in the last period of an oscillation. Its end
 * may be one at which all nodes happen to agree, which would look like success.
 */
function worstMoment() {
  const { at, agreement } = HISTORY.series;
  let worst = at.length - 1;
  for (let sample = worst; at[sample] >= RUN.headline.period.from; sample--) {
    worst = agreement[sample] < agreement[worst] ? sample : worst;
  }
  return at[worst];
}

if (RUN.headline.period && HISTORY && !hasLocalViews()) {
  RUN.shown = worstMoment();
}

/** The state of the run at a time; at its end, that of the summary. */
function stateAt(time) {
  if (isOutcomeAt(time)) {
    return {
      isOver: true,
      agreement: SUMMARY.agreement,
      welfare: SUMMARY.welfare,
      isValid: SUMMARY.valid,
      stitched: Object.keys(SUMMARY.stitching).length,
      reassignments: SUMMARY.reassignments,
      sent: formatNumber(SUMMARY.messages),
    };
  }
  const series = HISTORY?.series;
  const sample = series ? countUpTo(series.at, time) - 1 : -1;
  const sampled = (column) => (sample < 0 ? 0 : series[column][sample]);
  let sent = atLeast(true) + formatNumber(sampled("messages"));
  // The map also shows acknowledgements and retransmissions, which do not count.
  if (
    MESSAGES &&
    !RECORDED &&
    MESSAGES.at.length === MESSAGES.total &&
    SUMMARY?.transport !== "reliable"
  ) {
    sent = formatNumber(countUpTo(MESSAGES.at, time));
  } else if (RUN.isLive && time >= RUN.end) {
    sent = formatNumber(RUN.sent ?? 0);
  }
  return {
    isOver: false,
    agreement: sampled("agreement"),
    welfare: sampled("welfare"),
    isValid: sample < 0 || series.is_valid[sample],
    stitched: sampled("stitched"),
    reassignments: sumOf(
      REQUESTS.map((_, request) => reassignmentsUpTo(request, time)),
    ),
    sent,
  };
}

/** Whether the nodes that agree are those that have nothing stitched. */
function isAgreementOnNothing(agreement, time) {
  const { at = [], classes = [] } = HISTORY?.views ?? {};
  const frame = countUpTo(at, time) - 1;
  const counts = classes.map(({ nodes }) => nodes[frame]);
  const live = sumOf(counts);
  const empty = counts.pop();
  return (
    empty > Math.max(0, ...counts) && Math.abs(empty / live - agreement) < 1e-9
  );
}

function agreementLabel({ isOver, agreement }, time) {
  if (REQUESTS.length > 0 && isAgreementOnNothing(agreement, time)) {
    return "of the nodes agree, on stitching nothing";
  }
  const agree =
    SUMMARY.components > 1
      ? "of the nodes agree within their component"
      : "of the nodes agree";
  if (isOver && SUMMARY.converged_at_ms !== null) {
    return `${agree}, since ${formatDuration(SUMMARY.converged_at_ms * 1e3)}`;
  }
  const isUnsettled = ["oscillating", "exhausted"].includes(SUMMARY.verdict);
  return isUnsettled ? `${agree} at this moment` : agree;
}

/** Paints the shares of the views into the band, and the agreement over them. */
function paintViews(frame) {
  const { context, x, top, bottom, width } = frame;
  const y = (share) => bottom - share * (bottom - top - BAND_LEGEND_HEIGHT);
  const { series, views } = HISTORY;
  const last = views.at.length - 1;
  // Each area reaches down to the axis, and lower ones are painted over it.
  for (const { index, color, isEmpty } of viewClasses().reverse()) {
    if (isEmpty) {
      continue;
    }
    paintArea(
      frame,
      views.at,
      (one) => shareBelow(index + 1, one),
      () => 0,
      1,
      color,
    );
    // A run that converges with its last message has the final view for no
    // time at all, so the last state runs on into the margin.
    if (x(knownUntil()) > width - 10) {
      const upper = y(shareBelow(index + 1, last));
      fillBox(context, [x(knownUntil()), upper, 10, bottom - upper], color);
    }
  }
  const corners = series.at.flatMap((time, sample) =>
    [time, series.at[sample + 1] ?? knownUntil()].map((end) => [
      x(end),
      y(series.agreement[sample]),
    ]),
  );
  paintLines(
    context,
    [corners],
    COLORS.ink,
    series.at.length > 400 ? 0.7 : 1.5,
  );
}

/** The pixels that the legend of the band and the label of a period need. */
const MIN_PERIOD_LEFT = 380;

/** Marks the last period of an oscillation in the band. */
function paintPeriod({ context, x, top, bottom }) {
  const { from, until } = RUN.headline.period;
  const y = top + BAND_LEGEND_HEIGHT - 3;
  const bracket = [
    [x(from), bottom],
    [x(from), y],
    [x(until), y],
    [x(until), bottom],
  ];
  paintLines(context, [bracket], COLORS.bad, 2);
  useFont(context, 600, 12, "right", "top");
  writeText(
    context,
    `one period: ${formatDuration(until - from)}`,
    x(from) - 6,
    // Further left, the top has the legend.
    x(from) < MIN_PERIOD_LEFT ? top + BAND_LEGEND_HEIGHT : top,
    COLORS.bad,
    COLORS.paper,
  );
}

/** Says that the outcome is invalid or not checked, unless the headline does. */
function validityText() {
  if (SUMMARY.valid === null) {
    return [element("span", "the outcome is not checked")];
  }
  return SUMMARY.valid || RUN.headline.says_invalid
    ? []
    : [element("span", "✗ the outcome is invalid", "bad")];
}

export const REQUEST_VIEWER = {
  outages: OUTAGES,
  subtitle: [
    RUN.strategy,
    `seed ${RUN.seed}`,
    `${SUMMARY.runtime} runtime`,
    `${counted(SUMMARY.nodes, "container node")}, ${counted(SUMMARY.edges, "edge")}`,
    SUMMARY.shortcuts > 0 && counted(SUMMARY.shortcuts, "shortcut"),
    SUMMARY.components > 1 && `${formatNumber(SUMMARY.components)} components`,
    counted(SUMMARY.request_nodes, "request node"),
  ],
  verdict: () => [headlineText(RUN.headline), ...validityText()],
  numbers(time) {
    const state = stateAt(time);
    const requested = state.isOver
      ? SUMMARY.request_nodes
      : REQUESTS.length - unrequestedAt(time).length;
    const whose = isLeadingViewAt(time) ? " of the leading view" : "";
    const stitched = `${formatNumber(state.stitched)} of ${formatNumber(requested)}`;
    const flaw =
      state.isValid === null
        ? " (not checked)"
        : state.isValid
          ? ""
          : " (invalid)";
    return [
      hasLocalViews()
        ? [
            stitched,
            "request nodes are held; each node knows only its own part",
          ]
        : [formatPercent(state.agreement), agreementLabel(state, time)],
      [
        formatAmount(state.welfare) + flaw,
        `welfare${whose}; ${stitched} stitched`,
      ],
      [
        state.sent,
        `${state.sent === "1" ? "message" : "messages"} sent, and ${counted(state.reassignments, "reassignment")}`,
      ],
    ];
  },
  paint: GRAPH && MAP.has_coordinates ? paintMap : null,
  band(frame) {
    const { context, x, top, bottom } = frame;
    if (HISTORY && hasLocalViews()) {
      const { at, stitched } = HISTORY.series;
      const held = (sample) => stitched[sample];
      paintArea(
        frame,
        at,
        held,
        () => 0,
        REQUESTS.length,
        HISTORY.colors.final,
      );
    } else if (HISTORY?.series.at.length > 0) {
      paintViews(frame);
    }
    context.fillStyle = COLORS.stitch;
    for (const time of REASSIGNMENTS) {
      context.fillRect(x(time) - 0.8, bottom - 10, 1.6, 10);
    }
    if (SUMMARY.converged_at_ms !== null) {
      useFont(context, 700, 14, "center", "top");
      writeText(
        context,
        "✓",
        x(SUMMARY.converged_at_ms * 1e3),
        top,
        COLORS.good,
      );
    }
    paintBandLegend(frame, [
      HISTORY && hasLocalViews()
        ? ["request nodes that are held", HISTORY.colors.final]
        : ["agreement", COLORS.ink],
      ["reassignment", COLORS.stitch],
    ]);
    if (RUN.headline.period) {
      paintPeriod(frame);
    }
  },
  hit: (x, y) => (FRAME ? hit(x, y) : null),
  tooltip: ({ node, request }) =>
    node !== undefined
      ? nodeTooltip(node)
      : `request node ${REQUESTS[request].name}\n${heldText(request, CLOCK.time)}`,
  inspect: (time) =>
    SELECTION.request !== null
      ? inspectRequest(SELECTION.request, time)
      : SELECTION.node !== null
        ? inspectNode(SELECTION.node, time)
        : inspectNothing(time),
  onSelect: () => SELECTION.request !== null && showBidsOn(SELECTION.request),
  describe(time) {
    const held = REQUESTS.slice(0, MAX_DESCRIBED).map(
      ({ name }, request) => `${name} ${heldText(request, time)}`,
    );
    if (REQUESTS.length > held.length) {
      held.push(`and ${formatNumber(REQUESTS.length - held.length)} more`);
    }
    const picture = GRAPH?.tasks
      ? "A map of robots, tasks and routes"
      : "The request nodes above, the container graph below";
    return `${picture}, at ${momentText(time)}: ${held.join(", ") || "nothing is requested"}`;
  },
  choices: () => [
    {
      label: "Request nodes",
      letter: "r",
      names: REQUESTS.map(({ name }) => name),
    },
    {
      label: GRAPH?.grouped ? "Groups" : "Container nodes",
      letter: "n",
      names: PLACES.map((place, position) =>
        GRAPH.grouped ? labelOf(position) : place.name,
      ),
    },
  ],
  change: "Reassignment",
  changes: () => REASSIGNMENTS,
  moments: () => MOMENTS,
  legend: () => GRAPH && MAP.has_coordinates && showLegend(),
  /** Selects what a link names. Returns a message or an empty text. */
  link(kind, name) {
    if (kind === "request") {
      const request = REQUESTS.findIndex((one) => one.name === name);
      select(request < 0 ? null : { request });
      return request < 0
        ? `This run has no request node “${name}”, which the link names.`
        : "";
    }
    const known = NAMED.findIndex((one) => one.name === name);
    const node =
      known >= 0
        ? placeOf(known)
        : PLACES.findIndex((place) => place.name === name);
    select(node < 0 ? null : { node });
    if (!GRAPH) {
      return node < 0
        ? `The link names the container node “${name}”, but the graph of this run was not recorded.`
        : "";
    }
    if (!GRAPH.grouped) {
      return node < 0
        ? `This run has no container node “${name}”, which the link names.`
        : "";
    }
    if (node < 0) {
      return `The link names the container node “${name}”, which is not on this page. As the container is shown in groups, the page only knows their central nodes, holders and bidders.`;
    }
    return PLACES[node].nodes === 1
      ? ""
      : `${name} is in the group around ${PLACES[node].name}.`;
  },
  begin() {
    byId("verdict-means").textContent = RUN.isLive
      ? ""
      : SUMMARY.partial
        ? "The run was interrupted. The page shows its state at that time."
        : VERDICT_MEANINGS[SUMMARY.verdict] || "";
    for (const limit of RUN.limits) {
      byId("limits").append(element("li", limit));
    }
    byId("outcome").hidden = Boolean(RUN.isLive);
    byId("outcome").textContent = RUN.headline.stitching;
    showStitching();
    showConditions();
    addCharts();
    addScheduleChart();
    if (!GRAPH) {
      byId("stage").hidden = true;
      byId("replay-notes").textContent =
        "The container is too large, so its graph is not recorded: there is no map.";
      return;
    }
    if (!MAP.has_coordinates) {
      byId("map").hidden = true;
      byId("replay-notes").textContent = mapNote();
      return;
    }
    addColorChoice();
    bindZoom();
    bindHover();
    arrangeChips(byId("map").clientWidth);
    notes();
  },
};
