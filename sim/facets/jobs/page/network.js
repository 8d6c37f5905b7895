// The map of a run whose jobs need paths: the container graph, how full each
// link is, and the paths of one job. Takes the place of the tiles.

import { COLORS, build, byId, countUpTo, element } from "huddle/basics.js";
import {
  paintCross,
  paintDisc,
  paintLines,
  paintRing,
  prepareCanvas,
  useFont,
  withOpacity,
  writeText,
} from "huddle/canvas.js";
import { JOBS, STAGE, cutsAt } from "huddle/cluster.js";
import { foldedTable } from "huddle/folded.js";
import { counted, formatAmount, formatPercent } from "huddle/format.js";
import { linkButton, select } from "huddle/frame.js";
import { taskName } from "huddle/job.js";
import { JOBS_VIEWER } from "huddle/jobs.js";
import { RUN, SELECTION } from "huddle/run.js";
import { sceneAt } from "huddle/tiles.js";
import { momentText } from "huddle/time.js";
import { ZOOM, tallestMap, zoomed } from "huddle/zoom.js";

/** The places of the nodes, and the size of their area; null without paths. */
export const NETWORK = RUN.network;

const { resources, links, paths } = RUN.replay.links ?? {
  resources: [],
  links: [],
  paths: [],
};

/** Without single jobs, only the mean load over the run is known. */
const HAS_HISTORY = JOBS.length > 0;

/** From this share of its capacity on, a link counts as nearly full. */
const FULL = 0.9;

const MAX_NAMED = 60;

/** The paths of a job that are listed at once. */
const FIRST_PATHS = 50;
const MARGIN = 28;
const RADIUS = STAGE.names.length <= MAX_NAMED ? 5 : 3.5;

const pathColor = () => RUN.palette[1];

/** Where the nodes are on the canvas. */
let SCREEN = [];

/** The height is chosen once for each width, so that it stays during a replay. */
const FITTED = { width: 0, tallest: 0 };

function fit(canvas) {
  const width = canvas.clientWidth;
  const [across, down] = NETWORK.size.map((side) => Math.max(side, 1e-9));
  if (FITTED.width !== width) {
    Object.assign(FITTED, { width, tallest: tallestMap(canvas) });
  }
  const high = FITTED.tallest - 2 * MARGIN;
  const scale = Math.min((width - 2 * MARGIN) / across, high / down, 130);
  // As in the stitching chart, the map may be somewhat wider than to scale.
  const wide = Math.min((width - 2 * MARGIN) / across, 1.5 * scale);
  const left = (width - across * wide) / 2;
  const height = Math.round(down * scale) + 2 * MARGIN;
  canvas.style.height = `${height}px`;
  SCREEN = NETWORK.places.map(([x, y]) =>
    zoomed([left + x * wide, MARGIN + y * scale], [width / 2, height / 2]),
  );
}

/** The fullest resource of a link at a time: {link, share, text}. */
function loadAt(link, time) {
  const { capacity, load, mean } = link;
  const amounts = HAS_HISTORY
    ? load[countUpTo(load, time, ([at]) => at) - 1]?.[1]
    : mean;
  const loads = resources.map((name, resource) => {
    const amount = amounts?.[resource] ?? 0;
    const most = capacity[resource];
    const limit = most === null ? "" : ` of ${formatAmount(most)}`;
    const text = `${name} ${formatAmount(amount)}${limit}`;
    return { link, share: most ? amount / most : 0, text };
  });
  return loads.sort((a, b) => b.share - a.share)[0] ?? { link, share: 0 };
}

/** The loads of all links at a time, the fullest first. */
const loadsAt = (time) =>
  links.map((link) => loadAt(link, time)).sort((a, b) => b.share - a.share);

/**
 * The job whose paths are shown at a time: the selected one, or else the one
 * that started last of those that run. Null if there is none.
 */
function shownAt(time) {
  let shown = null;
  for (const [job, from, until, nodes] of paths) {
    const runs = from <= time && time < (until ?? Infinity);
    const isWanted = SELECTION.job === null ? runs : job === SELECTION.job;
    if (isWanted && (shown === null || (from <= time && from >= shown.from))) {
      shown = { job, from, until, nodes };
    }
  }
  return shown;
}

const lineOf = ({ from, to }) => [SCREEN[from], SCREEN[to]];

const linkName = ({ from, to, directed }) =>
  STAGE.names[from] + (directed ? "→" : "–") + STAGE.names[to];

