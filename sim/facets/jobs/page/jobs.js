// What the page of a run of jobs shows: its numbers, what became of each job
// and why, and its charts.

import {
  AUCTION,
  beginAuctions,
  chooseAuction,
  paintAuction,
} from "huddle/auction.js";
import {
  COLORS,
  REDUCED_MOTION,
  build,
  byId,
  countUpTo,
  element,
  sumOf,
} from "huddle/basics.js";
import { fillBox } from "huddle/canvas.js";
import {
  AXIS,
  AXIS_PADDING,
  addChart,
  addLegend,
  addLine,
  addXAxis,
  addYAxis,
  draw,
  timeStep,
} from "huddle/charts.js";
import {
  COPIES,
  DUPLICATED,
  INTERRUPTIONS,
  JOBS,
  LEVELS,
  RESOURCES,
  STAGE,
  TILES,
} from "huddle/cluster.js";
import { showExpectations } from "huddle/expectations.js";
import { foldedTable } from "huddle/folded.js";
import {
  counted,
  formatDuration,
  formatNumber,
  formatPercent,
  formatSignificant,
} from "huddle/format.js";
import {
  addChoice,
  definitionList,
  linkButton,
  momentCell,
  select,
  statusText,
} from "huddle/frame.js";
import {
  inspectReason,
  inspectTasks,
  needsText,
  nodeCell,
} from "huddle/job.js";
import {
  POINTED,
  addJobField,
  jobCell,
  listedJobs,
  showSelectedJob,
} from "huddle/job-choice.js";
import { PANE, RUN, SELECTION, SUMMARY, VIEWER } from "huddle/run.js";
import { MAX_ROWS, keyInWords, scrollFrame, table } from "huddle/tables.js";
import {
  CUT_OFF_OPACITY,
  GROUPINGS,
  HAS_DRAINS,
  HAS_KINDS,
  IS_FEW,
  MAP,
  MOVES,
  NARROW,
  STAYS,
  HAS_UNLIMITED,
  TOTALS,
  hasShares,
  limited,
  usedUnderLimits,
  freeColor,
  groupText,
  isDivided,
  kindColor,
  paintTiles,
  sceneAt,
  tileAt,
  tileTooltip,
  tilesText,
  useText,
  wholeUnits,
} from "huddle/tiles.js";
import {
  CLOCK,
  MAP_IS_MISSING,
  knownUntil,
  momentText,
  paintArea,
  paintBandLegend,
  seek,
} from "huddle/time.js";

/**
 * The clients that submit the jobs of the cluster, to serve jobs of their own.
 * Their facet fills this in.
 *
 * - `series`: for each client, its own jobs that run and wait over time.
 * - `numbers(time)`, `inspect(time)`: the headline numbers, and their part of
 *   the inspector.
 * - `addTables()`, `addCharts()`: add these to the page.
 */
export const CLIENTS = {
  series: [],
  numbers: null,
  inspect: () => [],
  addTables() {},
  addCharts() {},
};

const hasClients = () => CLIENTS.series.length > 0;
const JOB = RUN.job_noun;
const JOB_TITLE = JOB[0].toUpperCase() + JOB.slice(1);
const JOBS_TITLE = `${JOB_TITLE}s`;
const MOVED = `${JOBS_TITLE} that were interrupted`;
export const TIME_SERIES = RUN.time_series;
const LINES = ["line1", "line2", "line3", "line4", "line5", "line6"];
const OUTAGES = STAGE.events.filter(({ is_loss: isLoss }) => isLoss);
const isRefused = (job) => JOBS[job].state.startsWith("refused");
const ARRIVED_AT = JOBS.map(({ arrivesAt }) => arrivesAt);
const refusedAt = (job) => JOBS[job].givenUpAt ?? JOBS[job].arrivesAt;

/** Time series count jobs that are lost as waiting. */
const hasLost = () => SUMMARY.jobs.lost > 0 && !hasClients();

/** The refused jobs, by the time of their refusal. */
const REFUSED = [...JOBS.keys()]
  .filter(isRefused)
  .sort((one, other) => refusedAt(one) - refusedAt(other));

const REFUSED_AT = REFUSED.map(refusedAt);

const UNPLACED = SUMMARY.unplaced ?? [];

/** A live page has no sample of the time before the first job. */
const sampleAt = (time) =>
  Math.max(RUN.isLive ? -1 : 0, countUpTo(TIME_SERIES.at, time) - 1);

/**
 * Whether the map shows the nodes as they were at a time. A live page only has
 * the moments that it received.
 */
export function hasMapAt(time) {
  if (!RUN.isLive) {
    return true;
  }
  const changed = TIME_SERIES.at[sampleAt(time)];
  const seen = LEVELS.findLast(({ at }) => at <= time)?.at;
  return changed === undefined || changed - seen <= AXIS.end / 100;
}

/**
 * How often jobs had been interrupted. Large and live runs do not list every time.
 */
function outagesAt(time) {
  if (JOBS.length > 0) {
    return MOVES.filter(({ lost }) => lost <= time).length;
  }
  if (RUN.isLive) {
    return TIME_SERIES.outages?.[sampleAt(time)] ?? 0;
  }
  return INTERRUPTIONS.findLast(({ at }) => at <= time)?.count ?? 0;
}

