import type { Line } from "./orders.ts";

const TEXT_LENGTH_MAX = 500;

const money = new Intl.NumberFormat(undefined, { style: "currency", currency: "EUR" });
const time = new Intl.DateTimeFormat(undefined, { weekday: "short", hour: "numeric", minute: "2-digit" });

export const formatMoney = (cents: number): string => money.format(cents / 100);

/** Reads an amount such as "120.50" or "120,5". Refunds can make the counted cash negative. */
export const parseMoney = (text: string): number | undefined =>
  /^-?\d{1,7}([.,]\d\d?)?$/.test(text.trim()) ? Math.round(100 * Number(text.replace(",", "."))) : undefined;

/** Describes the counted cash minus the expected cash. */
export const formatDifference = (cents: number): string =>
  cents === 0 ? "The cash is correct." : `The cash is ${formatMoney(Math.abs(cents))} ${cents < 0 ? "short" : "over"}.`;

export const formatTime = (date: Date): string => time.format(date);

const FULL_DAY: Intl.DateTimeFormatOptions = { weekday: "long", day: "numeric", month: "long" };

/** Formats a day such as "2026-03-29", which `Date` reads as midnight in UTC. */
export const formatDay = (day: string, options = FULL_DAY): string =>
  new Date(day).toLocaleDateString(undefined, { ...options, timeZone: "UTC" });

export const formatCount = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;

/** Shortens a string that a till has chosen, and replaces the halves of surrogate pairs, which no entry can store. */
export const shorten = (text: string): string =>
  (text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX)}…` : text).replace(/\p{Surrogate}/gu, "\uFFFD");

export const formatLines = (lines: readonly Partial<Line>[]): string =>
  lines.map(({ quantity, name }) => `${quantity} × ${name}`).join(", ");
