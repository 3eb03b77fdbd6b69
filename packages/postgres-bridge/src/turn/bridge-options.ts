import type { ChangeId, Uuid } from "@concordat/crdt";
import { type Attributes, type Replica, ReplicaError } from "@concordat/replica";
import { expectOnlyOptions } from "@concordat/replica/portable";
import { kindsInForce, siteAreasOf } from "@concordat/replica/sync";
import type { Pool } from "../sql/sql-transaction.js";
import { TIMEOUT_MS_MAX } from "../sql/time-limit.js";

/** Options for `postgresBridge`. */
export interface PostgresBridgeOptions {
  /** A `Pool` of the package `pg`. Its search path must find the bridge's tables and the view `published`. */
  readonly pool: Pool;
  /** The search path for the bridge's transactions, such as `"public, bridge"`. Defaults to the connection's path. */
  readonly searchPath?: string | undefined;
  /**
   * How long to wait for a connection or a statement. Defaults to 30 seconds. After a statement has timed out, the next
   * attempt waits twice as long.
   */
  readonly timeoutMs?: number | undefined;
  /** The kinds that PostgreSQL owns. An entry of these kinds is deleted unless the view `published` has its row. */
  readonly published: readonly string[];
  /** The table for each kind that Concordat owns. List a table before the tables whose foreign keys refer to it. */
  readonly tables: Readonly<
    Record<
      string,
      {
        /** The table's name in SQL syntax, such as `sales."Orders"`. The table needs an indexed column `uuid`. */
        readonly name: string;
        /**
         * Returns the values to write, by column name. `undefined` is written as NULL. The attributes have their stored
         * names, and include defaults. If the function throws, the entry is set aside.
         */
        toColumns(
          attributes: Attributes,
          entry: { readonly uuid: Uuid; readonly createdAt: ChangeId; readonly isArchived: boolean },
        ): Readonly<Record<string, unknown>>;
        /**
         * Whether your application deletes rows before their entries expire. Retention then deletes those entries
         * without leaving a copy. By default, it waits for your decision.
         */
        readonly allowDeletedRows?: boolean | undefined;
      }
    >
  >;
  /** How often all rows of the view are compared, to find the changes that no trigger sees. Defaults to one hour. */
  readonly compareEveryMs?: number | undefined;
}

export type Tables = PostgresBridgeOptions["tables"];

const OPTIONS = {
  pool: true,
  published: true,
  tables: true,
  compareEveryMs: true,
  searchPath: true,
  timeoutMs: true,
};

/** @throws ReplicaError `invalid_argument`. */
export const expectBridgeOptions = (options: PostgresBridgeOptions): void => {
  expectOnlyOptions(options, OPTIONS);
  const { pool, published, tables, compareEveryMs, searchPath, timeoutMs }: PostgresBridgeOptions = Object(options);
  if (typeof pool?.connect !== "function") throw invalid('"pool" must be a Pool of the package pg.');
  if (!Array.isArray(published)) throw invalid('"published" must be an array of kinds, such as ["product"].');
  if (typeof tables !== "object" || tables === null || Array.isArray(tables))
    throw invalid('"tables" must be an object, such as { order: { name: "orders", toColumns } }.');
  if (compareEveryMs !== undefined && !(typeof compareEveryMs === "number" && compareEveryMs > 0))
    throw invalid(`"compareEveryMs" must be a positive number of milliseconds, but got ${String(compareEveryMs)}.`);
  if (timeoutMs !== undefined && !(typeof timeoutMs === "number" && timeoutMs > 0 && timeoutMs <= TIMEOUT_MS_MAX))
    throw invalid(`"timeoutMs" must be a positive number of milliseconds up to a day, but got ${String(timeoutMs)}.`);
  if (searchPath !== undefined && (typeof searchPath !== "string" || searchPath === ""))
    throw invalid(`"searchPath" must be a string such as "public, bridge", but got ${JSON.stringify(searchPath)}.`);
  for (const [kind, table] of Object.entries(tables)) {
    if (typeof table?.name !== "string" || typeof table.toColumns !== "function")
      throw invalid(`The table for the kind "${kind}" must have a string "name" and a function "toColumns".`);
    expectOnlyOptions(table, { name: true, toColumns: true, allowDeletedRows: true });
    if (table.allowDeletedRows !== undefined && typeof table.allowDeletedRows !== "boolean")
      throw invalid(`"allowDeletedRows" must be true or false, but got ${JSON.stringify(table.allowDeletedRows)}.`);
    if (published.includes(kind))
      throw invalid(`The kind "${kind}" is in both "published" and "tables". Give each kind one owner.`);
  }
};

/** @throws ReplicaError `invalid_argument` unless `db` is a full node that has all kinds in the options. */
export const expectBridgeNode = (db: Replica, { published, tables }: PostgresBridgeOptions): void => {
  if (siteAreasOf(db)) throw invalid("A site has only some of the entries. Run the bridge on a full node.");
  const missing = [...published, ...Object.keys(tables)].find((kind) => !kindsInForce(db).byName.has(kind));
  if (missing !== undefined)
    throw invalid(`The bridge's kind "${missing}" is not declared. Check its name, or add it to the replica's kinds.`);
};

const invalid = (message: string): ReplicaError => new ReplicaError("invalid_argument", message);

/** Identifies a mapping, because an application may create a new bridge for each call. */
export const keyOfMapping = ({ published, searchPath, tables }: PostgresBridgeOptions): string =>
  JSON.stringify([searchPath, published, Object.entries(tables).map(([kind, { name }]) => [kind, name])]);
