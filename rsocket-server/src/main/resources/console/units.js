// Formats numbers with their units.

const SIZES = [["TiB", 2 ** 40], ["GiB", 2 ** 30], ["MiB", 2 ** 20], ["KiB", 2 ** 10], ["B", 1]];
const DURATIONS = [["d", 86_400_000], ["h", 3_600_000], ["min", 60_000], ["s", 1000], ["ms", 1]];

export const number = value => value.toLocaleString("en", { maximumFractionDigits: value < 10 ? 2 : 1 });
export const counted = (count, one, many = one + "s") => `${number(count)} ${count === 1 ? one : many}`;
export const size = bytes => scaled(bytes, SIZES);
export const duration = millis => scaled(millis, DURATIONS);
export const clock = millis => new Date(millis).toLocaleTimeString([], { hourCycle: "h23" });

/** Formats a date with its time of day. The year is shown only if it is not the current one. */
export function time(millis) {
  const date = new Date(millis);
  const year = date.getFullYear() === new Date().getFullYear() ? undefined : "numeric";
  return `${date.toLocaleDateString([], { year, month: "short", day: "numeric" })}, ${clock(millis)}`;
}

/** Formats a time as the value of a datetime-local field. Anything else gives an empty value. */
export function localInput(text) {
  const date = new Date(/^\d{4}-/.test(text) ? text : NaN);
  return Number.isNaN(date.getTime()) ? "" : new Date(date - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 19);
}

const ZXID = /^(\d+):(\d+)$/;

/** Returns the point just before a transaction. */
export const pointBefore = zxid => zxid.replace(ZXID, (all, epoch, counter) => `${epoch}:${counter - 1}`);

function scaled(value, units) {
  const [name, factor] = units.find(([, each]) => value >= each) ?? units.at(-1);
  return `${number(value / factor)} ${name}`;
}
