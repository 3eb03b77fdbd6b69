const SECOND = 1_000_000;
const DAY = 86_400 * SECOND;

/** Caches the last day and its date string, because most timestamps in a response fall on the same day. */
let lastDay = 0;
let lastDate = "1970-01-01";

/** Caches the last result, because most entries have the same creation and modification time. */
let lastMicros = 0;
let lastText = "1970-01-01T00:00:00.000000Z";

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

/** Pads a number with leading zeros. `end` is a power of ten that sets the width, such as 1000 for three digits. */
const digits = (number: number, end: number): string => String(end + number).slice(1);