/** The mark before a number that is not exact. */
export const approximateUnless = (isExact) => (isExact ? "" : "≈ ");

/**
 * "≈ " if a large run has changed since the last state that it has kept, so
 * that only means tell what it was like.
 */
export function approximateAt(time) {
  if (
    JOBS.length > 0 ||
    RUN.isLive ||
    time === TIME_SERIES.at[sampleAt(time)]
  ) {
    return "";
  }
  const sample = sampleAt(time);
  const { means } = TIME_SERIES;
  const pairs = [
    [TIME_SERIES.running, means.running],
    [TIME_SERIES.waiting, means.waiting],
    ...TIME_SERIES.allocated.map((shares, resource) => [
      shares,
      means.allocated[resource],
    ]),
  ];
  return approximateUnless(
    pairs.every(([values, mean]) => values[sample] === mean[sample]),
  );
}

/** The columns that say most about a time: the kept states, or their means. */
const seriesAt = (time) =>
  approximateAt(time) ? TIME_SERIES.means : TIME_SERIES;

/**
 * How many jobs were abandoned by a time, in a run without single jobs. That is
 * only known of its latest moment.
 *
 * @param {number} time
 * @returns {number | undefined}
 */
function abandonedAt(time) {
  if (!RUN.isLive) {
    return time >= RUN.end ? SUMMARY.jobs.abandoned : undefined;
  }
  return time >= LEVELS.at(-1)?.at ? RUN.abandoned : undefined;
}

/**
 * The state of a job that has arrived by a time.
 *
 * @param {number} job
 * @param {number} time
 * @returns {string}
 */
function stateAt(job, time) {
  const { stays, state, givenUpAt } = JOBS[job];
  if (stays.some(({ from, to }) => from <= time && time < to)) {
    return "running";
  }
  if (stays.some(({ from }) => from > time) || (givenUpAt ?? 0) > time) {
    return "waiting";
  }
  return state;
}

/**
 * The jobs that are in a state at a time, by their arrival.
 *
 * @param {string} state
 * @param {number} time
 * @returns {number[]}
 */
export const jobsThatAre = (state, time) =>
  [...Array(countUpTo(ARRIVED_AT, time)).keys()].filter(
    (job) => stateAt(job, time) === state,
  );

/**
 * How many jobs have arrived, run, wait, were refused or abandoned, and are
 * lost. Large and live runs only know that of the last sample, or its means.
 */
function countsAt(time) {
  if (JOBS.length === 0) {
    const count = (column) => Math.round(column[sampleAt(time)] ?? 0);
    const states = seriesAt(time);
    const running = count(states.running);
    const waiting = count(states.waiting);
    const refused = count(RUN.replay.given_up ?? TIME_SERIES.refused);
    return {
      arrived: Math.max(
        count(TIME_SERIES.arrived),
        approximateAt(time) ? running + waiting + refused : 0,
      ),
      running,
      waiting,
      refused,
      abandoned: abandonedAt(time),
    };
  }
  const counts = {
    arrived: countUpTo(ARRIVED_AT, time),
    running: 0,
    waiting: 0,
    refused: countUpTo(REFUSED_AT, time),
    abandoned: 0,
    lost: 0,
  };
  for (let job = 0; job < counts.arrived; job++) {
    const state = stateAt(job, time);
    if (["running", "waiting", "lost", "abandoned"].includes(state)) {
      counts[state]++;
    }
  }
  return counts;
}

/**
 * The share of a resource that jobs hold. Live, the map only knows it roughly.
 */
export const shareAt = (time, resource) =>
  JOBS.length === 0 || (STAGE.nodesPerTile > 1 && HAS_UNLIMITED[resource])
    ? (seriesAt(time).allocated[resource]?.[sampleAt(time)] ?? 0)
    : Number(
        (
          usedUnderLimits(sceneAt(time), resource, [...STAGE.names.keys()]) /
          Math.max(TOTALS[resource], 1e-9)
        ).toFixed(9),
      );

/**
 * How much of the resource on show is in use: a number, and the words after it.
 *
 * @param {number} time
 * @returns {[string, string]}
 */
export function inUseAt(time) {
  const { resource } = MAP;
  const name = RESOURCES[resource];
  if (!hasShares(resource)) {
    return ["unlimited", `${name}, so no share of it is in use`];
  }
  return [
    approximateAt(time) + formatPercent(shareAt(time, resource)),
    `of ${HAS_UNLIMITED[resource] ? "the limited" : "all"} ${name} in use`,
  ];
}

const hasJobs = SUMMARY.jobs.arrived > 0 || RUN.isLive === true;

/** The most steps of the band. Each is one or two pixels wide. */
const BAND_STEPS = 600;

/**
 * The jobs that run and wait, as the band draws them. Time series with more
 * rows than steps, and those of clients, which are added up, become means
 * over equal steps. Single moments would miss bursts, or show waves that are
 * not there.
 */
