import { isDayText, offsetReader } from "@concordat/replica/internal";

/** The result of converting a day, or a timestamp in ISO 8601 or SQL format, to an instant. */
export type Timestamp =
  | {
      readonly kind: "instant";
      /** The instant in the form that a date attribute stores. */
      readonly stored: string;
      /** Whether digits below a millisecond were dropped. */
      readonly isTruncated: boolean;
      /** Whether the instant is after the year 9999 in UTC. `stored` is then the end of that year. */
      readonly isClamped: boolean;
      /** Whether the local time occurs twice in the time zone. The instant is then the earlier occurrence. */
      readonly isRepeated: boolean;
    }
  /** The time has no offset, and no time zone was given. */
  | { readonly kind: "local" }
  /** The time zone skips this local time. */
  | { readonly kind: "skipped" }
  /** The day or the time does not exist, as with 30 February. */
  | { readonly kind: "invalid" };

/** Matches the optional end of a time: a fraction and an offset. PostgreSQL writes historical offsets with seconds. */
export const TIME_SUFFIX =
  /(?:(?<=:\d\d:\d\d)[.,](?<fraction>\d+))?(?: ?(?<offset>Z|UTC|[+-](?:[01]\d|2[0-3])(?::?[0-5]\d){0,2}))?/;

/** The last instant that a date attribute can store. SQL tables use the last day of 9999 for "until further notice". */
const LAST_MS = Date.parse("9999-12-31T23:59:59.999Z");

/** East of Greenwich, PostgreSQL exports the end of the year 9999 with this day. */
const DAY_AFTER_LAST = "10000-01-01";

const TIMESTAMP = new RegExp(
  `^(?<day>\\d{4}-\\d\\d-\\d\\d|${DAY_AFTER_LAST})(?:[T ](?<time>\\d\\d(?::\\d\\d){1,2})${TIME_SUFFIX.source})?$`,
);

/**
 * Converts a timestamp to an instant. A day without a time is midnight UTC in every time zone. Returns `undefined` if
 * the string is neither a day nor a timestamp.
 *
 * @param timeZone the IANA time zone of a time without an offset
 */
export const parseTimestamp = (text: string, timeZone: string | undefined): Timestamp | undefined => {
  const { day, time, fraction = "", offset = time ? undefined : "Z" } = TIMESTAMP.exec(text)?.groups ?? {};
  if (day === undefined) return undefined;
  const isAfterLast = day === DAY_AFTER_LAST;
  const localMs =
    Date.parse(`${isAfterLast ? "+0" : ""}${day}T${time ?? "00:00"}Z`) + Number(fraction.slice(0, 3).padEnd(3, "0"));
  if (!(isAfterLast || isDayText(day)) || Number.isNaN(localMs)) return { kind: "invalid" };
  const offsets = offset ? [parseOffset(offset)] : timeZone && offsetsAt(localMs, timeZone);
  if (!offsets) return { kind: "local" };
  if (offsets.length === 0) return { kind: "skipped" };
  const instantMs = localMs - Math.max(...offsets);
  return {
    kind: "instant",
    stored: new Date(Math.min(instantMs, LAST_MS)).toISOString(),
    isClamped: instantMs > LAST_MS,
    isTruncated: /[1-9]/.test(fraction.slice(3)),
    isRepeated: offsets.length > 1,
  };
};

const parseOffset = (offset: string): number => {
  const [hours = 0, minutes = 0, seconds = 0] = offset.match(/\d\d/g)?.map(Number) ?? [];
  return (offset.startsWith("-") ? -1_000 : 1_000) * (3_600 * hours + 60 * minutes + seconds);
};

const DAY_MS = 86_400_000;

/** Creating a reader takes far longer than converting a time. */
const readersByZone = new Map<string, (ms: number) => number>();

/** Returns the offsets, in milliseconds, with which a time zone's clocks reach a local time. There are up to two. */
const offsetsAt = (localMs: number, timeZone: string): number[] => {
  const offsetAt = readersByZone.get(timeZone) ?? offsetReader(timeZone);
  readersByZone.set(timeZone, offsetAt);
  const nearby = new Set([offsetAt(localMs - DAY_MS), offsetAt(localMs + DAY_MS)]);
  return [...nearby].filter((offsetMs) => offsetAt(localMs - offsetMs) === offsetMs);
};
