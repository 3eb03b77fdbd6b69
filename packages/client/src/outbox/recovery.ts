import { mayDependOnUnreadable } from "./dependencies.js";
import { isTransactionKey, isUnnumberedKey, Outbox } from "./outbox.js";
import { EXPIRED, OUTBOX, type QueuedTransaction, REJECTED, type StoredRejection, UPLOAD, UPLOADED } from "./rows.js";
import { isPlaceholder, mayHaveBeenApplied, type Progress } from "./states.js";
import { Transitions } from "./transitions.js";

/*
 * Recovers the outbox of a store that has lost some of its rows, that was cleared while a tab was open, or whose
 * database has been replaced.
 */

type Rows = ReadonlyMap<string, unknown>;

/** What the head of a store says about its outbox. */
export interface Identity extends Progress {
  readonly client: string;
}

/** A transaction's nonce, or the key of an upload or of a rejection. */
export type WriteId = string | number;

/**
 * Lists each unreadable transaction, upload or rejection as `write_lost`, and closes the gaps in the numbers. If the
 * head is lost too, the unconfirmed transactions are numbered for a new client ID.
 */
export const repairOutbox = (
  readable: Rows,
  lost: readonly string[],
  identity: Identity | undefined,
  nowMicros: number,
): Transitions => {
  const stored = transactionsIn(readable);
  const update = transitionsOn(readable, identity ?? inferProgress(stored));
  for (const [at, key] of lost.entries()) {
    const number = isTransactionKey(key) ? Number(key.slice(OUTBOX.length)) : undefined;
    if (number !== undefined && identity) closeGap(update, stored, number, identity);
    if (number === undefined ? !isUnnumberedKey(key) : number <= (identity?.confirmed ?? 0)) continue;
    const includes = (one: QueuedTransaction): boolean =>
      number !== undefined && number > update.progress.confirmed && one.number > number && mayDependOnUnreadable(one);
    // The real nonce and time are lost. The substitutes must be unique, and must sort before the dependents.
    const nonce = nowMicros + update.outbox.rejections.length + at;
    const madeMicros = (stored.find(includes)?.madeMicros ?? nowMicros + 1) - 1;
    const unreadable = { nonce, madeMicros, operations: [], attempts: 1 };
    update.reject([unreadable], { code: "write_lost" }, { includes, waitedFor: () => [nonce] });
  }
  if (identity) return update;
  const remaining = rejectUnanswered(update);
  return update.forget(stored).renumber(remaining);
};

/** Returns the IDs of all writes in a store. */
export const writeIdsIn = (rows: Rows): WriteId[] => [
  ...transactionsIn(rows).map(({ nonce }) => nonce),
  ...[...rows.keys()].filter(isUnnumberedKey),
];

/** The store that receives rescued writes. */
export interface RescueTarget extends Progress {
  /** Whether the store continues under the client ID of the cleared store, so that servers recognize every repeat. */
  readonly keepsIdentity: boolean;
  /** The writes that some tab has rescued already. `rescueOutbox` adds to this set. */
  readonly rescued: Set<WriteId>;
}

/** Carries the unconfirmed and the rejected writes of a cleared store over to its successor. */
export const rescueOutbox = (cleared: Rows, identity: Identity, target: RescueTarget): Transitions => {
  const { keepsIdentity, rescued } = target;
  const [source, update] = [transitionsOn(cleared, identity), transitionsOn(new Map(), target)];
  // The bytes of an upload are probably gone too, but the user must learn of the loss.
  for (const [key, row] of cleared) {
    if (row === undefined || !isUnnumberedKey(key) || rescued.has(key)) continue;
    rescued.add(key);
    update.rows.set(key, row);
  }
  if (!keepsIdentity) rejectUnanswered(source);
  for (const one of source.pending().filter(({ nonce }) => !rescued.has(nonce))) {
    rescued.add(one.nonce);
    const rejection = source.rows.get(REJECTED + one.nonce) as StoredRejection | undefined;
    if (rejection) update.rows.set(REJECTED + one.nonce, rejection);
    else update.append([keepsIdentity ? one : withFormerIdentity(one, identity)]);
  }
  return update;
};

