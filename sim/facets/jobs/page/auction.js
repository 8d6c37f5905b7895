// The replay of an auction: the announcement spreads from the entry node of a
// job, bids return, and the best nodes get the job.

import { COLORS, byId } from "huddle/basics.js";
import {
  paintDisc,
  paintLines,
  prepareCanvas,
  useFont,
  writeText,
} from "huddle/canvas.js";
import { AXIS } from "huddle/charts.js";
import { counted, formatDuration, formatNumber } from "huddle/format.js";
import { shorten, singleLine } from "huddle/shorten.js";

/** Seconds in which an auction is played. */
const AUCTION_LENGTH = 8;

/**
 * The auction on show, and where its replay is, in milliseconds after the
 * arrival of the job.
 */
export const AUCTION = {
  record: null,
  time: 0,
  end: 1,
  last: null,
  isPlaying: false,
};

const STEP_COLORS = {
  announce: "line1",
  bid: "line2",
  decline: "frame",
  award: "line3",
};

/**
 * The spanning tree of the announcement: for each node, how many hops it is
 * from the entry, and who asked it first.
 */
function treeOf({ nodes, messages }) {
  const hops = nodes.map(() => Infinity);
  const asker = nodes.map(() => 0);
  const children = nodes.map(() => []);
  const order = [0];
  const asked = nodes.map(() => []);
  for (const { from, to, step, heard } of messages) {
    if (step === "announce" && heard !== null) {
      asked[from].push(to);
    }
  }
  hops[0] = 0;
  const add = (node, from) => {
    hops[node] = hops[from] + 1;
    asker[node] = from;
    children[from].push(node);
    order.push(node);
  };
  for (let next = 0; next < order.length; next++) {
    for (const node of asked[order[next]]) {
      if (hops[node] === Infinity) {
        add(node, order[next]);
      }
    }
  }
  // A search can find a route to nodes that nobody asked.
  nodes.forEach((_, node) => hops[node] === Infinity && add(node, 0));
  return { hops, asker, children, order };
}

/**
 * Places on a circle of radius 1: the entry in the middle, everyone else behind
 * the node that asked.
 */
function placesOf({ hops, children, order }) {
  const leaves = hops.map(() => 1);
  const from = hops.map(() => 0);
  const far = Math.max(...hops, 1);
  for (const node of [...order].reverse()) {
    if (children[node].length) {
      leaves[node] = children[node].reduce(
        (sum, child) => sum + leaves[child],
        0,
      );
    }
  }
  for (const node of order) {
    let next = from[node];
    for (const child of children[node]) {
      from[child] = next;
      next = next + leaves[child];
    }
  }
  return hops.map((count, node) => {
    const angle =
      ((from[node] + leaves[node] / 2) / leaves[0]) * 2 * Math.PI - Math.PI / 2;
    return [(count / far) * Math.cos(angle), (count / far) * Math.sin(angle)];
  });
}

/**
 * Adds what the picture needs: places, and when each node was asked and
 * answered.
 */
function prepareAuction(record) {
  const { nodes, arrives_ms: start } = record;
  const after = (at) => (at === null ? null : at - start);
  const messages = record.messages.map((message) => ({
    ...message,
    sent: after(message.sent_ms),
    heard: after(message.heard_ms),
  }));
  const asked = nodes.map((_, node) => (node === 0 ? 0 : Infinity));
  const answered = nodes.map(() => Infinity);
  const bids = nodes.map(() => Infinity);
  for (const { from, to, step, sent, heard } of messages) {
    if (step === "announce" && heard !== null) {
      asked[to] = Math.min(asked[to], heard);
    }
    if (step === "bid" || step === "decline") {
      answered[from] = Math.min(answered[from], sent);
    }
    if (step === "bid") {
      bids[from] = Math.min(bids[from], sent);
    }
  }
  const tree = treeOf({ nodes, messages });
  const started = after(record.started_ms);
  const end = Math.max(
    started ?? 0,
    ...messages.map(({ sent, heard }) => heard ?? sent),
    0.001,
  );
  return {
    ...record,
    messages,
    asked,
    answered,
    bids,
    started,
    end,
    places: placesOf(tree),
  };
}

export function paintAuction() {
  const { record, time } = AUCTION;
  const { context, width, height } = prepareCanvas(byId("auction-map"));
  const { nodes, places, winners, started } = record;
  const across = Math.min(width / 2 - 16, 2.1 * (height / 2 - 16));
  const size = Math.min(
    6,
    Math.max(1.5, (0.9 * (across + height)) / nodes.length),
  );
  const at = places.map(([x, y]) => [
    width / 2 + x * across,
    height / 2 + y * (height / 2 - 16),
  ]);
  for (const { from, to, sent } of record.messages) {
    if (sent <= time) {
      paintLines(context, [[at[from], at[to]]], COLORS.grid, 1);
    }
  }
  for (const { from, to, sent, heard, step } of record.messages) {
    if (heard === null || sent > time || heard <= time) {
      continue;
    }
    const share = (time - sent) / (heard - sent);
    const [x, y] = at[from];
    const [toX, toY] = at[to];
    const now = [x + share * (toX - x), y + share * (toY - y)];
    paintLines(context, [[at[from], now]], COLORS[STEP_COLORS[step]], 1.5);
    paintDisc(context, now, 2.5, COLORS[STEP_COLORS[step]]);
  }
  const runs = started !== null && started <= time;
  nodes.forEach((_, node) => {
    const [color] = [
      ["line2", record.bids],
      ["frame", record.answered],
      ["line1", record.asked],
    ].find(([, since]) => since[node] <= time) ?? ["grid"];
    paintDisc(context, at[node], size, COLORS[color]);
  });
  const named = [
    [0, "entry"],
    ...(runs ? winners.map((node) => [node, "runs here"]) : []),
  ];
  useFont(context, 600, 12);
  for (const [node, what] of named) {
    const isWinner = what !== "entry";
    const [x, y] = at[node];
    const color = isWinner ? COLORS.line3 : COLORS.ink;
    paintDisc(context, at[node], size + 3, color);
    // A node that is both has one text.
    if (
      !isWinner &&
      named.some(([other], position) => position > 0 && other === node)
    ) {
      continue;
    }
    const text = `${shorten(context, nodes[node], 130)}: ${isWinner && node === 0 ? "entry, runs here" : what}`;
    const wide = context.measureText(text).width;
    writeText(
      context,
      text,
      x + size + 8 + wide > width ? x - size - 8 - wide : x + size + 8,
      y,
      color,
      COLORS.paper,
    );
  }
}

