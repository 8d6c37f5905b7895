// What the page of a run of jobs shows: its numbers, what became of each job and why, and its charts.

/** In a run with frameworks, the jobs of the cluster are their hosts. */
const FRAMEWORKS = Object.entries(SUMMARY.frameworks ?? {}), JOB = FRAMEWORKS.length > 0 || RUN.about?.has_frameworks ? "host" : "job";
const JOBS_TITLE = JOB === "host" ? "Hosts" : "Jobs", MOVED = `${JOBS_TITLE} that lost their node`;
const TIME_SERIES = RUN.time_series;
const DOUBLED = RUN.replay.doubled ?? [];
const LINES = ["line1", "line2", "line3", "line4", "line5", "line6"];
const OUTAGES = STAGE.news.filter(({ is_loss: isLoss }) => isLoss);
const STATES = RUN.states, stateOf = (job) => STATES[JOBS[job][3]];
const IS_REFUSED = STATES.map((state) => state.startsWith("refused"));
const ARRIVED_AT = JOBS.map(([, , arrives]) => arrives);
const refusedAt = (job) => RUN.replay.refused_at[job] ?? JOBS[job][2];
/** When a job was given up; 0 if nobody did. */
const waitsUntil = (job) => RUN.replay.refused_at[job] ?? 0;
/** Courses count jobs that are lost as waiting. */
const HAS_LOST = SUMMARY.jobs.lost > 0 && FRAMEWORKS.length === 0;
/** The refused jobs, by the time of their refusal. */
const REFUSED = JOBS.flatMap(([, , , state], job) => (IS_REFUSED[state] ? [job] : [])).sort((one, other) => refusedAt(one) - refusedAt(other)), REFUSED_AT = REFUSED.map(refusedAt);
const MOST_LISTED = 12;
const UNPLACED = SUMMARY.unplaced ?? [];

/** A live page has no sample of the time before the first job. */
const sampleAt = (time) => Math.max(RUN.isLive ? -1 : 0, upTo(TIME_SERIES.at, time) - 1);

/** Whether the map shows the nodes as they were at a time. A live page only has the moments that it received. */
function isSeen(time) {
  if (!RUN.isLive) return true;
  const changed = TIME_SERIES.at[sampleAt(time)], seen = LEVELS.findLast(([at]) => at <= time)?.[0];
  return changed === undefined || changed - seen <= AXIS.end / 100;
}

/** How often jobs had lost a node. Large and live runs do not list every time. */
function outagesAt(time) {
  if (JOBS.length > 0) return MOVES.filter(({ lost }) => lost <= time).length;
  if (RUN.isLive) return TIME_SERIES.outages?.[sampleAt(time)] ?? 0;
  return RUN.replay.outages?.findLast(([at]) => at <= time)?.[1] ?? 0;
}

/** The mark before a number that is not exact. */
const roughUnless = (isExact) => (isExact ? "" : "≈ ");

/** "≈ " if a large run has changed since the last state that it has kept, so that only means tell what it was like. */
function roughly(time) {
  if (JOBS.length > 0 || RUN.isLive || time === TIME_SERIES.at[sampleAt(time)]) return "";
  const sample = sampleAt(time), { means } = TIME_SERIES, pairs = [[TIME_SERIES.running, means.running], [TIME_SERIES.waiting, means.waiting], ...TIME_SERIES.allocated.map((shares, resource) => [shares, means.allocated[resource]])];
  return roughUnless(pairs.every(([values, mean]) => values[sample] === mean[sample]));
}

/** The columns that say most about a time: the kept states, or their means. */
const seriesAt = (time) => (roughly(time) ? TIME_SERIES.means : TIME_SERIES);

/** How many jobs have arrived, run, wait, were refused and are lost. Large and live runs only know that of the last sample, or its means. */
function countsAt(time) {
  if (JOBS.length === 0) {
    const count = (column) => Math.round(column[sampleAt(time)] ?? 0), states = seriesAt(time);
    const running = count(states.running), waiting = count(states.waiting), refused = count(RUN.replay.given_up ?? TIME_SERIES.refused);
    return { arrived: Math.max(count(TIME_SERIES.arrived), roughly(time) ? running + waiting + refused : 0), running, waiting, refused };
  }
  const counts = { arrived: upTo(ARRIVED_AT, time), running: 0, waiting: 0, refused: upTo(REFUSED_AT, time), lost: 0 };
  for (let job = 0; job < counts.arrived; job++) {
    const stays = JOBS[job][4];
    if (stays.some(([from, to]) => from <= time && (to ?? Infinity) > time)) counts.running++;
    else if (stays.some(([from]) => from > time) || stateOf(job) === "waiting" || waitsUntil(job) > time) counts.waiting++;
    else if (stateOf(job) === "lost") counts.lost++;
  }
  return counts;
}

