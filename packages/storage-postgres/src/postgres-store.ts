import {
  assertKeyLength,
  type Batch,
  copyBatch,
  type KeyRange,
  type ReadTurn,
  type Snapshot,
  type SnapshotOptions,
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
import { Turn } from "./reader-turns.js";
import { RowCache } from "./row-cache.js";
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
  readonly cacheBytesMax: number;
}

/**
 * A `Store` backed by one table of keys and values. Commits use the writer's session, and reads use pooled sessions.
 * `getMany` uses a cache, but snapshots always read from the server.
 */
export class PostgresStore implements Store {
  readonly supports: StoreSupport;
  readonly #reader: RowReader;
  readonly #commits: CommitQueue;
  readonly #cache: RowCache;
  readonly #snapshots = new Set<Snapshot>();
  #view: Promise<SharedView> | undefined;
  #confirming: Promise<void> | undefined;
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
    this.#cache = new RowCache(sessions.cacheBytesMax, (keys) => this.#readRows(keys));
  }

  /** Makes all later commits update the entry table too. */
  keepEntries(project: ProjectEntries): void {
    this.#commits.keepEntries(project);
  }

  async getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    this.#assertUsable();
    for (const key of keys) assertKeyLength(key, KEY_BYTES_MAX);
    if (this.#isOwner) return this.sessions.cacheBytesMax === 0 ? this.#readRows(keys) : this.#cache.getMany(keys);
    // The check runs alongside the read, so that the read takes no longer.
    const [values] = await Promise.all([this.#readRows(keys), this.#confirmOwner()]);
    return values;
  }

  async findKeys(ranges: readonly KeyRange[], keysMax: number): Promise<Uint8Array[]> {
    this.#assertUsable();
    const bounds = this.#reader.boundsParameters(ranges);
    const finding = this.#read((connection) => this.#reader.findKeys(connection, bounds, keysMax));
    const [keys] = await Promise.all([finding, this.#confirmOwner()]);
    return keys;
  }

  waitForTurn(signal?: AbortSignal): Promise<ReadTurn> {
    return this.sessions.snapshots.waitForTurn("bulk", signal);
  }

  async snapshot({ reader, signal, turn: given }: SnapshotOptions = {}): Promise<Snapshot> {
    this.#assertUsable();
    let turn = given instanceof Turn ? given : undefined;
    let shared: SharedView | undefined;
    if (reader !== undefined && turn === undefined) {
      const latest = await this.#view?.catch(() => undefined);
      // Joining another long reader takes no further session, and therefore needs no turn.
      if (this.#isCurrent(latest) && latest.turn?.covers(reader)) shared = latest.share();
      else turn = await this.sessions.snapshots.waitForTurn(reader, signal);
    }
    try {
      if (shared === undefined) await this.#confirmOwner();
      const view = shared ?? (await this.#currentView());
      if (turn) view.keep(turn);
      const snapshot: PostgresSnapshot = new PostgresSnapshot(this.#reader, view, () =>
        this.#snapshots.delete(snapshot),
      );
      this.#snapshots.add(snapshot);
      // The store was closed while `snapshot` waited for a session.
      if (this.#closing !== undefined) await snapshot.close();
      return snapshot;
    } catch (error) {
      turn?.release();
      throw toStorageError(error, `Cannot take a snapshot of database ${this.name}`);
    }
  }

  async commit(batch: Batch): Promise<void> {
    this.#assertUsable();
    const copy = copyBatch(batch);
    for (const { key } of copy.operations) assertKeyLength(key, KEY_BYTES_MAX);
    return this.#cache.commit(copy, () => this.#commits.commit(copy));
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

  /**
   * Whether this node is known to own the schema. Its session can end, even unnoticed, and another node can take over.
   */
  get #isOwner(): boolean {
    return this.sessions.writer.isConnected && this.sessions.writer.isConfirmed;
  }

  /** Throws `store_io` if another node has taken over, or if the server has lost commits. */
  async #confirmOwner(): Promise<void> {
    if (this.#isOwner) return;
    this.#confirming ??= this.#read((connection) => this.sessions.writer.verifySession(connection)).finally(() => {
      this.#confirming = undefined;
    });
    await this.#confirming;
  }

  #readRows(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    const parameter = this.#reader.keysParameter(keys);
    const count = keys.length;
    return this.#read((connection) => this.#reader.getMany(connection, parameter, count));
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
    // The store may have been closed during the wait for a turn.
    this.#assertUsable();
    const shared = await this.#view?.catch(() => undefined);
    if (this.#isCurrent(shared)) return shared.share();
    const opening = this.sessions.snapshots.open(() => this.#commits.settled);
    this.#view = opening;
    return opening;
  }

  #isCurrent(view: SharedView | undefined): view is SharedView {
    return view?.isUsable === true && view.settled === this.#commits.settled;
  }

  #assertUsable(): void {
    if (this.#closing !== undefined)
      throw new StorageError("store_closed", `The store for database ${this.name} is closed. Open it again.`);
    if (this.sessions.writer.broken !== undefined) throw this.sessions.writer.broken;
  }
}
