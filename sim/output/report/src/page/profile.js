// Where messages or time go: a heat map of all samples, and a flame graph of
// those in the range selected in it. Of two profiles, each has a heat map, and
// one flame graph compares them.

import {
  COLORS,
  FONT,
  addTooltip,
  build,
  byId,
  countUpTo,
  element,
  on,
  prefixSums,
  readableOn,
  showTooltip,
  sumOf,
} from "huddle/basics.js";
import {
  fillBox,
  prepareCanvas,
  strokeBox,
  strokePath,
  traceLine,
  withOpacity,
} from "huddle/canvas.js";
import {
  AXIS,
  SVG,
  addChart,
  addLegend,
  addLine,
  addYAxis,
  draw,
  shortenToFit,
  timeTicks,
} from "huddle/charts.js";
import {
  counted,
  formatDuration,
  formatNumber,
  formatPercent,
} from "huddle/format.js";
import { titledTable } from "huddle/tables.js";

/** Cells of a column; the first one is at the bottom. */
const CELLS = 50;

/** Margins around the plot of a heat map in pixels. */
const MARGINS = { left: 60, right: 84, top: 12, bottom: 40 };
const HEAT_HEIGHT = 302;
const BAR_HEIGHT = 19;

/** So few columns are drawn apart. */
const FEW_COLUMNS = 20;

/** The minimum width of a bar in pixels. */
const MIN_BAR_WIDTH = 1;

/** Colours use a log scale if the maximum is over so many times the minimum. */
const WIDE_RANGE = 50;

/** The most rows of the table of changes. */
const MAX_CHANGES = 12;

/** Large numbers beside a heat map, where there is little space. */
const SHORT = new Intl.NumberFormat("en", {
  notation: "compact",
  maximumSignificantDigits: 3,
});

/**
 * The profiles with their selected cells `from` to `until`, and the tree of all
 * their stacks.
 */
const PROFILE = { views: [], column: 1 };
const FLAME = { top: 0, focus: 0, bars: [], query: "", shares: false };

const cellTime = (cell) => (cell * PROFILE.column) / CELLS;
const isCompared = () => PROFILE.views.length > 1;
const letterOf = (position) => (isCompared() ? `${"AB"[position]}: ` : "");
const ONE = { deliveries: "delivery", samples: "sample" };

/**
 * What a profile weighs: deliveries, samples, or events of the kind that they
 * stand for.
 */
const weightText = (count, { unit }) =>
  `${formatNumber(count)} ${(count === 1 && ONE[unit]) || unit}`;

/** One tree for all profiles. A caller stands before those that it calls. */
function buildTree() {
  const known = new Map();
  const tree = { callers: [], names: [], depths: [], called: [], weights: [] };
  for (const view of PROFILE.views) {
    view.callers.forEach((caller, stack) => {
      const above = stack === 0 ? -1 : view.placed[caller];
      const name = view.names[view.frames[stack]];
      const key = `${above}\n${name}`;
      if (!known.has(key)) {
        known.set(key, tree.names.length);
        tree.callers.push(above);
        tree.names.push(stack === 0 ? "all" : name);
        tree.depths.push(stack === 0 ? 0 : tree.depths[above] + 1);
        tree.called.push([]);
        if (stack > 0) {
          tree.called[above].push(tree.names.length - 1);
        }
      }
      view.placed[stack] = known.get(key);
    });
  }
  for (const called of tree.called) {
    called.sort((a, b) => (tree.names[a] < tree.names[b] ? -1 : 1));
  }
  PROFILE.tree = tree;
}

/** Weighs the selected samples of every stack, with those that it calls. */
function weighSelected() {
  const { tree, views } = PROFILE;
  tree.weights = views.map(({ at, stacks, weights, from, until, placed }) => {
    const sums = new Float64Array(tree.names.length);
    for (
      let entry = countUpTo(at, from - 1);
      entry < at.length && at[entry] < until;
      entry++
    ) {
      sums[placed[stacks[entry]]] += weights[entry];
    }
    for (let stack = sums.length - 1; stack > 0; stack--) {
      sums[tree.callers[stack]] += sums[stack];
    }
    return sums;
  });
}