/** The share of a resource that jobs hold. Live, the map only knows it roughly. */
const shareAt = (time, resource) => JOBS.length === 0 ? seriesAt(time).allocated[resource]?.[sampleAt(time)] ?? 0 : Number((sumOf(sceneAt(time).used[resource]) / Math.max(TOTALS[resource], 1e-9)).toFixed(9));
const needs = (kind) => STAGE.kinds[kind][1].map(amountsText).join(" and ");
const hasJobs = SUMMARY.jobs.arrived > 0 || RUN.isLive === true;

/** The most steps of the band. Each is one or two pixels wide. */
const BAND_STEPS = 600;

/**
 * The jobs that run and wait, as the band draws them. Courses with more rows than steps, and those of frameworks, which are added up, become
 * means over equal steps. Single moments would miss bursts, or show waves that are not there.
 */
function bandSeries() {
  if (FRAMEWORKS.length === 0 && TIME_SERIES.at.length <= BAND_STEPS) return { at: TIME_SERIES.at, ...TIME_SERIES.means };
  const step = AXIS.end / BAND_STEPS, courses = FRAMEWORKS.length > 0 ? Object.values(RUN.frameworks) : [TIME_SERIES];
  const meansOf = (key) => {
    const all = new Array(BAND_STEPS).fill(0);
    for (const { at, means } of courses) at.forEach((from, row) => {
      const to = at[row + 1] ?? knownUntil();
      for (let place = Math.floor(from / step); place < BAND_STEPS && place * step < to; place++) {
        all[place] += (means[key][row] * (Math.min(to, (place + 1) * step) - Math.max(from, place * step))) / step;
      }
    });
    return all;
  };
  return { at: Array.from({ length: BAND_STEPS }, (_, place) => place * step), running: meansOf("running"), waiting: meansOf("waiting") };
}

/** The most jobs that ran or waited at a step of the band. */
const peakOf = ({ running, waiting }) => Math.max(1, ...running.map((count, sample) => count + waiting[sample]));

/** The state of a framework at a time. A long run keeps only some of its changes; between those, there is only a mean, marked with ≈. */
function frameworkAt(name, time) {
  const time_series = RUN.frameworks[name], moment = Math.max(0, upTo(time_series.at, time) - 1), mean = (key) => time_series.means[key][moment] ?? 0;
  const isKnown = (key) => mean(key) === (time_series[key][moment] ?? 0), isSteady = isKnown("waiting") && isKnown("running");
  const now = (key) => roughUnless(isKnown(key)) + trimmed(mean(key), 0), ratio = (isSteady ? time_series : time_series.means).ratio[moment] ?? null;
  return { now, isSteady, waiting: mean("waiting"), ratio: ratio === null ? "nothing pending" : roughUnless(isSteady) + rounded(ratio) };
}

/** The positions of the links that are down. */
const cutsAt = (time) => new Set(STAGE.cuts.filter(([, from, to]) => from <= time && (to ?? Infinity) > time).map(([link]) => link));

function frameworkNumbers(time) {
  const numbers = FRAMEWORKS.map(([name, { wait_s: waits, jobs }]) => {
    return { name, ...frameworkAt(name, time), waits: waits?.mean ?? 0, mean: waits ? atLeast(jobs.waiting > 0) + timeText(waits.mean * 1e6) : "–" };
  });
  if (numbers.length === 1) {
    const [{ now, mean }] = numbers;
    return [[now("waiting"), `jobs wait, ${now("running")} run`], [now("held"), `hosts held, ${now("wanted")} wanted`], [mean, "mean wait over the whole run"]];
  }
  const slowest = numbers.reduce((one, other) => (other.waits > one.waits ? other : one));
  const queues = numbers.length === 2 ? numbers.map(({ name, now, mean }) => [now("waiting"), `waiting in ${name}; the mean wait is ${mean}`])
    : [[roughUnless(numbers.every(({ isSteady }) => isSteady)) + trimmed(numbers.reduce((sum, { waiting }) => sum + waiting, 0), 0), `waiting in ${numbers.length} frameworks`], [slowest.mean, `the longest mean wait, in ${slowest.name}`]];
  return [...queues, [roughly(time) + percent(shareAt(time, MAP.resource)), `of all ${RESOURCES[MAP.resource]} in use`]];
}

