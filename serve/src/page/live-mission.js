// Starts the live page of a mission.

import { beginLive } from "huddle/live.js";
import { setMission } from "huddle/mission-page.js";
import { MISSION, micros } from "huddle/mission.js";
import { SUMMARY } from "huddle/run.js";

/**
 * A message has the whole record of the mission, if that has changed.
 *
 * @param {object} message
 * @param {import("huddle/mission.js").Mission | null} message.history
 * @param {{mission: object, partial: boolean} | null} message.ended
 */
function updateMission({ history, ended }) {
  if (history) {
    setMission(history);
  }
  if (ended) {
    Object.assign(SUMMARY, ended.mission, { partial: ended.partial });
  }
}

beginLive({
  update: updateMission,
  isMissing: () => false,
  start: micros(MISSION.start_ms),
});
