// Who holds what on the map. During the run, that is what the leading view says.
// At its end, it is the outcome, in which a request node can have several holders.

import {
  GRAPH,
  HISTORY,
  REQUESTS,
  holderName,
  namedIndex,
  placeOf,
} from "huddle/data.js";
import { RUN, SUMMARY } from "huddle/run.js";
import { viewAt } from "huddle/views.js";

/** The nodes that claim each request node for themselves, at the last time asked. */
const CLAIMS = { time: NaN, holders: /** @type {string[][]} */ ([]) };

/** @param {number} time */
function claimsAt(time) {
  if (CLAIMS.time !== time) {
    CLAIMS.time = time;
    CLAIMS.holders = REQUESTS.map(() => []);
    for (const [place, { name }] of GRAPH.places.entries()) {
      const holders = viewAt(place, time)?.holders ?? [];
      for (const [request, holder] of holders.entries()) {
        if (holder === name) {
          CLAIMS.holders[request].push(name);
        }
      }
    }
  }
  return CLAIMS.holders;
}

/**
 * Whether a time is the end of a run that is over, which the summary describes.
 *
 * @param {number} time
 * @returns {boolean}
 */
export const isOutcomeAt = (time) =>
  (!RUN.isLive || RUN.hasEnded === true) && time >= RUN.end;

/**
 * Whether each node knows only its own part. There is then no agreement and no
 * leading view, and the time series show what the nodes hold.
 *
 * @returns {boolean}
 */
export const hasLocalViews = () =>
  HISTORY?.series.at.length > 0
    ? HISTORY.series.agreement.length === 0
    : !RUN.isLive && SUMMARY.agreement === null;

/**
 * Whether the holders on the page are only those of the leading view: during the
 * run, and at its end if there were too many views to find the outcome.
 *
 * @param {number} time
 * @returns {boolean}
 */
export const isLeadingViewAt = (time) =>
  isOutcomeAt(time) ? SUMMARY.valid === null : !hasLocalViews();

/**
 * The value under a name, which may be any text, such as `constructor`.
 *
 * @template Value
 * @param {Record<string, Value> | undefined} byName
 * @param {string} name
 * @returns {Value | undefined}
 */
export const entryOf = (byName, name) =>
  byName && Object.hasOwn(byName, name) ? byName[name] : undefined;

/**
 * The names of the holders of a request node in the outcome. The first is the
 * one that counts for the welfare.
 *
 * @param {string} name
 * @returns {string[]}
 */
export function finalHolders(name) {
  const counted = entryOf(SUMMARY.stitching, name);
  const all = entryOf(SUMMARY.held_elsewhere, name) ?? [];
  return [...new Set(counted === undefined ? all : [counted, ...all])];
}

/**
 * The names of the holders of a request node at a time.
 *
 * @param {number} request
 * @param {number} time
 * @returns {string[]}
 */
export function holdersAt(request, time) {
  if (isOutcomeAt(time)) {
    return finalHolders(REQUESTS[request].name);
  }
  const holder = holderName(request, time);
  const first = holder === null ? [] : [holder];
  return HISTORY && GRAPH && hasLocalViews()
    ? [...new Set([...first, ...claimsAt(time)[request]])]
    : first;
}

/**
 * The places of these holders on the map.
 *
 * @param {number} request
 * @param {number} time
 * @returns {number[]}
 */
export const holderPlacesAt = (request, time) =>
  holdersAt(request, time)
    .map(namedIndex)
    .filter((holder) => holder !== null)
    .map(placeOf);

/**
 * @param {number} request
 * @param {number} time
 * @returns {string}
 */
export const holdersText = (request, time) =>
  holdersAt(request, time).join(", ") || "nobody";

/**
 * Whether the outcome gives a request node to others than the last leading view.
 *
 * @param {number} request
 * @returns {boolean}
 */
export function differsFromLeadingView(request) {
  if (hasLocalViews()) {
    return false;
  }
  const holders = finalHolders(REQUESTS[request].name);
  const leading = holderName(request, Infinity);
  return holders.length > 1 || (holders[0] ?? null) !== leading;
}

/**
 * Why a request node has no holder in the outcome, as the run has recorded it.
 *
 * @param {string} name
 * @returns {string | undefined}
 */
export const whyUnstitched = (name) => entryOf(RUN.unstitched, name);
