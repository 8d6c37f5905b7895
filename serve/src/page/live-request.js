// Starts the live page of a request.

import { HISTORY, setHistory } from "huddle/data.js";
import { beginLive } from "huddle/live.js";
import { REQUEST_VIEWER } from "huddle/request.js";
import { RUN, SUMMARY } from "huddle/run.js";
import { viewClasses } from "huddle/views.js";

/** The views that the legend lists. */
let listed = "";

/** A message has the whole history of the run, if that has changed. */
function updateRequest({ now, history, stitching, ended }) {
  if (ended) {
    RUN.headline = ended.headline;
    SUMMARY.verdict = ended.verdict;
  }
  RUN.sent = now.sent;
  setHistory(history ?? HISTORY, stitching);
  const labels = JSON.stringify(
    viewClasses().map(({ label, color }) => [label, color]),
  );
  if (labels !== listed) {
    listed = labels;
    REQUEST_VIEWER.legend();
  }
}

beginLive(REQUEST_VIEWER, { update: updateRequest, isMissing: () => false });
