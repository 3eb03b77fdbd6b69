import type {
  ConflictJson,
  ConflictPageJson,
  DeletedPageJson,
  EntryJson,
  HistoryPageJson,
  KindPageJson,
  RevertOutcomeJson,
  SchemaJson,
} from "@concordat/http-api/json";
import { hasDecimalComma } from "../model/data/number-text.js";
import type { RevertFilter } from "../model/data/transaction-text.js";
import { answer, json, post, write } from "./request.js";

/** An entry with its version (ETag). */
export interface ReadEntry {
  readonly entry: EntryJson;
  readonly version: string;
}

export interface ListQuery {
  readonly kind?: string | undefined;
  readonly search?: string | undefined;
  /** Whether the search also finds misspelled words. */
  readonly typos?: true | undefined;
  readonly filter?: string | undefined;
  /**
   * The name of an attribute. A leading minus sign sorts in descending order. Entries that lack the attribute come
   * last.
   */
  readonly sort?: string | undefined;
  /** A sort order on metadata, such as `-@createdAt`, to use instead of `sort`. */
  readonly orderBy?: string | undefined;
  /** The language in whose alphabetical order `sort` lists strings. */
  readonly locale?: string | undefined;
  /** Whether to count all matches. */
  readonly total?: true;
  readonly cursor?: string | undefined;
  readonly limit: number;
}

export interface EntryPage {
  readonly entries: readonly EntryJson[];
  readonly next?: string;
  readonly searched?: number;
  readonly total?: number;
  /** Set if disk damage has made some entries unreadable, so that the page may lack matches. */
  readonly isIncomplete?: boolean;
}

export interface HistoryQuery {
  readonly entry?: string | undefined;
  readonly by?: string | undefined;
  readonly site?: string | undefined;
  readonly since?: string | undefined;
  readonly cursor?: string | undefined;
  readonly limit: number;
}

/** The node's response to a transaction. */
export interface Commit {
  /** Absent if the transaction has changed nothing. `ts` is in microseconds. */
  readonly changeId?: { readonly ts: number };
  /** Present if the history has recorded the transaction. */
  readonly transactionId?: string;
}

/** The node's response to the resolution of a conflict. */
export interface Resolved extends Pick<Commit, "transactionId"> {
  /** The entry that the resolution has kept, restored or created. */
  readonly uuid?: string;
}

/** The client for the data API. Each method rejects with a `DaemonProblem`, or with the abort reason of its signal. */
export interface DataApi {
  schema(signal: AbortSignal): Promise<SchemaJson>;
  kinds(cursor: string | undefined, signal: AbortSignal): Promise<KindPageJson>;
  list(query: ListQuery, signal?: AbortSignal): Promise<EntryPage>;
  /** Fetches entries by UUID. Entries that do not exist are omitted. */
  entries(uuids: readonly string[], signal?: AbortSignal): Promise<EntryPage>;
  entry(uuid: string, signal?: AbortSignal): Promise<ReadEntry>;
  /** Fetches the first 1,000 conflicts. */
  conflicts(signal: AbortSignal): Promise<ConflictPageJson>;
  conflictsOf(uuid: string, signal: AbortSignal): Promise<ConflictPageJson>;
  /** Fetches the conflict with this ID, or the first 1,000 conflicts with this cause. */
  conflictsNamed(id: string, isCause: boolean): Promise<readonly ConflictJson[]>;
  /**
   * Applies the operations atomically.
   *
   * @param requestId a new ID, with which `findCommit` can look up the outcome
   */
  transact(operations: readonly object[], requestId: string): Promise<Commit>;
  /** Returns the result of an earlier `transact`, or `undefined` if the server does not know the outcome. */
  findCommit(requestId: string): Promise<Commit | "invalid" | undefined>;
  /** Resolves a conflict, or all conflicts with the same cause. */
  resolve(id: string, resolution: object): Promise<Resolved>;
  /** Lists transactions. Each result includes only the first three changed entries. */
  history(query: HistoryQuery, signal?: AbortSignal): Promise<HistoryPageJson>;
  /** Fetches one transaction with the changes to its first 200 entries. */
  transaction(id: string, signal?: AbortSignal): Promise<HistoryPageJson>;
  deleted(query: Omit<HistoryQuery, "entry">, signal?: AbortSignal): Promise<DeletedPageJson>;
  revert(filter: RevertFilter, options: { readonly isPlan: boolean }): Promise<RevertOutcomeJson>;
}