/**
 * The weight by which a stack is drawn; of two profiles, the sum. As shares,
 * each profile counts as much as the first.
 */
function weighed(stack, position) {
  const { weights } = PROFILE.tree;
  const total = weights[position][0];
  return FLAME.shares && position > 0 && total > 0
    ? (weights[position][stack] * weights[0][0] || weights[position][stack]) /
        total
    : weights[position][stack];
}

const weight = (stack) =>
  PROFILE.views.reduce((sum, _, position) => sum + weighed(stack, position), 0);

/** From -1, only in the first profile, to 1, only in the second. */
const change = (stack) =>
  (weighed(stack, 1) - weighed(stack, 0)) / weight(stack);

/** What is known of a stack, in a sentence. */
function stackText(stack) {
  const { names, weights } = PROFILE.tree;
  const shares = weights.map(
    (sums, position) =>
      `${letterOf(position)}${weightText(sums[stack], PROFILE.views[position])}${stack > 0 && sums[0] > 0 ? `, ${formatPercent(sums[stack] / sums[0])}` : ""}`,
  );
  return `${names[stack]} · ${shares.join(" · ")}`;
}

// ---- heat map

/** A colour between two others, given as #rrggbb. */
function mixColors(from, to, share) {
  const parts = [1, 3, 5].map((at) =>
    [from, to].map((color) => parseInt(color.slice(at, at + 2), 16)),
  );
  return `#${parts
    .map(([one, other]) =>
      Math.round(one + (other - one) * share)
        .toString(16)
        .padStart(2, "0"),
    )
    .join("")}`;
}

/** The weight of each cell: rows from the bottom, each with all columns. */
function heat({ at, weights, columns }) {
  const rows = Array.from({ length: CELLS }, () =>
    new Array(columns).fill(null),
  );
  at.forEach(
    (cell, entry) =>
      (rows[cell % CELLS][Math.floor(cell / CELLS)] += weights[entry]),
  );
  return rows;
}

function drawHeat(view) {
  const { plot, heat: rows, columns } = view;
  const { context, width, height } = prepareCanvas(plot);
  const { left, top } = MARGINS;
  // Heat maps share their colours only if they count the same thing.
  const timed = PROFILE.views.filter(
    ({ has_times, unit }) => has_times && unit === view.unit,
  );
  const min = Math.min(...timed.map(({ least: one }) => one));
  const max = Math.max(...timed.map(({ most: one }) => one));
  const isWide = max > min * WIDE_RANGE;
  const shown = (count) => (isWide ? Math.log10(count) : count);
  const lowest = isWide ? shown(min) : 0;
  const range = Math.max(shown(max) - lowest, 1e-9);
  const weak = mixColors(COLORS.panel, COLORS.stitch, 0.2);
  const strong = mixColors(COLORS.stitch, COLORS.ink, 0.3);
  const shades = Array.from({ length: 65 }, (_, shade) =>
    mixColors(weak, strong, shade / 64),
  );
  const wide = width - left - MARGINS.right;
  const high = height - top - MARGINS.bottom;
  const across = wide / columns;
  const up = high / CELLS;
  const gap = columns <= FEW_COLUMNS ? 1 : 0;
  fillBox(context, [left, top, wide, high], COLORS.panel);
  rows.forEach((row, cell) =>
    row.forEach((count, column) => {
      if (count === null) {
        return;
      }
      context.fillStyle =
        shades[Math.round(((shown(count) - lowest) / range) * 64)];
      context.fillRect(
        left + column * across,
        top + high - (cell + 1) * up,
        across - gap + (gap ? 0 : 0.3),
        up + 0.3,
      );
    }),
  );
  Object.assign(context, {
    fillStyle: COLORS.muted,
    font: `400 12px ${FONT}`,
    textBaseline: "top",
    textAlign: "center",
  });
  const end = columns * PROFILE.column;
  for (const [time, text] of timeTicks(0, end, wide / 90)) {
    context.fillText(text, left + (time / end) * wide, top + high + 6);
  }
  Object.assign(context, { textBaseline: "middle", textAlign: "right" });
  for (let cell = 0; cell <= CELLS; cell += 10) {
    context.fillText(
      formatDuration(cellTime(cell)),
      left - 6,
      top + high - cell * up,
    );
  }
  const steps = isWide
    ? Array.from({ length: 20 }, (_, digits) => 10 ** digits).filter(
        (step) => step >= min && step <= max,
      )
    : [...new Set([0, Math.round(max / 2), max])];
  context.textAlign = "left";
  shades.forEach((shade, position) =>
    fillBox(
      context,
      [
        left + wide + 12,
        top + high - ((position + 1) * high) / 65,
        12,
        high / 65 + 0.3,
      ],
      shade,
    ),
  );
  context.fillStyle = COLORS.muted;
  for (const step of steps) {
    context.fillText(
      step < 1e5 ? formatNumber(step) : SHORT.format(step),
      left + wide + 28,
      top + high - ((step === 0 ? 0 : shown(step) - lowest) / range) * high,
    );
  }
}

