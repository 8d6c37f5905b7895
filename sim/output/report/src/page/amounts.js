// Reads numbers with units, as scenarios have them and as pages show them.

/**
 * @typedef {object} Amount
 * @property {number} number As it is written.
 * @property {string} unit Empty for a plain number.
 * @property {number} length The number of its characters.
 */

/**
 * Units that can be converted into each other, with their sizes.
 * @type {Map<string, number>[]}
 */
const SCALES = [
  {
    ns: 1e-6,
    us: 1e-3,
    µs: 1e-3,
    ms: 1,
    s: 1e3,
    min: 6e4,
    h: 3.6e6,
    d: 8.64e7,
    days: 8.64e7,
  },
  { b: 1, bytes: 1, kb: 1e3, mb: 1e6, gb: 1e9, tb: 1e12 },
  { "b/s": 1, "kb/s": 1e3, "mb/s": 1e6, "gb/s": 1e9 },
  { "%": 1 },
  { credits: 1 },
].map((sizes) => new Map(Object.entries(sizes)));

const UNITS = SCALES.flatMap((scale) => [...scale.keys()]).join("|");
const NUMBER = String.raw`[-+−]?(?:\d+(?:,\d{3})*(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?`;

// A word before a comparison is the name of a column, as in `runs>5 bytes>9`.
const AMOUNT = new RegExp(
  String.raw`^(${NUMBER})(?:\s*(${UNITS})(?!\s*[<>=≤≥]))?(?=\s|$)`,
);

/**
 * The amount that a text begins with, such as `1,200`, `5ms` or `1.2 kB`.
 * @param {string} text
 * @returns {Amount | null}
 */
export function leadingAmount(text) {
  const [whole, digits, unit = ""] = text.toLowerCase().match(AMOUNT) ?? [];
  if (whole === undefined) {
    return null;
  }
  const number = Number(digits.replaceAll(",", "").replace("−", "-"));
  return { number, unit, length: whole.length };
}

/**
 * An amount in a unit; `null` if it measures something else.
 * @param {Amount} amount
 * @param {string} unit In lower case.
 * @returns {number | null}
 */
export function inUnit(amount, unit) {
  if (amount.unit === unit) {
    return amount.number;
  }
  const scale = SCALES.find((sizes) => sizes.has(unit));
  const from = scale?.get(amount.unit);
  const to = scale?.get(unit);
  if (from === undefined || to === undefined) {
    return null;
  }
  // Otherwise 1.1 s would not be 1,100 ms.
  return Number(((amount.number * from) / to).toPrecision(15));
}
