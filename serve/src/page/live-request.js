// Starts the live page of a request.

import { HISTORY, setHistory } from "huddle/data.js";
import { MAP } from "huddle/ground.js";
import { beginLive } from "huddle/live.js";
import { REQUEST_VIEWER } from "huddle/request.js";
import { RUN, SUMMARY } from "huddle/run.js";
import { addScheduleChart } from "huddle/schedule.js";
import { viewClasses } from "huddle/views.js";

/** The views that the legend lists. */
let listed = "";

/** The end of the run may be announced again, after a lost connection. */
let hasSchedule = false;

/** A message has the whole history of the run, if that has changed. */
function updateRequest({ now, history, ended }) {
  if (ended) {
    const { summary, ...ending } = ended.request;
    Object.assign(SUMMARY, summary);
    Object.assign(RUN, ending);
    if (!hasSchedule) {
      hasSchedule = true;
      addScheduleChart();
    }
  }
  MAP.legs = history?.legs ?? MAP.legs;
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
