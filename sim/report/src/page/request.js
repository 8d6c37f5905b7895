// What the page of a request shows: its numbers, and the replay of the auction with its controls.

/** Maximum number of request nodes in texts for screen readers. */
const MOST_TOLD = 12;

function zoomGraph(factor) {
  const zoom = Math.min(20, Math.max(1, ZOOM.zoom * factor)), ratio = zoom / ZOOM.zoom;
  [ZOOM.zoom, ZOOM.x, ZOOM.y] = [zoom, ...(zoom === 1 ? [0, 0] : [ZOOM.x * ratio, ZOOM.y * ratio])];
  touch();
}

/** Lets the graph be dragged once it is zoomed in. */
function bindGraph() {
  const canvas = byId("map");
  let pressed = null, isDragged = false;
  byId("zoom").hidden = false;
  canvas.addEventListener("pointerdown", (event) => {
    [pressed, isDragged] = [{ x: event.clientX - ZOOM.x, y: event.clientY - ZOOM.y, from: [event.clientX, event.clientY] }, false];
    canvas.setPointerCapture(event.pointerId);
  });
  canvas.addEventListener("pointermove", (event) => {
    const target = hit(event.offsetX, event.offsetY)?.node ?? null;
    if (target !== ZOOM.hover) ZOOM.hover = target, touch();
    isDragged ||= pressed !== null && Math.hypot(event.clientX - pressed.from[0], event.clientY - pressed.from[1]) > 4;
    if (!pressed || !isDragged || ZOOM.zoom === 1) return;
    [ZOOM.x, ZOOM.y] = [event.clientX - pressed.x, event.clientY - pressed.y];
    touch();
  });
  for (const end of ["pointerup", "pointercancel"]) canvas.addEventListener(end, () => (pressed = null));
  canvas.addEventListener("click", (event) => isDragged && event.stopImmediatePropagation());
  canvas.addEventListener("pointerleave", () => (ZOOM.hover = null, touch()));
  canvas.addEventListener("wheel", (event) => {
    if (!event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    zoomGraph(event.deltaY < 0 ? 1.2 : 1 / 1.2);
  }, { passive: false });
  byId("graph-in").addEventListener("click", () => zoomGraph(1.5));
  byId("graph-out").addEventListener("click", () => zoomGraph(1 / 1.5));
  byId("graph-all").addEventListener("click", () => zoomGraph(0));
}

const heldText = (request, time) => (isInGap(time) ? "holder not known" : `held by ${holderName(request, time) ?? "nobody"}`);

function nodeHint(place) {
  const { name, kind, nodes } = PLACES[place], value = PAINT.values[place], painted = value === null || value === undefined ? "" : `\n${PAINT.name} ${value}`;
  if (GRAPH.grouped) return `${counted(nodes, "node")} around ${name}${painted}`;
  const type = kind < GRAPH.kinds.length ? GRAPH.kinds[kind][0] : "one of the rarer types";
  return `${name}${type ? `\ntype ${type}` : ""}${painted}`;
}

/** What is not on the page, and why. */
function notes() {
  const notes = [];
  if (DIVERGENT.length > 0) {
    const names = DIVERGENT.slice(0, MOST_TOLD).map((request) => REQUESTS[request].name), more = DIVERGENT.length - names.length;
    notes.push(`The replay shows the holders in the view of most live nodes. The reported stitching is ${HEADLINE_TEXT}. Its final holders of ${names.join(", ")}${more > 0 ? ` and ${trimmed(more)} more` : ""} are different, and drawn as dashed lines`);
  }
  if (GRAPH.grouped) notes.push(`The container has ${trimmed(SUMMARY.nodes)} nodes, too many to show each of them. Each mark is a group of neighbouring nodes, with their number and the shape of the central node. There are ${trimmed(PLACES.length)} groups.`);
  if (!GRAPH.grouped) notes.push(GRAPH.cuts_note);
  if (DISTURBANCES.length >= MOST_DISTURBANCES) notes.push(`Only the first ${trimmed(MOST_DISTURBANCES)} faults and returns are marked`);
  if (GRAPH.edges.length < GRAPH.edges_total) notes.push(`${trimmed(GRAPH.edges.length)} of ${trimmed(GRAPH.edges_total)} lines between them are drawn.`);
  if (!TRAFFIC) notes.push(RUN.isLive ? "" : "Bids and messages were not recorded (--record events records them).");
  else {
    if (RECORDED) notes.push(`Events of ${trimmed(RECORDED.length)} of ${counted(SUMMARY.nodes, "container node")} were recorded: their bids, state changes and messages`);
    const shown = MESSAGES ? MESSAGES.at.length + MESSAGES.within : 0;
    if (MESSAGES && MESSAGES.total === 0) notes.push(RECORDED ? "They sent and received no messages" : "No message was sent");
    else if (MESSAGES && shown === 1 && MESSAGES.total === 1) notes.push(`The only ${RECORDED ? "recorded message" : "message"} ${MESSAGES.within ? "is within a group and not visible" : "is shown"}`);
    else if (MESSAGES) notes.push(`${sampleText(shown, MESSAGES.total, "message") || `All ${counted(MESSAGES.total, RECORDED ? "recorded message" : "message")} are shown`}${MESSAGES.within ? `; ${trimmed(MESSAGES.within)} of these are within a group and not visible` : ""}`);
    notes.push(bidSampleText());
  }
  const hidden = HOLDERS.reduce((sum, held) => sum + held.between, 0);
  if (hidden > 0) notes.push(`${counted(hidden, "reassignment")} between samples cannot be shown`);
  if (!RUN.time_series) notes.push("There are no samples over time (--record metrics records them), so only the end is shown.");
  if (REQUESTS.length > CHIPS.length && CHIPS.length > 0) notes.push(`${CHIPS.length} of ${counted(REQUESTS.length, "request node")} are drawn: those with the most reassignments`);
  byId("replay-notes").textContent = notes.filter(Boolean).map((text) => (text.endsWith(".") ? text : `${text}.`)).join(" ");
}

RUN.isStill = !((RUN.time_series || TRAFFIC) && RUN.end > 0) && !RUN.isLive;

const VIEWER = {
  which: [
    RUN.strategy, `seed ${RUN.seed}`, `${SUMMARY.runtime} runtime`, `${counted(SUMMARY.nodes, "container node")}, ${counted(SUMMARY.edges, "edge")}`,
    SUMMARY.shortcuts > 0 && counted(SUMMARY.shortcuts, "shortcut"), SUMMARY.components > 1 && `${trimmed(SUMMARY.components)} components`, counted(SUMMARY.request_nodes, "request node"),
  ],
  verdict: () => [
    toned(SUMMARY.verdict === "converged" && !SUMMARY.partial, `${SUMMARY.verdict}${SUMMARY.partial ? ", interrupted" : ""}`, "verdict"),
    toned(SUMMARY.complete, `${Object.keys(SUMMARY.stitching).length} of ${counted(SUMMARY.request_nodes, "request node")} stitched`, "complete"),
    toned(SUMMARY.valid, SUMMARY.valid ? "valid" : "not valid", "valid"), element("span", `welfare ${Math.abs(SUMMARY.welfare) < 1 ? rounded(SUMMARY.welfare) : trimmed(SUMMARY.welfare, 2)}`),
  ],
  numbers(time) {
    const { time_series } = RUN, isOver = time >= RUN.end && !RUN.isLive, sample = time_series ? upTo(time_series.at, time) - 1 : -1, agreement = isOver || sample < 0 ? (isOver ? SUMMARY.agreement : 0) : time_series.agreement[sample];
    const held = isOver ? Object.keys(SUMMARY.stitching).length : REQUESTS.filter((_, request) => holderName(request, time) !== null).length, isComplete = MESSAGES && !RECORDED && MESSAGES.at.length === MESSAGES.total, sent = isOver ? SUMMARY.messages : isComplete ? upTo(MESSAGES.at, time) : sample < 0 ? 0 : time_series.messages[sample];
    const changes = sumOf(HOLDERS.map((held) => upTo(held.at, time))), areMissing = GAPS.length > 0 || HOLDERS.some((held) => held.between > 0);
    return [
      [isInGap(time) ? "–" : `${trimmed(held)} of ${trimmed(isOver ? SUMMARY.request_nodes : REQUESTS.length)}`, "request nodes have a holder"], [percent(agreement), isOver && SUMMARY.converged_at_ms !== null ? `of the nodes agree, since ${timeText(SUMMARY.converged_at_ms * 1e3)}` : "of the nodes agree"],
      [atLeast(!isOver && !RUN.isLive && !isComplete) + trimmed(sent), `${sent === 1 ? "message" : "messages"} sent${time_series && !isInGap(time) ? `, and ${areMissing ? "at least " : ""}${counted(changes, "change")} of a holder` : ""}`],
    ];
  },
  paint: GRAPH ? paintGraph : null,
  band(frame) {
    const { context, x, top, bottom } = frame, { time_series } = RUN;
    if (time_series?.at.length > 0) paintArea(frame, time_series.at, (sample) => time_series.agreement[sample], () => 0, 1, RUN.palette[4]);
    context.fillStyle = COLORS.stitch;
    for (const time of REASSIGNMENTS) context.fillRect(x(time) - 0.8, bottom - 16, 1.6, 16);
    let last = -20;
    useFont(context, 700, 14, "center", "top");
    for (const [moment, sign] of [[SUMMARY.converged_at_ms, "✓"], [SUMMARY.quiescent_at_ms, "■"]]) {
      if (moment === null || moment === undefined) continue;
      const at = Math.min(Math.max(x(moment * 1e3), last + 14, 7), frame.width - 7);
      writeText(context, sign, at, top + 18, COLORS.ink);
      last = at;
    }
    paintNames(frame, [["agreement", RUN.palette[4]], ["changes of a holder", COLORS.stitch]]);
  },
  hit: (x, y) => (FRAME ? hit(x, y) : null),
  hint: ({ node, request }) => (node !== undefined ? nodeHint(node) : `request node ${REQUESTS[request].name}\n${heldText(request, CLOCK.time)}`),
  inspect: (time) => (VIEW.request !== null ? inspectRequest(VIEW.request, time) : VIEW.node !== null ? inspectNode(VIEW.node, time) : inspectNothing(time)),
  looked: () => VIEW.request !== null && showBidsOn(VIEW.request),
  told(time) {
    const held = REQUESTS.slice(0, MOST_TOLD).map(({ name }, request) => `${name} ${heldText(request, time)}`);
    if (REQUESTS.length > held.length) held.push(`and ${trimmed(REQUESTS.length - held.length)} more`);
    return `The request nodes above, the container graph below, at ${momentText(time)}: ${held.join(", ") || "nothing is requested"}`;
  },
  choices: () => [["Request nodes", "r", REQUESTS.map(({ name }) => name)], [GRAPH?.grouped ? "Groups" : "Container nodes", "n", PLACES.map((place, position) => (GRAPH.grouped ? labelOf(position) : place.name))]],
  change: "Reassignment",
  changes: () => REASSIGNMENTS,
  moments: () => MOMENTS,
  legend: () => GRAPH && showLegend(),
  /** Selects what a link names. Returns a message or an empty text. */
  link(kind, name) {
    if (kind === "request") {
      const request = REQUESTS.findIndex((one) => one.name === name);
      lookAt(request < 0 ? null : { request });
      return request < 0 ? `This run has no request node “${name}”, which the link names.` : "";
    }
    const known = NAMED.findIndex(([other]) => other === name), node = known >= 0 ? placeOf(known) : PLACES.findIndex((place) => place.name === name);
    lookAt(node < 0 ? null : { node });
    if (!GRAPH) return node < 0 ? `The link names the container node “${name}”, but the graph of this run was not recorded.` : "";
    if (!GRAPH.grouped) return node < 0 ? `This run has no container node “${name}”, which the link names.` : "";
    if (node < 0) return `The link names the container node “${name}”, which is not on this page. As the container is shown in groups, the page only knows their central nodes, holders and bidders.`;
    return PLACES[node].nodes === 1 ? "" : `${name} is in the group around ${PLACES[node].name}.`;
  },
  begin() {
    byId("verdict-means").textContent = RUN.isLive ? "" : SUMMARY.partial ? "The run was interrupted. The page shows its state at that time." : MEANS[SUMMARY.verdict] || "";
    for (const limit of RUN.limits) byId("limits").append(element("li", limit));
    showStitching();
    showConditions();
    addCharts();
    if (!GRAPH) {
      byId("stage").hidden = true;
      byId("replay-notes").textContent = "The container is too large, so its graph is not recorded: there is no map.";
      return;
    }
    // Coordinates say what the picture already shows.
    const telling = PAINTABLE.filter((name) => !/^(x|y|lon|lat|longitude|latitude)$/i.test(name));
    paintBy(PAINTABLE.find((name) => name.endsWith("rank")) ?? telling[0] ?? PAINTABLE[0] ?? null);
    if (PAINTABLE.length > 0) addChoice("paint", "Colour nodes by", PAINTABLE.map((name) => [name, name]), PAINT.name, (name) => (paintBy(name), showLegend()));
    bindGraph();
    arrangeChips(byId("map").clientWidth);
    notes();
  },
};