function jobNumbers(time) {
  if (FRAMEWORKS.length > 0) return frameworkNumbers(time);
  const scene = sceneAt(time), main = RESOURCES[MAP.resource], { arrived, running, waiting, refused, lost: gone } = countsAt(time);
  const isOver = SUMMARY.jobs.finished > 0 && time >= RUN.end, mean = SUMMARY.allocated[main];
  const inUse = [roughly(time) + percent(shareAt(time, MAP.resource)), `of all ${main} in use${isOver ? `; ${percent(mean)} on average over the run` : ""}`];
  if (OUTAGES.length > 0) {
    const lost = outagesAt(time), again = MOVES.filter(({ at }) => at <= time), longest = again.reduce((most, { lost: since, at }) => Math.max(most, at - since), 0);
    const how = again.length === 0 || MOVES.length < lost ? "" : `; ${again.length === lost ? "all" : trimmed(again.length)} ran again${longest > 0 ? ` within ${timeText(longest)}` : " at once"}`;
    const twice = DOUBLED.findLast(([at]) => at <= time)?.[1] ?? 0, more = [[twice, "twice"], [waiting, HAS_LOST && gone === undefined ? "wait or are lost" : "wait"], [gone, "will never run again"]].filter(([count]) => count > 0).map(([count, what]) => `, ${roughly(time)}${trimmed(count)} ${what}`);
    return [[roughly(time) + trimmed(running), `of ${counted(arrived, JOB)} run${more.join("")}`], [trimmed(lost), `${lost === 1 ? "time" : "times"} a ${JOB} lost its node${how}`], inUse];
  }
  const first = REFUSED_AT[0];
  const there = scene.has.map((amounts, tile) => (scene.states[tile] === "d" ? 0 : amounts[MAP.resource]));
  const unused = isDivided() ? wholeUnits(scene) : sumOf(there.filter((_, tile) => scene.used[MAP.resource][tile] < 1e-9));
  // The map of a large run has only some moments.
  const isMapOfNow = JOBS.length > 0 || (RUN.isLive ? LEVELS.length > 0 : LEVELS.some(([at]) => at <= time && at >= TIME_SERIES.at[sampleAt(time)]));
  const splinters = !isMapOfNow || !isSeen(time) || roughly(time) ? "free" : `free, ${unused < 1e-6 ? "none" : rounded(unused)} of it ${isDivided() ? "as whole units" : "on empty nodes"}`;
  return [
    inUse,
    [(refused > 0 ? roughly(time) : "") + trimmed(refused), `of ${counted(arrived, JOB)} refused${refused > 0 && first !== undefined ? `, from ${timeText(first)} on` : ""}${waiting > 0 ? `; ${roughly(time)}${trimmed(waiting)} wait` : ""}`],
    [roughly(time) + rounded(Number((sumOf(there) - shareAt(time, MAP.resource) * TOTALS[MAP.resource]).toFixed(6))), `${main} ${splinters}`],
  ];
}

/** What ran and waited, and below it the share of arriving jobs that were refused. */
function jobBand(frame) {
  const { context, x, bottom, width } = frame, { at: steps, running, waiting } = bandSeries();
  const { at, refused, arrived } = FRAMEWORKS.length > 0 ? {} : TIME_SERIES, hasRefused = refused?.at(-1) > 0;
  const above = { ...frame, bottom: hasRefused ? bottom - 22 : bottom }, most = Math.max(PANE.most, peakOf({ running, waiting }));
  const [runs, waits, runsTwice] = [RUN.palette[4], RUN.palette[1], RUN.palette[5]], isTwice = FRAMEWORKS.length === 0 && DOUBLED.length > 0;
  if (steps.length > 0) {
    paintArea(above, steps, (sample) => running[sample], () => 0, most, runs);
    paintArea(above, steps, (sample) => running[sample] + waiting[sample], (sample) => running[sample], most, waits);
  }
  if (isTwice) {
    context.fillStyle = runsTwice;
    DOUBLED.forEach(([from, count], step) => count > 0 && context.fillRect(x(from), above.bottom - 5, Math.max(1, x(DOUBLED[step + 1]?.[0] ?? AXIS.end) - x(from)), 5));
  }
  if (hasRefused) {
    fillBox(context, [0, bottom - 21, width, 1], COLORS.grid);
    context.fillStyle = RUN.palette[5];
    for (let left = EDGE; left < width - EDGE; left += 3) {
      const time = (pixel) => ((pixel - EDGE) / (width - 2 * EDGE)) * AXIS.end, [from, to] = [left, left + 3].map((pixel) => (pixel === EDGE ? -1 : upTo(at, time(pixel)) - 1));
      const count = (values) => (values[to] ?? 0) - (from < 0 ? 0 : values[from]), share = count(refused) / Math.max(count(arrived), 1);
      if (share > 0) context.fillRect(left, bottom - Math.max(1.5, 19 * Math.min(share, 1)), 2.4, Math.max(1.5, 19 * Math.min(share, 1)));
    }
  }
  const jobs = FRAMEWORKS.length > 0 ? "jobs " : "";
  paintNames(frame, [[`${jobs}running`, runs], ...(isTwice ? [["some running twice", runsTwice]] : []), ...(waiting.some((count) => count > 0) ? [[`${jobs}waiting${HAS_LOST ? " or lost" : ""}`, waits]] : []), ...(hasRefused ? [[width < NARROW ? "refused" : "refused, of those that arrive", RUN.palette[5]]] : [])]);
}

// ---- why

/** What a node lacks for a part of a job: pairs of a resource and an amount. */
function lacking(tile, demand, { has, used, units }) {
  return demand.flatMap((wanted, resource) => {
    if (wanted === 0) return [];
    let free = has[tile][resource] - used[resource][tile];
    if (resource === STAGE.divided && units) {
      const own = Array.from(units.subarray(FIRST_UNITS[tile], endOfUnits({ has }, tile)), (held) => 1 - held);
      free = wanted > 1 ? own.filter((room) => room > 1 - 1e-6).length : Math.max(0, ...own);
    }
    return wanted - free > 1e-6 ? [[resource, wanted, Math.max(free, 0)]] : [];
  });
}