export const httpData: DataApi = {
  schema: (signal) => json("api/v1/schema", { signal }),
  kinds: (cursor, signal) => json(`api/v1/kinds${queryOf({ cursor })}`, { signal }),
  list: ({ limit, locale: wanted, ...query }, signal) => {
    const read = (locale?: string): Promise<EntryPage> =>
      json(`api/v1/entries${queryOf({ ...query, locale, limit })}`, signal ? { signal } : {});
    if (query.sort === undefined || wanted === undefined) return read();
    // The node may not know the browser's locale.
    return read(wanted).catch((error: unknown) => (Object(error).status === 400 ? read() : Promise.reject(error)));
  },
  entries: async (uuids, signal) => {
    const entries: EntryJson[] = [];
    for (let at = 0; at < uuids.length; at += UUIDS_MAX) {
      const query = queryOf({ uuids: uuids.slice(at, at + UUIDS_MAX).join() });
      entries.push(...(await json<EntryPage>(`api/v1/entries${query}`, signal ? { signal } : {})).entries);
    }
    return { entries };
  },
  entry: (uuid, signal) => readEntry(pathOf(uuid), signal ? { signal } : {}),
  conflicts: (signal) => json("api/v1/conflicts?limit=1000", { signal }),
  conflictsOf: (uuid, signal) => json(`api/v1/conflicts${queryOf({ uuid })}`, { signal }),
  conflictsNamed: async (id, isCause) =>
    isCause
      ? (await json<ConflictPageJson>(`api/v1/conflicts${queryOf({ cause: id, limit: "1000" })}`, {})).conflicts
      : [await json<ConflictJson>(`api/v1/conflicts/${encodeURIComponent(id)}`, {})],
  transact: (operations, requestId) =>
    write<Commit>("api/v1/transactions", post({ operations }, { "Idempotency-Key": requestId })),
  findCommit: (requestId) =>
    json<Commit>(`api/sent/${requestId}`, {}).catch((error: unknown) => {
      const { status } = Object(error);
      if (status === undefined) throw error;
      return status === 409 || status === 422 ? "invalid" : undefined;
    }),
  resolve: (id, resolution) => write(`api/v1/conflicts/${encodeURIComponent(id)}/resolve`, post(resolution)),
  history: ({ limit, ...query }, signal) =>
    json(`api/v1/history${queryOf({ ...query, limit: `${limit}`, entries: "3" })}`, signal ? { signal } : {}),
  transaction: (id, signal) =>
    json(`api/v1/history${queryOf({ transactions: id, entries: "200" })}`, signal ? { signal } : {}),
  deleted: ({ limit, ...query }, signal) =>
    json(`api/v1/history/deleted${queryOf({ ...query, limit: `${limit}` })}`, signal ? { signal } : {}),
  revert: ({ transactions, by, site, since }, { isPlan }) =>
    (isPlan ? json : write)(
      "api/v1/reverts",
      post({ transactions, by, site, since, dryRun: isPlan, entries: REVERTED_SHOWN }),
    ),
};

/** The maximum number of UUIDs in one request. */
const UUIDS_MAX = 200;

/** The number of entries that the preview of a revert lists. */
const REVERTED_SHOWN = 20;

/** Returns the URL for downloading the matching entries as a file. */
export const fileAddress = (
  format: "csv" | "ndjson",
  { uuids, ...found }: Pick<ListQuery, "search" | "typos" | "filter"> & { readonly uuids?: readonly string[] },
): string =>
  format === "csv"
    ? `api/table${queryOf({ ...found, uuids: uuids?.join(), decimal: DECIMAL })}`
    : `api/v1/export${queryOf(found)}`;

/** The decimal separator for CSV exports. In locales that write 1,5, spreadsheets would read 1.5 as a date. */
export const DECIMAL = hasDecimalComma() ? "comma" : undefined;

const pathOf = (uuid: string): string => `api/v1/entries/${encodeURIComponent(uuid)}`;

const queryOf = (parameters: Readonly<Record<string, string | number | true | undefined>>): string => {
  const given = Object.entries(parameters).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, `${value}`]],
  );
  return given.length === 0 ? "" : `?${new URLSearchParams(given)}`;
};

const readEntry = async (path: string, init: RequestInit): Promise<ReadEntry> => {
  const response = await answer(path, init);
  return { entry: await response.json(), version: response.headers.get("ETag") ?? "*" };
};
