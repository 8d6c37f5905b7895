// A run in progress: what arrives from the server becomes part of the page, as if it had been recorded.

/** The latest message, and what the page still has to do. */
const LIVE = { latest: null, isDue: false, hasFocus: false, isEnded: false, before: null, changes: 0 };
/** Milliseconds between new data and the next drawing of the charts, which collects what arrives meanwhile. */
const PATIENCE = 200;
/** The most moments of the map that are kept; of more, every second one goes. */
const MOMENTS_MAX = 2000;

const PHASES = {
  running: ["running", "The map follows the run. Drag the handle back to look at an earlier moment."],
  paused: ["paused", "The run waits until you resume it or go on step by step."],
  recording: ["ended, saving", "The files and charts are being written."],
  failed: ["failed", "Nothing was recorded."],
};

function showPhase({ phase, is_stopping: isStopping, ended, failure }) {
  const heading = byId("phase"), [name, means] = PHASES[phase] ?? ["", ""];
  byId("failure").hidden = !failure;
  byId("failure").textContent = failure || "";
  if (ended) {
    if (LIVE.isEnded) return;
    LIVE.isEnded = true;
    const link = element("a", "Open the report");
    link.href = `/report?run=${encodeURIComponent(ended.run)}`;
    link.id = "report";
    if (RUN.about.only_moves) {
      location.replace(link.href);
      return;
    }
    heading.replaceChildren(verdictMark(ended), ` · ${outcomeText(ended)}`);
    byId("means").replaceChildren(link, ended.converged_at === null ? "" : ` · converged at ${timeText(ended.converged_at)}`);
    return;
  }
  const shown = isStopping && phase !== "recording" && phase !== "failed" ? "stopping" : name;
  // Screen readers announce every change of this heading, so it must not change without need.
  if (heading.textContent !== shown) heading.textContent = shown;
  byId("means").textContent = RUN.about.only_moves && phase === "running" ? "The report opens when the run is over." : means;
}

/** Shows the controls that the run allows. */
function showControl({ phase, is_stopping: isStopping, pace }) {
  const isRunning = phase === "running" || phase === "paused", { can_be_paused: canBePaused, has_jobs: hasJobs } = RUN.about;
  if (byId("control").contains(document.activeElement)) LIVE.hasFocus = true;
  for (const id of ["pause", "step", "pace-label"]) byId(id).hidden = !canBePaused || !isRunning;
  byId("stop").hidden = !isRunning;
  const name = phase === "paused" ? "Resume" : "Pause";
  if (byId("pause").textContent !== name) byId("pause").textContent = name;
  for (const id of ["pause", "step", "stop"]) byId(id).setAttribute("aria-disabled", String(isStopping));
  if (byId("pace") !== document.activeElement) byId("pace").value = pace === null ? "" : pace;
  byId("control-note").textContent = !isRunning || RUN.about.only_moves ? "" : canBePaused
    ? `A step goes on to ${hasJobs ? "the next change of a job" : "the next sample: the next moment at which views may have changed"}. Stop ends the run early, after a few more events, and records its state.`
    : "A run of the live runtime happens in wall-clock time and cannot be paused. Stop ends it early and records its state.";
  // The controls disappear with the focus; the link to the report gets it once the run is recorded.
  if (isRunning) LIVE.hasFocus = false;
  else if (LIVE.hasFocus && byId("report")) {
    LIVE.hasFocus = false;
    byId("report").focus();
  }
}

/** The state of a request: samples, and who holds what. */
function takeRequest({ phase, now, trail, reassignments }) {
  // A long trail is thinned, so it may lack the present. The next message cuts this point off again.
  const { time_series } = RUN, present = ["running", "paused"].includes(phase) ? [[now.at, now.agreement, now.welfare, now.sent, now.in_flight, now.stitched]] : [], points = [...trail.points, ...present];
  ["at", "agreement", "welfare", "messages", "in_flight", "stitched"].forEach((name, column) => {
    time_series[name].length = trail.from;
    time_series[name].push(...points.map((point) => point[column]));
  });
  const change = (at, request, name) => {
    const held = HOLDERS[request], last = held?.at.length - 1;
    if (!held || (held.name[last] ?? null) === name || at < held.at[last]) return;
    const holder = NAMED.findIndex(([other]) => other === name);
    held.at.push(at);
    held.name.push(name);
    held.who.push(holder < 0 ? null : holder);
    if (REASSIGNMENTS.at(-1) !== at) REASSIGNMENTS.push(at);
  };
  // The server keeps only the last changes. They also tell who held what just before them.
  if (reassignments.total - reassignments.last.length > LIVE.changes) {
    const [[known]] = reassignments.last, first = (request) => reassignments.last.find(([, other]) => other === request);
    GAPS.push([LIVE.before?.at ?? 0, known]);
    now.holders.forEach((name, request) => change(known, request, first(request) ? first(request)[2] : name));
  }
  LIVE.changes = reassignments.total;
  for (const [at, request, , to] of reassignments.last) change(at, request, to);
  now.holders.forEach((name, request) => change(now.at, request, name));
}

