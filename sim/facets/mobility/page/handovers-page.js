// Adds the plane in which entities move to the viewer of jobs.

import { byId } from "huddle/basics.js";
import { showExpectations } from "huddle/expectations.js";
import {
  INSPECTED,
  addChoice,
  fillSelectionList,
  repaint,
  select,
} from "huddle/frame.js";
import { JOBS_VIEWER, showDisruptions } from "huddle/jobs.js";
import {
  ENTITY_COUNT_TEXT,
  GROUND,
  KIND_PLURAL,
  PLANE,
  PLANE_VIEWER,
} from "huddle/plane.js";
import { SUMMARY, VIEWER, addSelectable, extendViewer } from "huddle/run.js";
import { MAP } from "huddle/tiles.js";

/** Entities without jobs: the plane takes the place of the tiles. */
function planeOnly() {
  return {
    ...JOBS_VIEWER,
    ...PLANE_VIEWER,
    subtitle: [...JOBS_VIEWER.subtitle, ENTITY_COUNT_TEXT],
    begin() {
      PLANE_VIEWER.begin();
      showDisruptions();
      showExpectations(byId("conditions"));
    },
  };
}

/** Jobs and entities have a map each, and the reader switches between them. */
function tilesAndPlane() {
  const viewers = { tiles: JOBS_VIEWER, plane: PLANE_VIEWER };

  function showMap(name) {
    // The maps share a canvas, whose height each sets when it is laid out.
    GROUND.width = 0;
    MAP.key = "";
    INSPECTED.key = "";
    Object.assign(VIEWER, viewers[name], { link });
    fillSelectionList();
    select(null);
    repaint();
  }

  function link(kind, name) {
    const choice = byId("map-of");
    const map = { entity: "plane", job: "tiles" }[kind] ?? choice.value;
    if (map !== choice.value) {
      choice.value = map;
      showMap(map);
    }
    return viewers[map].link(kind, name);
  }

  return {
    ...JOBS_VIEWER,
    link,
    begin() {
      JOBS_VIEWER.begin();
      PLANE_VIEWER.begin();
      const maps = [
        ["tiles", "how full nodes are"],
        ["plane", `where ${KIND_PLURAL} are`],
      ];
      addChoice("map-of", "Map:", maps, "tiles", showMap);
    },
  };
}

addSelectable("e", "entity");

extendViewer((viewer) => {
  if (!PLANE) {
    return viewer;
  }
  return SUMMARY.jobs.arrived === 0 ? planeOnly() : tilesAndPlane();
});
