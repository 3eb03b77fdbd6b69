import { StorageError } from "@concordat/storage";
import { escapeIdentifier } from "pg";
import type { Connection } from "./connection.js";
import { sqlState } from "./medium-error.js";

/** Quoted. */
export interface PlaceNames {
  readonly schema: string;
  /** One row: format, epoch, number of commits, and current database. */
  readonly place: string;
  /** Name and id of each database. */
  readonly databases: string;
  readonly rows: (id: number) => string;
  /** The entries of database `id` as JSON, if they are kept, and the view of the current database's entries. */
  readonly entries: (id: number) => string;
  readonly entriesView: string;
}

export const placeNames = (schema: string): PlaceNames => {
  const table = (name: string): string => `${escapeIdentifier(schema)}.${escapeIdentifier(name)}`;
  return {
    schema,
    place: table("place"),
    databases: table("databases"),
    rows: (id) => table(`rows_${id}`),
    entries: (id) => table(`entries_${id}`),
    entriesView: table("entries"),
  };
};

export interface PlaceState {
  /** Incremented by every opener: commits with an older epoch are refused. */
  readonly epoch: string;
  /** Incremented by every commit, to find out whether one without an answer took effect. */
  readonly commits: number;
  readonly current: string | undefined;
}

/** The two numbers that only grow, unless the server loses commits. */
export type PlaceProgress = Pick<PlaceState, "epoch" | "commits">;

const FORMAT = 1;

/** Creates missing tables and the schema. Run it under the lock. */
export const createPlace = async (connection: Connection, { schema, place, databases }: PlaceNames): Promise<void> => {
  const [found] = await connection.rows<{ oid: string }>("SELECT oid FROM pg_namespace WHERE nspname = $1", [schema]);
  // Check first: CREATE SCHEMA needs a privilege on the database even if the schema exists.
  if (found === undefined) await connection.run(`CREATE SCHEMA IF NOT EXISTS ${escapeIdentifier(schema)}`);
  await connection.run(`CREATE TABLE IF NOT EXISTS ${place} (
    one boolean PRIMARY KEY DEFAULT true CHECK (one),
    format integer NOT NULL, epoch bigint NOT NULL, commits bigint NOT NULL, current text)`);
  await connection.run(`CREATE TABLE IF NOT EXISTS ${databases} (
    name text COLLATE "C" PRIMARY KEY, id integer NOT NULL GENERATED ALWAYS AS IDENTITY)`);
  await connection.run(`INSERT INTO ${place} (format, epoch, commits) VALUES (${FORMAT}, 0, 0) ON CONFLICT DO NOTHING`);
};

interface PlaceRow {
  readonly format: string;
  readonly epoch: string;
  readonly commits: string;
  readonly current: string | null;
}

/** Reads the epoch and the commit number. Returns `undefined` if the schema has no such row, or no such table. */
export const readPlace = async (connection: Connection, { place }: PlaceNames): Promise<PlaceProgress | undefined> => {
  try {
    const [row] = await connection.rows<PlaceRow>(`SELECT epoch, commits FROM ${place}`, []);
    return row && { epoch: row.epoch, commits: Number(row.commits) };
  } catch (error) {
    if (sqlState(error) === UNDEFINED_TABLE) return undefined;
    throw error;
  }
};

const UNDEFINED_TABLE = "42P01";

/**
 * Increments the epoch, so that commits of the previous holder are refused. With `epoch`, only if that is still
 * current; returns `undefined` if another opener has changed it.
 */
export const claimPlace = async (
  connection: Connection,
  { place, schema }: PlaceNames,
  epoch?: string,
): Promise<PlaceState | undefined> => {
  const [row] = await connection.rows<PlaceRow>(
    `UPDATE ${place} SET epoch = epoch + 1 WHERE $1::bigint IS NULL OR epoch = $1 RETURNING format, epoch, commits, current`,
    [epoch ?? null],
  );
  if (row === undefined) return undefined;
  if (Number(row.format) !== FORMAT) {
    throw new StorageError(
      "store_corrupt",
      `schema ${schema} has format ${row.format}, and this version reads ${FORMAT}: use the version that wrote it`,
      { isNewer: Number(row.format) > FORMAT },
    );
  }
  return { epoch: row.epoch, commits: Number(row.commits), current: row.current ?? undefined };
};