/** The kind of message that each stack is about, of a run. */
function kindOf(stack) {
  const { tree } = PROFILE;
  let at = stack;
  while (tree.depths[at] > 3) {
    at = tree.callers[at];
  }
  return tree.depths[at] === 3 ? tree.names[at] : "other"; // A rare stack counts for its caller.
}

/**
 * Messages by kind over time. Times folded into columns would only show
 * something if the run repeated itself.
 */
function addKinds(view) {
  // Each bucket has equally many cells. Otherwise steady traffic would seem to
  // swing.
  const length = view.columns * CELLS;
  const cells = Math.ceil(length / 120);
  // The last one is empty: after the last delivery, the lines are at 0.
  const buckets = Math.floor((view.at.at(-1) ?? 0) / cells) + 2;
  const kinds = new Map();
  view.at.forEach((cell, entry) => {
    const kind = kindOf(view.placed[view.stacks[entry]]);
    if (!kinds.has(kind)) {
      kinds.set(kind, new Array(buckets).fill(0));
    }
    kinds.get(kind)[Math.floor(cell / cells)] += view.weights[entry];
  });
  const shown = [...kinds]
    .sort((one, other) => sumOf(other[1]) - sumOf(one[1]))
    .slice(0, 6);
  const at = Array.from({ length: buckets }, (_, bucket) =>
    cellTime(bucket * cells),
  );
  const each = formatDuration(at[1]);
  addChart("Messages by kind", `delivered in each ${each}`, 170, (plot) => {
    addLegend(
      plot,
      shown.map(([kind], position) => [kind, COLORS[`line${position + 1}`]]),
    );
    addYAxis(plot, 0, Math.max(1, ...shown.flatMap(([, counts]) => counts)));
    shown.forEach(([kind, counts], position) =>
      addLine(
        plot,
        at,
        counts,
        { color: COLORS[`line${position + 1}`], wide: 1.5 },
        (count) => `${kind}: ${formatNumber(count)} in ${each}`,
      ),
    );
  });
}

