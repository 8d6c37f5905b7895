// Details of the selected node at one moment: the events of a container node,
// or the auction of a request node.

import { countUpTo, element } from "huddle/basics.js";
import { inspectBidsOf, inspectBidsOn } from "huddle/bids.js";
import {
  GRAPH,
  HISTORY,
  HOLDERS,
  MESSAGES,
  RECORDED,
  REQUESTS,
  STATES,
  STATUSES,
  holderName,
  reassignmentsUpTo,
} from "huddle/data.js";
import { foldedTable } from "huddle/folded.js";
import {
  counted,
  formatAmount,
  formatAttribute,
  formatDuration,
  formatNumber,
} from "huddle/format.js";
import { definitionList, linkedCell, select } from "huddle/frame.js";
import {
  differsFromLeadingView,
  holderPlacesAt,
  holdersAt,
  holdersText,
  isLeadingViewAt,
  isOutcomeAt,
  whyUnstitched,
} from "huddle/outcome.js";
import {
  edgeName,
  loadText,
  loadsOf,
  pathText,
  pathsAt,
} from "huddle/paths.js";
import { PLACES, UPS, isUnrecorded, statusAt } from "huddle/places.js";
import {
  ATTRIBUTES_MOMENT,
  attributesAt,
  unrequestedAt,
} from "huddle/problem.js";
import { labelOf } from "huddle/replay.js";
import { SUMMARY } from "huddle/run.js";
import { inspectRoute, shiftText, visitsOf } from "huddle/schedule.js";
import { momentText } from "huddle/time.js";
import { holderRows, viewAt } from "huddle/views.js";

/** The request nodes that the overview begins with. */
const FIRST_REQUESTS = 40;

/** Positions of the events at each place, collected on first use. */
const FOUND = {
  sentBy: new Map(),
  receivedBy: new Map(),
  statesOf: new Map(),
};

function found(kind, key, total, fits) {
  if (!FOUND[kind].has(key)) {
    const positions = [];
    for (let index = 0; index < total; index++) {
      if (fits(index)) {
        positions.push(index);
      }
    }
    FOUND[kind].set(key, positions);
  }
  return FOUND[kind].get(key);
}

const sentBy = (place) =>
  found(
    "sentBy",
    place,
    MESSAGES ? MESSAGES.at.length : 0,
    (index) => MESSAGES.from[index] === place,
  );

const statesOf = (place) =>
  found(
    "statesOf",
    place,
    STATES ? STATES.at.length : 0,
    (index) => STATES.place[index] === place,
  );

/** Messages processed at a place: the times, in order, and the senders. */
function receivedBy(place) {
  if (!FOUND.receivedBy.has(place)) {
    const received = [];
    if (MESSAGES) {
      MESSAGES.to.forEach((to, index) => {
        const took = MESSAGES.took[index];
        if (to === place && took !== null && took >= 0) {
          received.push([MESSAGES.at[index] + took, MESSAGES.from[index]]);
        }
      });
    }
    received.sort((a, b) => a[0] - b[0]);
    FOUND.receivedBy.set(place, {
      at: received.map(([at]) => at),
      from: received.map(([, from]) => from),
    });
  }
  return FOUND.receivedBy.get(place);
}

/** How many of the positions, in time order, are not after a time. */
const before = (positions, times, time) =>
  countUpTo(positions, time, (position) => times[position]);

/** A table of edges with their paths; nothing if there are none. */
const pathTable = (key, rows) =>
  rows.length > 0
    ? [foldedTable(key, ["edge", "path"], rows, (row) => row)]
    : [];

/** The same for paths on the map, unless nodes are shown in groups. */
const shownPaths = (paths) =>
  GRAPH?.grouped
    ? []
    : pathTable(
        "paths",
        paths.map((path) => [edgeName(path.edge), pathText(path)]),
      );

/** Words that say whose holders the page shows at a time. */
const whose = (time) => (isLeadingViewAt(time) ? ", in the leading view" : "");

/** The load of the links of a node at a time. */
function inspectLinks(place, time) {
  const rows = loadsOf(pathsAt(time))
    .filter(({ ends }) => ends.includes(place) && !GRAPH.grouped)
    .map((load) => [
      PLACES[load.ends.find((end) => end !== place)].name,
      loadText(load),
    ]);
  return rows.length > 0
    ? [foldedTable("links", ["link to", "#load"], rows, (row) => row)]
    : [];
}