function bandSeries() {
  if (!hasClients() && TIME_SERIES.at.length <= BAND_STEPS) {
    return { at: TIME_SERIES.at, ...TIME_SERIES.means };
  }
  const step = AXIS.end / BAND_STEPS;
  const allSeries = hasClients() ? CLIENTS.series : [TIME_SERIES];
  const meansOf = (key) => {
    const all = new Array(BAND_STEPS).fill(0);
    for (const { at, means } of allSeries) {
      at.forEach((from, row) => {
        const to = at[row + 1] ?? knownUntil();
        for (
          let place = Math.floor(from / step);
          place < BAND_STEPS && place * step < to;
          place++
        ) {
          all[place] +=
            (means[key][row] *
              (Math.min(to, (place + 1) * step) -
                Math.max(from, place * step))) /
            step;
        }
      });
    }
    return all;
  };
  return {
    at: Array.from({ length: BAND_STEPS }, (_, place) => place * step),
    running: meansOf("running"),
    waiting: meansOf("waiting"),
  };
}

/** The most jobs that ran or waited at a step of the band. */
const peakOf = ({ running, waiting }) =>
  Math.max(1, ...running.map((count, sample) => count + waiting[sample]));

/** The time over which the run's means are taken, in words. */
function measuredText() {
  if (!SUMMARY.measurement) {
    return "over the run";
  }
  const from = formatDuration(SUMMARY.measurement.from_ms * 1000);
  const until = formatDuration(SUMMARY.measurement.until_ms * 1000);
  return SUMMARY.measurement.from_ms > 0
    ? `from ${from} to ${until}`
    : `until ${until}`;
}

function jobNumbers(time) {
  if (hasClients()) {
    return CLIENTS.numbers(time);
  }
  const scene = sceneAt(time);
  const main = RESOURCES[MAP.resource];
  const {
    arrived,
    running,
    waiting,
    refused,
    abandoned,
    lost: gone,
  } = countsAt(time);
  const isOver = SUMMARY.jobs.finished > 0 && time >= RUN.end;
  const mean = SUMMARY.allocated[main];
  const [share, ofWhat] = inUseAt(time);
  const inUse = [
    share,
    `${ofWhat}${isOver && mean !== undefined ? `; ${formatPercent(mean)} on average ${measuredText()}` : ""}`,
  ];
  if (OUTAGES.length > 0) {
    const lost = outagesAt(time);
    const again = MOVES.filter(({ at }) => at <= time);
    const longest = again.reduce(
      (max, { lost: since, at }) => Math.max(max, at - since),
      0,
    );
    const how =
      again.length === 0 || MOVES.length < lost
        ? ""
        : `; ${again.length === lost ? "all" : formatNumber(again.length)} ran again${longest > 0 ? ` within ${formatDuration(longest)}` : " at once"}`;
    const twice = DUPLICATED.findLast(({ at }) => at <= time)?.count ?? 0;
    const more = [
      [twice, "twice"],
      [waiting, hasLost() && gone === undefined ? "wait or are lost" : "wait"],
      [gone, "will never run again"],
    ]
      .filter(([count]) => count > 0)
      .map(
        ([count, what]) =>
          `, ${approximateAt(time)}${formatNumber(count)} ${what}`,
      );
    return [
      [
        approximateAt(time) + formatNumber(running),
        `of ${counted(arrived, JOB)} run${more.join("")}`,
      ],
      [
        formatNumber(lost),
        `${lost === 1 ? "interruption" : "interruptions"}${how}`,
      ],
      inUse,
    ];
  }
  const first = REFUSED_AT[0];
  const there = scene.has.map((amounts, tile) =>
    scene.states[tile] === "down" ? 0 : limited(amounts[MAP.resource]),
  );
  const unused = isDivided()
    ? wholeUnits(scene)
    : sumOf(there.filter((_, tile) => scene.used[MAP.resource][tile] < 1e-9));
  // The map of a large run has only some moments.
  const isMapOfNow =
    JOBS.length > 0 ||
    (RUN.isLive
      ? LEVELS.length > 0
      : LEVELS.some(
          ({ at }) => at <= time && at >= TIME_SERIES.at[sampleAt(time)],
        ));
  const freeText =
    !isMapOfNow || !hasMapAt(time) || approximateAt(time)
      ? "free"
      : `free, ${unused < 1e-6 ? "none" : formatSignificant(unused)} of it ${isDivided() ? "as whole units" : "on empty nodes"}`;
  return [
    inUse,
    [
      (refused > 0 ? approximateAt(time) : "") + formatNumber(refused),
      `of ${counted(arrived, JOB)} refused${refused > 0 && first !== undefined ? `, from ${formatDuration(first)} on` : ""}${waiting > 0 ? `; ${approximateAt(time)}${formatNumber(waiting)} wait` : ""}${abandoned > 0 ? `; ${formatNumber(abandoned)} abandoned` : ""}`,
    ],
    [
      approximateAt(time) +
        formatSignificant(
          Number(
            (
              sumOf(there) -
              shareAt(time, MAP.resource) * TOTALS[MAP.resource]
            ).toFixed(6),
          ),
        ),
      `${HAS_UNLIMITED[MAP.resource] ? "limited " : ""}${main} ${freeText}`,
    ],
  ].slice(0, hasShares(MAP.resource) ? 3 : 2);
}

/**
 * What ran and waited, and below it the share of arriving jobs that were
 * refused.
 */