/** The nodes that came nearest to taking a job when it was refused; of a job with several tasks, for the one that needs most. */
function nearestMisses(job) {
  const [kind] = JOBS[job], scene = sceneAt(refusedAt(job)), size = (demand) => sumOf(demand.map((amount, resource) => amount / Math.max(TOTALS[resource], 1e-9)));
  const demand = STAGE.kinds[kind][1].reduce((most, other) => (size(other) > size(most) ? other : most));
  const up = STAGE.names.map((_, tile) => tile).filter((tile) => scene.states[tile] === "u"), lacks = up.map((tile) => [tile, lacking(tile, demand, scene)]);
  const misses = lacks.filter(([, missing]) => missing.length > 0).map(([tile, missing]) => [tile, missing, sumOf(missing.map(([, wanted, free]) => 1 + (wanted - free) / wanted))]);
  return { fitting: lacks.filter(([, missing]) => missing.length === 0).map(([tile]) => tile), near: misses.sort((one, other) => one[2] - other[2]).slice(0, 5) };
}

/** What several nodes have free together says nothing about a job. */
const hasMisses = (state) => IS_REFUSED[state] && STAGE.each === 1;

/** The job under the pointer. */
const POINTED = { job: null };
const MISSES = { job: null, found: null };
const missesOf = (job) => {
  if (MISSES.job !== job) Object.assign(MISSES, { job, found: nearestMisses(job) });
  return MISSES.found;
};

/** "0.43 gpu (0.22 free on one)" */
const lackText = (missing) => missing.map(([resource, wanted, free]) => `${rounded(wanted - free)} ${RESOURCES[resource]} (${rounded(free)} free${resource === STAGE.divided && wanted <= 1 ? " on one" : ""})`).join(", ");

/** What became of a job, for the pointer: of a refused one, the nearest misses. */
function jobHint(job) {
  const [kind, , , state] = JOBS[job], lines = [`job ${trimmed(job)}: ${worded(STATES[state])}`, `needs ${needs(kind)}`];
  if (!hasMisses(state)) return lines.join("\n");
  const { near } = missesOf(job);
  return [...lines, `nearest misses at ${timeText(refusedAt(job), AXIS.end, 4)}:`, ...near.slice(0, 3).map(([tile, missing]) => `${STAGE.names[tile]} lacked ${lackText(missing)}`)].join("\n");
}

const nodeCell = (tile) => (tile === undefined ? element("td", "–") : linkedCell(STAGE.names[tile], () => lookAt({ node: tile })));
/** The number of a job. Pointing at it tells why, and frames the nodes on the map. */
function jobCell(job) {
  const cell = linkedCell(trimmed(job), () => lookAt({ job }));
  const point = (isOver) => (event) => {
    tip(event, isOver ? jobHint(job) : "");
    POINTED.job = isOver ? job : null;
    touch();
  };
  cell.firstChild.addEventListener("pointerenter", point(true));
  cell.firstChild.addEventListener("pointerleave", point(false));
  return cell;
}

function inspectJob(job) {
  const [kind, entry, arrives, state, stays] = JOBS[job], auction = RUN.auctions.findIndex((one) => one.job === job);
  const parts = [element("h3", `${JOB === "host" ? "Host" : "Job"} ${trimmed(job)}`), facts([["kind", STAGE.kinds[kind][0]], ["needs", needs(kind)], ["arrived", linked(timeText(arrives, AXIS.end, 4), () => go(arrives), "Go there")], ["at node", STAGE.names[entry]], ["in the end", worded(STATES[state])]])];
  if (stays.length > 0) {
    const where = (places) => [...new Set(places.map(([tile]) => tile))];
    const rows = stays.map(([from, to, places]) => [where(places).length === 1 ? nodeCell(places[0][0]) : where(places).map((tile) => STAGE.names[tile]).join(", "), momentCell(timeText(from, AXIS.end, 4), from), to === null ? "the end" : timeText(to, AXIS.end, 4)]);
    parts.push(element("h3", "Where it ran"), table(["node", "from", "until"], rows));
  }
  const why = ["waiting", "lost"].includes(STATES[state]) && UNPLACED.find((one) => one.kind === STAGE.kinds[kind][0])?.why;
  if (why) parts.push(element("h3", "Why it has no place"), element("p", why, "small"));
  if (hasMisses(state)) {
    const { fitting, near } = missesOf(job);
    parts.push(element("h3", "The nearest misses"));
    if (fitting.length > 0) parts.push(element("p", `${counted(fitting.length, "node")} had room, but ${fitting.length === 1 ? "was" : "were"} not asked or ruled out by a condition: ${fitting.slice(0, 3).map((tile) => STAGE.names[tile]).join(", ")}${fitting.length > 3 ? ", …" : ""}.`, "small"));
    parts.push(table(["node", "lacked"], near.map(([tile, missing]) => [nodeCell(tile), lackText(missing)])));
  }
  if (auction >= 0) parts.push(linked("Replay its auction", () => {
    byId("auction-job").value = auction;
    chooseAuction(RUN.auctions[auction]);
    byId("auctions").scrollIntoView({ behavior: CALM.matches ? "auto" : "smooth" });
  }));
  else if (RUN.auctions.length > 0) parts.push(otherAuction(job));
  return parts;
}

