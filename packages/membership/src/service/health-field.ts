import { encodeValue } from "@concordat/protocol";
import { decodeField, type Field, integer, list, oneOf, optional, record, text } from "../fields.js";
import type {
  ReportedCondition,
  ReportedRemedy,
  ReportedStep,
  ReportedWarning,
  SiteHealth,
} from "../fleet/site-health.js";
import { memoized } from "../memoized.js";

/**
 * The maximum size of a site's encoded health report. An idle site sends 144 reports a day, which adds up to at most
 * 0.6 MB.
 */
export const HEALTH_BYTES_MAX = 4_096;

const SENTENCE_LENGTH_MAX = 500;
const CODE_LENGTH_MAX = 64;
const ITEMS_MAX = 32;

/** Returns a field for untrusted text. The text is truncated when it is written, and sanitized when it is read. */
const shown = (lengthMax: number, forbidden: RegExp, replacement: string): Field<string> => ({
  write: (given) => (given.length <= lengthMax ? given : `${given.slice(0, lengthMax - 1)}…`).replace(/\p{Cs}/gu, ""),
  read: (value) => text(lengthMax).read(value).replace(forbidden, replacement),
});

/** Text that contains no terminal control characters, line breaks or bidirectional formatting characters. */
const sentence = shown(SENTENCE_LENGTH_MAX, /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, " ");

/** A condition code or the name of a log event. Full nodes include it in their metrics and messages. */
export const code = shown(CODE_LENGTH_MAX, /[^\w-]/gu, "_");

/** Returns a field for a list that is truncated when it is written. */
const some = <T>(item: Field<T>): Field<readonly T[]> => {
  const { write, read } = list(ITEMS_MAX, item);
  return { write: (all) => write(all.slice(0, ITEMS_MAX)), read };
};

const step = record<ReportedStep>(
  { act: code, words: optional(sentence), on: optional(sentence), args: optional(some(sentence)) },
  1,
);

const condition = record<ReportedCondition>({
  code,
  severity: oneOf(["unready", "degraded", "note"]),
  message: sentence,
  remedies: some(record<ReportedRemedy>({ steps: some(step), when: optional(sentence) }, 1)),
});

const health = record<SiteHealth>({
  conditions: some(condition),
  omittedConditions: integer,
  warnings: some(record<ReportedWarning>({ event: code, ageMs: integer, count: integer, message: sentence })),
  diskFreeBytes: optional(integer),
  unsentEntries: optional(integer),
});

/**
 * Encodes a site's health report. To fit the limit, it drops the oldest warnings, and then the least severe conditions.
 */
export const encodeHealth = memoized((whole: SiteHealth): Uint8Array => {
  let [conditions, warnings] = [whole.conditions.slice(0, ITEMS_MAX), whole.warnings];
  for (;;) {
    const omittedConditions = whole.omittedConditions + whole.conditions.length - conditions.length;
    const bytes = encodeValue(health.write({ ...whole, conditions, omittedConditions, warnings }));
    if (bytes.length <= HEALTH_BYTES_MAX) return bytes;
    if (warnings.length > 0) warnings = warnings.slice(0, -1);
    else conditions = conditions.slice(0, -1);
  }
});

class Unreadable extends Error {}

/**
 * The health field of a site's report. The field is encoded separately, so that its size is easy to check. If it is too
 * large or malformed, it is ignored and the exchange continues.
 */
export const healthField: Field<SiteHealth | undefined> = {
  write: (given) => (given ? encodeHealth(given) : new Uint8Array()),
  read: (value) => {
    if (!(value instanceof Uint8Array) || value.length === 0 || value.length > HEALTH_BYTES_MAX) return undefined;
    try {
      return decodeField(value, health, (problem) => new Unreadable(problem));
    } catch (error) {
      if (error instanceof Unreadable) return undefined;
      throw error;
    }
  },
};