function jobBand(frame) {
  const { context, x, bottom, width } = frame;
  const { at: steps, running, waiting } = bandSeries();
  const { at, refused, arrived } = hasClients() ? {} : TIME_SERIES;
  const hasRefused = refused?.at(-1) > 0;
  const above = { ...frame, bottom: hasRefused ? bottom - 22 : bottom };
  const max = Math.max(PANE.peak, peakOf({ running, waiting }));
  const runs = RUN.palette[4];
  const waits = RUN.palette[1];
  const runsTwice = RUN.palette[5];
  const isTwice = !hasClients() && DUPLICATED.length > 0;
  if (steps.length > 0) {
    paintArea(
      above,
      steps,
      (sample) => running[sample],
      () => 0,
      max,
      runs,
    );
    paintArea(
      above,
      steps,
      (sample) => running[sample] + waiting[sample],
      (sample) => running[sample],
      max,
      waits,
    );
  }
  if (isTwice) {
    context.fillStyle = runsTwice;
    DUPLICATED.forEach(
      ({ at: from, count }, step) =>
        count > 0 &&
        context.fillRect(
          x(from),
          above.bottom - 5,
          Math.max(1, x(DUPLICATED[step + 1]?.at ?? AXIS.end) - x(from)),
          5,
        ),
    );
  }
  if (hasRefused) {
    fillBox(context, [0, bottom - 21, width, 1], COLORS.grid);
    context.fillStyle = RUN.palette[5];
    for (let left = AXIS_PADDING; left < width - AXIS_PADDING; left += 3) {
      const time = (pixel) =>
        ((pixel - AXIS_PADDING) / (width - 2 * AXIS_PADDING)) * AXIS.end;
      const [from, to] = [left, left + 3].map((pixel) =>
        pixel === AXIS_PADDING ? -1 : countUpTo(at, time(pixel)) - 1,
      );
      const count = (values) =>
        (values[to] ?? 0) - (from < 0 ? 0 : values[from]);
      const share = count(refused) / Math.max(count(arrived), 1);
      if (share > 0) {
        context.fillRect(
          left,
          bottom - Math.max(1.5, 19 * Math.min(share, 1)),
          2.4,
          Math.max(1.5, 19 * Math.min(share, 1)),
        );
      }
    }
  }
  const jobs = hasClients() ? "jobs " : "";
  paintBandLegend(frame, [
    [`${jobs}running`, runs],
    ...(isTwice ? [["some running twice", runsTwice]] : []),
    ...(waiting.some((count) => count > 0)
      ? [[`${jobs}waiting${hasLost() ? " or lost" : ""}`, waits]]
      : []),
    ...(hasRefused
      ? [
          [
            width < NARROW ? "refused" : "refused, of those that arrive",
            RUN.palette[5],
          ],
        ]
      : []),
  ]);
}

// ---- the inspector

function inspectJob(job, time) {
  const { kind, entry, arrivesAt, state, stays } = JOBS[job];
  const auction = RUN.auctions.findIndex((one) => one.job === job);
  const parts = [
    element("h3", `${JOB_TITLE} ${formatNumber(job)}`),
    definitionList([
      ["kind", STAGE.kinds[kind].name],
      ["needs", needsText(kind)],
      [
        "arrived",
        linkButton(
          formatDuration(arrivesAt, AXIS.end, 4),
          () => seek(arrivesAt),
          "Go there",
        ),
      ],
      ["arrived at node", STAGE.names[entry]],
      ["in the end", keyInWords(state)],
    ]),
    ...inspectReason(job),
  ];
  if (stays.length > 0) {
    const where = (places) => [...new Set(places.map(({ tile }) => tile))];
    const rows = stays.map(({ from, to, places }) => [
      where(places).length === 1
        ? nodeCell(places[0].tile)
        : where(places)
            .map((tile) => STAGE.names[tile])
            .join(", "),
      momentCell(formatDuration(from, AXIS.end, 4), from),
      to === Infinity ? "the end" : formatDuration(to, AXIS.end, 4),
    ]);
    parts.push(
      element("h3", "Where it ran"),
      table(["node", "#from", "#until"], rows),
    );
  }
  parts.push(...inspectTasks(job, time));
  if (auction >= 0) {
    parts.push(
      linkButton("Replay its auction", () => {
        byId("auction-job").value = auction;
        chooseAuction(RUN.auctions[auction]);
        byId("auctions").scrollIntoView({
          behavior: REDUCED_MOTION.matches ? "auto" : "smooth",
        });
      }),
    );
  } else if (RUN.auctions.length > 0) {
    parts.push(otherAuction(job));
  }
  return parts;
}

/** The server can run the scenario again to record the auction of any job. */
function otherAuction(job) {
  if (location.pathname !== "/report") {
    return element(
      "p",
      "Its auction is not on this page; huddle serve shows that of any job.",
      "muted small",
    );
  }
  const query = new URLSearchParams(location.search);
  query.set("auction", job);
  return build(
    "a",
    { href: `?${query}#job=${job}` },
    "Run again to see its auction",
  );
}

