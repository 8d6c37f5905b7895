// Shortens names to a width, so that they can still be told apart.

/** A text without line breaks and bidirectional control characters. */
export const singleLine = (text) =>
  text.replace(
    /[\u0000-\u001f\u007f\u200e\u200f\u202a-\u202e\u2066-\u2069]/g,
    " ",
  );

/** Cache of shortened names, which animations need again and again. */
const CACHE = new Map();

/** Maximum number of other names from which a shortened name must differ. */
const MAX_OTHERS = 500;

/** Minimum number of characters of a useful prefix or suffix. */
const MIN_AFFIX_LENGTH = 3;

/**
 * A name shortened to a width: an ellipsis replaces its middle, or another part
 * if the rest would also match another name.
 */
export function shorten(context, text, width, others = []) {
  const shown = singleLine(text);
  if (context.measureText(shown).width <= width) {
    return shown;
  }
  const key = [context.font, Math.floor(width), others.length, shown].join(
    "\n",
  );
  if (!CACHE.has(key)) {
    if (CACHE.size > 5000) {
      CACHE.clear();
    }
    const among = others
      .slice(0, MAX_OTHERS)
      .map(singleLine)
      .filter((other) => other !== shown);
    CACHE.set(
      key,
      cut(
        Array.from(shown),
        Math.floor(width),
        (part) => context.measureText(part).width,
        among,
      ),
    );
  }
  return CACHE.get(key);
}

/**
 * Shortens letters to a width, as `shorten.rs` does: leaves out a domain that
 * other names share; or keeps beginning and end, as even as possible, if no
 * other name matches them; else the part around the first letter in which the
 * name differs from similar ones.
 */
function cut(letters, width, measure, others) {
  const all = letters.length;
  const ends = [0];
  const space = width - measure("…");
  for (const letter of letters) {
    ends.push(ends[ends.length - 1] + measure(letter));
  }
  const text = (from, until) => letters.slice(from, until).join("");
  const splits = [];
  for (let head = 0; head < all && ends[head] <= space; head++) {
    let from = all;
    while (
      from > head + 1 &&
      ends[all] - ends[from - 1] <= space - ends[head]
    ) {
      from--;
    }
    if (head + all - from > 0) {
      splits.push([head, from]);
    }
  }
  const uneven = ([head, from]) =>
    Math.abs(head - all + from) + (head < all - from ? 0.5 : 0);
  splits.sort((a, b) => uneven(a) - uneven(b));
  const isOwn = ([head, from]) =>
    !others.some(
      (other) =>
        other.length >= head + all - from &&
        other.startsWith(text(0, head)) &&
        other.endsWith(text(from, all)),
    );
  const halves = ([head, from]) =>
    `${text(0, head).trimEnd()}…${text(from, all).trimStart()}`;
  const dot = letters.indexOf(".");
  const isShared =
    dot > 0 && others.some((other) => other.endsWith(text(dot, all)));
  const host =
    isShared &&
    [dot, dot + 1].find((end) => ends[end] <= space && isOwn([end, all]));
  if (host) {
    return `${text(0, host)}…`;
  }
  // If only a very short beginning or end fits, a part from the middle is more
  // useful.
  const isEven = ([head, from]) =>
    Math.min(head, all - from) >= MIN_AFFIX_LENGTH;
  const even = splits.find((split) => isEven(split) && isOwn(split));
  if (even) {
    return halves(even);
  }
  const differs = Math.min(
    all - 1,
    Math.max(
      0,
      ...others.map((other) => commonPrefixLength(letters, Array.from(other))),
    ),
  );
  let from = differs + 1;
  while (
    from > 0 &&
    ends[differs + 1] - ends[from - 1] <= space - measure("…")
  ) {
    from--;
  }
  const kept = text(from, differs + 1);
  if (
    kept &&
    others.length > 0 &&
    !others.some((other) => other.includes(kept))
  ) {
    return `…${kept}…`;
  }
  return splits.length ? halves(splits.find(isOwn) ?? splits[0]) : "";
}

/** The length of the common prefix of two names. */
function commonPrefixLength(one, other) {
  const differs = one.findIndex((letter, at) => letter !== other[at]);
  return differs < 0 ? one.length : differs;
}
