import { escapeIdentifier } from "pg";
import type { Connection } from "./connection.js";
import type { ConnectionPool } from "./connection-pool.js";
import { hasEntryTable, showEntries } from "./entry-table.js";
import { sqlState } from "./medium-error.js";
import type { PlaceNames } from "./place.js";
import { later } from "./system-time.js";
import type { Writer } from "./writer.js";

const LOCK_NOT_AVAILABLE = "55P03";
const STILL_IN_USE = "2BP01";
/** The lock timeout for changing a table or view. It is short, because waiting for readers blocks all writes. */
const LOCK_WAIT_MS = 50;
const RETRY_MS = 10_000;

/**
 * Points the `entries` view at the current database and removes the tables of dropped databases, once no query or dump
 * is reading them.
 */
export class DroppedTables {
  #cancel: () => void = () => undefined;
  #isClosed = false;

  constructor(
    private readonly names: PlaceNames,
    private readonly writer: Writer,
    private readonly reads: ConnectionPool,
  ) {}

  /** Performs the changes that are possible now, and schedules a retry for the rest. Never rejects. */
  async sweep(): Promise<void> {
    this.#cancel();
    const isShown = await this.#showCurrent().catch(() => false);
    const isDone = (await this.#dropAll().catch(() => false)) && isShown;
    if (!isDone && !this.#isClosed) this.#cancel = later(RETRY_MS, () => void this.sweep());
  }

  close(): void {
    this.#isClosed = true;
    this.#cancel();
  }

  /** Drops the tables of dropped databases, and returns whether all of them are gone. */
  async #dropAll(): Promise<boolean> {
    const { databases, schema } = this.names;
    const tables = await this.reads.run((connection) =>
      connection.rows<{ name: string }>(
        `SELECT c.relname AS name FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
         WHERE n.nspname = $1 AND c.relkind = 'r' AND c.relname ~ '^(rows|entries)_[0-9]+$'
           AND NOT EXISTS (SELECT 1 FROM ${databases} d WHERE d.id = split_part(c.relname, '_', 2)::integer)`,
        [schema],
      ),
    );
    let isDone = true;
    for (const { name } of tables) isDone = (await this.#drop(name)) && isDone;
    return isDone;
  }

  /** Points the view at the current database. Returns `false` if that has to be retried. */
  async #showCurrent(): Promise<boolean> {
    const { databases, entriesView, place } = this.names;
    const id = await this.reads.run(async (connection) => {
      const current = `SELECT d.id, pg_get_viewdef(to_regclass($1)) AS shown FROM ${databases} d JOIN ${place} p ON p.current = d.name`;
      const [row] = await connection.rows<{ id: string; shown: string | null }>(current, [entriesView]);
      // Also replace a view from an earlier version, which has no `shown` column.
      if (row === undefined || new RegExp(` AS shown\\b[^]*\\bentries_${row.id}\\b`).test(row.shown ?? ""))
        return undefined;
      return (await hasEntryTable(connection, this.names, Number(row.id))) ? Number(row.id) : undefined;
    });
    return id === undefined || this.#change((connection) => showEntries(connection, this.names, id));
  }

  #drop(table: string): Promise<boolean> {
    const name = `${escapeIdentifier(this.names.schema)}.${escapeIdentifier(table)}`;
    return this.#change((connection) => connection.run(`DROP TABLE IF EXISTS ${name}`));
  }

  /** Runs a schema change. Returns `false` without changing anything if another session is using the table or view. */
  async #change(change: (connection: Connection) => Promise<void>): Promise<boolean> {
    try {
      await this.writer.transact(async (connection) => {
        await connection.run(`SET LOCAL lock_timeout = ${LOCK_WAIT_MS}`);
        await change(connection);
      });
      return true;
    } catch (error) {
      if (sqlState(error) === LOCK_NOT_AVAILABLE || sqlState(error) === STILL_IN_USE) return false;
      throw error;
    }
  }
}