/** What a node believes at a time; of a group, one of its nodes. */
function inspectView(place, time) {
  const view = HISTORY && viewAt(place, time);
  if (!view) {
    return [];
  }
  const heading = element(
    "h3",
    GRAPH.grouped ? "The view of one of its nodes" : "Its view",
  );
  const since = `Since ${formatDuration(view.since)}`;
  if (!view.holders) {
    return [
      heading,
      element("p", `${since}: one of many rare views.`, "muted"),
    ];
  }
  const worth = `welfare ${formatAmount(view.welfare)}${view.is_valid ? "" : ", invalid"}`;
  const unrequested = unrequestedAt(time);
  const rows = holderRows(view).filter(
    (_, request) => view.holders[request] || !unrequested.includes(request),
  );
  return [
    heading,
    element("p", `${since}; ${worth}.`, "muted small"),
    foldedTable("view", ["request node", "holder"], rows, (row) => row),
    ...pathTable(
      "paths of view",
      HISTORY.views.edges
        .map((name, edge) => [name, view.paths[edge]])
        .filter(([, path]) => path),
    ),
  ];
}

export function inspectNode(place, time) {
  const { name, kind, nodes } = PLACES[place];
  const parts = [
    element(
      "h3",
      GRAPH.grouped
        ? `Group of ${counted(nodes, "node")} around ${name}`
        : `Container node ${name}`,
    ),
  ];
  const known = [];
  if (!GRAPH.grouped) {
    known.push([
      "type",
      kind < GRAPH.kinds.length
        ? GRAPH.kinds[kind].name || "none"
        : "a rare type",
    ]);
  }
  known.push(
    ...attributesAt(place, time).map((it) => [
      it.name,
      shiftText(it) ?? formatAttribute(it.value),
    ]),
  );
  const holds = REQUESTS.filter((_, request) =>
    holderPlacesAt(request, time).includes(place),
  ).map((request) => request.name);
  const held = [`holds${whose(time)}`, holds.join(", ") || "nothing"];
  const moment = element("p", `At ${momentText(time)}:`, "muted small");
  if (ATTRIBUTES_MOMENT) {
    const note = element("p", `As it is ${ATTRIBUTES_MOMENT}:`, "muted small");
    parts.push(note, definitionList(known), moment, definitionList([held]));
  } else {
    parts.push(moment, definitionList([...known, held]));
  }
  const details = [];
  const unrecorded = isUnrecorded(place);
  const { recorded } = PLACES[place];
  const part =
    GRAPH.grouped && RECORDED !== null && !unrecorded && recorded < nodes
      ? `, of ${formatNumber(recorded)} of its ${counted(nodes, "node")}`
      : "";
  if (STATUSES && !GRAPH.grouped && !unrecorded) {
    const status = statusAt(place, time);
    const ups = UPS[place];
    const index = countUpTo(ups.at, time) - 1;
    details.push([
      "status",
      index < 0
        ? STATUSES.total > STATUSES.at.length
          ? "unknown"
          : "not started yet"
        : `${status === "up" ? "up" : "stopped"} since ${formatDuration(ups.at[index])}`,
    ]);
  }
  if (MESSAGES) {
    const sent = before(sentBy(place), MESSAGES.at, time);
    const received = receivedBy(place);
    const got = countUpTo(received.at, time);
    const sampled =
      MESSAGES.at.length + MESSAGES.within < MESSAGES.total
        ? ", of those shown"
        : unrecorded
          ? ", of those recorded"
          : part;
    const what = SUMMARY.acknowledgements > 0 ? "transmissions" : "messages";
    details.push(
      [`${what} sent${sampled}`, formatNumber(sent)],
      [
        `${what} processed${sampled}`,
        got === 0
          ? "none"
          : `${formatNumber(got)}, the last from ${labelOf(received.from[got - 1])} at ${formatDuration(received.at[got - 1])}`,
      ],
    );
  }
  if (STATES && !unrecorded) {
    const states = statesOf(place);
    const count = before(states, STATES.at, time);
    const sampled =
      STATES.at.length < STATES.total ? ", of the changes shown" : part;
    details.push([
      `last state change${sampled}`,
      count === 0
        ? "not yet"
        : `at ${formatDuration(STATES.at[states[count - 1]])} (${counted(count, "change")})`,
    ]);
  }
  if (GRAPH.tasks) {
    parts.push(...inspectRoute(place, time));
  }
  if (unrecorded) {
    parts.push(
      element(
        "p",
        `Events of ${GRAPH.grouped ? "its nodes" : "this node"} were not recorded, so its bids and state changes are unknown.`,
        "muted",
      ),
    );
  } else {
    parts.push(
      element("h3", GRAPH.grouped ? `Bids of its nodes${part}` : "Bids"),
      ...inspectBidsOf(place, time),
    );
  }
  parts.push(...inspectLinks(place, time), ...inspectView(place, time));
  if (details.length > 0) {
    parts.push(element("h3", "Activity"), definitionList(details));
  }
  return parts;
}

