// The nodes and jobs of a run of jobs. The page embeds replay.json, whose rows
// are arrays so that tens of thousands of jobs stay small. They get their field
// names here, and nowhere else.

import { formatAttribute } from "huddle/format.js";
import { RUN } from "huddle/run.js";

const { replay } = RUN;
const { stage } = replay;

const NODE_STATES = { u: "up", d: "down", c: "drained" };

/**
 * JSON has no infinity, so an unlimited amount is recorded as a huge one.
 *
 * @param {number[]} amounts
 * @returns {number[]}
 */
const decodeCapacities = (amounts) =>
  amounts.map((amount) => (amount > RUN.unlimited ? Infinity : amount));

/**
 * The nodes, as tiles: a tile is a node or, in a very large container, several
 * neighbours.
 */
export const STAGE = {
  names: stage.names,
  nodesPerTile: stage.each,
  attributes: stage.attributes.map((attribute) => ({
    ...attribute,
    isZone: attribute.name.split("/").pop() === "zone",
    name: attribute.name + (attribute.changes ? " (at the start)" : ""),
    values: attribute.values.map(formatAttribute),
  })),
  /** What each tile has of each resource at the start. */
  capacities: stage.amounts.map(decodeCapacities),
  /** The resource that comes in whole units, such as GPUs, or null. */
  divided: stage.divided,
  /**
   * Kinds of jobs; `demands` has the amount of each resource for each task. One
   * with several tasks has a `graph` of {tasks, edges}, if that was recorded.
   */
  kinds: stage.kinds.map(([name, demands], kind) => ({
    name,
    demands,
    graph: stage.kind_graphs?.[kind],
  })),
  links: stage.links.map(([from, to]) => ({ from, to })),
  linkFailures: stage.cuts.map(([link, from, to]) => ({
    link,
    from,
    to: to ?? Infinity,
  })),
  /** The tiles that are cut off from most others, from each time on. */
  partitions: (stage.cut_off ?? []).map(([at, tiles]) => ({
    at,
    tiles: new Set(tiles),
  })),
  /** The tiles on which a scheduler runs, or stands by. */
  schedulers: stage.schedulers ?? [],
  /** Changes of the state or the capacity of a tile, by time. */
  changes: stage.turns.map(([at, tile, state, capacity]) => ({
    at,
    tile,
    state: NODE_STATES[state],
    capacity: decodeCapacities(capacity),
  })),
  /** Faults and other events, by time: {at, what, is_loss}. */
  events: stage.news,
  omittedEvents: stage.more_news,
};

export const RESOURCES = stage.resources;
export const TILES = stage.names.length;

/**
 * An interval in which a job ran, with the tile and the units of each of its
 * tasks.
 */
function decodeStay([from, to, places]) {
  return {
    from,
    to: to ?? Infinity,
    places: places.map(([tile, units]) => ({ tile, units })),
  };
}

/**
 * All jobs by arrival; empty in large and live runs. `givenUpAt` is null unless
 * the job waited and was then refused or lost.
 */
export const JOBS = replay.jobs.map(
  ([kind, entry, arrivesAt, state, stays], job) => ({
    kind,
    entry,
    arrivesAt,
    state: RUN.states[state],
    givenUpAt: replay.refused_at[job] ?? null,
    stays: stays.map(decodeStay),
  }),
);

/** Stays of copies that ran on after their job had restarted elsewhere. */
export const COPIES = replay.copies.map(([job, stay]) => ({
  job,
  ...decodeStay(stay),
}));

/**
 * In place of jobs: snapshots of the utilisation, with a string for each
 * resource and a letter in it for each tile.
 */
export const LEVELS = replay.levels.map(([at, letters]) => ({ at, letters }));

const decodeCounts = (rows = []) => rows.map(([at, count]) => ({ at, count }));

/** In place of jobs: how often jobs had been interrupted by each time. */
export const INTERRUPTIONS = decodeCounts(replay.outages);

/** How many jobs ran on two nodes at once, from each time on. */
export const DUPLICATED = decodeCounts(replay.duplicated);

/** The indices of the links that are down. */
export const cutsAt = (time) =>
  new Set(
    STAGE.linkFailures
      .filter(({ from, to }) => from <= time && time < to)
      .map(({ link }) => link),
  );
