import { sameBytes } from "@concordat/crdt";
import { isDate } from "../api/date-value.js";
import type { Entry } from "../api/entry.js";
import { isRecord } from "../api/is-record.js";
import type { IncludingEntry } from "./query-source.js";

/**
 * Returns whether two states of an entry, and their included entries, have the same values. The version also changes
 * when a write repeats a value, and a job that answers each result with such a write must come to rest.
 */
export const isSameEntry = (one: Entry, other: Entry | undefined): boolean => {
  if (one.uuid !== other?.uuid) return false;
  const [included, others] = [includedIn(one), includedIn(other)];
  const hasSameValues =
    one.version === other.version ||
    (one.createdAt.ts === other.createdAt.ts &&
      isSameValue(one.attributes, other.attributes) &&
      isSameValue([one.unread, one.hidden], [other.unread, other.hidden]));
  return (
    hasSameValues && included.length === others.length && included.every((entry, at) => isSameEntry(entry, others[at]))
  );
};

const isSameValue = (one: unknown, other: unknown): boolean => {
  if (Object.is(one, other)) return true;
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null) return false;
  if (isDate(one)) return isDate(other) && one.getTime() === other.getTime();
  if (one instanceof Uint8Array) return other instanceof Uint8Array && sameBytes(one, other);
  // The content of any other class, which a custom merge type can return, is unknown.
  if (!(Array.isArray(one) ? Array.isArray(other) : isRecord(one) && isRecord(other))) return false;
  const [ours, theirs] = [one, other] as [Record<string, unknown>, Record<string, unknown>];
  const keys = Object.keys(ours);
  return (
    keys.length === Object.keys(theirs).length &&
    keys.every((key) => Object.hasOwn(theirs, key) && isSameValue(ours[key], theirs[key]))
  );
};

export const includedIn = (entry: Entry): readonly Entry[] =>
  Object.values((entry as Partial<IncludingEntry>).included ?? {}).flatMap((one) => one ?? []);
