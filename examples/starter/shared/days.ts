// A day is a string such as "2026-03-29". It begins and ends in a shop's time zone, whatever the zone of the device is.
import { Temporal } from "temporal-polyfill";

export const dayOf = (instant: Date, timeZone: string): string =>
  Temporal.Instant.fromEpochMilliseconds(instant.getTime()).toZonedDateTimeISO(timeZone).toPlainDate().toString();

export const addDays = (day: string, days: number): string => Temporal.PlainDate.from(day).add({ days }).toString();

/** Returns `count` consecutive days, oldest first. */
export const daysUntil = (lastDay: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => addDays(lastDay, index + 1 - count));

export const startOfDay = (day: string, timeZone: string): Date =>
  new Date(Temporal.PlainDate.from(day).toZonedDateTime(timeZone).epochMilliseconds);

/** Returns the query condition for the instants of a day, which has 23 or 25 hours when the clocks change. */
export const during = (day: string, timeZone: string): { gte: Date; lt: Date } => ({
  gte: startOfDay(day, timeZone),
  lt: startOfDay(addDays(day, 1), timeZone),
});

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
