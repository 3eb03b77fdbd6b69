import { newestChangeOfEntry, type Uuid } from "@concordat/crdt";
import type { GivenDate } from "../api/date-value.js";
import type { EntryKind } from "../api/entry-kinds.js";
import type { ArchiveRow } from "../api/retention.js";
import { withVisible } from "../database/combined-rows.js";
import { kindOfEntry } from "../merge-type/visible-value.js";
import { ValueBudget } from "../read/value-budget.js";
import type { EntryTransaction } from "../transaction/entry-transaction.js";
import { entryView } from "../view/entry-view.js";
import { undatedRow } from "./archive-row.js";
import { type Family, familyVersion, readFamily } from "./family.js";
import { historyAllowance, historyBytes, spendHistory } from "./history-allowance.js";
import type { JobRecord } from "./job-record.js";
import { type AgeLimits, oldEntries } from "./old-entries.js";
import type { ParsedRule } from "./parsed-rule.js";
import { ACTOR, type RetentionContext } from "./retention-context.js";
import { isReferenced } from "./rule-schema.js";

/** A batch is large enough to compress well, and small enough to keep in memory. */
const BATCH_ENTRIES = 5_000;
const BATCH_BYTES = 16 * 1024 * 1024;
/** Other writes wait for one transaction, so transactions are small. */
const TRANSACTION_ENTRIES = 8;

export interface PassContext extends RetentionContext {
  readonly job: JobRecord;
  readonly signal: AbortSignal;
  readonly pause: () => Promise<void>;
  /** Stores the job's record, and throws if the pass must not continue. */
  readonly checkpoint: () => Promise<void>;
}

interface DueFamily {
  readonly uuid: Uuid;
  readonly version: string;
}

/** The families that are archived together. */
class Batch {
  readonly members = new Set<Uuid>();
  readonly rows: ArchiveRow[] = [];
  readonly budget = new ValueBudget(BATCH_BYTES);
  readonly transactions: { readonly families: DueFamily[]; entries: number }[] = [];

  add(uuid: Uuid, family: Family, rows: readonly ArchiveRow[]): void {
    for (const member of family) this.members.add(member.uuid);
    for (const { attributes, rest } of rows) this.budget.spend({ attributes, rest });
    this.rows.push(...rows);
    const due = { uuid, version: familyVersion(family) };
    const last = this.transactions.at(-1);
    if (last && last.entries < TRANSACTION_ENTRIES) {
      last.families.push(due);
      last.entries += family.length;
    } else this.transactions.push({ families: [due], entries: family.length });
  }
}

/** One pass over the entries of one rule. It archives and deletes them in batches. */
export class RetentionPass {
  deleted = 0;
  held = 0;
  #fileCheck: Promise<void> | undefined;

  constructor(
    private readonly context: PassContext,
    private readonly rule: ParsedRule,
  ) {}

  async run(limits: AgeLimits): Promise<"complete" | "history-full"> {
    const { database, job, pause, queries } = this.context;
    let batch = new Batch();
    let allowance = 0;
    for await (const { root, date, family } of oldEntries(queries, this.rule, limits, pause)) {
      if (typeof family === "string") {
        this.held += 1;
        continue;
      }
      // Families overlap if a kind cascades to itself. The next pass deletes whatever remains of this family.
      if (family.some(({ uuid }) => batch.members.has(uuid))) continue;
      if (batch.members.size === 0) allowance = historyAllowance(database(), job, this.rule.kind);
      if (allowance <= 0) return "history-full";
      batch.add(root.uuid, family, this.rule.archive ? this.#rowsOf(family, date) : []);
      if (batch.members.size < Math.min(BATCH_ENTRIES, allowance) && !batch.budget.isSpent) continue;
      await this.#finish(batch);
      batch = new Batch();
    }
    if (batch.members.size > 0) await this.#finish(batch);
    return "complete";
  }

  #rowsOf(family: Family, date: GivenDate): ArchiveRow[] {
    const { constraints } = this.context.database().index;
    return family.map((state) => ({
      ...undatedRow(entryView(state, constraints.merges), kindOfEntry(state.attributes, constraints) as EntryKind),
      changedAt: newestChangeOfEntry(state),
      date,
    }));
  }

  async #finish({ rows, transactions }: Batch): Promise<void> {
    const { checkpoint, database, job, pause, writable } = this.context;
    this.#fileCheck ??= this.#checkFile();
    await this.#fileCheck;
    await checkpoint();
    await this.rule.archive?.(rows);
    // The archive may have been unmounted or adopted by another node during the write.
    await checkpoint();
    for (const { families } of transactions) {
      await pause();
      const bytesBefore = historyBytes(database());
      const options = { actor: ACTOR, readsStore: true };
      const { result } = await writable().transact((transaction) => this.#delete(transaction, families), options);
      this.deleted += result;
      spendHistory(job, historyBytes(database()) - bytesBefore);
    }
  }

  /** A damaged page can hide a child from a read. Its parent's deletion would then remove the child unarchived. */
  async #checkFile(): Promise<void> {
    const { database, signal } = this.context;
    if (this.rule.archive && isReferenced(database(), this.rule.kind)) await database().store.integrity?.check(signal);
  }

  /** Deletes the families that have not changed since they were read, and returns their number. */
  async #delete(transaction: EntryTransaction, families: readonly DueFamily[]): Promise<number> {
    const { batch, calls, database } = transaction;
    // Children and references cannot be found without the indexes.
    if (database.index.rows !== "whole") return 0;
    const unchanged: Uuid[] = [];
    await calls.run(() =>
      withVisible(database, async (visible) => {
        await batch.load(families.map(({ uuid }) => uuid));
        for (const { uuid, version } of families) {
          const root = batch.visible(uuid);
          const family = root?.kind === "live" && (await readFamily(database, visible, root, !!this.rule.archive));
          if (typeof family === "object" && familyVersion(family) === version) unchanged.push(uuid);
        }
      }),
    );
    for (const uuid of unchanged) await transaction.delete(uuid);
    return unchanged.length;
  }
}