function paintNetwork(canvas, time) {
  if (canvas.clientWidth === 0) {
    return;
  }
  fit(canvas);
  const { context } = prepareCanvas(canvas);
  const shown = shownAt(time)?.nodes ?? [];
  context.lineCap = context.lineJoin = "round";
  paintLines(context, links.map(lineOf), COLORS.edge, 0.7);
  const widest = Math.min(6, Math.max(1, 500 / links.length));
  for (const { link, share } of loadsAt(time).reverse()) {
    if (share > 0) {
      const color = share >= FULL ? COLORS.bad : COLORS.blue;
      withOpacity(context, 0.15 + 0.6 * share, () =>
        paintLines(context, [lineOf(link)], color, 0.7 + widest * share),
      );
    }
  }
  const lines = shown.map((nodes) => nodes.map((node) => SCREEN[node]));
  paintLines(context, lines, COLORS.paper, 6);
  paintLines(context, lines, pathColor(), 3.5);
  context.lineCap = "butt";
  const cut = [...cutsAt(time)].map((link) => lineOf(STAGE.links[link]));
  paintLines(context, cut, COLORS.ink, 1.5, [4, 4]);

  const hosts = new Set(shown.flatMap((nodes) => [nodes[0], nodes.at(-1)]));
  const { states } = sceneAt(time);
  useFont(context, 400, 12, "center");
  SCREEN.forEach((at, node) => {
    const radius = RADIUS + (hosts.has(node) ? 2 : 0);
    paintDisc(
      context,
      at,
      radius,
      hosts.has(node) ? pathColor() : COLORS.paper,
    );
    paintRing(context, at, radius, COLORS.ink, 1);
    if (states[node] === "down") {
      paintCross(context, at, radius + 1);
    }
    if (node === SELECTION.node) {
      paintRing(context, at, radius + 5, COLORS.ink, 2);
    }
  });
  const onPaths = new Set(ZOOM.zoom > 1 ? shown.flat() : hosts);
  const isNamed = (node) =>
    SCREEN.length <= MAX_NAMED * ZOOM.zoom ||
    onPaths.has(node) ||
    node === SELECTION.node;
  SCREEN.forEach(([x, y], node) => {
    if (isNamed(node)) {
      const above = y - RADIUS - 10;
      writeText(context, STAGE.names[node], x, above, COLORS.ink, COLORS.paper);
    }
  });
}

/** What an edge takes of each link on its path, such as "4 bw". */
const demandText = (demand) =>
  demand
    .flatMap((amount, resource) =>
      amount > 0 ? [`${formatAmount(amount)} ${resources[resource]}`] : [],
    )
    .join(", ") || "nothing";

/** The ends of an edge of a kind of job, and its demand. */
const edgeCells = (kind, { from, to, demand }) => [
  `${taskName(kind, from)} → ${taskName(kind, to)}`,
  demandText(demand),
];

/** All paths of a run of a job, each with its request edge if that is known. */
function inspectPaths({ job, from, until, nodes }) {
  const { kind } = JOBS[job];
  const edges = STAGE.kinds[kind].graph?.edges;
  const rowOf = (position) => {
    const path = nodes[position].map((node) => STAGE.names[node]).join("–");
    if (!edges) {
      return [path];
    }
    return [...edgeCells(kind, edges[position]), path];
  };
  const headings = edges ? ["edge", "#demand", "path"] : ["path"];
  const name = linkButton(`job ${job}`, () => select({ job }));
  const end = until === null ? "the end" : momentText(until);
  return [
    build("h3", {}, "Paths of ", name),
    element("p", `From ${momentText(from)} until ${end}:`, "muted small"),
    foldedTable("paths", headings, [...nodes.keys()], rowOf, FIRST_PATHS),
  ];
}

/** The edges of the selected job, if it never had paths for them. */
function inspectEdges() {
  const { kind, stays } = JOBS[SELECTION.job] ?? {};
  const edges = stays?.length === 0 ? STAGE.kinds[kind].graph?.edges : null;
  if (!edges?.length) {
    return [];
  }
  const rowOf = (edge) => edgeCells(kind, edge);
  return [
    element("h3", "Its edges"),
    foldedTable("edges", ["edge", "#demand"], edges, rowOf, FIRST_PATHS),
  ];
}

/** The paths of the job on show, and the fullest links, or those of a node. */
function inspectLinks(time) {
  const shown = SELECTION.node === null && shownAt(time);
  const parts = shown ? inspectPaths(shown) : inspectEdges();
  const isListed = ({ link, share }) =>
    share > 0 &&
    (SELECTION.node === null || [link.from, link.to].includes(SELECTION.node));
  const loads = loadsAt(time).filter(isListed);
  if (loads.length > 0) {
    parts.push(
      element(
        "h3",
        HAS_HISTORY ? `Fullest links at ${momentText(time)}` : "Fullest links",
      ),
      foldedTable(
        "links",
        ["link", HAS_HISTORY ? "#reserved" : "#mean load"],
        loads,
        ({ link, text }) => [linkName(link), text],
      ),
    );
  }
  return parts;
}

export const NETWORK_VIEWER = {
  paint: paintNetwork,
  hit(x, y) {
    const distances = SCREEN.map((at) => Math.hypot(at[0] - x, at[1] - y));
    const least = Math.min(...distances);
    return least <= 12 ? { node: distances.indexOf(least) } : null;
  },
  tooltip: ({ node }) => STAGE.names[node],
  inspect: (time) => [...JOBS_VIEWER.inspect(time), ...inspectLinks(time)],
  describe(time) {
    const full = loadsAt(time).filter(({ share }) => share >= FULL);
    return `${counted(links.length, "link")} at ${momentText(time)}, ${full.length} of them nearly full`;
  },
  legend() {
    const load = HAS_HISTORY ? "load" : "mean load";
    const keys = [
      resources.length > 0 && [`wider with the ${load} of a link`, COLORS.blue],
      resources.length > 0 && [`${formatPercent(FULL)} or more`, COLORS.bad],
      HAS_HISTORY && [
        "hosts and paths of the selected job, or else of the latest one",
        pathColor(),
      ],
    ];
    const sample = (color) =>
      build("span", { class: "sample", style: `background: ${color}` });
    byId("legend").replaceChildren(
      ...keys
        .filter(Boolean)
        .map(([text, color]) =>
          build("li", {}, sample(color), element("span", text)),
        ),
      ...(STAGE.linkFailures.length > 0
        ? [element("li", "Dashed links are down.")]
        : []),
    );
  },
};
