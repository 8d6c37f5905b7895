// What the page of a request shows: its numbers, and the replay of the auction
// with its controls.

import { COLORS, byId, countUpTo, element, sumOf } from "huddle/basics.js";
import { useFont, writeText } from "huddle/canvas.js";
import { addCharts, showBidsOn } from "huddle/curves.js";
import {
  DISRUPTIONS,
  DIVERGENT,
  GAPS,
  GRAPH,
  HEADLINE_TEXT,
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
  holderName,
  isInGap,
  placeOf,
  sampleText,
} from "huddle/data.js";
import {
  atLeast,
  counted,
  formatDuration,
  formatNumber,
  formatPercent,
  formatSignificant,
} from "huddle/format.js";
import { addChoice, select, statusText } from "huddle/frame.js";
import {
  inspectNode,
  inspectNothing,
  inspectRequest,
} from "huddle/inspector.js";
import { showLegend } from "huddle/legend.js";
import {
  CHIPS,
  FRAME,
  MAX_DISRUPTIONS,
  PLACES,
  ZOOM,
  arrangeChips,
} from "huddle/places.js";
import {
  PAINT,
  PAINTABLE,
  hit,
  labelOf,
  paintBy,
  paintGraph,
} from "huddle/replay.js";
import { RUN, SELECTION, SUMMARY } from "huddle/run.js";
import {
  VERDICT_MEANINGS,
  showConditions,
  showStitching,
} from "huddle/summary.js";
import {
  CLOCK,
  momentText,
  paintArea,
  paintBandLegend,
  requestRepaint,
} from "huddle/time.js";

/** Maximum number of request nodes in texts for screen readers. */
const MAX_DESCRIBED = 12;

function zoomGraph(factor) {
  const zoom = Math.min(20, Math.max(1, ZOOM.zoom * factor));
  const ratio = zoom / ZOOM.zoom;
  [ZOOM.zoom, ZOOM.x, ZOOM.y] = [
    zoom,
    ...(zoom === 1 ? [0, 0] : [ZOOM.x * ratio, ZOOM.y * ratio]),
  ];
  requestRepaint();
}

/** Lets the graph be dragged once it is zoomed in. */
function bindGraph() {
  const canvas = byId("map");
  let pressed = null;
  let isDragged = false;
  byId("zoom").hidden = false;
  canvas.addEventListener("pointerdown", (event) => {
    pressed = {
      x: event.clientX - ZOOM.x,
      y: event.clientY - ZOOM.y,
      from: [event.clientX, event.clientY],
    };
    isDragged = false;
    canvas.setPointerCapture(event.pointerId);
  });
  canvas.addEventListener("pointermove", (event) => {
    const target = hit(event.offsetX, event.offsetY)?.node ?? null;
    if (target !== ZOOM.hover) {
      ZOOM.hover = target;
      requestRepaint();
    }
    isDragged ||=
      pressed !== null &&
      Math.hypot(
        event.clientX - pressed.from[0],
        event.clientY - pressed.from[1],
      ) > 4;
    if (!pressed || !isDragged || ZOOM.zoom === 1) {
      return;
    }
    ZOOM.x = event.clientX - pressed.x;
    ZOOM.y = event.clientY - pressed.y;
    requestRepaint();
  });
  for (const end of ["pointerup", "pointercancel"]) {
    canvas.addEventListener(end, () => (pressed = null));
  }
  canvas.addEventListener(
    "click",
    (event) => isDragged && event.stopImmediatePropagation(),
  );
  canvas.addEventListener("pointerleave", () => {
    ZOOM.hover = null;
    requestRepaint();
  });
  canvas.addEventListener(
    "wheel",
    (event) => {
      if (!event.ctrlKey && !event.metaKey) {
        return;
      }
      event.preventDefault();
      zoomGraph(event.deltaY < 0 ? 1.2 : 1 / 1.2);
    },
    { passive: false },
  );
  byId("graph-in").addEventListener("click", () => zoomGraph(1.5));
  byId("graph-out").addEventListener("click", () => zoomGraph(1 / 1.5));
  byId("graph-all").addEventListener("click", () => zoomGraph(0));
}

