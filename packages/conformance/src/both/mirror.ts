import type { AskingOptions } from "../asking.js";
import type { DescribedRecord } from "../described-record.js";
import { mergeRecords } from "../merged-record.js";
import { type Cursor, pullMessage, TYPE, type Vector } from "../message.js";
import { findDifference } from "../record-difference.js";
import type { Stream } from "../stream.js";
import { type Trial, withAsking } from "../trial.js";
import { NotTested, violation } from "../violation.js";

/** The merged state of each creation, regardless of whether it arrived under its original or its derived UUID. */
export class Creations {
  readonly #records = new Map<string, DescribedRecord>();

  merge(records: Iterable<DescribedRecord>): this {
    for (const received of records) {
      const record = { ...received, uuid: received.conflictOf ?? received.uuid, conflictOf: null };
      const key = `${record.uuid} ${record.created}`;
      const stored = this.#records.get(key);
      this.#records.set(key, stored ? mergeRecords(stored, record) : record);
    }
    return this;
  }

  /** Throws a `Violation` that starts with `what`, unless every creation in `expected` has the same state here. */
  expectToContain(expected: Creations, what: string): void {
    for (const [key, record] of expected.#records) {
      const difference = findDifference(this.#records.get(key), record);
      if (difference !== undefined) violation(`${what}: ${difference} (entry ${record.uuid})`);
    }
  }
}

/** A consumer that receives the runner's entries back from the peer, through incremental pulls alone. */
export class Mirror {
  readonly creations = new Creations();
  readonly #trial: Trial;
  #rows: Vector;
  #cursor: Cursor | undefined;

  /** Starts at the given vector and cursor. A mirror that starts without a cursor never sends one. */
  constructor(trial: Trial, rows: Vector, cursor: Cursor | undefined) {
    this.#trial = trial;
    this.#rows = rows;
    this.#cursor = cursor;
  }

  get description(): string {
    return `a consumer that pulls ${this.#cursor ? "with" : "without"} a cursor`;
  }

  /** Pulls once, and returns the stream. The peer must have new changes. */
  async pull(options?: AskingOptions): Promise<Stream> {
    const stream = await withAsking(
      this.#trial,
      async (asking) => {
        const reply = await asking.ask(
          pullMessage({ domain: asking.hello.domain, rows: this.#rows, cursor: this.#cursor }),
        );
        if (reply?.type === TYPE.refreshRequired) throw new NotTested("the peer purged changes during the test");
        return asking.rest(reply);
      },
      options,
    );
    const [problem] = Object.values(stream.problems);
    if (problem !== undefined) violation(`in an incremental stream, ${problem}`);
    this.creations.merge(stream.records.values());
    this.#rows = new Map([...this.#rows, ...stream.rows]);
    this.#cursor &&= stream.end;
    return stream;
  }
}
