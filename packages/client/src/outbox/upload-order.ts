import { type EntryKinds, KIND, type Uuid } from "@concordat/replica/portable";
import type { IndexedEntries } from "@concordat/replica/portable/internal";
import type { Operation } from "../api/messages.js";
import { fileChangeOf } from "../change/file-change.js";
import { withDependents } from "./dependencies.js";
import type { Outbox } from "./outbox.js";
import type { LocalTransaction, QueuedTransaction, Upload } from "./rows.js";
import { isPlaceholder, stateOf } from "./states.js";
import type { Followers } from "./transitions.js";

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
    private readonly outbox: Outbox,
    private readonly visible: IndexedEntries,
    private readonly kinds: EntryKinds,
  ) {}

  /** Returns a new upload with a record of its entry's present relatives. */
  withRelatives(upload: Upload): Upload {
    const { family, reach } = this.#relativesOf(upload);
    return { ...upload, relatives: { family: [...family], reach: [...reach] } };
  }

  /** Returns the first transaction that waits for an upload. */
  firstHold(): Hold | undefined {
    const [first] = this.#holds(this.outbox.uploads);
    return first;
  }

  /** Returns whether a transaction waits behind `hold` although it does not depend on the uploads. */
  delaysUnrelated({ transaction, uploads }: Hold): boolean {
    const direct = this.#directDependentsOf(uploads);
    const related = new Set(withDependents(this.outbox.pending(), (one) => direct.has(one.number)));
    return this.outbox.pending(transaction.number - 1).some((one) => !isPlaceholder(one) && !related.has(one));
  }

  /**
   * Returns whether a later transaction depends on an upload. That is the case if the transaction changes or expects
   * the file's entry or an ancestor, or changes an entry that one of them refers to. A transaction that only expects
   * such a referenced entry waits for the upload, but survives its rejection.
   */
  dependsOn({ operations }: LocalTransaction, upload: Upload): boolean {
    const { family, reach } = this.#relativesOf(upload);
    return operations.filter(isOrdered).some(({ isCondition, uuid }) => (isCondition ? family : reach).has(uuid));
  }

  /** Returns the transactions that a rejection of these uploads takes along. */
  followersOf(uploads: readonly Upload[]): Followers {
    const { outbox } = this;
    const direct = this.#directDependentsOf(uploads);
    const awaited = new Map([...this.#holds(outbox.uploads)].map((hold) => [hold.transaction.number, hold.uploads]));
    return {
      // An upload has no place in the server's order, so only a server can decide about a transaction in doubt.
      includes: (one) => direct.has(one.number) && stateOf(one, outbox.progress) !== "inDoubt",
      waitedFor: (one) => {
        // The uploads that are still queued join the transaction's item if they are rejected too.
        const others = awaited.get(one.number)?.filter((upload) => this.dependsOn(one, upload)) ?? [];
        return [...new Set([...uploads, ...others].map(({ nonce }) => nonce))];
      },
    };
  }

  *#holds(uploads: readonly Upload[]): Generator<Hold> {
    const pending = uploads.length > 0 ? this.outbox.pending() : [];
    if (pending.length === 0) return;
    const uploadsByEntry = new Map<unknown, Upload[]>();
    for (const upload of uploads.filter(({ token }) => !token))
      for (const uuid of this.#relativesOf(upload).reach)
        uploadsByEntry
          .set(uuid, uploadsByEntry.get(uuid) ?? [])
          .get(uuid)
          ?.push(upload);
    if (uploadsByEntry.size === 0) return;
    for (const [at, transaction] of pending.entries()) {
      const ordered = transaction.operations.filter(isOrdered);
      const concerning = new Set(ordered.flatMap(({ uuid }) => uploadsByEntry.get(uuid) ?? []));
      // An upload holds only what follows the transactions that it waits for, so the two never wait for each other.
      const awaited = [...concerning].filter(
        (upload) => !precedes(transaction, upload) && pending.findLastIndex((one) => precedes(one, upload)) < at,
      );
      if (awaited.length > 0) yield { transaction, uploads: awaited };
    }
  }

  /** Returns the numbers of the transactions that wait for one of these uploads, and depend on it. */
  #directDependentsOf(uploads: readonly Upload[]): Set<number> {
    const isDependent = (hold: Hold): boolean => hold.uploads.some((one) => this.dependsOn(hold.transaction, one));
    return new Set([...this.#holds(uploads)].filter(isDependent).map(({ transaction }) => transaction.number));
  }

  /** Returns the file's entry and its ancestors as `family`. `reach` adds the entries that the family refers to. */
  #relativesOf(upload: Upload): Record<"family" | "reach", ReadonlySet<unknown>> {
    const entry = fileChangeOf(upload).uuid;
    const [reach, family] = [new Set<unknown>([entry]), new Set<unknown>([entry])];
    for (const uuid of family) {
      const { attributes = {} } = this.visible.get(uuid as Uuid) ?? {};
      for (const { rules, stored } of this.kinds.byName.get(attributes[KIND] as string)?.attributes.values() ?? [])
        for (const target of rules.reference ? [attributes[stored] ?? []].flat() : []) {
          reach.add(target);
          if (rules.belongs) family.add(target);
        }
    }
    // An entry that has left the device, for example with its window, no longer shows its relatives.
    const { relatives } = upload;
    if (!relatives || followsDeletion(upload) || [...family].every((uuid) => this.visible.get(uuid as Uuid)))
      return { family, reach };
    return { family: new Set([...family, ...relatives.family]), reach: new Set([...reach, ...relatives.reach]) };
  }
}

export const createsEntry = ({ operations }: Pick<LocalTransaction, "operations">, uuid: Uuid | undefined): boolean =>
  operations.some((one) => one.op === "create" && one.uuid === uuid);

/** Returns whether an upload has to wait for a transaction. */
export const precedes = (one: LocalTransaction, upload: Upload): boolean =>
  one.madeMicros <= ((followsDeletion(upload) && upload.deletedMicros) || upload.madeMicros) ||
  createsEntry(one, upload.operations[0]?.uuid);

/** Returns whether an upload waits for the deletion of its entry, and is sent only if a node rejects that deletion. */
export const followsDeletion = ({ deletedMicros, precedesDeletion }: Upload): boolean =>
  deletedMicros !== undefined && !precedesDeletion;

/** Returns whether the position of an operation can matter. Increments can be applied in any order. */
const isOrdered = ({ changes, isCondition, op }: Operation): boolean =>
  isCondition || op !== "modify" || Object.values(changes).some(({ merge }) => merge !== "counter");