const heldText = (request, time) =>
  isInGap(time)
    ? "holder not known"
    : `held by ${holderName(request, time) ?? "nobody"}`;

function nodeTooltip(place) {
  const { name, kind, nodes } = PLACES[place];
  const value = PAINT.values[place];
  const painted =
    value === null || value === undefined ? "" : `\n${PAINT.name} ${value}`;
  if (GRAPH.grouped) {
    return `${counted(nodes, "node")} around ${name}${painted}`;
  }
  const type =
    kind < GRAPH.kinds.length
      ? GRAPH.kinds[kind].name
      : "one of the rarer types";
  return `${name}${type ? `\ntype ${type}` : ""}${painted}`;
}

/** What is not on the page, and why. */
function notes() {
  const notes = [];
  if (DIVERGENT.length > 0) {
    const names = DIVERGENT.slice(0, MAX_DESCRIBED).map(
      (request) => REQUESTS[request].name,
    );
    const more = DIVERGENT.length - names.length;
    notes.push(
      `The replay shows the holders in the view of most live nodes. The reported stitching is ${HEADLINE_TEXT}. Its final holders of ${names.join(", ")}${more > 0 ? ` and ${formatNumber(more)} more` : ""} are different, and drawn as dashed lines`,
    );
  }
  if (GRAPH.grouped) {
    notes.push(
      `The container has ${formatNumber(SUMMARY.nodes)} nodes, too many to show each of them. Each mark is a group of neighbouring nodes, with their number and the shape of the central node. There are ${formatNumber(PLACES.length)} groups.`,
    );
  }
  if (!GRAPH.grouped) {
    notes.push(GRAPH.cuts_note);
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
    const shown = MESSAGES ? MESSAGES.at.length + MESSAGES.within : 0;
    if (MESSAGES && MESSAGES.total === 0) {
      notes.push(
        RECORDED ? "They sent and received no messages" : "No message was sent",
      );
    } else if (MESSAGES && shown === 1 && MESSAGES.total === 1) {
      notes.push(
        `The only ${RECORDED ? "recorded message" : "message"} ${MESSAGES.within ? "is within a group and not visible" : "is shown"}`,
      );
    } else if (MESSAGES) {
      notes.push(
        `${sampleText(shown, MESSAGES.total, "message") || `All ${counted(MESSAGES.total, RECORDED ? "recorded message" : "message")} are shown`}${MESSAGES.within ? `; ${formatNumber(MESSAGES.within)} of these are within a group and not visible` : ""}`,
      );
    }
    notes.push(bidSampleText());
  }
  const hidden = HOLDERS.reduce((sum, held) => sum + held.between, 0);
  if (hidden > 0) {
    notes.push(
      `${counted(hidden, "reassignment")} between samples cannot be shown`,
    );
  }
  if (!RUN.time_series) {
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

RUN.isStill = !((RUN.time_series || TRAFFIC) && RUN.end > 0) && !RUN.isLive;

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
  verdict: () => [
    statusText(
      SUMMARY.verdict === "converged" && !SUMMARY.partial,
      `${SUMMARY.verdict}${SUMMARY.partial ? ", interrupted" : ""}`,
      "verdict",
    ),
    statusText(
      SUMMARY.complete,
      `${Object.keys(SUMMARY.stitching).length} of ${counted(SUMMARY.request_nodes, "request node")} stitched`,
      "complete",
    ),
    statusText(SUMMARY.valid, SUMMARY.valid ? "valid" : "not valid", "valid"),
    element(
      "span",
      `welfare ${Math.abs(SUMMARY.welfare) < 1 ? formatSignificant(SUMMARY.welfare) : formatNumber(SUMMARY.welfare, 2)}`,
    ),
  ],
  numbers(time) {
    const { time_series: series } = RUN;
    const isOver = time >= RUN.end && !RUN.isLive;
    const sample = series ? countUpTo(series.at, time) - 1 : -1;
    const agreement =
      isOver || sample < 0
        ? isOver
          ? SUMMARY.agreement
          : 0
        : series.agreement[sample];
    const held = isOver
      ? Object.keys(SUMMARY.stitching).length
      : REQUESTS.filter((_, request) => holderName(request, time) !== null)
          .length;
    const isComplete =
      MESSAGES && !RECORDED && MESSAGES.at.length === MESSAGES.total;
    const sent = isOver
      ? SUMMARY.messages
      : isComplete
        ? countUpTo(MESSAGES.at, time)
        : sample < 0
          ? 0
          : series.messages[sample];
    const changes = sumOf(HOLDERS.map((held) => countUpTo(held.at, time)));
    const areMissing =
      GAPS.length > 0 || HOLDERS.some((held) => held.between > 0);
    return [
      [
        isInGap(time)
          ? "–"
          : `${formatNumber(held)} of ${formatNumber(isOver ? SUMMARY.request_nodes : REQUESTS.length)}`,
        "request nodes have a holder",
      ],
      [
        formatPercent(agreement),
        isOver && SUMMARY.converged_at_ms !== null
          ? `of the nodes agree, since ${formatDuration(SUMMARY.converged_at_ms * 1e3)}`
          : "of the nodes agree",
      ],
      [
        atLeast(!isOver && !RUN.isLive && !isComplete) + formatNumber(sent),
        `${sent === 1 ? "message" : "messages"} sent${series && !isInGap(time) ? `, and ${areMissing ? "at least " : ""}${counted(changes, "change")} of a holder` : ""}`,
      ],
    ];
  },
  paint: GRAPH ? paintGraph : null,
  band(frame) {
    const { context, x, top, bottom } = frame;
    const { time_series: series } = RUN;
    if (series?.at.length > 0) {
      paintArea(
        frame,
        series.at,
        (sample) => series.agreement[sample],
        () => 0,
        1,
        RUN.palette[4],
      );
    }
    context.fillStyle = COLORS.stitch;
    for (const time of REASSIGNMENTS) {
      context.fillRect(x(time) - 0.8, bottom - 16, 1.6, 16);
    }
    let last = -20;
    useFont(context, 700, 14, "center", "top");
    for (const [moment, sign] of [
      [SUMMARY.converged_at_ms, "✓"],
      [SUMMARY.quiescent_at_ms, "■"],
    ]) {
      if (moment === null || moment === undefined) {
        continue;
      }
      const at = Math.min(
        Math.max(x(moment * 1e3), last + 14, 7),
        frame.width - 7,
      );
      writeText(context, sign, at, top + 18, COLORS.ink);
      last = at;
    }
    paintBandLegend(frame, [
      ["agreement", RUN.palette[4]],
      ["changes of a holder", COLORS.stitch],
    ]);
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
    return `The request nodes above, the container graph below, at ${momentText(time)}: ${held.join(", ") || "nothing is requested"}`;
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
  legend: () => GRAPH && showLegend(),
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
    showStitching();
    showConditions();
    addCharts();
    if (!GRAPH) {
      byId("stage").hidden = true;
      byId("replay-notes").textContent =
        "The container is too large, so its graph is not recorded: there is no map.";
      return;
    }
    // Coordinates say what the picture already shows.
    const telling = PAINTABLE.filter(
      (name) => !/^(x|y|lon|lat|longitude|latitude)$/i.test(name),
    );
    paintBy(
      PAINTABLE.find((name) => name.endsWith("rank")) ??
        telling[0] ??
        PAINTABLE[0] ??
        null,
    );
    if (PAINTABLE.length > 0) {
      addChoice(
        "paint",
        "Colour nodes by",
        PAINTABLE.map((name) => [name, name]),
        PAINT.name,
        (name) => {
          paintBy(name);
          showLegend();
        },
      );
    }
    bindGraph();
    arrangeChips(byId("map").clientWidth);
    notes();
  },
};
