import type { ConflictPageJson, EntryJson, KindPageJson, SchemaJson } from "@concordat/http-api/json";
import { answer, json, post } from "./request.js";

/**
 * An entry with its version (ETag). A write sends the version so that it cannot overwrite changes that the user has not
 * seen.
 */
export interface ReadEntry {
  readonly entry: EntryJson;
  readonly version: string;
}

export interface ListQuery {
  readonly kind?: string | undefined;
  readonly search?: string | undefined;
  readonly filter?: string | undefined;
  /** The name of an ordered attribute. A leading minus sign sorts in descending order. */
  readonly sort?: string | undefined;
  readonly cursor?: string | undefined;
  readonly limit: number;
}

export interface EntryPage {
  readonly entries: readonly EntryJson[];
  readonly next?: string;
  readonly searched?: number;
}

/** The client for the data API. Each method rejects with a `DaemonProblem`, or with the abort reason of its signal. */
export interface DataApi {
  schema(signal: AbortSignal): Promise<SchemaJson>;
  kinds(cursor: string | undefined, signal: AbortSignal): Promise<KindPageJson>;
  list(query: ListQuery, signal: AbortSignal): Promise<EntryPage>;
  /** Fetches up to 200 entries by UUID. Entries that do not exist are omitted. */
  entries(uuids: readonly string[], signal: AbortSignal): Promise<EntryPage>;
  entry(uuid: string, signal?: AbortSignal): Promise<ReadEntry>;
  /** Fetches the first 1,000 conflicts. */
  conflicts(signal: AbortSignal): Promise<ConflictPageJson>;
  conflictsOf(uuid: string, signal: AbortSignal): Promise<ConflictPageJson>;
  /** Applies the operations atomically. */
  transact(operations: readonly object[]): Promise<void>;
}

export const httpData: DataApi = {
  schema: (signal) => json("api/v1/schema", { signal }),
  kinds: (cursor, signal) => json(`api/v1/kinds${queryOf({ cursor })}`, { signal }),
  list: ({ limit, ...query }, signal) => json(`api/v1/entries${queryOf({ ...query, limit: `${limit}` })}`, { signal }),
  entries: (uuids, signal) => json(`api/v1/entries${queryOf({ uuids: uuids.join() })}`, { signal }),
  entry: (uuid, signal) => readEntry(pathOf(uuid), signal ? { signal } : {}),
  conflicts: (signal) => json("api/v1/conflicts?limit=1000", { signal }),
  conflictsOf: (uuid, signal) => json(`api/v1/conflicts${queryOf({ uuid })}`, { signal }),
  transact: async (operations) => {
    await answer("api/v1/transactions", post({ operations }));
  },
};

/** Returns the URL for downloading the matching entries as a file. */
export const fileAddress = (
  format: "csv" | "ndjson",
  { uuids, ...found }: Pick<ListQuery, "search" | "filter"> & { readonly uuids?: readonly string[] },
  decimal: "comma" | undefined = DECIMAL,
): string =>
  format === "csv"
    ? `api/table${queryOf({ ...found, uuids: uuids?.join(), decimal })}`
    : `api/v1/export${queryOf(found)}`;

/** The decimal separator for CSV exports. In locales that write 1,5, spreadsheets would read 1.5 as a date. */
export const DECIMAL = (1.5).toLocaleString().includes(",") ? "comma" : undefined;

const pathOf = (uuid: string): string => `api/v1/entries/${encodeURIComponent(uuid)}`;

const queryOf = (parameters: Readonly<Record<string, string | undefined>>): string => {
  const given = Object.entries(parameters).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]]));
  return given.length === 0 ? "" : `?${new URLSearchParams(given)}`;
};

const readEntry = async (path: string, init: RequestInit): Promise<ReadEntry> => {
  const response = await answer(path, init);
  return { entry: await response.json(), version: response.headers.get("ETag") ?? "*" };
};
