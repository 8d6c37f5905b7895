// How a reader chooses one job: from the list of what can be selected, by its
// number, or in a table.

import { build, byId, on, showTooltip } from "huddle/basics.js";
import { JOBS } from "huddle/cluster.js";
import { formatNumber } from "huddle/format.js";
import { linkedCell, select } from "huddle/frame.js";
import { needsText, reasonOf } from "huddle/job.js";
import { RUN, SELECTION } from "huddle/run.js";
import { keyInWords } from "huddle/tables.js";
import { requestRepaint } from "huddle/time.js";

/** With more jobs, the list of what can be selected would be too long. */
const MAX_LISTED = 2000;

const ARE_LISTED = JOBS.length <= MAX_LISTED;

/** The job under the pointer, and the button with its number. */
export const POINTED = {
  job: /** @type {number | null} */ (null),
  button: /** @type {Element | null} */ (null),
};

/** @param {number} job */
const nameOf = (job) => `${RUN.job_noun} ${job}`;

/** The names of the jobs in the list of what can be selected. */
export const listedJobs = () =>
  ARE_LISTED ? [...JOBS.keys()].map(nameOf) : [];

/** Adds a field for the number of a job, unless the list has them all. */
export function addJobField() {
  if (ARE_LISTED) {
    return;
  }
  const last = JOBS.length - 1;
  const field = build("input", {
    id: "job-number",
    type: "number",
    min: 0,
    max: last,
    placeholder: `0 to ${last}`,
    style: "width: 8em",
  });
  on(field, "input", () => {
    const job = field.valueAsNumber;
    select(JOBS[job] ? { job } : null);
  });
  on(field, "change", () => field.reportValidity());
  const label = build("label", {}, `or of ${RUN.job_noun} `, field);
  byId("look")?.parentElement?.after(label);
}

/** Lets the field and the list show a job that was selected in any way. */
export function showSelectedJob() {
  const field = byId("job-number");
  const list = byId("look");
  if (!(field instanceof HTMLInputElement)) {
    return;
  }
  const { job } = SELECTION;
  if (document.activeElement !== field) {
    field.value = String(job ?? "");
  }
  list?.querySelector("option[value^=j]")?.remove();
  if (job !== null) {
    list?.append(new Option(nameOf(job), `j${job}`, false, true));
  }
}

/**
 * What became of a job and why, for the pointer.
 *
 * @param {number} job
 */
function jobTooltip(job) {
  const { kind, state } = JOBS[job];
  return [
    `job ${formatNumber(job)}: ${keyInWords(state)}`,
    `needs ${needsText(kind)}`,
    reasonOf(job),
  ]
    .filter(Boolean)
    .join("\n");
}

function stopPointing() {
  showTooltip(null, "");
  Object.assign(POINTED, { job: null, button: null });
  requestRepaint();
}

// A button that is replaced under the pointer is never told that the pointer has left it.
new MutationObserver(() => {
  if (POINTED.button?.isConnected === false) {
    stopPointing();
  }
}).observe(document.body, { childList: true, subtree: true });

/**
 * The number of a job. Pointing at it tells why, and frames the nodes on the
 * map.
 *
 * @param {number} job
 */
export function jobCell(job) {
  const cell = linkedCell(formatNumber(job), () => {
    stopPointing();
    select({ job });
  });
  const button = cell.firstChild;
  on(button, "pointerenter", (/** @type {PointerEvent} */ event) => {
    showTooltip(event, jobTooltip(job));
    Object.assign(POINTED, { job, button });
    requestRepaint();
  });
  on(button, "pointerleave", stopPointing);
  return cell;
}