/** Dims what is not selected, and frames the cell of the cursor. */
function paintSelection(view) {
  const { context, width, height } = prepareCanvas(view.cover);
  const wide = width / view.columns;
  const high = height / CELLS;
  const x = (column) => column * wide;
  const y = (cell) => height - cell * high;
  const first = view.from;
  const last = view.until - 1;
  const from = Math.floor(first / CELLS);
  const until = Math.floor(last / CELLS);
  const low = first % CELLS;
  const top = (last % CELLS) + 1;
  if (first > 0 || view.until < view.columns * CELLS) {
    const corners =
      from === until
        ? [
            [from, low],
            [from, top],
            [from + 1, top],
            [from + 1, low],
          ]
        : [
            [from, low],
            [from, CELLS],
            [until, CELLS],
            [until, top],
            [until + 1, top],
            [until + 1, 0],
            [from + 1, 0],
            [from + 1, low],
          ];
    context.beginPath();
    traceLine(
      context,
      corners.map(([column, cell]) => [x(column), y(cell)]),
    );
    context.closePath();
    withOpacity(context, 0.72, () =>
      fillBox(context, [0, 0, width, height], COLORS.paper),
    );
    context.globalCompositeOperation = "destination-out";
    context.fill();
    context.globalCompositeOperation = "source-over";
    strokePath(context, COLORS.ink, 1.5);
  }
  const cursor = [
    x(Math.floor(view.cursor / CELLS)) - 1,
    y((view.cursor % CELLS) + 1) - 1,
    Math.max(wide, 4) + 2,
    high + 2,
  ];
  if (document.activeElement === view.cover) {
    strokeBox(context, cursor, COLORS.stitch, 2.5);
  }
}

/** Selects all cells between two, and both. */
function selectCells(view, one, other) {
  const last = view.columns * CELLS - 1;
  const inside = (cell) => Math.min(Math.max(cell, 0), last);
  view.from = Math.min(inside(one), inside(other));
  view.until = Math.max(inside(one), inside(other)) + 1;
  view.cursor = inside(other);
  paintSelection(view);
  weighSelected();
  drawFlames();
}

const selectAll = (view) => selectCells(view, view.columns * CELLS - 1, 0);

function rangeText({ from, until, columns }) {
  // So many digits tell the ends apart.
  const digits = Math.max(3, Math.ceil(Math.log10(until / (until - from))) + 1);
  const text = (cell) => formatDuration(cellTime(cell), cellTime(cell), digits);
  return from === 0 && until === columns * CELLS
    ? "in all"
    : `from ${text(from)} to ${text(until)}`;
}

function bindHeat(view) {
  const { cover } = view;
  let pressed = null;
  let moved = false;
  const cellAt = ({ offsetX, offsetY }) => {
    const column = Math.min(
      Math.max(Math.floor((offsetX / cover.clientWidth) * view.columns), 0),
      view.columns - 1,
    );
    return (
      column * CELLS +
      Math.min(
        Math.max(Math.floor((1 - offsetY / cover.clientHeight) * CELLS), 0),
        CELLS - 1,
      )
    );
  };
  cover.addEventListener("pointerdown", (event) => {
    pressed = cellAt(event);
    moved = false;
    cover.setPointerCapture(event.pointerId);
  });
  cover.addEventListener("pointermove", (event) => {
    const cell = cellAt(event);
    const count = view.heat[cell % CELLS][Math.floor(cell / CELLS)];
    showTooltip(
      event,
      `${formatDuration(cellTime(cell))} to ${formatDuration(cellTime(cell + 1))}\n${weightText(count ?? 0, view)}`,
    );
    if (pressed === null || (cell === pressed && !moved)) {
      return;
    }
    moved = true;
    selectCells(view, pressed, cell);
  });
  cover.addEventListener("pointerup", () => {
    // A click selects a column.
    if (pressed !== null && !moved) {
      selectCells(
        view,
        pressed - (pressed % CELLS) + CELLS - 1,
        pressed - (pressed % CELLS),
      );
    }
    pressed = null;
  });
  cover.addEventListener("pointercancel", () => (pressed = null));
  cover.addEventListener("pointerleave", (event) => showTooltip(event, ""));
  cover.addEventListener("dblclick", () => selectAll(view));
  for (const change of ["focus", "blur"]) {
    cover.addEventListener(change, () => paintSelection(view));
  }
  const steps = {
    ArrowLeft: -CELLS,
    ArrowRight: CELLS,
    ArrowUp: 1,
    ArrowDown: -1,
  };
  onKeys(cover, ({ key, shiftKey }) => {
    if (key === "Escape") {
      selectAll(view);
      return true;
    }
    if (!steps[key]) {
      return false;
    }
    // With Shift, the other end of the selection stays.
    const other = view.cursor === view.from ? view.until - 1 : view.from;
    const cell = view.cursor + steps[key];
    if (cell >= 0 && cell < view.columns * CELLS) {
      selectCells(view, shiftKey ? other : cell, cell);
    }
    return true;
  });
}