/** The server can run the scenario again to record the auction of any job. */
function otherAuction(job) {
  if (location.pathname !== "/report") return element("p", "Its auction is not on this page; huddle serve shows that of any job.", "muted small");
  const query = new URLSearchParams(location.search);
  query.set("auction", job);
  return built("a", { href: `?${query}#job=${job}` }, "Run again to see its auction");
}

function inspectTile(tile, time) {
  const scene = sceneAt(time), state = { u: "up", d: "down", c: "drained" }[scene.states[tile]];
  const parts = [element("h3", STAGE.each === 1 ? `Node ${STAGE.names[tile]}` : `${STAGE.names[tile]} and ${counted(STAGE.each - 1, "other node")}`), element("p", `At ${momentText(time)}:`, "muted small")];
  const uses = RESOURCES.map((resource, position) => [resource, useText(scene, tile, position)]);
  parts.push(facts([["state", state], ...(state === "down" ? [] : uses), ...STAGE.attributes.map(({ name, values, of }) => [name, of[tile] === null ? "–" : values[of[tile]]])]));
  if (JOBS.length === 0) return parts;
  const here = STAYS.filter(({ from, to, places }) => from <= time && to > time && places.some(([on]) => on === tile));
  parts.push(element("h3", JOBS_TITLE));
  parts.push(here.length > 0 ? table(["#", "kind", "#since"], here.slice(0, 40).map(({ job, from }) => [jobCell(job), STAGE.kinds[JOBS[job][0]][0], timeText(from, AXIS.end, 4)]), here.length) : element("p", "None at this time.", "muted"));
  return parts;
}

/** Jobs that lost their node, with where they run again, as known at a time. */
const movesTable = (moves, all, time) => table(["#job", "from", "to", "#after"], moves.map(({ job, lost, at, from, to }) => [
  JOBS[job] ? jobCell(job) : trimmed(job), STAGE.names[from] ?? "–", at > time ? (JOBS[job] && at === Infinity && stateOf(job) === "lost" ? "no other" : "no other yet") : STAGE.names[to] ?? "–", at > time ? "–" : at === lost ? "at once" : timeText(at - lost),
]), all);

function inspectAll(time) {
  const parts = [element("h3", `At ${momentText(time)}`)];
  const counts = Object.entries(countsAt(time)).map(([name, count]) => [`${JOB}s ${name === "lost" ? "that get lost" : name}`, count]);
  if (hasJobs && FRAMEWORKS.length === 0) parts.push(facts(counts.filter(([, count]) => count > 0).map(([name, count]) => [name, roughly(time) + trimmed(count)])));
  for (const [name] of FRAMEWORKS) {
    const { now, ratio } = frameworkAt(name, time);
    parts.push(element("h3", name), facts([["hosts held", now("held")], ["hosts wanted", now("wanted")], ["jobs running", now("running")], ["jobs waiting", now("waiting")], ["ratio", ratio]]));
  }
  const isListed = !STAGE.more_news || time <= STAGE.news.at(-1).at, news = STAGE.news.filter(({ at }) => isListed && at <= time).slice(-MOST_LISTED).reverse();
  if (news.length > 0) parts.push(element("h3", "What happened"), table(["at", "event"], news.map(({ at, what }) => [momentCell(timeText(at, at, 4), at), what]), STAGE.news.filter(({ at }) => at <= time).length));
  const lost = MOVES.filter((move) => move.lost <= time), refused = upTo(REFUSED_AT, time);
  if (lost.length > 0) parts.push(element("h3", MOVED), movesTable(lost.slice(-MOST_LISTED).reverse(), Math.max(lost.length, outagesAt(time)), time));
  if (refused > 0 && FRAMEWORKS.length === 0) {
    const last = REFUSED.slice(Math.max(0, refused - MOST_LISTED), refused).reverse();
    parts.push(element("h3", "Refused last"), element("p", "Point at a job to see which nodes came nearest, and what they lacked.", "muted small hint"));
    parts.push(table(["#job", "needs", "#at"], last.map((job) => [jobCell(job), needs(JOBS[job][0]), timeText(refusedAt(job), AXIS.end, 4)]), refused));
  }
  parts.push(element("p", JOBS.length > 0 ? `Click a node to see its ${JOB}s.` : "Click a node to see how much of it is in use.", "muted small hint"));
  return parts;
}

// ---- below the replay