function inspectTile(tile, time) {
  const scene = sceneAt(time);
  const state = scene.states[tile];
  const parts = [
    element(
      "h3",
      STAGE.nodesPerTile === 1
        ? `Node ${STAGE.names[tile]}`
        : `${STAGE.names[tile]} and ${counted(STAGE.nodesPerTile - 1, "other node")}`,
    ),
    element("p", `At ${momentText(time)}:`, "muted small"),
  ];
  const uses = RESOURCES.map((resource, position) => [
    resource,
    useText(scene, tile, position),
  ]);
  parts.push(
    definitionList([
      ["state", scene.cutOff.has(tile) ? `${state}, cut off` : state],
      ...(state === "down" ? [] : uses),
      ...STAGE.attributes.map(({ name, values, of }) => [
        name,
        of[tile] === null ? "–" : values[of[tile]],
      ]),
    ]),
  );
  if (JOBS.length === 0) {
    return parts;
  }
  const here = STAYS.filter(
    ({ from, to, places }) =>
      from <= time && to > time && places.some((place) => place.tile === tile),
  );
  parts.push(element("h3", JOBS_TITLE));
  parts.push(
    here.length > 0
      ? foldedTable(
          "jobs",
          ["#job", "kind", "#since"],
          here,
          ({ job, from }) => [
            jobCell(job),
            STAGE.kinds[JOBS[job].kind].name,
            formatDuration(from, AXIS.end, 4),
          ],
        )
      : element("p", "None at this time.", "muted"),
  );
  return parts;
}

/** Jobs that were interrupted, with where they run again, as known at a time. */
const movesTable = (key, moves, time, first) =>
  foldedTable(
    key,
    ["#job", "from", "to", "#after"],
    moves,
    ({ job, lost, at, from, to }) => [
      JOBS[job] ? jobCell(job) : formatNumber(job),
      STAGE.names[from] ?? "–",
      at > time
        ? JOBS[job] && at === Infinity && JOBS[job].state === "lost"
          ? "no other"
          : "no other yet"
        : (STAGE.names[to] ?? "–"),
      at > time ? "–" : at === lost ? "at once" : formatDuration(at - lost),
    ],
    first,
  );

/**
 * The jobs that have no place at a time: refused, abandoned and waiting ones.
 *
 * @param {number} time
 * @returns {HTMLElement[]}
 */
function inspectUnplaced(time) {
  const refused = REFUSED.slice(0, countUpTo(REFUSED_AT, time)).reverse();
  const abandoned = jobsThatAre("abandoned", time).sort(
    (one, other) => refusedAt(other) - refusedAt(one),
  );
  const waiting = jobsThatAre("waiting", time);
  const lists = [
    ["Refused last", refused, "#at", refusedAt],
    ["Abandoned last", abandoned, "#at", refusedAt],
    ["Waiting", waiting, "#arrived", (job) => ARRIVED_AT[job]],
  ].filter(([, jobs]) => jobs.length > 0);
  const hint = "Point at a job, or click it, to see why.";
  return lists.flatMap(([title, jobs, heading, timeOf], position) => [
    element("h3", title),
    ...(position === 0 ? [element("p", hint, "muted small hint")] : []),
    foldedTable(title, ["#job", "needs", heading], jobs, (job) => [
      jobCell(job),
      needsText(JOBS[job].kind),
      formatDuration(timeOf(job), AXIS.end, 4),
    ]),
  ]);
}

function inspectAll(time) {
  const parts = [element("h3", `At ${momentText(time)}`)];
  const counts = Object.entries(countsAt(time)).map(([name, count]) => [
    `${JOB}s ${name === "lost" ? "that get lost" : name}`,
    count,
  ]);
  if (hasJobs && !hasClients()) {
    parts.push(
      definitionList(
        counts
          .filter(([, count]) => count > 0)
          .map(([name, count]) => [
            name,
            approximateAt(time) + formatNumber(count),
          ]),
      ),
    );
  }
  parts.push(...CLIENTS.inspect(time));
  const isListed = !STAGE.omittedEvents || time <= STAGE.events.at(-1).at;
  const events = STAGE.events.filter(({ at }) => isListed && at <= time);
  if (events.length > 0) {
    parts.push(
      element("h3", "What happened"),
      foldedTable(
        "events",
        ["at", "event"],
        events.reverse(),
        ({ at, what }) => [momentCell(formatDuration(at, at, 4), at), what],
      ),
    );
  }
  const lost = MOVES.filter((move) => move.lost <= time);
  if (lost.length > 0) {
    parts.push(element("h3", MOVED), movesTable("moves", lost.reverse(), time));
    const missed = outagesAt(time) - lost.length;
    if (missed > 0) {
      const note = `and ${formatNumber(missed)} more, which moves.csv lists`;
      parts.push(element("p", note, "muted small"));
    }
  }
  if (!hasClients()) {
    parts.push(...inspectUnplaced(time));
  }
  parts.push(
    element(
      "p",
      JOBS.length > 0
        ? `Click a node to see its ${JOB}s.`
        : "Click a node to see how much of it is in use.",
      "muted small hint",
    ),
  );
  return parts;
}

// ---- below the replay