/** Handles keys of an element, which the rest of the page then does not get. */
function onKeys(target, handle) {
  target.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || !handle(event)) {
      return;
    }
    event.preventDefault();
    event.stopPropagation();
  });
}

// ---- flame graph

/**
 * The visible bars, below the one that fills the width: {stack, x, width} as
 * shares, and how deep they are.
 */
function layOutBars(width) {
  const { tree } = PROFILE;
  const bars = [];
  const above = [];
  for (let stack = FLAME.top; stack >= 0; stack = tree.callers[stack]) {
    above.unshift(stack);
  }
  above.forEach((stack) => bars.push({ stack, x: 0, width: 1 }));
  const whole = weight(FLAME.top);
  const min = MIN_BAR_WIDTH / width;
  let left = 0;
  const lay = (caller, from) => {
    let x = from;
    for (const stack of tree.called[caller]) {
      const share = weight(stack) / whole;
      if (share >= min) {
        bars.push({ stack, x, width: share });
        lay(stack, x);
        x += share;
      } else if (share > 0) {
        left++;
      }
    }
  };
  if (whole > 0) {
    lay(FLAME.top, 0);
  }
  return { bars, left };
}

/**
 * The colour of a bar: by name, or, if profiles are compared, by what changed.
 */
function barColor(stack, isLight) {
  const name = PROFILE.tree.names[stack];
  const calm = isLight ? "#e9ebee" : "#3a4148";
  if (FLAME.query) {
    return matchesSearch(stack) ? (isLight ? "#e07bd0" : "#b04fa0") : calm;
  }
  if (stack === 0) {
    return calm;
  }
  if (isCompared()) {
    const by = change(stack);
    const strong =
      by > 0
        ? isLight
          ? "#f08a3c"
          : "#c25f10"
        : isLight
          ? "#58a6dd"
          : "#1f78b4";
    return mixColors(calm, strong, Math.abs(by));
  }
  let hash = 7;
  for (const letter of name) {
    hash = (hash * 31 + letter.codePointAt(0)) % 997;
  }
  const [from, to] = name.endsWith("_[k]")
    ? isLight
      ? ["#a9cbe8", "#c9dff1"]
      : ["#2b5375", "#37688f"]
    : isLight
      ? ["#f5b46a", "#fbe09a"]
      : ["#7d4a14", "#94701f"];
  return mixColors(from, to, hash / 996);
}

const matchesSearch = (stack) =>
  stack > 0 && PROFILE.tree.names[stack].toLowerCase().includes(FLAME.query);

function drawFlames() {
  const { plot, note } = FLAME;
  const { tree } = PROFILE;
  const isLight = readableOn(COLORS.paper) === "#000000";
  const width = plot.clientWidth;
  if (width === 0) {
    return;
  }
  if (!(weight(FLAME.top) > 0)) {
    FLAME.top = 0;
  }
  const { bars, left } = layOutBars(width);
  FLAME.bars = bars;
  const height =
    (Math.max(...bars.map(({ stack }) => tree.depths[stack])) + 1) * BAR_HEIGHT;
  const svg = document.createElementNS(SVG, "svg");
  for (const [name, value] of Object.entries({
    width,
    height,
    "font-family": FONT,
    "font-size": 12,
  })) {
    svg.setAttribute(name, value);
  }
  for (const { stack, x, width: share } of bars) {
    const color = barColor(stack, isLight);
    const from = x * width;
    const wide = share * width;
    const top = tree.depths[stack] * BAR_HEIGHT;
    draw(svg, "rect", {
      x: from.toFixed(2),
      y: top,
      width: Math.max(wide - 0.8, 0.5).toFixed(2),
      height: BAR_HEIGHT - 1,
      fill: color,
    });
    const text =
      wide < 26
        ? ""
        : shortenToFit(tree.names[stack], wide - 10).replace(
            /^(?=.*…).{1,5}$/,
            "",
          );
    if (text) {
      draw(
        svg,
        "text",
        { x: (from + 4).toFixed(2), y: top + 13.5, fill: readableOn(color) },
        text,
      );
    }
  }
  plot.replaceChildren(svg);
  plot.style.height = `${height}px`;
  const ranges = PROFILE.views.map(
    (view, position) =>
      `${letterOf(position)}${weightText(tree.weights[position][0], view)} ${rangeText(view)}`,
  );
  note.textContent = ` · ${ranges.join("; ")}${left > 0 ? `; ${counted(left, "narrower bar")} not drawn` : ""}`;
  showFound();
  if (isCompared()) {
    showChanges();
  }
  focusBar(
    bars.some(({ stack }) => stack === FLAME.focus) ? FLAME.focus : FLAME.top,
  );
}

