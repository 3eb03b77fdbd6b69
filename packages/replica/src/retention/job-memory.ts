import { RETENTION_NOTE, readLocalNotes } from "../database/local-notes.js";
import { hexadecimal } from "../runtime/hexadecimal.js";
import { type JobRecord, ruleRecordOf } from "./job-record.js";
import { advancedTime, MINUTE_MS } from "./job-time.js";
import type { ParsedRule } from "./parsed-rule.js";
import { ACTOR, type RetentionContext } from "./retention-context.js";

/** How far the stored time may lag. An idle job writes once in this interval. */
const SAVE_INTERVAL_MS = 10 * MINUTE_MS;

/** Loads and stores the job's record, and keeps its time. */
export class JobMemory {
  record: JobRecord | undefined;
  #monotonicMs = 0;
  #saved = { timeMs: 0, content: "" };

  constructor(private readonly context: RetentionContext) {}

  /** Returns the record, updated for `rules` and for the time that has passed. */
  async load(rules: readonly ParsedRule[]): Promise<JobRecord> {
    const { clock, database } = this.context;
    const nowMicros = this.latestMicros();
    if (this.record === undefined) {
      this.record = await this.#read();
      this.#monotonicMs = clock.monotonicMs();
    }
    const { domainUuid } = database();
    // A confirmation does not extend to the entries of a cluster that the node joins later.
    if (this.record.domainUuid !== domainUuid) this.record = { ...this.record, domainUuid, rules: [] };
    const { record } = this;
    record.rules = rules.map((rule) => ruleRecordOf(rule, record.rules, nowMicros));
    this.#advance(record);
    return record;
  }

  /** Returns a time that is no earlier than the creation of any stored entry. */
  latestMicros(): number {
    return Math.max(this.context.clock.wallMicros(), this.context.database().state.clockMicros);
  }

  /** Stores the record, unless only its times have changed and they were stored recently. */
  async save(record: JobRecord): Promise<void> {
    const { database, writable } = this.context;
    this.#advance(record);
    const { timeMs } = record;
    const rules = record.rules.map((rule) => ({ ...rule, lastPass: rule.lastPass?.deleted }));
    const content = JSON.stringify([database().name, { ...record, timeMs: 0, rules }]);
    if (content === this.#saved.content && Math.abs(timeMs - this.#saved.timeMs) < SAVE_INTERVAL_MS) return;
    await writable().transact(({ localNotes }) => localNotes.set(RETENTION_NOTE, JSON.stringify(record)), {
      actor: ACTOR,
    });
    this.#saved = { timeMs, content };
  }

  #advance(record: JobRecord): void {
    const { clock } = this.context;
    const nowMs = clock.monotonicMs();
    record.timeMs = advancedTime(record.timeMs, nowMs - this.#monotonicMs, clock.wallMicros() / 1_000);
    this.#monotonicMs = nowMs;
  }

  async #read(): Promise<JobRecord> {
    const { clock, database, queries, random } = this.context;
    const [stored] = await queries.current(({ store }) => readLocalNotes(store, [RETENTION_NOTE]));
    if (stored !== undefined) return JSON.parse(stored);
    return {
      nodeId: hexadecimal(random.bytes(16)),
      domainUuid: database().domainUuid,
      timeMs: clock.wallMicros() / 1_000,
      rules: [],
      archives: [],
      history: { day: 0, bytes: 0 },
    };
  }
}
