import {
  assertKeyLength,
  type Batch,
  copyBatch,
  type KeyRange,
  type Snapshot,
  StorageError,
  type Store,
  type StoreSupport,
} from "@concordat/storage";
import { CommitQueue } from "./commit-queue.js";
import type { Connection } from "./connection.js";
import type { ConnectionPool } from "./connection-pool.js";
import type { ProjectEntries } from "./entry-projection.js";
import { toStorageError } from "./medium-error.js";
import type { PlaceNames } from "./place.js";
import { PostgresSnapshot } from "./postgres-snapshot.js";
import { KEY_BYTES_MAX, RowReader } from "./row-reader.js";
import type { SharedView } from "./shared-view.js";
import type { SnapshotSessions } from "./snapshot-sessions.js";
import type { Writer } from "./writer.js";

export interface PlaceSessions {
  readonly names: PlaceNames;
  readonly writer: Writer;
  readonly reads: ConnectionPool;
  readonly snapshots: SnapshotSessions;
  readonly support: StoreSupport;
}

/**
 * A `Store` backed by one table of keys and values. Commits use the writer's session, and reads use pooled sessions.
 */
export class PostgresStore implements Store {
  readonly supports: StoreSupport;
  readonly #reader: RowReader;
  readonly #commits: CommitQueue;
  readonly #snapshots = new Set<Snapshot>();
  #view: Promise<SharedView> | undefined;
  #closing: Promise<void> | undefined;

  constructor(
    private readonly sessions: PlaceSessions,
    private readonly name: string,
    id: number,
    private readonly onClose: () => void,
  ) {
    this.supports = sessions.support;
    this.#reader = new RowReader(sessions.names.rows(id), id);
    this.#commits = new CommitQueue(sessions.writer, sessions.names, id, name);
  }

  /** Makes all later commits update the entry table too. */
  keepEntries(project: ProjectEntries): void {
    this.#commits.keepEntries(project);
  }

  async getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    this.#assertUsable();
    const parameter = this.#reader.keysParameter(keys);
    return this.#read((connection) => this.#reader.getMany(connection, parameter, keys.length));
  }

  async findKeys(ranges: readonly KeyRange[], keysMax: number): Promise<Uint8Array[]> {
    this.#assertUsable();
    const bounds = this.#reader.boundsParameters(ranges);
    return this.#read((connection) => this.#reader.findKeys(connection, bounds, keysMax));
  }

  async snapshot(): Promise<Snapshot> {
    this.#assertUsable();
    try {
      const view = await this.#currentView();
      const snapshot: PostgresSnapshot = new PostgresSnapshot(this.#reader, view, () =>
        this.#snapshots.delete(snapshot),
      );
      this.#snapshots.add(snapshot);
      // The store was closed while `snapshot` waited for a session.
      if (this.#closing !== undefined) await snapshot.close();
      return snapshot;
    } catch (error) {
      throw toStorageError(error, `Cannot take a snapshot of database ${this.name}`);
    }
  }

  async commit(batch: Batch): Promise<void> {
    this.#assertUsable();
    const copy = copyBatch(batch);
    for (const { key } of copy.operations) assertKeyLength(key, KEY_BYTES_MAX);
    return this.#commits.commit(copy);
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    await this.#commits.idle();
    await Promise.all([...this.#snapshots].map((snapshot) => snapshot.close()));
    this.onClose();
  }

  async #read<T>(read: (connection: Connection) => Promise<T>): Promise<T> {
    try {
      return await this.sessions.reads.run(read);
    } catch (error) {
      throw toStorageError(error, `Cannot read from database ${this.name}`);
    }
  }

  /** Reuses the open read transaction if nothing has been committed since it started, and otherwise opens a new one. */
  async #currentView(): Promise<SharedView> {
    const shared = await this.#view?.catch(() => undefined);
    if (shared?.isUsable && shared.settled === this.#commits.settled) return shared.share();
    const opening = this.sessions.snapshots.open(() => this.#commits.settled);
    this.#view = opening;
    return opening;
  }

  #assertUsable(): void {
    if (this.#closing !== undefined)
      throw new StorageError("store_closed", `The store for database ${this.name} is closed. Open it again.`);
    if (this.sessions.writer.broken !== undefined) throw this.sessions.writer.broken;
  }
}
