import type { EntryJson } from "@concordat/http-api/json";
import { useEffect, useState } from "preact/hooks";
import { type EntryChange, withChange } from "../model/data/entry-change.js";
import { marksBetween, type RowMark } from "../model/data/row-marks.js";
import type { ChangeFeed } from "./change-feed.js";
import type { DataApi, ListQuery } from "./data-api.js";
import { keepReading } from "./keep-reading.js";
import { type SearchedPage, searchedPages, tolerantPages } from "./searched-pages.js";

/** A recent change to a row, with its time and the server that made it. */
export interface TableMark extends RowMark {
  readonly written: { readonly at: string; readonly server: string } | undefined;
}

export interface TableReading extends SearchedPage {
  readonly problem: string | undefined;
  readonly marks: ReadonlyMap<string, TableMark>;
}

export const BEGINNING: TableReading = {
  rows: [],
  next: undefined,
  searched: 0,
  isReading: true,
  problem: undefined,
  marks: new Map(),
};

const RELOADED_EVERY_MS = 100;
/** A text search may scan all entries, so wait longer before repeating it. */
const SEARCH_PAUSES = 20;
const MARKED_MS = 60_000;
/** If more rows than this change at once, skip the requests that look up who changed each row. */
const ASKED_MAX = 20;

/**
 * Loads a page of entries, and reloads it after changes. A slow search with few matches reports partial results as it
 * runs. Nothing is loaded while `query` is undefined.
 */
export const useTable = (api: DataApi, feed: ChangeFeed, query: ListQuery | undefined): TableReading => {
  const [reading, setReading] = useState(BEGINNING);
  const { kind, search, filter, sort, orderBy, locale, cursor, limit = 0 } = query ?? {};
  const isKnown = query !== undefined;
  useEffect(() => {
    setReading(BEGINNING);
    if (!isKnown) return;
    let rows: readonly EntryJson[] | undefined;
    // Only the first read decides on typos. Similar entries must not replace the matches that the user has deleted.
    let typos: true | undefined;
    let changed = new Set<string>();
    // The changes that this page has made since the last read started. The result of that read may not include them.
    let own: EntryChange[] = [];
    const read = async (signal: AbortSignal): Promise<void> => {
      const named = changed;
      changed = new Set();
      own = [];
      try {
        let last = BEGINNING;
        const asked = { kind, search, typos, filter, sort, orderBy, locale, cursor, limit };
        for await (const page of (rows === undefined ? tolerantPages : searchedPages)(api, asked, signal)) {
          last = { ...BEGINNING, typos, ...page };
          if (rows === undefined) setReading(last);
        }
        if (signal.aborted) return;
        const marks = rows === undefined ? undefined : marksBetween(rows, last.rows, named);
        ({ rows, typos } = last);
        const shown = rows.map((row) => own.reduce(withChange, row));
        setReading((before) => ({ ...last, rows: shown, marks: before.marks }));
        if (marks === undefined || marks.size === 0) return;
        const known = await withWriters(api, marks, signal);
        setReading((before) => ({ ...before, marks: new Map([...before.marks, ...known]) }));
        setTimeout(() => setReading((before) => ({ ...before, marks: without(before.marks, known) })), MARKED_MS);
      } catch (error) {
        if (signal.aborted) return;
        const problem = error instanceof Error ? error.message : String(error);
        // Keep any rows that were already loaded. The connection notice reports the outage.
        if (rows === undefined) setReading({ ...BEGINNING, isReading: false, problem });
      }
    };
    const isAffected = (uuid: string | undefined, change?: EntryChange): boolean => {
      if (change) {
        own.push(change);
        setReading((before) => ({ ...before, rows: before.rows.map((row) => withChange(row, change)) }));
      }
      if (uuid !== undefined) changed.add(uuid);
      return true;
    };
    const pauses = search === undefined ? undefined : SEARCH_PAUSES;
    return keepReading(feed, { leastMs: RELOADED_EVERY_MS, pauses, isAffected }, read);
  }, [api, feed, isKnown, kind, search, filter, sort, orderBy, locale, cursor, limit]);
  return reading;
};

/** Adds the time and the server of the most recent change to each changed row. */
const withWriters = async (
  api: DataApi,
  marks: ReadonlyMap<string, RowMark>,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, TableMark>> => {
  const isFew = marks.size <= ASKED_MAX;
  const known = [...marks].map(async ([uuid, mark]): Promise<[string, TableMark]> => {
    const read = isFew ? await api.entry(uuid, signal).catch(() => undefined) : undefined;
    const written = mark.attributes.flatMap((name) => read?.entry.written?.[name] ?? []);
    return [uuid, { ...mark, written: written.sort((one, other) => (one.at < other.at ? 1 : -1))[0] }];
  });
  return new Map(await Promise.all(known));
};

const without = (marks: TableReading["marks"], old: TableReading["marks"]): TableReading["marks"] =>
  new Map([...marks].filter(([uuid, mark]) => old.get(uuid) !== mark));