/** Says what the samples weigh that have a frame that matches the search. */
function showFound() {
  const { tree } = PROFILE;
  const sums = PROFILE.views.map(() => 0);
  const search = (stack) => {
    if (matchesSearch(stack)) {
      sums.forEach(
        (_, position) => (sums[position] += tree.weights[position][stack]),
      );
    } else {
      tree.called[stack].forEach(search);
    }
  };
  if (FLAME.query) {
    search(0);
  }
  FLAME.found.textContent = FLAME.query
    ? sums
        .map(
          (sum, position) =>
            `${letterOf(position)}${sum > 0 ? `${weightText(sum, PROFILE.views[position])}, ${formatPercent(sum / tree.weights[position][0])}` : "nothing found"}${PROFILE.views[position].more > 0 ? ", without rare stacks" : ""}`,
        )
        .join(" · ")
    : "";
}

/** A table of the frames whose weights differ most. */
function showChanges() {
  const { tree } = PROFILE;
  const sums = new Map();
  // A function that calls itself counts once.
  const add = (stack, above) => {
    const name = tree.names[stack];
    const isNew = stack > 0 && !above.has(name);
    if (isNew) {
      const sum = sums.get(name) ?? [0, 0];
      sums.set(
        name,
        sum.map((before, position) => before + weighed(stack, position)),
      );
      above.add(name);
    }
    for (const called of tree.called[stack]) {
      add(called, above);
    }
    if (isNew) {
      above.delete(name);
    }
  };
  add(0, new Set());
  const by = ([, [before, after]]) => after - before;
  const all = [...sums]
    .filter((row) => Math.abs(by(row)) >= 0.5)
    .sort((a, b) => Math.abs(by(b)) - Math.abs(by(a)));
  const text = (count) =>
    FLAME.shares
      ? formatPercent(count / (tree.weights[0][0] || 1))
      : formatNumber(count, 0);
  const rows = all
    .slice(0, MAX_CHANGES)
    .map((row) => [
      row[0],
      ...row[1].map(text),
      `${by(row) > 0 ? "+" : "−"}${text(Math.abs(by(row))).replace("%", "points")}`,
    ]);
  FLAME.changes.replaceChildren(
    ...(rows.length
      ? titledTable(
          "What changed most",
          ["name", "#A", "#B", "#change"],
          rows,
          all.length,
        )
      : [element("p", "Nothing differs.", "muted")]),
  );
}

/** Frames a bar, and says what it is. */
function focusBar(stack) {
  const bar = FLAME.bars.find((one) => one.stack === stack);
  if (!bar) {
    return;
  }
  FLAME.focus = stack;
  Object.assign(FLAME.frame.style, {
    left: `${bar.x * 100}%`,
    width: `${bar.width * 100}%`,
    top: `${PROFILE.tree.depths[stack] * BAR_HEIGHT}px`,
    height: `${BAR_HEIGHT}px`,
  });
  FLAME.status.textContent = stackText(stack);
}

/** Lets a stack fill the width. */
function zoomInto(stack) {
  FLAME.top = FLAME.focus = stack;
  drawFlames();
}

