import { assertDatabaseName, type Storage, StorageError, type Store, type StoreSupport } from "@concordat/storage";
import { expectKnownOptions } from "@concordat/storage/internal";
import type { Connection } from "./connection.js";
import { ConnectionPool } from "./connection-pool.js";
import { Connector } from "./connector.js";
import { DroppedTables } from "./dropped-tables.js";
import type { EntryProjection } from "./entry-projection.js";
import { createEntryTable, dropEntryTable, hasEntryTable, showEntries } from "./entry-table.js";
import { toStorageError } from "./medium-error.js";
import { type PlaceNames, placeNames } from "./place.js";
import { type PlaceSessions, PostgresStore } from "./postgres-store.js";
import { KEY_BYTES_MAX } from "./row-reader.js";
import { parseAddress, type ServerAddress, schemaOf, serverName } from "./server-address.js";
import { SnapshotSessions } from "./snapshot-sessions.js";
import { warn } from "./this-machine.js";
import { Writer } from "./writer.js";

/** Options for `postgresStorage`. */
export interface PostgresStorageOptions {
  /**
   * The maximum number of sessions used for snapshots. Snapshots of the same state share a session. Defaults to 16. Up
   * to 4 more sessions are used for reads, and one for writes.
   *
   * Long readers, such as exports, queue for a turn. With a limit of 4 or more, they always leave two sessions to
   * writes and short reads. An idle snapshot is terminated if another reader needs its session, and any later read
   * from it fails.
   */
  readonly snapshotsMax?: number;
  /** The memory in which each open database caches rows. Defaults to 16 MiB. The value 0 turns the cache off. */
  readonly cacheBytesMax?: number;
  /** How long `open` waits for the server to release the lock of a killed process. Defaults to 5,000 ms. */
  readonly lockWaitMs?: number;
  /**
   * How long a read or a commit waits for an unavailable server before it rejects with `store_io`. Defaults to
   * 60,000 ms, which is longer than a failover takes with Patroni's default settings.
   */
  readonly reconnectMs?: number;
  /**
   * After this long without a response, the storage checks on another connection whether the server is still working on
   * the query, and reconnects if the server is idle. Defaults to 10,000 ms.
   */
  readonly answerWaitMs?: number;
  /**
   * Also stores the entries as JSON in the same transaction, for SQL queries on the schema's `entries` view. When a
   * database is opened, its existing entries are added to the entry table. Opening the database without this option
   * drops that table.
   */
  readonly entries?: EntryProjection;
  /** Receives one message for each URL parameter that has no effect. Defaults to `process.emitWarning`. */
  readonly onWarning?: (message: string) => void;
}

/**
 * Returns a storage in a PostgreSQL database. `url` is `postgres://user@host/database?schema=name`, or another
 * connection string that `psql` accepts. Throws a `StorageError` if the URL is invalid, or if it has an unsupported
 * parameter that affects security or the choice of server, such as `service`. Unless the URL sets `sslmode`, a server
 * on another machine must present a certificate that can be verified.
 *
 * The storage uses only the given schema, which defaults to `concordat`, so several nodes can share a server. An
 * advisory lock ensures that only one storage has the schema open at a time, and every commit also checks that no other
 * node has opened it since.
 *
 * A resolved commit is on the server's disk, unless the server has `fsync` turned off. If the server restarts, the
 * storage reconnects, and no commit is lost or applied twice.
 *
 * @example
 * ```ts
 * import { postgresStorage } from "@concordat/storage-postgres";
 *
 * const storage = postgresStorage("postgres://shop@db.example.com/shop?schema=node_a");
 * await storage.open();
 * const store = await storage.openStore("main");
 * ```
 */
export const postgresStorage = (url: string, options: PostgresStorageOptions = {}): Storage => {
  expectKnownOptions(options, OPTIONS);
  const { snapshotsMax = SNAPSHOTS_MAX_DEFAULT, lockWaitMs = 5_000, reconnectMs = 60_000 } = options;
  const { answerWaitMs = 10_000, cacheBytesMax = CACHE_BYTES_MAX_DEFAULT, onWarning = warn } = options;
  if (!Number.isInteger(snapshotsMax) || snapshotsMax < 1)
    throw new RangeError(`snapshotsMax must be a positive integer, but got ${snapshotsMax}.`);
  if (!Number.isInteger(cacheBytesMax) || cacheBytesMax < 0)
    throw new RangeError(`cacheBytesMax must be 0 or a positive integer, but got ${cacheBytesMax}.`);
  const address = parseAddress(url);
  for (const message of address.warnings) onWarning(message);
  const limits = { snapshotsMax, cacheBytesMax, lockWaitMs, reconnectMs, answerWaitMs };
  return new PostgresStorage(address, limits, options.entries);
};

