// Numbers, durations and metrics as text.

/**
 * Number formats by their number of decimals, cached since they are slow to
 * create.
 */
const FORMATS = Array.from(
  { length: 21 },
  (_, places) =>
    new Intl.NumberFormat("en-US", { maximumFractionDigits: places }),
);

/**
 * The nearest double to a half such as 4.145 may lie just below it. This one
 * does not, so it is rounded as on the command line.
 */
const nudged = (value) => value * (1 + 2 * Number.EPSILON);

/**
 * A number with so many significant digits; digits before the decimal point are
 * never dropped.
 */
export function formatSignificant(value, digits = 3) {
  const places = digits - 1 - Math.floor(Math.log10(Math.abs(value) || 1));
  return formatNumber(nudged(value), Math.min(Math.max(places, 0), 20));
}

/** Units of time in microseconds, each for times below a limit. */
export const TIME_UNITS = [
  { name: "µs", unit: 1, limit: 1e3 },
  { name: "ms", unit: 1e3, limit: 1e6 },
  { name: "s", unit: 1e6, limit: 6e8 },
  { name: "min", unit: 6e7, limit: 7.2e9 },
  { name: "h", unit: 3.6e9, limit: 3.456e11 },
  { name: "days", unit: 8.64e10, limit: Infinity },
];

/**
 * Microseconds as text, in the unit that fits `whole`, unless they are less than
 * one of it. The same text as that of `wording::milliseconds` on the command
 * line and in charts.
 */
export function formatDuration(micros, whole = micros, digits = 3) {
  if (micros === 0) {
    return "0 ms";
  }
  const fitting = (time) =>
    TIME_UNITS.find(({ limit }) => Math.abs(time) < limit);
  const isFraction = Math.abs(micros) < fitting(whole).unit;
  const { name, unit } = fitting(isFraction ? micros : whole);
  return `${formatSignificant(micros / unit, digits)} ${name}`;
}

/** A quantity such as a welfare, as `wording::amount` writes it. */
export function formatAmount(value) {
  const whole = Math.trunc(Math.abs(value));
  const digits = whole === 0 ? 0 : String(whole).length;
  return formatNumber(nudged(value), Math.max(6 - digits, 0)).replace(
    /^-0$/,
    "0",
  );
}

/**
 * The value of an attribute, which pages have as exact text. A long fraction is
 * rounded.
 *
 * @param {string} text
 */
export const formatAttribute = (text) =>
  /^-?\d+\.\d{7,}$/.test(text) ? formatSignificant(Number(text), 6) : text;

/** A number with grouped thousands and at most `places` decimals. */
export function formatNumber(value, places = 6) {
  return FORMATS[places].format(value);
}

/**
 * A share in percent with at most one decimal. Only 1 gives 100%, and only 0
 * gives 0%.
 */
export function formatPercent(share) {
  const tenths = Math.round(share * 1000);
  return `${formatNumber((share > 0 && share < 1 ? Math.min(Math.max(tenths, 1), 999) : tenths) / 10)}%`;
}

/** A metric in words; its unit is that of `Unit::sign`. */
export function formatInUnit(value, unit) {
  if (value === null) {
    return "–";
  }
  switch (unit) {
    case "% of runs":
      return value === 1 ? "yes" : value === 0 ? "no" : formatPercent(value);
    case "%":
      return formatPercent(value);
    case "ms":
      return formatDuration(value * 1e3);
    case "s":
      return formatDuration(value * 1e6);
    case "credits":
      return formatAmount(value);
    default:
      return formatSignificant(value);
  }
}

/** While jobs still wait, a waiting time is only a lower bound. */
export const atLeast = (isOpen) => (isOpen ? "≥ " : "");

export const formatMetric = ({ value, unit, is_open: isOpen }) =>
  atLeast(isOpen && value !== null) + formatInUnit(value, unit);

export function counted(number, one) {
  return `${formatNumber(number)} ${one}${number === 1 ? "" : "s"}`;
}

/** Larger times count from 1970, in seconds. */
const CALENDAR = 1e8;

/**
 * A time on the clock of a scenario with shifts: `08:30:00`, or with its date
 * in UTC.
 *
 * @param {number} seconds
 */
export function formatClock(seconds) {
  const whole = Math.round(seconds);
  const moment = new Date(whole * 1e3).toISOString();
  if (seconds > CALENDAR) {
    return moment.slice(0, 19).replace("T", " ");
  }
  const hours = String(Math.floor(whole / 3600)).padStart(2, "0");
  return hours + moment.slice(13, 19);
}