/** The state of a run of jobs: its time series so far, how full nodes are, and which jobs have lost theirs. */
function takeScene({ at, time_series, levels, moves }) {
  Object.assign(TIME_SERIES, time_series);
  if (at === LEVELS.at(-1)?.[0]) LEVELS.pop();
  if (LEVELS.length >= MOMENTS_MAX) LEVELS.splice(0, LEVELS.length, ...LEVELS.filter((_, moment) => moment % 2 === 0));
  LEVELS.push([at, levels]);
  // The server only tells of the latest moves. What became of an older one that was still open is not known.
  MOVES.splice(0, MOVES.length, ...MOVES.filter(({ at }) => at < Infinity));
  for (const [job, lost, settled, from, to] of moves) {
    const known = MOVES.find((move) => move.job === job && move.lost === lost), found = { at: settled === null || to === null ? Infinity : settled, from, to: to ?? undefined };
    if (known) Object.assign(known, found);
    else MOVES.push({ job, lost, ...found });
  }
  MOVES.sort((one, other) => one.lost - other.lost);
}

/** Covers a map that shows another moment, and says so. */
function veil(canvas) {
  const context = canvas.getContext("2d"), { clientWidth: width, clientHeight: height } = canvas, middle = Math.min(height / 2, 120);
  faded(context, 0.9, () => fillBox(context, [0, 0, width, height], COLORS.paper));
  useFont(context, 600, 14, "center");
  writeText(context, MAP_IS_MISSING, width / 2, middle - 11, COLORS.ink, COLORS.paper);
  writeText(context, "The report has the whole run.", width / 2, middle + 11, COLORS.ink, COLORS.paper);
}

function receive(message, isFirst) {
  if (message.unknown) {
    byId("control").hidden = true;
    return;
  }
  LIVE.latest = message;
  showPhase(message);
  showControl(message);
  RUN.isMoving = message.phase === "running";
  if (!RUN.isMoving) delete RUN.speed;
  const { now, scene } = message, at = (now ?? scene)?.at;
  if (at === undefined || RUN.about.only_moves) return;
  const isAtEnd = isFirst || CLOCK.time >= AXIS.end, isWhole = AXIS.to - AXIS.from >= AXIS.end, before = LIVE.before ?? { at, when: performance.now() - 50 };
  if (now) takeRequest(message);
  else takeScene(scene);
  LIVE.before = { at, when: performance.now() };
  // How much of the run passes in a second: changes stay visible for a while.
  if (at > before.at && !isFirst && RUN.isMoving) RUN.speed = ((at - before.at) / Math.max(performance.now() - before.when, 1)) * 1000;
  RUN.end = AXIS.end = Math.max(at, 1);
  if (isWhole) Object.assign(AXIS, { from: 0, to: AXIS.end });
  if (isAtEnd) CLOCK.time = AXIS.end;
  RUN.version++;
  touch();
  if (!LIVE.isDue) setTimeout(() => {
    LIVE.isDue = false;
    paintBand();
    drawCharts();
  }, PATIENCE);
  LIVE.isDue = true;
}

/** Sends a command to the run. The last command counts: a step pauses the run even before the page shows that. */
async function command(request) {
  const { wrong } = await send("/command", { run: RUN.about.id, ...request });
  byId("refused").textContent = wrong || "";
}

const pauseOrResume = () => command({ act: LIVE.latest?.phase === "paused" ? "resume" : "pause" });
const canStep = () => LIVE.latest && ["running", "paused"].includes(LIVE.latest.phase) && RUN.about.can_be_paused;

Object.assign(KEYS, { " ": () => canStep() && pauseOrResume(), ArrowRight: () => canStep() && command({ act: "step" }) });
byId("home").hidden = false;
byId("verdict").textContent = RUN.about.description;
byId("verdict").id = "description";
document.querySelector(".skip").href = "#replay";
for (const part of [byId("result"), ...document.querySelectorAll("#replay-tools > button, #replay-tools label:first-of-type")]) part.hidden = true;
if (RUN.about.only_moves) {
  for (const part of [...["numbers", "choices", "stage"].map(byId), document.querySelector("#replay > details"), byId("charts").closest("section")]) part.hidden = true;
  Object.assign(VIEWER, { begin() {}, band() {}, paint: null, numbers: () => [], told: () => "" });
}
if (VIEWER.paint) {
  const { paint } = VIEWER;
  VIEWER.paint = (canvas, time, span) => {
    paint(canvas, time, span);
    if (RUN.about.has_jobs ? !isSeen(time) : isInGap(time)) veil(canvas);
  };
}
addPaces(byId("pace"));
byId("pause").addEventListener("click", pauseOrResume);
byId("step").addEventListener("click", () => command({ act: "step" }));
byId("stop").addEventListener("click", () => command({ act: "stop" }));
byId("pace").addEventListener("change", () => command({ act: "pace", pace: chosenPace(byId("pace")) }));
setTimeout(() => listen(`/socket?run=${encodeURIComponent(RUN.about.id)}`, receive));