/** What each event did to jobs. */
export function showDisruptions() {
  const { disturbed: disruptions } = SUMMARY;
  if (
    !disruptions ||
    disruptions.events_total === 0 ||
    SUMMARY.jobs.arrived === 0
  ) {
    return;
  }
  const {
    interrupted,
    resumed,
    lost,
    waiting,
    longest_outage_ms: longest,
    events,
  } = disruptions;
  const outage = (milliseconds) =>
    milliseconds === null
      ? "–"
      : milliseconds === 0
        ? "at once"
        : formatDuration(milliseconds * 1e3);
  const rest = [
    [lost, "found no other node"],
    [waiting, "still waited at the end"],
  ]
    .filter(([count]) => count > 0)
    .map(([count, what]) => `${formatNumber(count)} ${what}`);
  const title = `What events did to ${JOB}s`;
  byId("happened").hidden = false;
  byId("happened-title").textContent = title;
  byId("happened-text").textContent =
    interrupted === 0
      ? `No ${JOB} was interrupted.`
      : [
          `${JOBS_TITLE} were interrupted ${interrupted === 1 ? "once" : `${formatNumber(interrupted)} times`}`,
          resumed === interrupted
            ? `and always ran again${longest > 0 ? `, after at most ${outage(longest)}` : " at once"}.`
            : `and ran again ${resumed === 1 ? "once" : `${formatNumber(resumed)} times`}; ${rest.join(", ")}.`,
        ].join(" ");
  const rows = events.map((event) => {
    const what = element("td", event.what);
    for (const { kind, jobs, why } of event.unplaced) {
      what.append(
        element(
          "div",
          `No other node for ${formatNumber(jobs)} ${kind}: ${why}`,
          "bad small",
        ),
      );
    }
    const others =
      event.interrupted -
      event.resumed -
      sumOf(event.unplaced.map(({ jobs }) => jobs));
    if (others > 0) {
      what.append(
        element(
          "div",
          `and for ${counted(others, `other ${JOB}`)}`,
          "bad small",
        ),
      );
    }
    return [
      momentCell(
        formatDuration(event.at_ms * 1e3),
        event.at_ms * 1e3,
        "Show the nodes at this time",
      ),
      what,
      formatNumber(event.interrupted),
      formatNumber(event.resumed),
      outage(event.median_outage_ms),
      outage(event.longest_outage_ms),
      ...(SUMMARY.messages > 0 ? [formatNumber(event.messages)] : []),
    ];
  });
  byId("happened").append(
    scrollFrame(
      title,
      table(
        [
          "at",
          "event",
          "#interrupted",
          "#ran again",
          "#median outage",
          "#longest outage",
          ...(SUMMARY.messages > 0 ? ["#messages"] : []),
        ],
        rows,
        disruptions.events_total,
      ),
    ),
  );
  if (MOVES.length === 0) {
    return;
  }
  const more = element("details", undefined, "small");
  more.append(
    element(
      "summary",
      `The ${JOB}s that were interrupted (${formatNumber(MOVES.length)})`,
    ),
    scrollFrame(MOVED, movesTable("all moves", MOVES, AXIS.end, MAX_ROWS)),
  );
  byId("happened").append(more);
}

/** The kinds of which most jobs are not placed at the end, and why. */
function showUnplaced() {
  if (UNPLACED.length === 0) {
    return;
  }
  const { waiting, refused, abandoned = 0, lost } = SUMMARY.jobs;
  const others =
    waiting +
    refused +
    abandoned +
    lost -
    sumOf(UNPLACED.map(({ jobs }) => jobs));
  byId("unplaced").hidden = false;
  byId("unplaced").append(
    scrollFrame(
      "What was not placed",
      table(
        ["kind", `#${JOB}s`, "why"],
        UNPLACED.map(({ kind, jobs, why, example_at_ms: at }) => [
          at === undefined
            ? kind
            : `${kind}, for example at ${formatDuration(at * 1e3)}`,
          formatNumber(jobs),
          why,
        ]),
      ),
    ),
  );
  if (others > 0) {
    byId("unplaced").append(
      element(
        "p",
        `${counted(others, `other ${JOB}`)} ${others === 1 ? "was" : "were"} not placed either; see jobs.csv.`,
        "muted small",
      ),
    );
  }
}

/** The style of one of the lines of a chart. */
export const stroke = (position) => ({ color: COLORS[LINES[position]] });

/** Names the lines of a plot, if it has several. */
export const named = (plot, names) =>
  names.length > 1 &&
  addLegend(
    plot,
    names.map((name, position) => [name, COLORS[LINES[position]]]),
  );