/** Why a request node has no holder in the outcome. */
function inspectUnstitched(request, time) {
  const why = isOutcomeAt(time) && whyUnstitched(REQUESTS[request].name);
  if (!why) {
    return [];
  }
  const heading = GRAPH?.tasks ? "Why it stays undone" : "Why it is unstitched";
  return [element("h3", heading), element("p", why, "why small")];
}

export function inspectRequest(request, time) {
  const { name, kind } = REQUESTS[request];
  const held = HOLDERS[request];
  const parts = [element("h3", `Request node ${name}`)];
  const reached = countUpTo(held.at, time);
  const details = kind ? [["type", kind]] : [];
  if (unrequestedAt(time).includes(request)) {
    details.push(["requested", "not at this time"]);
  }
  const holders = holdersAt(request, time).length > 1 ? "holders" : "holder";
  details.push([holders + whose(time), holdersText(request, time)]);
  if (HISTORY) {
    if (isOutcomeAt(time) && differsFromLeadingView(request)) {
      const leading = holderName(request, time) ?? "nobody";
      details.push(["holder, in the leading view", leading]);
    }
    if (reached > 0) {
      details.push(["since", formatDuration(held.at[reached - 1])]);
    }
    details.push([
      "reassignments so far",
      `${formatNumber(reassignmentsUpTo(request, time))} of ${formatNumber(reassignmentsUpTo(request, Infinity))}`,
    ]);
  }
  if (held.between > 0) {
    details.push(["of these, between samples", formatNumber(held.between)]);
  }
  parts.push(
    element("p", `At ${momentText(time)}:`, "muted small"),
    definitionList([...details, ...visitsOf(name, time)]),
    ...inspectUnstitched(request, time),
    ...shownPaths(
      pathsAt(time).filter(({ edge }) =>
        GRAPH.request_edges[edge].includes(request),
      ),
    ),
    element("h3", "Auction"),
    ...inspectBidsOn(request, time),
  );
  if (reached > 0) {
    parts.push(
      element("h3", "Holders over time"),
      foldedTable(
        "holders",
        ["from", "holder"],
        [...held.at.keys()].slice(0, reached).reverse(),
        (index) => [
          formatDuration(held.at[index]),
          held.name[index] ?? "nobody",
        ],
      ),
    );
  }
  return parts;
}

export function inspectNothing(time) {
  const unrequested = unrequestedAt(time);
  const requests = [...REQUESTS.keys()].filter(
    (request) =>
      !unrequested.includes(request) || holdersAt(request, time).length > 0,
  );
  const isOutcome = isOutcomeAt(time);
  const hasBoth = isOutcome && HISTORY && requests.some(differsFromLeadingView);
  const rowOf = (request) => [
    linkedCell(REQUESTS[request].name, () => select({ request })),
    element(
      "td",
      holdersText(request, time),
      holdersAt(request, time).length > 1 ? "bad" : "",
    ),
    ...(hasBoth ? [holderName(request, time) ?? "nobody"] : []),
  ];
  return [
    element("h3", "Overview"),
    element(
      "p",
      isLeadingViewAt(time)
        ? `At ${momentText(time)}, in the leading view, the most common one that stitches anything:`
        : `${isOutcome ? "The outcome: what" : "What"} the nodes hold at ${momentText(time)}:`,
      "muted small",
    ),
    foldedTable(
      "overview",
      ["request node", "holder", ...(hasBoth ? ["leading view"] : [])],
      requests,
      rowOf,
      FIRST_REQUESTS,
    ),
    ...shownPaths(pathsAt(time)),
    element(
      "p",
      GRAPH?.tasks
        ? "Click a robot to see its route, or a task to see who does it and when, or why nobody does."
        : "Click a container node to see its view and its bids, or a request node to see its auction.",
      "muted small hint",
    ),
  ];
}