/** What each event did to jobs. */
function showDisturbed() {
  const { disturbed } = SUMMARY;
  if (!disturbed || disturbed.events_total === 0 || SUMMARY.jobs.arrived === 0) return;
  const { interrupted, resumed, lost, waiting, longest_outage_ms: longest, events } = disturbed, outage = (milliseconds) => (milliseconds === null ? "–" : milliseconds === 0 ? "at once" : timeText(milliseconds * 1e3));
  const rest = [[lost, "found no other node"], [waiting, "still waited at the end"]].filter(([count]) => count > 0).map(([count, what]) => `${trimmed(count)} ${what}`);
  const title = `What events did to ${JOB}s`;
  byId("happened").hidden = false;
  byId("happened-title").textContent = title;
  byId("happened-text").textContent = interrupted === 0 ? `No ${JOB} lost its node.` : [
    `${JOBS_TITLE} lost their node ${interrupted === 1 ? "once" : `${trimmed(interrupted)} times`}`,
    resumed === interrupted ? `and always ran again${longest > 0 ? `, after at most ${outage(longest)}` : " at once"}.` : `and ran again ${resumed === 1 ? "once" : `${trimmed(resumed)} times`}; ${rest.join(", ")}.`,
  ].join(" ");
  const rows = events.map((event) => {
    const what = element("td", event.what);
    for (const { kind, jobs, why } of event.unplaced) what.append(element("div", `No other node for ${trimmed(jobs)} ${kind}: ${why}`, "bad small"));
    const others = event.interrupted - event.resumed - sumOf(event.unplaced.map(({ jobs }) => jobs));
    if (others > 0) what.append(element("div", `and for ${counted(others, `other ${JOB}`)}`, "bad small"));
    return [momentCell(timeText(event.at_ms * 1e3), event.at_ms * 1e3, "Show the nodes at this time"), what, trimmed(event.interrupted), trimmed(event.resumed), outage(event.median_outage_ms), outage(event.longest_outage_ms), ...(SUMMARY.messages > 0 ? [trimmed(event.messages)] : [])];
  });
  byId("happened").append(framed(title, table(["at", "event", "#lost their node", "#ran again", "#half of these within", "#all of these within", ...(SUMMARY.messages > 0 ? ["#messages"] : [])], rows, disturbed.events_total)));
  if (MOVES.length === 0) return;
  const more = element("details", undefined, "small");
  more.append(element("summary", `The ${JOB}s that lost their node (${trimmed(MOVES.length)})`), framed(MOVED, movesTable(MOVES.slice(0, MOST_ROWS), MOVES.length, AXIS.end)));
  byId("happened").append(more);
}

/** The kinds of which most jobs have no place at the end, and why. */
function showUnplaced() {
  if (UNPLACED.length === 0) return;
  const { waiting, refused, lost } = SUMMARY.jobs, others = waiting + refused + lost - sumOf(UNPLACED.map(({ jobs }) => jobs));
  byId("unplaced").hidden = false;
  byId("unplaced").append(framed("What found no place", table(["kind", `#${JOB}s`, "why"], UNPLACED.map(({ kind, jobs, why }) => [kind, trimmed(jobs), why]))));
  if (others > 0) byId("unplaced").append(element("p", `${counted(others, `other ${JOB}`)} had no place either; see jobs.csv.`, "muted small"));
}

function showFrameworks() {
  if (FRAMEWORKS.length === 0) return;
  const metrics = RUN.figures.filter(({ key, is_main: isMain }) => key.startsWith("frameworks.") && (isMain || /jobs\.(refused|lost)$/.test(key))), columns = [...new Set(metrics.map(({ name }) => name.split(": ").at(-1)))];
  const rows = FRAMEWORKS.map(([framework]) => [framework, ...columns.map((column) => figureText(metrics.find(({ name }) => name === `${framework}: ${column}`)))]);
  byId("tables").append(element("h3", "Frameworks"), framed("Frameworks", table(["framework", ...columns.map((column) => `#${column}`)], rows)),
    element("p", "The other figures are about hosts. Each is a job of the cluster that runs until its framework gives it back.", "muted small"));
}

