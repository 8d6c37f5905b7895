// Starts the live page of a mission.

import { MAP } from "huddle/ground.js";
import { beginLive } from "huddle/live.js";
import { setMission } from "huddle/mission-page.js";
import { MISSION, micros } from "huddle/mission.js";
import { SUMMARY } from "huddle/run.js";

/**
 * A message has the whole record of the mission, if that has changed.
 *
 * @param {object} message
 * @param {(import("huddle/mission.js").Mission & Pick<typeof MAP, "legs">) | null} message.history
 * @param {{mission: object, partial: boolean} | null} message.ended
 */
function updateMission({ history, ended }) {
  if (history) {
    MAP.legs = history.legs;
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
