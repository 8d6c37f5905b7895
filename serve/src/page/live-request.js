// Starts the live page of a request.

import { HISTORY, setHistory } from "huddle/data.js";
import { beginLive } from "huddle/live.js";
import { REQUEST_VIEWER } from "huddle/request.js";
import { RUN, SUMMARY } from "huddle/run.js";
import { viewClasses } from "huddle/views.js";

/** The views that the legend lists. */
let listed = "";

/** A message has the whole history of the run, if that has changed. */
function updateRequest({ now, history, ended }) {
  if (ended) {
    const { summary, ...ending } = ended.request;
    Object.assign(SUMMARY, summary);
    Object.assign(RUN, ending);
  }
  RUN.sent = now.sent;
  setHistory(history ?? HISTORY);
  const labels = JSON.stringify(
    viewClasses().map(({ label, color }) => [label, color]),
  );
  if (labels !== listed || ended) {
    listed = labels;
    REQUEST_VIEWER.legend();
  }
}

beginLive({ update: updateRequest, isMissing: () => false });