function addJobCharts() {
  const stroke = (position) => ({ color: COLORS[LINES[position]] }), use = (resource) => SUMMARY.allocated?.[resource] ?? 0;
  const fullest = RESOURCES.toSorted((one, other) => use(other) - use(one)).slice(0, LINES.length), shown = RESOURCES.filter((resource) => fullest.includes(resource));
  const of = (series, resource) => series[RESOURCES.indexOf(resource)];
  const named = (plot, names) => names.length > 1 && addNames(plot, names.map((name, position) => [name, COLORS[LINES[position]]]));
  for (const [name, { ratio: { target } }] of FRAMEWORKS) {
    const { at, means: time_series } = RUN.frameworks[name];
    const over = (caption, keys, most = Infinity) => {
      const highest = Math.max(1, ...keys.flatMap((key) => time_series[key]));
      addChart(`${name}: ${caption}`, highest > most ? `more than ${trimmed(most)} are drawn at the top` : "", 150, (plot) => {
        named(plot, keys);
        axisUpwards(plot, 0, Math.min(highest, most));
        keys.forEach((key, position) => addLine(plot, at, time_series[key].map((value) => value && Math.min(value, most)), stroke(position), (_, sample) => `${rounded(time_series[key][sample])} ${key}`));
      });
    };
    if (target !== null && time_series.ratio.some((value) => value !== null)) addChart(`${name}: ratio`, `the controller tries to reach ${trimmed(target)}, the dashed line${time_series.ratio.some((value) => value > 4 * target) ? `; more than ${trimmed(4 * target)} is cut off` : ""}`, 130, (plot) => {
      axisUpwards(plot, 0, Math.min(4 * target, Math.max(target * 1.2, ...time_series.ratio)));
      draw(plot.inner, "line", { x1: 0, x2: plot.width, y1: plot.y(target), y2: plot.y(target), stroke: COLORS.line2, "stroke-dasharray": "5 4", "stroke-width": 1.5 });
      addLine(plot, at, time_series.ratio, stroke(0), (value) => `ratio ${rounded(value)}`);
    });
    // A framework can want far more than there is, which would flatten what it holds.
    over("hosts", ["held", "wanted"], Math.ceil(2 * Math.max(1, ...time_series.held)));
    over("jobs", ["running", "waiting"]);
  }
  if ((TIME_SERIES.at.length === 0 && !RUN.isLive) || !hasJobs || RESOURCES.length === 0) return;
  addChart("Resources in use", `share of what all nodes have${shown.length < RESOURCES.length ? `; the ${shown.length} fullest of ${RESOURCES.length}` : ""}`, 190, (plot) => {
    named(plot, shown);
    axisUpwards(plot, 0, 1, percent);
    shown.forEach((resource, position) => addLine(plot, TIME_SERIES.at, of(TIME_SERIES.means.allocated, resource), stroke(position), (share) => `${resource} ${percent(share)}`));
  });
  const most = Math.max(...TIME_SERIES.requested.map((shares) => shares.at(-1) ?? 0));
  if (SUMMARY.jobs.finished === 0 && SUMMARY.jobs.refused > 0 && FRAMEWORKS.length === 0) addChart("In use against asked for", "on the dashed line every job has found its nodes; what is missing was refused", 280, (plot) => {
    named(plot, shown);
    axisUpwards(plot, 0, 1, percent);
    axisBelow(plot, most, (share) => `${percent(share)}${share === 0 ? " asked for" : ""}`);
    const full = Math.min(most, 1);
    draw(plot.inner, "line", { x1: plot.x(0), y1: plot.y(0), x2: plot.x(full), y2: plot.y(full), stroke: COLORS.frame, "stroke-dasharray": "5 4" });
    shown.forEach((resource, position) => addLine(plot, of(TIME_SERIES.requested, resource), of(TIME_SERIES.allocated, resource), stroke(position), (share, sample) => `${resource}: ${percent(share)} in use, ${percent(of(TIME_SERIES.requested, resource)[sample])} asked for`, { isStraight: true, end: most }));
  }, false);
  const longest = RUN.waits.at(-1)?.[0] ?? 0;
  if (longest > 0) addChart(JOB === "host" ? "Time to get a host" : "Time to place", `which share of the ${JOB}s that ran had started so long after their arrival`, 200, (plot) => {
    axisUpwards(plot, 0, 1, percent);
    axisBelow(plot, longest, (wait) => timeText(wait, longest), timeStep);
    addLine(plot, RUN.waits.map(([wait]) => wait), RUN.waits.map(([, share]) => share), { color: COLORS.line1 }, (share, sample) => `${percent(share)} within ${timeText(RUN.waits[sample][0])}`, { isStraight: true, end: longest });
  }, false);
}

