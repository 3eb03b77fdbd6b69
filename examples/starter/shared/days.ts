// A day is a string such as "2026-03-29". It begins and ends in a shop's time zone, whatever the zone of the device is.
import { Temporal } from "temporal-polyfill";

export const DAY_MS = 86_400_000;

export const dayOf = (instant: Date, timeZone: string): string =>
  Temporal.Instant.fromEpochMilliseconds(instant.getTime()).toZonedDateTimeISO(timeZone).toPlainDate().toString();

/** Formats an instant as in "2026-03-29T18:30:00+02:00". */
export const formatInstant = (instant: Date, timeZone: string): string =>
  Temporal.Instant.fromEpochMilliseconds(instant.getTime()).toString({ timeZone, smallestUnit: "second" });

export const addDays = (day: string, days: number): string =>
  new Date(Date.parse(day) + days * DAY_MS).toISOString().slice(0, 10);

export const earliest = (day: string, ...others: string[]): string => [day, ...others].sort().at(0) ?? day;

export const latest = (day: string, ...others: string[]): string => [day, ...others].sort().at(-1) ?? day;

/** Returns `count` consecutive days, oldest first. */
export const daysUntil = (lastDay: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => addDays(lastDay, index + 1 - count));

export const startOfDay = (day: string, timeZone: string): Date =>
  new Date(Temporal.PlainDate.from(day).toZonedDateTime(timeZone).epochMilliseconds);

export const isDay = (text: string): boolean =>
  /^\d{4}-\d\d-\d\d$/.test(text) && new Date(text).toJSON()?.startsWith(text) === true;

export const isTimeZone = (timeZone: string): boolean => {
  try {
    dayOf(new Date(0), timeZone);
    return true;
  } catch {
    return false;
  }
};
