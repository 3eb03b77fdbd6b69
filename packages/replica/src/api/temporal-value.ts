// The values are recognized by their tags, so that a polyfill works, and so that a browser needs no global `Temporal`.
import { dateAt, textOfDate } from "./date-value.js";
import { ReplicaError } from "./replica-error.js";

/** A `Temporal.Instant`. It is stored like a `Date`, with a precision of milliseconds. */
export interface TemporalInstant {
  readonly [Symbol.toStringTag]: "Temporal.Instant";
  readonly epochMilliseconds: number;
}

/** A `Temporal.PlainDate`. It is stored as a day, such as "2026-02-01". */
export interface TemporalPlainDate {
  readonly [Symbol.toStringTag]: "Temporal.PlainDate";
  toString(options?: { readonly calendarName?: "never" }): string;
}

const tagOf = (value: unknown): unknown => Object(value)[Symbol.toStringTag];

export const isInstant = (value: unknown): value is TemporalInstant => tagOf(value) === "Temporal.Instant";

/** Returns whether a value has any of the types of `Temporal`. */
export const isTemporal = (value: unknown): boolean => {
  const tag = typeof value === "object" && tagOf(value);
  return typeof tag === "string" && tag.startsWith("Temporal.");
};

/**
 * Returns the stored form of a `Temporal` value.
 *
 * @throws ReplicaError `invalid_change` unless the value is an instant or a plain date.
 */
export const textOfTemporal = (value: unknown): string => {
  if (isInstant(value)) return textOfDate(dateAt(value.epochMilliseconds));
  const tag = tagOf(value);
  if (tag === "Temporal.PlainDate") return (value as TemporalPlainDate).toString({ calendarName: "never" });
  const remedy =
    tag === "Temporal.ZonedDateTime"
      ? "Its time zone would be lost, so convert it with toInstant(), toPlainDate() or toString()."
      : "Use a Temporal.Instant or a Temporal.PlainDate, or convert it with toString().";
  throw new ReplicaError("invalid_change", `A ${tag} cannot be stored or compared. ${remedy}`);
};