const VIEWER = {
  which: [
    ...(SUMMARY.jobs.arrived > 0 || JOB === "host" || (RUN.isLive && !RUN.about.only_moves) ? [SUMMARY.strategy, SUMMARY.credits && `credits ${SUMMARY.credits}`] : []), `seed ${RUN.seed}`, `${SUMMARY.runtime} runtime`,
    `${counted(SUMMARY.nodes, "container node")}, ${counted(SUMMARY.edges, "edge")}`, SUMMARY.jobs.arrived > 0 && counted(SUMMARY.jobs.arrived, JOB),
  ],
  verdict: () => [toned(SUMMARY.verdict === "completed" && !SUMMARY.partial ? true : null, SUMMARY.partial ? "interrupted" : SUMMARY.verdict === "exhausted" ? "reached its limit" : SUMMARY.verdict, "verdict")],
  numbers: jobNumbers,
  paint: paintTiles,
  band: jobBand,
  peak: () => peakOf(bandSeries()),
  hit: tileAt,
  hint: tileHint,
  /** The nodes to frame: those that came nearest to taking the selected job, or those where it runs. */
  near() {
    const job = POINTED.job ?? VIEW.job;
    if (!JOBS[job]) return [];
    const [, , , state, stays] = JOBS[job], { time } = CLOCK;
    if (hasMisses(state)) return missesOf(job).near.map(([tile]) => tile);
    return stays.filter(([from, to]) => from <= time && (to === null || to > time)).flatMap(([, , places]) => places.map(([tile]) => tile));
  },
  inspect: (time) => (VIEW.job !== null && JOBS[VIEW.job] ? inspectJob(VIEW.job) : VIEW.node !== null ? inspectTile(VIEW.node, time) : inspectAll(time)),
  told(time) {
    const scene = sceneAt(time), down = scene.states.filter((state) => state === "d").length;
    const groups = !isSeen(time) ? [MAP_IS_MISSING] : (MAP.laid?.heads ?? []).map(({ group }) => `${group.name}: ${groupText(group, scene)}`);
    return `${counted(SUMMARY.nodes, "node")} at ${momentText(time)}${MAP.by === "nothing" ? "" : ` by ${MAP.by}`}, ${tilesText(down)} down; ${percent(shareAt(time, MAP.resource))} of ${RESOURCES[MAP.resource]} in use. ${groups.slice(0, 20).join("; ")}`;
  },
  choices: () => [["Nodes", "n", STAGE.names]],
  change: "Event",
  changes: () => STAGE.news.map(({ at }) => at),
  moments: () => (VIEWER.all ??= [...new Set([0, ...STAYS.flatMap(({ from, to }) => [from, Math.min(to, AXIS.end)]), ...ARRIVED_AT, ...TIME_SERIES.at, AXIS.end])].sort((one, other) => one - other)),
  link(kind, name) {
    const found = kind === "node" ? STAGE.names.indexOf(name) : kind === "job" && JOBS[Number(name)] ? Number(name) : -1;
    lookAt(found < 0 ? null : { [kind]: found });
    return found < 0 ? `This run has no ${kind} “${name}”, which the link names.` : "";
  },
  repaint: () => AUCTION.record && paintAuction(),
  legend() {
    const legend = byId("legend"), kinds = HAS_KINDS && STAGE.kinds.length > 1 && JOBS.length > 0 ? STAGE.kinds.map(([name], kind) => [name, kindColor(kind)]) : [["in use", kindColor(0)]];
    const sample = (color, outline) => built("span", { class: "sample", style: color ? `background: ${color}` : `box-shadow: inset 0 0 0 1px ${outline}` });
    const without = STAGE.amounts.some((amounts) => amounts[MAP.resource] === 0) ? [[`has no ${RESOURCES[MAP.resource]}`, null, COLORS.free]] : [];
    // Large tiles say so themselves.
    const drained = HAS_DRAINS && (isDivided() || !IS_FEW) ? [["drained", null, COLORS.muted]] : [];
    legend.replaceChildren(...[...kinds, ["free", freeColor()], ...without, ...drained].map(([name, ...colors]) => built("li", {}, sample(...colors), element("span", name))));
  },
  begin() {
    addChoice("by", "Group nodes by", GROUPINGS.map(([name]) => [name, name]), MAP.by, (name) => (MAP.by = name));
    addChoice("resource", "Show use of", RESOURCES.map((name, position) => [position, name]), MAP.resource, (position) => {
      MAP.resource = Number(position);
      VIEWER.legend();
    });
    const notes = [STAGE.each > 1 && `Each tile stands for ${STAGE.each} neighbouring nodes of ${trimmed(SUMMARY.nodes)}.`, RUN.replay.levels.length > 0 && !RUN.isLive && `With ${trimmed(SUMMARY.jobs.arrived)} jobs, the map shows how full nodes were at ${RUN.replay.levels.length} moments, without single jobs.`, isDivided() && `Each small square is one ${RESOURCES[MAP.resource]}; those of a node stand together.`, COPIES.length > 0 && "The map and the share in use above it include second copies of jobs; the charts and figures below count each job once.", IS_FEW && STAGE.cuts.length > 0 && "Links that are down are red and dashed."];
    notes.push(RUN.replay.levels.length > 0 && !RUN.isLive && `Numbers with ≈ are from one of ${trimmed(TIME_SERIES.at.length)} states, or are means until the next one. On the map, they are rounded.`);
    notes.push(STAGE.more_news > 0 && `Only the events until ${timeText(STAGE.news.at(-1).at)} are marked and listed; ${trimmed(STAGE.more_news)} more follow.`);
    byId("replay-notes").textContent = notes.filter(Boolean).join(" ");
    showDisturbed();
    showUnplaced();
    showJudged(byId("conditions"));
    showFrameworks();
    addJobCharts();
    beginAuctions(RUN.auctions);
  },
};

// With `--record summary`, there is nothing to replay.
RUN.isStill = TILES === 0;
if (RUN.isStill) Object.assign(VIEWER, {
  numbers: () => [],
  paint: null,
  band() {},
  peak: null,
  told: null,
  inspect: () => [],
  begin() {
    for (const part of byId("replay").children) part.hidden = part.id !== "replay-notes";
    byId("replay-notes").textContent = "Jobs and nodes were not recorded (--record metrics records them), so only the figures of the whole run are shown.";
    showDisturbed();
    showUnplaced();
    showJudged(byId("conditions"));
    showFrameworks();
  },
});
