import { StorageError } from "@concordat/storage";
import { escapeIdentifier } from "pg";
import type { Connection } from "./connection.js";
import { sqlState } from "./medium-error.js";

/** The schema's name, and the quoted names of the tables in it. */
export interface PlaceNames {
  readonly schema: string;
  /** The bookkeeping table, whose single row holds the format, the epoch, the commit count and the current database. */
  readonly place: string;
  /** The table that holds the name and ID of each database. */
  readonly databases: string;
  readonly rows: (id: number) => string;
  /** Returns the name of the optional table that holds the entries of database `id` as JSON. */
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
  /**
   * A fencing token that is incremented each time the storage is opened or its writer reconnects. Commits with an older
   * epoch are rejected.
   */
  readonly epoch: string;
  /** The commit count, which reveals whether a commit took effect when its response was lost. */
  readonly commits: number;
  readonly current: string | undefined;
}

/** The epoch and commit count, which only decrease if the server loses commits. */
export type PlaceProgress = Pick<PlaceState, "epoch" | "commits">;

const FORMAT = 1;

/** Creates the schema and its tables if they are missing. Call this while holding the lock. */
export const createPlace = async (connection: Connection, { schema, place, databases }: PlaceNames): Promise<void> => {
  const [found] = await connection.rows<{ oid: string }>("SELECT oid FROM pg_namespace WHERE nspname = $1", [schema]);
  // Check first, because CREATE SCHEMA requires a privilege on the database even if the schema exists.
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

/** Reads the epoch and the commit count. Returns `undefined` if the bookkeeping table or its row is missing. */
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
 * Increments the epoch, so that commits from the previous lock holder are rejected. If `epoch` is given and another
 * node has changed it since, nothing is changed and the result is `undefined`.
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
      `Schema ${schema} has format ${row.format}, but this version supports only format ${FORMAT}. Run the version that wrote it.`,
      { isNewer: Number(row.format) > FORMAT },
    );
  }
  return { epoch: row.epoch, commits: Number(row.commits), current: row.current ?? undefined };
};
