// The viewer of a run of jobs: tiles, and the links that paths take.

import { byId } from "huddle/basics.js";
import { INSPECTED, addChoice, repaint } from "huddle/frame.js";
import { JOBS_VIEWER } from "huddle/jobs.js";
import { NETWORK, NETWORK_VIEWER } from "huddle/network.js";
import { extendViewer } from "huddle/run.js";
import { MAP } from "huddle/tiles.js";
import { bindZoom } from "huddle/zoom.js";

/** Jobs with paths are shown on the links first, and on tiles by choice. */
function networkAndTiles() {
  const viewers = {
    network: { ...JOBS_VIEWER, ...NETWORK_VIEWER },
    tiles: JOBS_VIEWER,
  };
  let shown = viewers.network;

  // Other facets build on this viewer, so it must stay in place when the map changes.
  const delegates = Object.keys(NETWORK_VIEWER).map((method) => [
    method,
    (...values) => shown[method](...values),
  ]);

  /** Only the links can be zoomed, and the other choices apply to tiles. */
  function showChoices(name) {
    byId("zoom").hidden = name !== "network";
    for (const id of ["by", "resource"]) {
      byId(id).parentElement.hidden = name !== "tiles";
    }
  }

  function showMap(name) {
    MAP.key = "";
    INSPECTED.key = "";
    shown = viewers[name];
    showChoices(name);
    repaint();
  }

  return {
    ...JOBS_VIEWER,
    ...Object.fromEntries(delegates),
    begin() {
      const maps = [
        ["network", "how full links are"],
        ["tiles", "how full nodes are"],
      ];
      addChoice("map-of", "Map:", maps, "network", showMap);
      JOBS_VIEWER.begin();
      bindZoom();
      showChoices("network");
    },
  };
}

extendViewer(() => (NETWORK ? networkAndTiles() : JOBS_VIEWER));
