import { messageOf } from "@concordat/replica/portable";
import { PlainMutex } from "@concordat/replica/portable/internal";
import { ClientError, closedError } from "../api/client-error.js";
import type { ClientStore } from "../api/client-storage.js";

/** A map from row keys to JSON-serializable values. `undefined` represents a missing row. */
export type Rows = ReadonlyMap<string, unknown>;

/**
 * The key of the row that every write updates with a compare-and-swap. Other tabs also use this row to find out which
 * rows they need to reload.
 */
const REVISION = "revision";

interface Revision {
  readonly id: string;
  /**
   * The latest writes, oldest first. Each item contains the ID of the revision that the write replaced, and the keys
   * that it wrote.
   */
  readonly journal: readonly (readonly [before: string, keys: readonly string[]])[];
}

/** The size limit of the journal. A tab reloads all rows if it has missed writes that are no longer in the journal. */
const JOURNAL_KEYS_MAX = 128;

/**
 * An in-memory copy of all rows in a store that is shared with other tabs. Each update is computed from the in-memory
 * copy, and is recomputed if another tab has written first (optimistic concurrency). No tab ever waits for another.
 */
export class SharedRows {
  readonly #rows = new Map<string, unknown>();
  readonly #mutex = new PlainMutex();
  #revision: string | undefined;
  #isClosed = false;

  /** @param onChange receives the previous values of the rows that have changed. */
  constructor(
    private readonly store: ClientStore,
    private readonly randomId: () => string,
    private readonly onChange: (former: Rows) => void,
  ) {}

  get rows(): Rows {
    return this.#rows;
  }

  /** Reads the rows that other tabs have written. */
  refresh(): Promise<void> {
    return this.#run(() => this.#refresh());
  }

  /**
   * Writes the rows that `change` returns. `change` may be called several times, so it must not have lasting side
   * effects.
   */
  update(change: () => Rows): Promise<void> {
    return this.#run(async () => {
      for (let rows = change(); rows.size > 0; rows = change()) {
        if (await this.#write(rows)) return;
        await this.#refresh();
      }
    });
  }

  /** Closes the store after all earlier calls have finished. */
  close(): Promise<void> {
    return this.#mutex.run(async () => {
      if (this.#isClosed) return;
      this.#isClosed = true;
      await this.store.close();
    });
  }

  #run(work: () => Promise<void>): Promise<void> {
    return this.#mutex.run(() => (this.#isClosed ? Promise.reject(closedError()) : work()));
  }

  async #write(rows: Rows): Promise<boolean> {
    const before = parseRevision(this.#revision);
    const journal = before ? [...before.journal, [before.id, [...rows.keys()]] as const] : [];
    while (journal.flatMap(([, keys]) => keys).length > JOURNAL_KEYS_MAX) journal.shift();
    const revision = JSON.stringify({ id: this.randomId(), journal });
    const texts = new Map<string, string | undefined>([...rows].map(([key, value]) => [key, JSON.stringify(value)]));
    const expected = { key: REVISION, value: this.#revision };
    if (!(await this.store.write(texts.set(REVISION, revision), expected).catch(throwStorageError))) return false;
    this.#apply(rows, revision);
    return true;
  }

  async #refresh(): Promise<void> {
    const read = (keys?: readonly string[]) => this.store.read(keys).catch(throwStorageError);
    const own = parseRevision(this.#revision);
    const revision = own && (await read([REVISION])).get(REVISION);
    if (own && revision === this.#revision) return;
    const journal = parseRevision(revision)?.journal ?? [];
    const start = journal.findIndex(([before]) => before === own?.id);
    const keys = start < 0 ? undefined : [...new Set(journal.slice(start).flatMap(([, written]) => written))];
    const found = await read(keys && [REVISION, ...keys]);
    // Another tab has written between the two reads, so the list of keys is incomplete.
    if (keys && found.get(REVISION) !== revision) return this.#refresh();
    const changed = keys ?? [...new Set([...this.#rows.keys(), ...found.keys()])].filter((key) => key !== REVISION);
    const parsed = (text: string | undefined): unknown => (text === undefined ? undefined : JSON.parse(text));
    this.#apply(new Map(changed.map((key) => [key, parsed(found.get(key))])), found.get(REVISION));
  }

  #apply(rows: Rows, revision: string | undefined): void {
    const former = new Map([...rows.keys()].map((key) => [key, this.#rows.get(key)]));
    for (const [key, value] of rows) {
      if (value === undefined) this.#rows.delete(key);
      else this.#rows.set(key, value);
    }
    this.#revision = revision;
    this.onChange(former);
  }
}

const parseRevision = (text: string | undefined): Revision | undefined => (text ? JSON.parse(text) : undefined);

/** Converts an error from a storage adapter to a `ClientError`, and throws it. */
export const throwStorageError = (cause: unknown): never => {
  if (cause instanceof ClientError) throw cause;
  if (Object(cause).name !== "QuotaExceededError")
    throw new ClientError("storage_failed", `The storage on this device has failed: ${messageOf(cause)}`, { cause });
  const message = "The storage on this device is full, so nothing was written. Free some space, and try again.";
  throw new ClientError("storage_full", message, { cause });
};