/**
 * Numbers the unsent transactions for a new client ID in another database. That database has no receipts, but may have
 * been built from an export. Every write with an unknown outcome is therefore listed, and no confirmed write is resent.
 */
export const leaveDatabase = (outbox: Outbox): Transitions => {
  const update = new Transitions(outbox).forgetConfirmed();
  update.settleExpired(
    outbox.unchecked,
    outbox.unchecked.map(() => true),
  );
  for (const { confirmed: _, firstMicros: __, precedesDeletion: ___, token, ...upload } of outbox.uploads)
    if (token) update.removeUpload(upload);
    else update.putUpload(upload);
  return update.renumber(rejectUnanswered(update, mayHaveBeenApplied));
};

/**
 * Rejects the transactions that were sent without an answer, because a server could apply them again under a new client
 * ID. Returns the transactions that remain to be sent.
 */
const rejectUnanswered = (
  update: Transitions,
  isUnanswered = ({ attempts }: QueuedTransaction): boolean => attempts > 0,
): QueuedTransaction[] => {
  const remaining = (): QueuedTransaction[] => update.pending().filter((one) => !isPlaceholder(one));
  const unanswered = remaining().filter(isUnanswered);
  update.reject(unanswered, { code: "outcome_unknown" });
  return remaining();
};

const closeGap = (
  update: Transitions,
  stored: readonly QueuedTransaction[],
  number: number,
  identity: Identity,
): void => {
  if (number <= Math.min(identity.reflected, identity.confirmed)) {
    // Confirmed transactions can be resent only without a gap.
    update.forget(stored.filter((one) => one.number < number));
    return;
  }
  update.rows.set(OUTBOX + number, { number, nonce: number, madeMicros: 0, operations: [], attempts: 0 });
  // If a server has the lost transaction, its nonce differs, and the client gets a new ID. The server must then still
  // recognize the later transactions that it has applied.
  for (const one of stored.flatMap((later) => update.queued(later.number) ?? []))
    if (one.number > number && one.attempts > 0)
      update.rows.set(OUTBOX + one.number, withFormerIdentity(one, identity));
};

const withFormerIdentity = (one: QueuedTransaction, { client }: Identity): QueuedTransaction => ({
  former: { client, number: one.number },
  ...one,
});

const inferProgress = (stored: readonly QueuedTransaction[]): Progress => {
  const confirmed = stored.findLast((one) => one.confirmed)?.number ?? 0;
  return { reflected: confirmed, confirmed, next: (stored.at(-1)?.number ?? 0) + 1 };
};

const transactionsIn = (rows: Rows): QueuedTransaction[] =>
  [...rows]
    .flatMap(([key, row]) => (isTransactionKey(key) ? (row as QueuedTransaction) : []))
    .sort((one, other) => one.number - other.number);

const transitionsOn = (rows: Rows, progress: Progress): Transitions => new Transitions(outboxIn(rows, progress));

/** Returns the outbox in some rows. Without the head of their store, its progress is inferred. */
export const outboxIn = (rows: Rows, progress = inferProgress(transactionsIn(rows))): Outbox =>
  outboxOn(
    (key) => rows.get(key),
    () => [...rows.keys()],
    progress,
  );

/** @param candidatesOf returns at least the keys that start with a prefix. */
export const outboxOn = (
  row: (key: string) => unknown,
  candidatesOf: (prefix: string) => readonly string[],
  progress: Progress,
): Outbox => {
  const has = (key: string): boolean => row(key) !== undefined;
  const keys = (prefix: string): string[] => candidatesOf(prefix).filter((key) => key.startsWith(prefix) && has(key));
  const outbox = new Outbox({ row, keys, progress: () => progress });
  for (const prefix of [UPLOAD, UPLOADED, EXPIRED, REJECTED]) outbox.observeChange(prefix);
  return outbox;
};
