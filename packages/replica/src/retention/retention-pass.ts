import type { LiveEntry, Uuid } from "@concordat/crdt";
import type { WriteBatch } from "../batch/write-batch.js";
import { type RowSource, withVisible } from "../database/combined-rows.js";
import type { EntryTransaction } from "../transaction/entry-transaction.js";
import { ARCHIVE_SOURCE } from "./archive-row.js";
import { type Deletion, DeletionBatch } from "./deletion-batch.js";
import { type ActiveRule, DeletionOrder, type OrderContext } from "./deletion-order.js";
import { markArchived, writeExpiryReceipt } from "./expiry-receipt.js";
import { familyVersion, readFamily } from "./family.js";
import { historyAllowance, historyBytes, spendHistory } from "./history-allowance.js";
import type { JobRecord } from "./job-record.js";
import type { ParsedRule } from "./parsed-rule.js";
import { ACTOR, type RetentionContext } from "./retention-context.js";
import { isReferenced } from "./rule-schema.js";

export interface PassContext extends RetentionContext, Required<OrderContext> {
  readonly job: JobRecord;
  readonly signal: AbortSignal;
  /** Stores the job's record, and throws if the rule must not continue. */
  readonly checkpoint: (rule: ParsedRule) => Promise<void>;
  /** Returns whether the data is still as current as at the start of the pass. A restore can make it older. */
  readonly isCurrent: () => boolean;
}

type PassEnd = "complete" | "history-full";

/** One pass over the entries of one rule, and the due entries that refer to them. It archives and deletes in batches. */
export class RetentionPass {
  /** The number of deleted entries by kind, without their children. */
  readonly deleted = new Map<string, number>();
  held = 0;
  /** The kinds of the other rules whose archives have failed. Their own passes report that. */
  readonly #failedKinds = new Set<string>();
  #fileCheck: Promise<void> | undefined;

  constructor(
    private readonly context: PassContext,
    private readonly active: ActiveRule,
  ) {}

  async run(): Promise<PassEnd> {
    const { size } = this.#failedKinds;
    try {
      return await this.#attempt();
    } catch (error) {
      if (this.#failedKinds.size === size) throw error;
      // Another rule's failure holds only the entries that its kind refers to.
      return this.run();
    }
  }

  async #attempt(): Promise<PassEnd> {
    const { activeRule, database, isCurrent, job } = this.context;
    const order = new DeletionOrder({
      ...this.context,
      activeRule: async (kind) => (this.#failedKinds.has(kind) ? undefined : activeRule(kind)),
    });
    let batch = new DeletionBatch();
    let allowance = Number.POSITIVE_INFINITY;
    this.held = 0;
    for await (const step of order.steps(this.active)) {
      if (step.kind === "held") this.held += 1;
      if (step.kind !== "delete") continue;
      for (const { rule } of step.families)
        if (!batch.rows.has(rule)) allowance = Math.min(allowance, historyAllowance(database(), job, rule.kind));
      if (allowance <= 0) break;
      batch.add(step.families, database().index.constraints);
      if (!batch.isFull(allowance)) continue;
      await this.#finish(batch);
      [batch, allowance] = [new DeletionBatch(), Number.POSITIVE_INFINITY];
      if (!isCurrent()) break;
    }
    await this.#finish(batch);
    return allowance > 0 ? "complete" : "history-full";
  }

  async #finish(batch: DeletionBatch): Promise<void> {
    const { database, job, pause, writable } = this.context;
    const own = this.active.rule;
    // The rule's own archive comes first, so that its retries do not fill other archives with duplicates.
    if (batch.rows.has(own)) await this.#archive(own, batch);
    for (const rule of [...batch.rows.keys()].filter((other) => other !== own))
      await this.#archive(rule, batch).catch((error: unknown) => {
        this.#failedKinds.add(rule.kind);
        throw error;
      });
    for (const { deletions } of batch.transactions) {
      await pause();
      const bytesBefore = historyBytes(database());
      const options = { actor: ACTOR, readsStore: true, isBounded: true };
      const { result } = await writable().transact((transaction) => this.#delete(transaction, deletions), options);
      for (const { rule } of result) this.deleted.set(rule.kind, (this.deleted.get(rule.kind) ?? 0) + 1);
      spendHistory(job, historyBytes(database()) - bytesBefore);
    }
  }

  async #archive(rule: ParsedRule, batch: DeletionBatch): Promise<void> {
    const { checkpoint, database, signal } = this.context;
    // A damaged page can hide a child from a read. Its parent's deletion would then remove the child unarchived.
    if (rule.archive && isReferenced(database(), rule.kind))
      this.#fileCheck ??= database().store.integrity?.check(signal);
    await this.#fileCheck;
    await checkpoint(rule);
    const rows = batch.rows.get(rule) ?? [];
    for (const row of rows) ARCHIVE_SOURCE.set(row, this.context.queries);
    if (rows.length > 0) await rule.archive?.(rows);
    // The archive may have been unmounted or adopted by another node during the write.
    await checkpoint(rule);
  }

  /** Deletes the families that have not changed since they were read, and returns their roots. */
  async #delete(transaction: EntryTransaction, deletions: readonly Deletion[]): Promise<Deletion["roots"]> {
    const { batch, calls, database } = transaction;
    // Children and references cannot be found without the indexes.
    if (database.index.rows !== "whole" || !this.context.isCurrent()) return [];
    const unchanged: Deletion[] = [];
    const archived: Uuid[] = [];
    await calls.run(() =>
      withVisible(database, async (visible) => {
        await batch.load(deletions.flatMap(({ roots }) => roots.map(({ uuid }) => uuid)));
        const gone = new Set<Uuid>();
        for (const deletion of deletions) {
          const members = await unreferencedMembers(batch, visible, deletion, gone);
          if (!members || familyVersion(members) !== deletion.version) continue;
          for (const { uuid } of members) gone.add(uuid);
          if (deletion.roots.some(({ rule }) => rule.archive)) archived.push(...members.map(({ uuid }) => uuid));
          unchanged.push(deletion);
        }
      }),
    );
    const roots = unchanged.flatMap((deletion) => deletion.roots);
    for (const uuid of archived) await markArchived(transaction, uuid);
    for (const { uuid } of roots) await transaction.delete(uuid);
    if (roots.length > 0) await writeExpiryReceipt(transaction);
    return roots;
  }
}

/**
 * Returns the entries that a deletion would remove now, or `undefined` if they are held.
 *
 * @param gone the entries that the same transaction deletes earlier.
 */
const unreferencedMembers = async (
  batch: WriteBatch,
  visible: RowSource,
  { roots }: Deletion,
  gone: ReadonlySet<Uuid>,
): Promise<LiveEntry[] | undefined> => {
  const members = new Map<Uuid, LiveEntry>();
  const referrers: Uuid[] = [];
  for (const { uuid, rule } of roots) {
    const root = batch.visible(uuid);
    const family = root?.kind === "live" && (await readFamily(batch.database, visible, root, !!rule.archive));
    if (typeof family !== "object") return undefined;
    for (const member of family.members) if (!gone.has(member.uuid)) members.set(member.uuid, member);
    referrers.push(...family.referrers);
  }
  return referrers.every((uuid) => members.has(uuid) || gone.has(uuid)) ? [...members.values()] : undefined;
};
