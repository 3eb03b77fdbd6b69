import { partialTag } from "../api/part-tags.js";
import type { Damage, Rows } from "./shared-rows.js";
import {
  downloadOf,
  ENTRIES,
  HEAD,
  type Head,
  newHead,
  OUTBOX,
  type QueuedTransaction,
  REJECTED,
  RESCUED,
  STAGED,
  storedRejection,
  UPLOAD,
} from "./stored-rows.js";

/**
 * Returns the row updates that make a store consistent again after it has lost some values. Cached entries are
 * downloaded again. A lost transaction, upload or rejection is listed as `write_lost`.
 */
export const rowsOfRepair = (damage: Damage, randomId: () => string, nowMicros: number): Rows => {
  const { lost, readable } = damage;
  const rows = new Map<string, unknown>(lost.map((key) => [key, undefined]));
  const head = readable.get(HEAD) as Head | undefined;
  const last = head ? (downloadOf(head) ?? head).last : 0;
  const isWrite = (key: string): boolean =>
    key.startsWith(OUTBOX) ? numberOf(key) > last : key.startsWith(UPLOAD) || key.startsWith(REJECTED);
  const unknown = { nonce: 0, madeMicros: nowMicros, operations: [], attempts: 1 };
  for (const _ of lost.filter(isWrite))
    rows.set(REJECTED + randomId(), storedRejection(unknown, { code: "write_lost" }));
  if (head === undefined) addNewHead(rows, readable, randomId());
  else {
    addOutboxRepair(rows, damage, head);
    const hasLost = (prefix: string): boolean => lost.some((key) => key.startsWith(prefix));
    // A server compares a part whose tag it does not know, and sends only the entries that the client lacks.
    const tags = hasLost(ENTRIES) ? head.tags.map(([area, kind]) => [area, kind, partialTag("")]) : head.tags;
    // Counting a response voids the running download and the requests that are under way.
    if (hasLost(ENTRIES) || hasLost(STAGED)) rows.set(HEAD, { ...head, tags, responses: head.responses + 1 });
  }
  return rows;
};

/** Closes the gaps that lost transactions have left in the outbox. */
const addOutboxRepair = (rows: Map<string, unknown>, { lost, readable }: Damage, { client, last }: Head): void => {
  const outbox = outboxOf(readable);
  for (const number of lost.filter((key) => key.startsWith(OUTBOX)).map(numberOf)) {
    if (number <= last) {
      // Confirmed transactions can be resent only without a gap.
      for (const one of outbox) if (one.number < number) rows.set(OUTBOX + one.number, undefined);
      continue;
    }
    rows.set(OUTBOX + number, { number, nonce: number, madeMicros: 0, operations: [], attempts: 0 });
    // If a server has the lost transaction, its nonce differs, and the client gets a new ID. The server must then still
    // recognize the later transactions that it has applied.
    for (const one of outbox)
      if (one.number > number && one.attempts > 0)
        rows.set(OUTBOX + one.number, { former: { client, number: one.number }, ...one });
  }
};

/** Continues under a new client ID with an empty cache, and keeps the unconfirmed transactions. */
const addNewHead = (rows: Map<string, unknown>, readable: Rows, client: string): void => {
  for (const key of readable.keys())
    if ([OUTBOX, ENTRIES, STAGED].some((prefix) => key.startsWith(prefix))) rows.set(key, undefined);
  const outbox = outboxOf(readable);
  let next = 1;
  for (const one of outbox.filter(({ confirmed, operations }) => !confirmed && operations.length > 0)) {
    if (one.attempts > 0) rows.set(REJECTED + one.nonce, storedRejection(one, { code: "outcome_unknown" }));
    else {
      rows.set(OUTBOX + next, { ...one, number: next });
      next += 1;
    }
  }
  // Open tabs take the new head for a cleared store, and must not rescue the same writes again.
  const unnumbered = [...readable.keys()].filter((key) => key.startsWith(UPLOAD) || key.startsWith(REJECTED));
  rows.set(RESCUED, [...outbox.map(({ nonce }) => nonce), ...unnumbered]);
  rows.set(HEAD, { ...newHead(client), next, isCleared: true });
};

const numberOf = (key: string): number => Number(key.slice(OUTBOX.length));

const outboxOf = (rows: Rows): QueuedTransaction[] =>
  [...rows]
    .flatMap(([key, value]) => (key.startsWith(OUTBOX) ? (value as QueuedTransaction) : []))
    .sort((one, other) => one.number - other.number);