function bindFlames() {
  const { plot, area } = FLAME;
  const { tree } = PROFILE;
  const barAt = ({ clientX, clientY }) => {
    const { left, top, width } = plot.getBoundingClientRect();
    const x = (clientX - left) / width;
    const depth = Math.floor((clientY - top) / BAR_HEIGHT);
    return FLAME.bars.find(
      (bar) =>
        tree.depths[bar.stack] === depth && x >= bar.x && x < bar.x + bar.width,
    );
  };
  addTooltip(area, (event) => {
    const bar = barAt(event);
    return bar ? stackText(bar.stack) : "";
  });
  area.addEventListener("click", (event) => {
    const bar = barAt(event);
    if (bar) {
      zoomInto(bar.stack);
    }
  });
  area.addEventListener("dblclick", () => zoomInto(0));
  const near = (step) => {
    const row = FLAME.bars.filter(
      ({ stack }) => tree.depths[stack] === tree.depths[FLAME.focus],
    );
    return row[row.findIndex(({ stack }) => stack === FLAME.focus) + step];
  };
  const widest = () =>
    FLAME.bars
      .filter(({ stack }) => tree.callers[stack] === FLAME.focus)
      .sort((a, b) => b.width - a.width)[0];
  const moves = {
    ArrowLeft: () => near(-1),
    ArrowRight: () => near(1),
    ArrowDown: widest,
    ArrowUp: () => ({ stack: tree.callers[FLAME.focus] }),
  };
  onKeys(area, ({ key }) => {
    if (key === "Enter") {
      zoomInto(FLAME.focus);
      return true;
    }
    if (key === "Escape") {
      zoomInto(0);
      return true;
    }
    if (!moves[key]) {
      return false;
    }
    focusBar(moves[key]()?.stack);
    return true;
  });
}

// ---- both

/** A figure with a caption, in which something is drawn that takes keys. */
function profileFigure(caption, note, drawn) {
  const id = `profile-${document.querySelectorAll("#profile figure").length + 1}`;
  return build(
    "figure",
    { "aria-labelledby": id },
    build("figcaption", { id }, caption, note),
    drawn,
  );
}

