const SECOND = 1_000_000;
const DAY = 86_400 * SECOND;

/** Most times in an answer are of the same day: the last one, and its date. */
let [lastDay, lastDate] = [0, "1970-01-01"];

/** Most entries were last changed when they were created. */
let [lastMicros, lastText] = [0, "1970-01-01T00:00:00.000000Z"];

/** Converts microseconds since the Unix epoch to ISO 8601 in UTC: `2026-01-31T12:00:00.000001Z`. */
export const isoMicros = (micros: number): string => {
  if (micros !== lastMicros) [lastMicros, lastText] = [micros, textOf(micros)];
  return lastText;
};

const textOf = (micros: number): string => {
  const day = Math.floor(micros / DAY);
  if (day !== lastDay) {
    lastDate = new Date((day * DAY) / 1_000).toISOString().slice(0, -"T00:00:00.000Z".length);
    lastDay = day;
  }
  const ofDay = micros - day * DAY;
  const seconds = Math.floor(ofDay / SECOND);
  const minutes = Math.floor(seconds / 60);
  const time = `${digits(Math.floor(minutes / 60), 100)}:${digits(minutes % 60, 100)}:${digits(seconds % 60, 100)}`;
  return `${lastDate}T${time}.${digits(ofDay % SECOND, SECOND)}Z`;
};

/** With as many digits as `end` has zeros. */
const digits = (number: number, end: number): string => String(end + number).slice(1);