/** The most messages that are recorded of an auction. */
const MAX_MESSAGES = 2000;

/** The most late nodes that are named. */
const MAX_LATE = 12;

/** Who has met the deadline of an auction, and who has not. */
function deadlineText({ deadline_ms: deadline, bids_received: bids, late }) {
  const named = late.slice(0, MAX_LATE).map(singleLine).join(", ");
  const more =
    late.length > MAX_LATE
      ? ` and ${formatNumber(late.length - MAX_LATE)} more`
      : "";
  const missed = late.length > 0 ? `late or lost: ${named}${more}; ` : "";
  const unreached = "nodes that the announcement did not reach are not listed";
  return `${counted(bids, "bid")} met the deadline of ${formatDuration(deadline * 1e3)} (${missed}${unreached})`;
}

/** What has happened so far, in a sentence. */
function auctionText(record, time) {
  const { nodes, asked, answered, started, winners, messages, end } = record;
  const count = (times) =>
    times.filter((at, node) => node > 0 && at <= time).length;
  const isCut = messages.length >= MAX_MESSAGES && time >= messages.at(-1).sent;
  let spread = isCut
    ? `only the first ${formatNumber(MAX_MESSAGES)} messages are shown`
    : `${counted(count(asked), "node")} asked, ${formatNumber(count(answered))} answered`;
  if (record.deadline && time >= (started ?? end)) {
    spread += `; ${deadlineText(record.deadline)}`;
  }
  if (started !== null && started <= time) {
    return `${spread}; the job runs on ${winners.map((node) => nodes[node]).join(", ")}`;
  }
  if (started === null && time >= end) {
    return `${spread}; the job was ${record.is_abandoned ? "abandoned" : "refused"}`;
  }
  return messages.some(({ step, sent }) => step === "award" && sent <= time)
    ? `${spread}; the best bidders reserve capacity`
    : spread;
}

function showAuction() {
  const { record, time, end } = AUCTION;
  paintAuction();
  byId("auction-time").value = Math.round((time / end) * 1000);
  byId("auction-time").setAttribute(
    "aria-valuetext",
    formatDuration(time * 1e3),
  );
  byId("auction-clock").textContent =
    `${formatDuration(time * 1e3)} after its arrival · kind ${singleLine(record.kind)}`;
  byId("auction-text").textContent = auctionText(record, time);
  if (!AUCTION.isPlaying) {
    byId("auction-map").setAttribute(
      "aria-label",
      `${formatDuration(time * 1e3)} after the arrival of the job: ${auctionText(record, time)}`,
    );
  }
}

function playAuction(isPlaying) {
  if (isPlaying && AUCTION.time >= AUCTION.end) {
    AUCTION.time = 0;
  }
  Object.assign(AUCTION, { isPlaying, last: null });
  byId("auction-play").textContent = isPlaying ? "❚❚ Pause" : "▶ Play";
  byId("auction-play").setAttribute(
    "aria-label",
    isPlaying ? "Pause the auction" : "Play the auction",
  );
  if (isPlaying) {
    requestAnimationFrame(stepAuction);
  } else {
    showAuction();
  }
}

function stepAuction(now) {
  if (!AUCTION.isPlaying) {
    return;
  }
  if (AUCTION.last !== null) {
    AUCTION.time = Math.min(
      AUCTION.end,
      AUCTION.time +
        ((now - AUCTION.last) / 1000 / AUCTION_LENGTH) * AUCTION.end,
    );
  }
  AUCTION.last = now;
  showAuction();
  if (AUCTION.time >= AUCTION.end) {
    playAuction(false);
  } else {
    requestAnimationFrame(stepAuction);
  }
}

/** Shows the end of an auction; playing it starts from the beginning. */
export function chooseAuction(record) {
  const auction = prepareAuction(record);
  Object.assign(AUCTION, {
    record: auction,
    end: auction.end,
    time: auction.end,
  });
  playAuction(false);
}

/** Shows the section if there are auctions. */
export function beginAuctions(records) {
  if (records.length === 0) {
    return;
  }
  byId("auctions").hidden = false;
  const names = records.map(
    ({ job, arrives_ms: at }) =>
      `job ${formatNumber(job)}, after ${formatDuration(at * 1e3, AXIS.end, 4)}`,
  );
  names.forEach((name, position) =>
    byId("auction-job").append(new Option(name, position)),
  );
  const middle = records.length >> 1;
  byId("auction-job").value = middle;
  byId("auction-job").addEventListener("change", (event) =>
    chooseAuction(records[Number(event.target.value)]),
  );
  byId("auction-play").addEventListener("click", () =>
    playAuction(!AUCTION.isPlaying),
  );
  byId("auction-time").addEventListener("input", (event) => {
    AUCTION.time = (Number(event.target.value) / 1000) * AUCTION.end;
    playAuction(false);
  });
  window.addEventListener("resize", showAuction);
  chooseAuction(records[middle]);
}