const OPTIONS = {
  snapshotsMax: true,
  cacheBytesMax: true,
  lockWaitMs: true,
  reconnectMs: true,
  answerWaitMs: true,
  entries: true,
  onWarning: true,
};

const SNAPSHOTS_MAX_DEFAULT = 16;
const CACHE_BYTES_MAX_DEFAULT = 16 * 2 ** 20;
const READERS_MAX = 4;

class PostgresStorage implements Storage {
  readonly #names: PlaceNames;
  readonly #connector: Connector;
  readonly #stores = new Map<string, Store | undefined>();
  #sessions: PlaceSessions | "opening" | undefined;
  #current: string | undefined;
  #dropped: DroppedTables | undefined;

  constructor(
    private readonly address: ServerAddress,
    private readonly options: Required<Omit<PostgresStorageOptions, "entries" | "onWarning">>,
    private readonly projection: EntryProjection | undefined,
  ) {
    this.#names = placeNames(schemaOf(address));
    this.#connector = new Connector(address);
  }

  async open(): Promise<string | undefined> {
    if (this.#sessions !== undefined) {
      throw new StorageError(
        "storage_locked",
        `This storage object has already opened schema ${this.#names.schema}. Close it before opening it again.`,
      );
    }
    this.#sessions = "opening";
    let opened: Writer | undefined;
    try {
      const { answerWaitMs, cacheBytesMax, lockWaitMs, reconnectMs, snapshotsMax } = this.options;
      const server = { connector: this.#connector, answerWaitMs };
      const { writer, current } = await Writer.open({ ...server, names: this.#names, lockWaitMs, reconnectMs });
      opened = writer;
      const pool = (purpose: string, connectionsMax: number): ConnectionPool =>
        new ConnectionPool(server, purpose, connectionsMax, reconnectMs, writer);
      const reads = pool("reads", READERS_MAX);
      const snapshots = new SnapshotSessions(pool("snapshot", snapshotsMax), snapshotsMax);
      const support = await this.#support(reads);
      if (this.projection !== undefined) await this.#assertUnicode(reads);
      this.#sessions = { names: this.#names, writer, reads, snapshots, support, cacheBytesMax };
      this.#current = current;
      this.#dropped = new DroppedTables(this.#names, writer, reads);
      void this.#dropped.sweep();
      return current;
    } catch (error) {
      this.#sessions = undefined;
      await opened?.close();
      throw toStorageError(error, `Cannot open schema ${this.#names.schema} on ${serverName(this.address)}`);
    }
  }

  async names(): Promise<readonly string[]> {
    const { reads } = this.#opened();
    const rows = await this.#run("Cannot list the databases", () =>
      reads.run((connection) => connection.rows<{ name: string }>(`SELECT name FROM ${this.#names.databases}`, [])),
    );
    return rows.map(({ name }) => name);
  }

  /** A promoted standby has a different start time, and a schema that was restored from a dump has new table IDs. */
  async incarnation(): Promise<string> {
    const { reads } = this.#opened();
    const query = "SELECT concat(extract(epoch FROM pg_postmaster_start_time()), ' ', $1::regclass::oid) AS text";
    const [row] = await this.#run("Cannot identify the server", () =>
      reads.run((connection) => connection.rows<{ text: string }>(query, [this.#names.place])),
    );
    return row?.text ?? "";
  }

  async openStore(name: string): Promise<Store> {
    const sessions = this.#opened();
    assertDatabaseName(name);
    if (this.#stores.has(name))
      throw new StorageError("database_in_use", `Database ${name} is already open. Close its store first.`);
    this.#stores.set(name, undefined);
    try {
      const id = (await this.#find(sessions, name)) ?? (await this.#create(sessions, name));
      const store = new PostgresStore(sessions, name, id, () => this.#stores.delete(name));
      this.#stores.set(name, store);
      await this.#projectEntries(sessions, name, id, store);
      return store;
    } catch (error) {
      await this.#stores.get(name)?.close();
      this.#stores.delete(name);
      throw toStorageError(error, `Cannot open database ${name}`);
    }
  }

  async makeCurrent(name: string): Promise<void> {
    const sessions = this.#opened();
    assertDatabaseName(name);
    await this.#run(`Cannot make database ${name} current`, async () => {
      const id = await this.#find(sessions, name);
      if (id === undefined)
        throw new StorageError(
          "database_name",
          `Cannot make database ${name} current, because it does not exist. Create it with openStore() first.`,
        );
      await sessions.writer.transact((connection) =>
        connection.run(`UPDATE ${this.#names.place} SET current = $1`, [name]),
      );
    });
    this.#current = name;
    await this.#dropped?.sweep();
  }

  async drop(name: string): Promise<void> {
    const sessions = this.#opened();
    assertDatabaseName(name);
    if (name === this.#current)
      throw new StorageError(
        "database_in_use",
        `Cannot drop database ${name}, because it is current. Make another database current first.`,
      );
    if (this.#stores.has(name))
      throw new StorageError(
        "database_in_use",
        `Cannot drop database ${name}, because it is open. Close its store first.`,
      );
    await this.#run(`Cannot drop database ${name}`, async () => {
      await sessions.writer.transact((connection) =>
        connection.run(`DELETE FROM ${this.#names.databases} WHERE name = $1`, [name]),
      );
      await this.#dropped?.sweep();
    });
  }

  async close(): Promise<void> {
    const sessions = this.#sessions;
    if (sessions === undefined || sessions === "opening") return;
    await Promise.all([...this.#stores.values()].map((store) => store?.close()));
    this.#sessions = undefined;
    this.#dropped?.close();
    await Promise.all([sessions.reads.close(), sessions.snapshots.close(), sessions.writer.close()]);
  }

  /** Creates the entry table if the `entries` option is set, and drops it otherwise. */
  async #projectEntries(
    { writer, reads }: PlaceSessions,
    name: string,
    id: number,
    store: PostgresStore,
  ): Promise<void> {
    const isKept = await reads.run((connection) => hasEntryTable(connection, this.#names, id));
    if (this.projection === undefined) {
      if (isKept) await writer.transact((connection) => dropEntryTable(connection, this.#names, id));
      return;
    }
    const project = await this.projection(store);
    if (!isKept) {
      await writer.transact(async (connection) => {
        await createEntryTable(connection, this.#names, id, project);
        if (name === this.#current) await showEntries(connection, this.#names, id);
      });
    }
    store.keepEntries(project);
  }

  async #find({ reads }: PlaceSessions, name: string): Promise<number | undefined> {
    const [row] = await reads.run((connection) =>
      connection.rows<{ id: string }>(`SELECT id FROM ${this.#names.databases} WHERE name = $1`, [name]),
    );
    return row && Number(row.id);
  }

  async #create(sessions: PlaceSessions, name: string): Promise<number> {
    await sessions.writer.transact(async (connection) => {
      const [row] = await connection.rows<{ id: string }>(
        `INSERT INTO ${this.#names.databases} (name) VALUES ($1) RETURNING id`,
        [name],
      );
      const table = this.#names.rows(Number(row?.id));
      await connection.run(`CREATE TABLE ${table} (key bytea PRIMARY KEY, value bytea NOT NULL)`);
    });
    return (await this.#find(sessions, name)) as number;
  }

  /**
   * Checks that the database can store any character in the entry table. `SQL_ASCII` works, because it stores bytes
   * unchanged.
   */
  async #assertUnicode(reads: ConnectionPool): Promise<void> {
    const [row] = await reads.run((connection) =>
      connection.rows<{ server_encoding: string }>("SHOW server_encoding", []),
    );
    const encoding = row?.server_encoding;
    if (encoding === "UTF8" || encoding === "SQL_ASCII") return;
    throw new StorageError(
      "store_io",
      `The database uses the encoding ${encoding}, which cannot store all characters. Create a database with ENCODING 'UTF8' TEMPLATE template0, or turn off sql_entries.`,
    );
  }

  /** Returns the store's capabilities. Commits are durable only if the server has `fsync` enabled. */
  async #support(reads: ConnectionPool): Promise<StoreSupport> {
    const [row] = await reads.run((connection: Connection) => connection.rows<{ fsync: string }>("SHOW fsync", []));
    return { durable: row?.fsync === "on", keyBytesMax: KEY_BYTES_MAX, snapshotsMax: this.options.snapshotsMax };
  }

  async #run<T>(task: string, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      throw toStorageError(error, task);
    }
  }

  #opened(): PlaceSessions {
    if (this.#sessions === undefined || this.#sessions === "opening")
      throw new StorageError(
        "store_closed",
        `The storage in schema ${this.#names.schema} is not open. Call open() first.`,
      );
    return this.#sessions;
  }
}