function addJobCharts() {
  const use = (resource) => SUMMARY.allocated?.[resource] ?? 0;
  const measured = RESOURCES.filter((_, resource) => hasShares(resource));
  const fullest = measured
    .toSorted((one, other) => use(other) - use(one))
    .slice(0, LINES.length);
  const shown = RESOURCES.filter((resource) => fullest.includes(resource));
  const of = (series, resource) => series[RESOURCES.indexOf(resource)];
  CLIENTS.addCharts();
  if (
    (TIME_SERIES.at.length === 0 && !RUN.isLive) ||
    !hasJobs ||
    measured.length === 0
  ) {
    return;
  }
  addChart(
    "Resources in use",
    `share of the total capacity${HAS_UNLIMITED.includes(true) ? " of the nodes with a limit" : ""}${shown.length < measured.length ? `; the ${shown.length} fullest of ${measured.length}` : ""}`,
    190,
    (plot) => {
      named(plot, shown);
      addYAxis(plot, 0, 1, formatPercent);
      shown.forEach((resource, position) =>
        addLine(
          plot,
          TIME_SERIES.at,
          of(TIME_SERIES.means.allocated, resource),
          stroke(position),
          (share) => `${resource} ${formatPercent(share)}`,
        ),
      );
    },
  );
  const max = Math.max(
    ...TIME_SERIES.requested.map((shares) => shares.at(-1) ?? 0),
  );
  if (
    SUMMARY.jobs.finished === 0 &&
    SUMMARY.jobs.refused > 0 &&
    // What unlimited nodes have taken would look as if it was refused.
    !HAS_UNLIMITED.includes(true) &&
    !hasClients()
  ) {
    addChart(
      "Allocation against demand",
      "on the dashed line every job has found its nodes; what is missing was refused",
      280,
      (plot) => {
        named(plot, shown);
        addYAxis(plot, 0, 1, formatPercent);
        addXAxis(
          plot,
          max,
          (share) =>
            `${formatPercent(share)}${share === 0 ? " requested" : ""}`,
        );
        const full = Math.min(max, 1);
        draw(plot.inner, "line", {
          x1: plot.x(0),
          y1: plot.y(0),
          x2: plot.x(full),
          y2: plot.y(full),
          stroke: COLORS.frame,
          "stroke-dasharray": "5 4",
        });
        shown.forEach((resource, position) =>
          addLine(
            plot,
            of(TIME_SERIES.requested, resource),
            of(TIME_SERIES.allocated, resource),
            stroke(position),
            (share, sample) =>
              `${resource}: ${formatPercent(share)} in use, ${formatPercent(of(TIME_SERIES.requested, resource)[sample])} requested`,
            { isStraight: true, end: max },
          ),
        );
      },
      false,
    );
  }
  const longest = RUN.waits.time.at(-1) ?? 0;
  if (longest > 0) {
    addChart(
      JOB === "job" ? "Time to place" : `Time to get a ${JOB}`,
      `cumulative distribution of the time from arrival to start, over the ${JOB}s that ${SUMMARY.measurement?.from_ms > 0 ? "arrived after the warm-up and " : ""}ran`,
      200,
      (plot) => {
        addYAxis(plot, 0, 1, formatPercent);
        addXAxis(
          plot,
          longest,
          (wait) => formatDuration(wait, longest),
          timeStep,
        );
        addLine(
          plot,
          RUN.waits.time,
          RUN.waits.share,
          { color: COLORS.line1 },
          (share, sample) =>
            `${formatPercent(share)} within ${formatDuration(RUN.waits.time[sample])}`,
          { isStraight: true, end: longest },
        );
      },
      false,
    );
  }
}

/** The times to step through, and the version of the data that they are from. */
const MOMENTS = { times: null, version: undefined };

function moments() {
  if (MOMENTS.times === null || MOMENTS.version !== RUN.version) {
    const times = new Set([
      0,
      ...STAYS.flatMap(({ from, to }) => [from, Math.min(to, AXIS.end)]),
      ...ARRIVED_AT,
      ...TIME_SERIES.at,
      AXIS.end,
    ]);
    MOMENTS.times = [...times].sort((one, other) => one - other);
    MOMENTS.version = RUN.version;
  }
  return MOMENTS.times;
}

