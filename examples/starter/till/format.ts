import type { Line } from "../shared/orders.ts";

const money = new Intl.NumberFormat(undefined, { style: "currency", currency: "EUR" });
const time = new Intl.DateTimeFormat(undefined, { weekday: "short", hour: "numeric", minute: "2-digit" });

export const formatMoney = (cents: number): string => money.format(cents / 100);

export const formatTime = (date: Date): string => time.format(date);

export const formatLines = (lines: readonly Partial<Line>[]): string =>
  lines.map(({ quantity, name }) => `${quantity} × ${name}`).join(", ");
