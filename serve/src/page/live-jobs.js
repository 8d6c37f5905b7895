// Starts the live page of a run of jobs.

import { LEVELS } from "huddle/cluster.js";
import { TIME_SERIES, hasMapAt } from "huddle/jobs.js";
import { beginLive } from "huddle/live.js";
import { RUN } from "huddle/run.js";
import { MOVES } from "huddle/tiles.js";

/**
 * The most moments of the map that are kept; of more, every second one goes.
 */
const MAX_MOMENTS = 2000;

/**
 * The state of a run of jobs: its time series so far, how full nodes are, and
 * which jobs have lost theirs.
 */
function updateScene({ scene }) {
  const { at, time_series: series, levels, moves, intervals } = scene;
  if (intervals) {
    RUN.market.intervals = intervals;
  }
  Object.assign(TIME_SERIES, series);
  RUN.abandoned = scene.abandoned;
  if (at === LEVELS.at(-1)?.at) {
    LEVELS.pop();
  }
  if (LEVELS.length >= MAX_MOMENTS) {
    LEVELS.splice(
      0,
      LEVELS.length,
      ...LEVELS.filter((_, moment) => moment % 2 === 0),
    );
  }
  LEVELS.push({ at, letters: levels });
  // The server only tells of the latest moves. What became of an older one that
  // was still open is not known.
  MOVES.splice(0, MOVES.length, ...MOVES.filter(({ at }) => at < Infinity));
  for (const { job, lost, settled, from, to } of moves) {
    const known = MOVES.find((move) => move.job === job && move.lost === lost);
    const found = {
      at: settled === null || to === null ? Infinity : settled,
      from,
      to: to ?? undefined,
    };
    if (known) {
      Object.assign(known, found);
    } else {
      MOVES.push({ job, lost, ...found });
    }
  }
  MOVES.sort((one, other) => one.lost - other.lost);
}

beginLive({
  update: updateScene,
  isMissing: (time) => !hasMapAt(time),
});