export const JOBS_VIEWER = {
  outages: OUTAGES,
  subtitle: [
    ...(SUMMARY.jobs.arrived > 0 ||
    JOB !== "job" ||
    (RUN.isLive && !RUN.about.only_moves)
      ? [SUMMARY.strategy, SUMMARY.credits && `credits ${SUMMARY.credits}`]
      : []),
    `seed ${RUN.seed}`,
    `${SUMMARY.runtime} runtime`,
    `${counted(SUMMARY.nodes, "container node")}, ${counted(SUMMARY.edges, "edge")}`,
    SUMMARY.jobs.arrived > 0 && counted(SUMMARY.jobs.arrived, JOB),
  ],
  verdict: () => [
    statusText(
      SUMMARY.verdict === "completed" &&
        !SUMMARY.partial &&
        !SUMMARY.jobs.waiting
        ? true
        : null,
      SUMMARY.partial
        ? "interrupted"
        : SUMMARY.verdict === "exhausted"
          ? "reached its limit"
          : SUMMARY.jobs.waiting
            ? `${SUMMARY.verdict} with ${counted(SUMMARY.jobs.waiting, JOB)} waiting`
            : SUMMARY.verdict,
      "verdict",
    ),
  ],
  numbers: jobNumbers,
  paint: paintTiles,
  band: jobBand,
  peak: () => peakOf(bandSeries()),
  hit: tileAt,
  tooltip: tileTooltip,
  /** The nodes to frame: those where the selected job runs. */
  highlighted() {
    const job = POINTED.job ?? SELECTION.job;
    if (!JOBS[job]) {
      return [];
    }
    const { stays } = JOBS[job];
    const { time } = CLOCK;
    return stays
      .filter(({ from, to }) => from <= time && time < to)
      .flatMap(({ places }) => places.map(({ tile }) => tile));
  },
  inspect: (time) =>
    SELECTION.job !== null && JOBS[SELECTION.job]
      ? inspectJob(SELECTION.job, time)
      : SELECTION.node !== null
        ? inspectTile(SELECTION.node, time)
        : inspectAll(time),
  describe(time) {
    const scene = sceneAt(time);
    const down = scene.states.filter((state) => state === "down").length;
    const groups = !hasMapAt(time)
      ? [MAP_IS_MISSING]
      : (MAP.laid?.heads ?? []).map(
          ({ group }) => `${group.name}: ${groupText(group, scene)}`,
        );
    const use = HAS_UNLIMITED[MAP.resource]
      ? inUseAt(time).join(" ")
      : `${formatPercent(shareAt(time, MAP.resource))} of ${RESOURCES[MAP.resource]} in use`;
    return `${counted(SUMMARY.nodes, "node")} at ${momentText(time)}${MAP.by === "nothing" ? "" : ` by ${MAP.by}`}, ${tilesText(down)} down; ${use}. ${groups.slice(0, 20).join("; ")}`;
  },
  choices: () => [
    { label: "Nodes", letter: "n", names: STAGE.names },
    { label: JOBS_TITLE, letter: "j", names: listedJobs() },
  ],
  onSelect: showSelectedJob,
  change: "Event",
  changes: () => STAGE.events.map(({ at }) => at),
  moments,
  link(kind, name) {
    const found =
      kind === "node"
        ? STAGE.names.indexOf(name)
        : kind === "job" && JOBS[Number(name)]
          ? Number(name)
          : -1;
    select(found < 0 ? null : { [kind]: found });
    return found < 0
      ? `This run has no ${kind} “${name}”, which the link names.`
      : "";
  },
  repaint: () => AUCTION.record && paintAuction(),
  legend() {
    const legend = byId("legend");
    const kinds =
      HAS_KINDS && STAGE.kinds.length > 1 && JOBS.length > 0
        ? STAGE.kinds.map(({ name }, kind) => [name, kindColor(kind)])
        : [["in use", kindColor(0)]];
    const sample = (color, outline) =>
      build("span", {
        class: "sample",
        style: color
          ? `background: ${color}`
          : `box-shadow: inset 0 0 0 1px ${outline}`,
      });
    const without = STAGE.capacities.some(
      (amounts) => amounts[MAP.resource] === 0,
    )
      ? [[`has no ${RESOURCES[MAP.resource]}`, null, COLORS.free]]
      : [];
    // Large tiles say so themselves.
    const drained =
      HAS_DRAINS && (isDivided() || !IS_FEW)
        ? [["drained", null, COLORS.muted]]
        : [];
    const marks = [];
    if (STAGE.partitions.length > 0) {
      const tint = `${COLORS.bad} ${100 * CUT_OFF_OPACITY}%`;
      marks.push(["cut off", `color-mix(in srgb, ${tint}, transparent)`]);
    }
    if (STAGE.schedulers.length > 0) {
      marks.push(["scheduler", null, COLORS.ink]);
    }
    legend.replaceChildren(
      ...[
        ...kinds,
        ["free", freeColor()],
        ...without,
        ...drained,
        ...marks,
      ].map(([name, ...colors]) =>
        build("li", {}, sample(...colors), element("span", name)),
      ),
    );
  },
  begin() {
    addJobField();
    addChoice(
      "by",
      "Group nodes by",
      GROUPINGS.map(({ name }) => [name, name]),
      MAP.by,
      (name) => (MAP.by = name),
    );
    addChoice(
      "resource",
      "Show use of",
      RESOURCES.map((name, position) => [position, name]),
      MAP.resource,
      (position) => {
        MAP.resource = Number(position);
        VIEWER.legend();
      },
    );
    const notes = [
      STAGE.nodesPerTile > 1 &&
        `Each tile stands for ${STAGE.nodesPerTile} neighbouring nodes of ${formatNumber(SUMMARY.nodes)}.`,
      LEVELS.length > 0 &&
        !RUN.isLive &&
        `With ${formatNumber(SUMMARY.jobs.arrived)} jobs, the map shows how full nodes were at ${LEVELS.length} moments, without single jobs.`,
      isDivided() &&
        `Each small square is one ${RESOURCES[MAP.resource]}; those of a node stand together.`,
      COPIES.length > 0 &&
        "The map and the share in use above it include second copies of jobs; the charts and metrics below count each job once.",
      IS_FEW &&
        STAGE.linkFailures.length > 0 &&
        "Links that are down are red and dashed.",
    ];
    notes.push(
      LEVELS.length > 0 &&
        !RUN.isLive &&
        `Numbers with ≈ are from one of ${formatNumber(TIME_SERIES.at.length)} states, or are means until the next one. On the map, they are rounded.`,
    );
    notes.push(
      STAGE.omittedEvents > 0 &&
        `Only the events until ${formatDuration(STAGE.events.at(-1).at)} are marked and listed; ${formatNumber(STAGE.omittedEvents)} more follow.`,
    );
    byId("replay-notes").textContent = notes.filter(Boolean).join(" ");
    showDisruptions();
    showUnplaced();
    showExpectations(byId("conditions"));
    CLIENTS.addTables();
    addJobCharts();
    beginAuctions(RUN.auctions);
  },
};

// With `--record summary`, there is nothing to replay.
RUN.isStill = TILES === 0;

if (RUN.isStill) {
  Object.assign(JOBS_VIEWER, {
    numbers: () => [],
    paint: null,
    band() {},
    peak: null,
    describe: null,
    inspect: () => [],
    begin() {
      for (const part of byId("replay").children) {
        part.hidden = part.id !== "replay-notes";
      }
      byId("replay-notes").textContent =
        "Jobs and nodes were not recorded (--record metrics records them), so only the metrics of the whole run are shown.";
      showDisruptions();
      showUnplaced();
      showExpectations(byId("conditions"));
      CLIENTS.addTables();
    },
  });
}
