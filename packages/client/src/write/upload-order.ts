import { type EntryKinds, KIND, type Uuid } from "@concordat/replica/portable";
import type { IndexedEntries } from "@concordat/replica/portable/internal";
import type { Operation, RejectionReason } from "../api/messages.js";
import type { LocalState } from "../local/local-state.js";
import {
  type LocalTransaction,
  OUTBOX,
  type QueuedTransaction,
  REJECTED,
  storedRejection,
  UPLOAD,
  type Upload,
  uploadRow,
} from "../local/stored-rows.js";
import { usedBy } from "./dependencies.js";
import { fileChangeOf, operationOf, writesSameFile } from "./file-change.js";

/** An unsent transaction, and the earlier uploads that it waits for. */
export interface Hold {
  readonly transaction: QueuedTransaction;
  readonly uploads: readonly Upload[];
}

/**
 * Keeps uploads and transactions in the order in which the user made them, where that order can matter. A transaction
 * waits for an earlier upload if it writes to, or has a condition on, the upload's entry, one of its ancestors, or an
 * entry that one of those refers to. The outbox is never reordered, so all later transactions wait too.
 */
export class UploadOrder {
  constructor(
    private readonly state: LocalState,
    private readonly visible: IndexedEntries,
    private readonly kinds: EntryKinds,
  ) {}

  /** Returns the first transaction that waits for an upload. */
  firstHold(): Hold | undefined {
    const [first] = this.#holds(this.state.uploads);
    return first;
  }

  /** Returns whether a transaction waits behind `hold` although it does not depend on the uploads. */
  delaysUnrelated({ transaction, uploads }: Hold): boolean {
    const related = this.#dependentsOf(uploads);
    return this.state.pending(transaction.number).some((one) => one.operations.length > 0 && !related.has(one));
  }

  /** Returns the row updates that reject uploads, together with the transactions that depend on them, as one item. */
  rowsOfRejection(uploads: readonly Upload[], reason: RejectionReason): Map<string, unknown> {
    const rows = new Map<string, unknown>();
    for (const upload of uploads) {
      const { stored: concerns, uuid: entry } = fileChangeOf(upload);
      for (const [key, value] of this.rowsOfRemoval(upload)) rows.set(key, value);
      rows.set(REJECTED + upload.nonce, storedRejection(upload, { ...reason, entry, concerns }));
    }
    for (const { nonce } of uploads) rows.set(UPLOAD + nonce, undefined);
    // A transaction also names the uploads that are still queued, so that they join its item if they are rejected too.
    const awaited = new Map([...this.#holds(this.state.uploads)].map((hold) => [hold.transaction, hold.uploads]));
    for (const one of this.#dependentsOf(uploads)) {
      // Only a server can decide about a transaction that may have been applied.
      if (one.attempts > 0 || one.former) continue;
      const waitedFor = [...new Set([...uploads, ...(awaited.get(one) ?? [])])].map(({ nonce }) => nonce);
      rows.set(REJECTED + one.nonce, { ...storedRejection(one, reason), waitedFor });
      rows.set(OUTBOX + one.number, { ...one, operations: [] });
    }
    return rows;
  }

  /** Returns the row updates that remove an unsent upload. Its replacement then replaces what it would have replaced. */
  rowsOfRemoval(upload: Upload): Map<string, unknown> {
    const rows = new Map<string, unknown>([[UPLOAD + upload.nonce, undefined]]);
    const next = this.replacementOf(upload);
    if (next === undefined) return rows;
    const { seen } = fileChangeOf(upload);
    return rows.set(...uploadRow({ ...next, operations: [operationOf({ ...fileChangeOf(next), seen })] }));
  }

  /** Returns the next upload for the same attribute of the same entry. */
  replacementOf(upload: Upload): Upload | undefined {
    return this.state.uploads.find((one) => one.madeMicros > upload.madeMicros && writesSameFile(one, upload));
  }

  *#holds(uploads: readonly Upload[]): Generator<Hold> {
    const uploadsByEntry = new Map<unknown, Upload[]>();
    for (const upload of uploads.filter(({ token }) => !token))
      for (const uuid of this.#reachOf(fileChangeOf(upload).uuid))
        uploadsByEntry
          .set(uuid, uploadsByEntry.get(uuid) ?? [])
          .get(uuid)
          ?.push(upload);
    if (uploadsByEntry.size === 0) return;
    const pending = this.state.pending(this.state.reached.last);
    for (const [at, transaction] of pending.entries()) {
      const concerning = new Set(orderedBy(transaction.operations).flatMap((uuid) => uploadsByEntry.get(uuid) ?? []));
      // An upload holds only what follows the transactions that it waits for, so the two never wait for each other.
      const awaited = [...concerning].filter(
        (upload) => !precedes(transaction, upload) && pending.findLastIndex((one) => precedes(one, upload)) < at,
      );
      if (awaited.length > 0) yield { transaction, uploads: awaited };
    }
  }

  /** Returns the transactions that wait for these uploads, and the later transactions that build on them. */
  #dependentsOf(uploads: readonly Upload[]): Set<QueuedTransaction> {
    const dependents = new Set([...this.#holds(uploads)].map(({ transaction }) => transaction));
    const [written, created] = [new Set<unknown>(), new Set<unknown>()];
    for (const one of this.state.pending(this.state.reached.last)) {
      const { operations } = one;
      const buildsOn =
        orderedBy(operations).some((uuid) => written.has(uuid)) ||
        operations.flatMap(usedBy).some((used) => created.has(used));
      if (!buildsOn && !dependents.has(one)) continue;
      dependents.add(one);
      for (const uuid of orderedBy(operations.filter(({ isCondition }) => !isCondition))) written.add(uuid);
      for (const { op, uuid } of operations) if (op === "create") created.add(uuid);
    }
    return dependents;
  }

  /** Returns an entry, its ancestors, and the entries that all of those refer to. */
  #reachOf(entry: Uuid): Set<unknown> {
    const [reach, family] = [new Set<unknown>([entry]), new Set<unknown>([entry])];
    for (const uuid of family) {
      const { attributes = {} } = this.visible.get(uuid as Uuid) ?? {};
      for (const { rules, stored } of this.kinds.byName.get(attributes[KIND] as string)?.attributes.values() ?? [])
        for (const target of rules.reference ? [attributes[stored] ?? []].flat() : []) {
          reach.add(target);
          if (rules.belongs) family.add(target);
        }
    }
    return reach;
  }
}

export const createsEntry = ({ operations }: LocalTransaction, uuid: Uuid | undefined): boolean =>
  operations.some((one) => one.op === "create" && one.uuid === uuid);

/** Returns whether an upload has to wait for a transaction. */
export const precedes = (one: LocalTransaction, upload: Upload): boolean =>
  one.madeMicros <= (upload.deletedMicros ?? upload.madeMicros) || createsEntry(one, upload.operations[0]?.uuid);

/** Returns the entries that operations write or have conditions on. Increments can be applied in any order. */
const orderedBy = (operations: readonly Operation[]): Uuid[] =>
  operations.flatMap(({ changes, isCondition, op, uuid }) =>
    isCondition || op !== "modify" || Object.values(changes).some(({ merge }) => merge !== "counter") ? uuid : [],
  );