/** Adds the views of one or two profiles to the page, if there are any. */
export function addProfile(data) {
  const where = byId("profile");
  where.hidden = !data;
  if (!data) {
    return;
  }
  Object.assign(PROFILE, {
    column: data.column,
    views: data.profiles.map((view) => ({
      ...view,
      at: prefixSums(view.at),
      placed: [],
      from: 0,
      until: view.columns * CELLS,
      cursor: 0,
    })),
  });
  buildTree();
  const column = formatDuration(PROFILE.column);
  const cell = formatDuration(cellTime(1));
  // On the page of a run, the flame graph shows the window of the charts,
  // unless the run repeats itself.
  for (const view of PROFILE.views) {
    view.follows =
      view.is_run &&
      !view.is_periodic &&
      view.has_times &&
      document.getElementById("band") !== null;
  }
  PROFILE.views.filter(({ follows }) => follows).forEach(addKinds);
  const heatMap = `Each column of the heat map is ${column}, from the bottom to the top, and each cell in it ${cell}. Drag to select a time, click to select a column, double-click to select everything. The flame graph shows what was selected. `;
  where.append(
    element(
      "p",
      `${PROFILE.views.some(({ follows }) => follows) ? "Types of nodes, nodes, kinds of messages, and what they are about. Zoom the charts above to see a part of the time. " : PROFILE.views.some(({ has_times }) => has_times) ? heatMap : ""}Click a bar to zoom in.`,
      "muted small",
    ),
  );
  PROFILE.views.forEach((view, position) => {
    const notes = [
      ...view.notes,
      view.more > 0 &&
        `${counted(view.more, "rare stack")} count for their callers.`,
    ]
      .filter(Boolean)
      .join(" ");
    if (view.follows) {
      return notes && where.append(element("p", notes, "small"));
    }
    if (!view.has_times) {
      return where.append(
        element(
          "p",
          [isCompared() && `${letterOf(position)}${view.name}`, notes]
            .filter(Boolean)
            .join(" · "),
          "small",
        ),
      );
    }
    view.heat = heat(view);
    const values = view.heat.flat().filter((count) => count !== null);
    [view.least, view.most] = values.reduce(
      ([min, max], count) => [Math.min(min, count), Math.max(max, count)],
      [Infinity, 0],
    );
    const keys =
      "The arrow keys move over its cells, with Shift they select, Escape selects everything.";
    const label = `${letterOf(position)}heat map of ${weightText(sumOf(view.weights), view)}. ${keys}`;
    view.plot = build("canvas", {
      "aria-hidden": true,
      style: `position: static; display: block; width: 100%; height: ${HEAT_HEIGHT}px`,
    });
    view.cover = build("canvas", {
      tabindex: 0,
      role: "img",
      "aria-label": label,
    });
    Object.assign(view.cover.style, {
      left: `${MARGINS.left}px`,
      top: `${MARGINS.top}px`,
      width: `calc(100% - ${MARGINS.left + MARGINS.right}px)`,
      height: `${HEAT_HEIGHT - MARGINS.top - MARGINS.bottom}px`,
    });
    const frame = build("div", { class: "heat" }, view.plot, view.cover);
    where.append(
      profileFigure(
        isCompared() ? `${letterOf(position)}${view.name}` : "When",
        element("span", notes && ` · ${notes}`),
        frame,
      ),
    );
    return bindHeat(view);
  });
  const search = on(
    build("input", { type: "search", size: 24 }),
    "input",
    () => {
      FLAME.query = search.value.trim().toLowerCase();
      drawFlames();
    },
  );
  const whole = on(
    build("button", { type: "button" }, "Whole graph"),
    "click",
    () => zoomInto(0),
  );
  const tools = build(
    "div",
    { class: "transport" },
    build("label", {}, "Search ", search),
    whole,
  );
  if (isCompared()) {
    const box = on(build("input", { type: "checkbox" }), "change", () => {
      FLAME.shares = box.checked;
      drawFlames();
    });
    box.checked = FLAME.shares = !PROFILE.views[0].is_run;
    tools.append(build("label", {}, box, " Compare shares, not numbers"));
  }
  FLAME.found = build("span", { class: "muted small", role: "status" });
  FLAME.status = build("p", { class: "small status", "aria-live": "polite" });
  FLAME.plot = build("div", { "aria-hidden": true });
  FLAME.frame = build("div", { class: "focus" });
  FLAME.note = element("span");
  FLAME.changes = element("div");
  const label =
    "Flame graph. The arrow keys go to callers, called frames and neighbours, Enter zooms in, Escape zooms out.";
  FLAME.area = build(
    "div",
    { class: "flames", tabindex: 0, role: "img", "aria-label": label },
    FLAME.plot,
    FLAME.frame,
  );
  tools.append(FLAME.found);
  where.append(
    tools,
    profileFigure(
      isCompared() ? "Where: orange grew from A to B, blue shrank" : "Where",
      FLAME.note,
      FLAME.area,
    ),
    FLAME.status,
    FLAME.changes,
  );
  bindFlames();
  weighSelected();
  window.addEventListener("resize", drawProfile);
}

export function drawProfile() {
  if (PROFILE.views.length === 0) {
    return;
  }
  for (const view of PROFILE.views) {
    if (view.follows) {
      const cell = (time) => Math.round((time / PROFILE.column) * CELLS);
      const all = view.columns * CELLS;
      [view.from, view.until] =
        AXIS.to - AXIS.from >= AXIS.end
          ? [0, all]
          : [
              Math.min(cell(AXIS.from), all - 1),
              Math.min(Math.max(cell(AXIS.to), cell(AXIS.from) + 1), all),
            ];
      weighSelected();
    } else if (view.has_times) {
      drawHeat(view);
      paintSelection(view);
    }
  }
  drawFlames();
}
