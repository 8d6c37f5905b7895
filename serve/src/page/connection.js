// A socket that reconnects by itself, and requests that change something.

import { byId, element } from "huddle/basics.js";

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

const SIGNS = { good: "✓", other: "–", bad: "✗" };

/** How a run has ended, with a mark. */
export const verdictMark = ({ state, grade }) =>
  element("span", `${SIGNS[grade]} ${state}`, grade);

/** What came out, and how many expectations are met unless it was stopped. */
export const outcomeText = ({ result, partial, expectations: { met, all } }) =>
  all > 0 && !partial ? `${result}; ${met} of ${all} expectations met` : result;
