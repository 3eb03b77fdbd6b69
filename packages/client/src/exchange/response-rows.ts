import type { Uuid } from "@concordat/replica/portable";
import type { SyncResponse } from "../api/messages.js";
import type { LocalState } from "../local/local-state.js";
import {
  bucketKeyOf,
  type CachedEntry,
  ENTRIES,
  HEAD,
  type Head,
  OUTBOX,
  type QueuedTransaction,
  REJECTED,
  type StoredRejection,
} from "../local/stored-rows.js";
import { type Attempt, isExpired } from "./attempt.js";

type Rows = Map<string, unknown>;

/**
 * Returns whether a response still applies to the local state. A response is stale if another tab has stored a response
 * first. A response is also stale if it may contain another tab's writes without confirming them, because those writes
 * would then be applied twice in the visible entries.
 */
export const isCurrent = ({ head }: LocalState, attempt: Attempt): boolean =>
  head.client === attempt.head.client &&
  head.responses === attempt.head.responses &&
  // If the browser has evicted the store, the response cannot be applied, because it updates cached data that no longer
  // exists.
  head.tags.length === attempt.head.tags.length &&
  (attempt.sent.length > 0 || head.sends === attempt.head.sends);

/**
 * Adds the row updates that store a current (not stale) response to `rows`. Adds nothing if the response contains no
 * changes.
 *
 * @param rows the rows from `rowsOfUnapplied`.
 */
export const addResponse = (rows: Rows, state: LocalState, response: SyncResponse, nowMicros: number): void => {
  const { areaAttribute, dropped, fork, last, parts, rejected, token } = response;
  const before = state.head;
  const confirmed = state.confirmed();
  const expired = confirmed.slice(0, confirmed.findLastIndex((one) => isExpired(one, nowMicros)) + 1);
  const hasNews = last !== before.last || token !== before.token || parts.length + dropped.length > 0;
  if (!hasNews && !rejected && !fork && expired.length === 0) return;

  for (const { number } of expired) if (number <= last) rows.set(OUTBOX + number, undefined);
  for (let number = before.last + 1; number <= last; number += 1) {
    const one = state.queued(number) as QueuedTransaction;
    rows.set(OUTBOX + number, { ...one, attempts: Math.max(one.attempts, 1), confirmed: { token, micros: nowMicros } });
  }
  const tags = addEntries(rows, state, response);
  const head = { ...before, last, token, tags, areaAttribute, responses: before.responses + 1 };
  const next = queuedIn(rows, state, last + 1);
  if (rejected && next) addRejection(rows, state, next, rejected);
  // If this client has sent the transaction more than once, a suspected fork may just be the result of its own retry.
  const isForked = fork === "certain" || (fork === "suspected" && next?.attempts === 0);
  rows.set(HEAD, isForked ? addNewIdentity(rows, state, head) : head);
};

export const queuedIn = (rows: Rows, state: LocalState, number: number): QueuedTransaction | undefined =>
  (rows.get(OUTBOX + number) as QueuedTransaction | undefined) ?? state.queued(number);

/**
 * Moves a transaction to the list of rejections. An empty transaction takes its place, so that there is no gap in the
 * transaction numbers.
 */
export const addRejection = (
  rows: Rows,
  state: LocalState,
  transaction: QueuedTransaction,
  { code, entry }: NonNullable<SyncResponse["rejected"]>,
): void => {
  const { attempts, madeMicros, nonce, number, operations } = transaction;
  const rejection: StoredRejection = { nonce, madeMicros, operations, code, entry, mayHaveBeenApplied: attempts > 0 };
  rows.set(REJECTED + state.randomId(), rejection);
  rows.set(OUTBOX + number, { ...transaction, operations: [], confirmed: undefined });
};

/**
 * Switches to a new client ID. This is needed when the store is a stale copy of another client's store, and that client
 * has made further transactions since the copy was taken.
 */
const addNewIdentity = (rows: Rows, state: LocalState, head: Head): Head => {
  const pending = Array.from({ length: head.next - head.last - 1 }, (_, at) =>
    queuedIn(rows, state, head.last + 1 + at),
  );
  for (const key of state.keys(OUTBOX)) rows.set(key, undefined);
  for (const [at, one] of pending.entries()) rows.set(OUTBOX + (at + 1), { ...one, number: at + 1 });
  return { ...head, client: state.randomId(), next: pending.length + 1, last: 0 };
};

/** Adds the cache buckets that the response changes to `rows`, and returns the new part tags. */
const addEntries = (rows: Rows, state: LocalState, { dropped, parts }: SyncResponse): Head["tags"] => {
  const nameOf = (area: string, kind: string): string => `${kind}\0${area}`;
  const bucketOf = (uuid: Uuid): Record<Uuid, CachedEntry> => {
    const key = bucketKeyOf(uuid);
    if (!rows.has(key)) rows.set(key, { ...state.bucket(key) });
    return rows.get(key) as Record<Uuid, CachedEntry>;
  };
  const tags = new Map(state.head.tags.map((tag) => [nameOf(tag[0], tag[1]), tag]));
  const wholes = parts.flatMap(({ area, kind, isWhole }) => (isWhole ? nameOf(area, kind) : []));
  const emptied = new Set([...dropped.map(([area, kind]) => nameOf(area, kind)), ...wholes]);
  for (const name of emptied) tags.delete(name);
  for (const key of emptied.size > 0 ? state.keys(ENTRIES) : [])
    for (const { area, kind, uuid } of Object.values(state.bucket(key)))
      if (emptied.has(nameOf(area, kind))) delete bucketOf(uuid)[uuid];
  // An entry that has moved is removed from one part and added to another, so the removals come first.
  for (const uuid of parts.flatMap(({ removed }) => removed)) delete bucketOf(uuid)[uuid];
  for (const { area, kind, tag, entries } of parts) {
    tags.set(nameOf(area, kind), [area, kind, tag]);
    for (const entry of entries) bucketOf(entry.uuid)[entry.uuid] = { ...entry, area, kind };
  }
  return [...tags.values()];
};
