// The legend of the replay.

import { COLORS, build, byId, element } from "huddle/basics.js";
import {
  fillBox,
  paintCross,
  paintDisc,
  paintLines,
  paintRing,
  prepareCanvas,
  strokeBox,
  strokePath,
  useFont,
  writeText,
} from "huddle/canvas.js";
import { BIDS, GRAPH, HISTORY, MESSAGES } from "huddle/data.js";
import { counted, formatNumber } from "huddle/format.js";
import { HAS_DELIVERIES, MAP, paintDestination } from "huddle/ground.js";
import { PATH_WIDTH, edgeName, hasOwnColors } from "huddle/paths.js";
import { MAX_LABELLED, PLACES, UPS } from "huddle/places.js";
import { ATTRIBUTES_MOMENT } from "huddle/problem.js";
import {
  CUT_DASH,
  LINK_DASH,
  NO_COLOR,
  PAINT,
  SHORTCUT_DASH,
  STITCH_DASH,
  fillShape,
} from "huddle/replay.js";
import { LAST_LEG_DASH, paintEnd, paintTask } from "huddle/routes.js";
import { RUN, SUMMARY } from "huddle/run.js";
import { viewClasses } from "huddle/views.js";

/** Maximum number of kinds of an attribute that are listed. */
const MAX_KINDS = 20;

/** The middle of a key. */
const KEY = [11, 9];

export function showLegend() {
  const legend = byId("legend");
  legend.replaceChildren();
  const item = (text, paint, wide = 22) => {
    const canvas = build("canvas", {
      "aria-hidden": true,
      style: `width: ${wide}px; height: 18px`,
    });
    legend.append(build("li", {}, canvas, element("span", text)));
    paint(prepareCanvas(canvas).context);
  };
  const shape =
    (kind, inside, outline = COLORS.ink, radius = 6) =>
    (context) => {
      fillShape(context, kind, KEY, radius, inside);
      strokePath(context, outline, 1);
    };
  const ring = (text, radius, color, wide) =>
    item(text, (context) => paintRing(context, KEY, radius, color, wide));
  const line = (text, lineCap, ...pen) =>
    item(
      text,
      (context) =>
        paintLines(
          Object.assign(context, { lineCap }),
          [
            [
              [3, 9],
              [34, 9],
            ],
          ],
          ...pen,
        ),
      36,
    );
  if (PAINT.name === null && HISTORY) {
    for (const { label, color } of viewClasses()) {
      item(label, shape(0, color));
    }
  }
  GRAPH.kinds.forEach(({ name: kind, nodes: count }, position) =>
    item(
      `${kind || "no type"}: ${counted(count, "node")}`,
      shape(position, COLORS.panel),
    ),
  );
  if (GRAPH.other_kinds > 0) {
    item(
      counted(GRAPH.other_kinds, "rarer type"),
      shape(RUN.shapes.length - 1, COLORS.paper),
    );
  }
  const when = ATTRIBUTES_MOMENT && ` ${ATTRIBUTES_MOMENT}`;
  if (PAINT.range) {
    const bracket =
      when +
      (PLACES.length <= MAX_LABELLED && !GRAPH.grouped
        ? ", in brackets by the name"
        : "");
    item(
      `${PAINT.name} ${formatNumber(PAINT.range[0], 2)} to ${formatNumber(PAINT.range[1], 2)}${bracket}`,
      (context) => {
        RUN.scale.forEach((color, step) =>
          fillBox(context, [2 + step * 2, 4, 2.5, 11], color),
        );
        strokeBox(context, [1.5, 3.5, 68, 12], COLORS.ink, 1);
      },
      72,
    );
  }
  PAINT.kinds.slice(0, MAX_KINDS).forEach(([value, count], kind) => {
    item(`${PAINT.name} ${value}${when}: ${formatNumber(count)}`, (context) =>
      fillBox(context, [4, 3, 13, 13], RUN.palette[kind] ?? NO_COLOR),
    );
  });
  if (PAINT.kinds.length > MAX_KINDS) {
    legend.append(
      element(
        "li",
        `and ${counted(PAINT.kinds.length - MAX_KINDS, "more value")} of ${PAINT.name}`,
      ),
    );
  }
  if (GRAPH.shortcuts) {
    line("overlay shortcut", "butt", COLORS.edge, 1, SHORTCUT_DASH);
  }
  if (GRAPH.cuts.length > 0) {
    line("link is down", "butt", COLORS.ink, 1.5, CUT_DASH);
  }
  if (GRAPH.tasks) {
    const [color] = GRAPH.route_colors;
    const task = (text, colors) =>
      item(text, (context) => paintTask(context, KEY, 5, colors));
    line("planned route, in the colour of the robot's rim", "butt", color, 2.4);
    if (GRAPH.ends.some(Boolean)) {
      line("last leg", "butt", color, 2.4, LAST_LEG_DASH);
      item("end point", (context) => paintEnd(context, KEY, 6, color));
    }
    task("task on one route", [color]);
    task("on several", [color, RUN.palette[1]]);
    task("on none", []);
    if (HAS_DELIVERIES) {
      line("carries a delivery", "butt", color, 4.8);
      item("its destination", (context) =>
        paintDestination(context, KEY, 7, color),
      );
    }
    if (MAP.ground) {
      const { is_grid: isGrid } = MAP.ground;
      line(
        isGrid ? "blocked cell" : "street",
        "butt",
        COLORS.edge,
        isGrid ? 12 : 1.2,
      );
      line("link", "butt", COLORS.edge, 1.5, LINK_DASH);
    }
  } else {
    ring("holds a request node", 6.5, COLORS.stitch, 3);
    line("stitch", "round", COLORS.stitch, 2.6, STITCH_DASH);
    if (SUMMARY.held_twice > 0) {
      line("to one of several holders", "round", COLORS.bad, 2.6, STITCH_DASH);
    }
  }
  if (GRAPH.paths) {
    const { colors, resources } = GRAPH.paths;
    if (hasOwnColors()) {
      colors.forEach((color, edge) =>
        line(edgeName(edge), "butt", color, PATH_WIDTH),
      );
    } else {
      line("path of a request edge", "butt", colors[0], PATH_WIDTH);
    }
    if (resources.length > 0) {
      const which = resources.map(({ name }) => name).join(" or ");
      item(`load and capacity of a link (${which})`, (context) => {
        useFont(context, 400, 11, "center");
        writeText(context, "3/8", 11, 9.5, COLORS.ink);
      });
    }
  }
  if (GRAPH.grouped) {
    item("number of nodes", (context) => {
      shape(0, COLORS.panel, COLORS.ink, 8)(context);
      useFont(context, 600, 11, "center");
      writeText(context, "12", 11, 9.5, COLORS.ink);
    });
  }
  if (UPS.some(({ up }) => up.includes(0))) {
    item("stopped", (context) => {
      paintRing(context, KEY, 6, COLORS.ink, 1);
      paintCross(context, KEY, 5);
    });
  }
  if (!MESSAGES) {
    return;
  }
  item("message", (context) => paintDisc(context, KEY, 3.5, COLORS.dot));
  if (SUMMARY.messages_lost > 0) {
    item("lost message", (context) => paintCross(context, KEY, 4));
  }
  ring("new bid", 7, COLORS.blue, 2);
  if (BIDS && BIDS.credits.includes(null)) {
    ring("withdrawn bid", 7, COLORS.bad, 2);
  }
  if (!GRAPH.grouped) {
    ring("not started", 6, COLORS.frame, 1);
  }
}
