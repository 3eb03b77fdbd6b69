import { messageOf } from "@concordat/replica/portable";
import { PlainMutex } from "@concordat/replica/portable/internal";
import { ClientError, closedError } from "../api/client-error.js";
import type { ClientStore } from "../api/client-storage.js";

/** A map from row keys to JSON-serializable values. `undefined` represents a missing row. */
export type Rows = ReadonlyMap<string, unknown>;

/** The contents of a store that has lost some values. */
export interface Damage {
  readonly readable: Rows;
  /** The keys of the rows whose values are lost. */
  readonly lost: readonly string[];
}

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

/** A store that is still damaged after this many repairs in a row is treated as broken. */
const REPAIRS_MAX = 3;

/**
 * An in-memory copy of all rows in a store that is shared with other tabs. Each update is computed from the in-memory
 * copy, and is recomputed if another tab has written first (optimistic concurrency). No tab ever waits for another.
 */
export class SharedRows {
  readonly #rows = new Map<string, unknown>();
  /** The keys by their start up to the first slash, so that listing a few rows does not visit all of them. */
  readonly #keysByPrefix = new Map<string, Set<string>>();
  readonly #mutex = new PlainMutex();
  #revision: string | undefined;
  #parsedRevision: Revision | undefined;
  #isClosed = false;
  #isDetached = false;

  /**
   * @param onChange receives the previous values of the rows that have changed.
   * @param repair returns the row updates that replace or remove all lost rows.
   */
  constructor(
    private readonly store: ClientStore,
    private readonly randomId: () => string,
    private readonly onChange: (former: Rows) => void,
    private readonly repair: (damage: Damage) => Rows,
  ) {}

  get rows(): Rows {
    return this.#rows;
  }

  /** @param prefix the start of the keys up to and including the slash, or "" for all keys. */
  keys(prefix: string): Iterable<string> {
    return prefix === "" ? this.#rows.keys() : (this.#keysByPrefix.get(prefix) ?? []);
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

  /** Applies `rows` to the in-memory copy only, and rejects all later refreshes and updates. */
  detach(rows: Rows): void {
    this.#isDetached = true;
    this.#apply(rows, undefined);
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
    return this.#mutex.run(() => (this.#isClosed || this.#isDetached ? Promise.reject(closedError()) : work()));
  }

  async #write(rows: Rows): Promise<boolean> {
    const before = this.#parsedRevision;
    const journal = before ? [...before.journal, [before.id, [...rows.keys()]] as const] : [];
    while (journal.reduce((count, [, keys]) => count + keys.length, 0) > JOURNAL_KEYS_MAX) journal.shift();
    const next = { id: this.randomId(), journal };
    const revision = await this.#swap(rows, next, this.#revision);
    if (revision !== undefined) this.#apply(rows, revision, next);
    return revision !== undefined;
  }

  /** Writes rows if the store has the revision `value`, and returns the new revision. */
  async #swap(rows: Rows, next: Revision, value: string | undefined): Promise<string | undefined> {
    const revision = JSON.stringify(next);
    const texts = new Map<string, string | undefined>([...rows].map(([key, row]) => [key, JSON.stringify(row)]));
    const written = this.store.write(texts.set(REVISION, revision), { key: REVISION, value });
    return (await written.catch(throwStorageError)) ? revision : undefined;
  }

  async #refresh(repairs = 0): Promise<void> {
    const read = (keys?: readonly string[]) => this.store.read(keys).catch(throwStorageError);
    const own = this.#parsedRevision;
    const revision = own && (await read([REVISION])).get(REVISION);
    if (own && revision === this.#revision) return;
    const journal = parseRevision(revision)?.journal ?? [];
    const start = journal.findIndex(([before]) => before === own?.id);
    const keys = start < 0 ? undefined : [...new Set(journal.slice(start).flatMap(([, written]) => written))];
    const found = await read(keys && [REVISION, ...keys]);
    // Another tab has written between the two reads, so the list of keys is incomplete.
    if (keys && found.get(REVISION) !== revision) return this.#refresh();
    const changed = keys ?? [...new Set([...this.#rows.keys(), ...found.keys()])].filter((key) => key !== REVISION);
    const { lost, readable } = parseRows(found);
    if (lost.length === 0)
      return this.#apply(new Map(changed.map((key) => [key, readable.get(key)])), found.get(REVISION));
    if (repairs === REPAIRS_MAX) throwStorageError(new Error(`the row "${lost[0]}" cannot be read.`));
    const all = keys ? await read() : found;
    // Without a journal, every tab reads all rows again.
    await this.#swap(this.repair(parseRows(all)), { id: this.randomId(), journal: [] }, all.get(REVISION));
    return this.#refresh(repairs + 1);
  }

  #apply(rows: Rows, revision: string | undefined, parsed = parseRevision(revision)): void {
    const former = new Map([...rows.keys()].map((key) => [key, this.#rows.get(key)]));
    for (const [key, value] of rows) {
      const prefix = key.slice(0, key.indexOf("/") + 1);
      const keys = this.#keysByPrefix.get(prefix) ?? new Set();
      if (value === undefined) {
        this.#rows.delete(key);
        keys.delete(key);
      } else {
        this.#rows.set(key, value);
        this.#keysByPrefix.set(prefix, keys.add(key));
      }
    }
    this.#revision = revision;
    this.#parsedRevision = parsed;
    this.onChange(former);
  }
}

/** Returns `undefined` for a row that is missing or lost. */
export const parseRow = (text: string | undefined): unknown => {
  try {
    return text === undefined ? undefined : JSON.parse(text);
  } catch {
    return undefined;
  }
};

const parseRevision = (text: string | undefined) => parseRow(text) as Revision | undefined;

/** A lost revision needs no repair, because the next write replaces it. */
const parseRows = (texts: ReadonlyMap<string, string>): Damage => {
  const rows = [...texts].filter(([key]) => key !== REVISION).map(([key, text]) => [key, parseRow(text)] as const);
  return {
    readable: new Map(rows.filter(([, value]) => value !== undefined)),
    lost: rows.filter(([, value]) => value === undefined).map(([key]) => key),
  };
};

/** Converts an error from a storage adapter to a `ClientError`, and throws it. */
export const throwStorageError = (cause: unknown): never => {
  if (cause instanceof ClientError) throw cause;
  if (Object(cause).name !== "QuotaExceededError")
    throw new ClientError("storage_failed", `The storage on this device has failed: ${messageOf(cause)}`, { cause });
  const message = "The storage on this device is full, so nothing was written. Free some space, and try again.";
  throw new ClientError("storage_full", message, { cause });
};
