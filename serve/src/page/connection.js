// A socket that reconnects by itself, and requests that change something.

import { byId, element } from "huddle/basics.js";
import { counted, formatNumber, formatPercent } from "huddle/format.js";

/**
 * The bounds of the exponential backoff between attempts to reconnect, in
 * milliseconds.
 */
const MIN_BACKOFF = 250;
const MAX_BACKOFF = 8000;

/**
 * Passes every message of the server to `receive` until the run is over.
 * Connection problems are shown in the element #connection.
 */
export function listen(path, receive) {
  let wait = MIN_BACKOFF;
  let isOver = false;
  const status = byId("connection");
  const showStatus = (text) => {
    status.hidden = text === "";
    if (status.textContent !== text) {
      status.textContent = text;
    }
  };
  const connect = () => {
    const socket = new WebSocket(`ws://${location.host}${path}`);
    let isFirst = true;
    socket.addEventListener("message", (event) => {
      wait = MIN_BACKOFF;
      showStatus("");
      const message = JSON.parse(event.data);
      if (message.unknown) {
        isOver = true;
        showStatus(
          "The server does not know this run: the server has restarted, or the run ended long ago. The list of all runs shows what was recorded.",
        );
      }
      isOver ||= ["recorded", "failed"].includes(message.phase);
      receive(message, isFirst);
      isFirst = false;
    });
    socket.addEventListener("close", () => {
      if (isOver) {
        return;
      }
      showStatus("Connection lost, trying again …");
      setTimeout(connect, wait);
      wait = Math.min(wait * 2, MAX_BACKOFF);
    });
  };
  connect();
}

/**
 * Sends a request that changes something; returns the answer, or the reason of
 * a refusal as `error`.
 */
export async function send(path, request) {
  try {
    const answer = await fetch(path, {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify(request),
    });
    if (!answer.ok) {
      return { error: (await answer.text()).trim() };
    }
    return answer.status === 204 ? {} : await answer.json();
  } catch {
    return { error: "The server does not answer." };
  }
}

/** The choices of simulated time per second, in nanoseconds. */
const PACES = [
  ["", "as fast as possible"],
  ["10000000000000", "10,000 s a second"],
  ["1000000000000", "1,000 s a second"],
  ["100000000000", "100 s a second"],
  ["10000000000", "10 s a second"],
  ["1000000000", "1 s a second"],
  ["100000000", "100 ms a second"],
  ["10000000", "10 ms a second"],
  ["1000000", "1 ms a second"],
  ["100000", "0.1 ms a second"],
];

export function addPaces(list) {
  for (const [pace, name] of PACES) {
    list.append(new Option(name, pace));
  }
}

export const chosenPace = (list) =>
  list.value === "" ? null : Number(list.value);

/**
 * The verdict of a run with a mark. Only a run without any fault is green; one
 * that only lacks a holder for a request node has no colour.
 */
export function verdictMark({
  verdict,
  partial,
  complete,
  valid,
  arrived,
  sound,
  expectations: { met, all },
}) {
  // What was expected is no reason for red.
  const isExpected = all > 0 && met === all;
  if (arrived !== undefined) {
    const isGood =
      (verdict === "completed" || isExpected) &&
      !partial &&
      sound &&
      met === all;
    return element(
      "span",
      `${isGood ? "✓" : "✗"} ${verdict}${partial ? ", interrupted" : ""}`,
      isGood ? "good" : "bad",
    );
  }
  const isBad =
    (verdict !== "converged" && !isExpected) ||
    partial ||
    (!valid && !isExpected) ||
    met < all;
  const [sign, color] = isBad
    ? ["✗", "bad"]
    : complete
      ? ["✓", "good"]
      : ["–", "other"];
  return element(
    "span",
    `${sign} ${verdict}${partial ? ", interrupted" : complete ? "" : ", incomplete"}`,
    color,
  );
}

/**
 * How many request nodes are stitched, whether validly, and how many
 * expectations are met; or what jobs got.
 */
export function outcomeText({
  stitched,
  requests,
  valid,
  welfare,
  arrived,
  refused,
  lost,
  waiting,
  allocated,
  job_noun: noun,
  failed_jobs: failed,
  expectations: { met, all },
}) {
  const expected = all > 0 ? `${met} of ${all} expectations met` : null;
  if (arrived === undefined) {
    return [
      `${formatNumber(stitched)} of ${formatNumber(requests)} stitched`,
      valid ? "valid" : "not valid",
      expected,
      `welfare ${formatNumber(welfare)}`,
    ]
      .filter(Boolean)
      .join(", ");
  }
  if (arrived === 0) {
    return ["no jobs", expected].filter(Boolean).join(", ");
  }
  const shares = allocated.map(
    ({ resource, share }) => `${formatPercent(share)} of ${resource} allocated`,
  );
  return [
    ...shares,
    `${formatNumber(refused + lost)} of ${counted(arrived, noun)} refused or lost`,
    failed > 0 && `${counted(failed, "job")} refused or lost`,
    waiting > 0 && `${formatNumber(waiting)} waiting`,
    expected,
  ]
    .filter(Boolean)
    .join(", ");
}
