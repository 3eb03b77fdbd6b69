import type { EntryJson, Json, SchemaJson } from "@concordat/http-api/json";
import { useEffect, useState } from "preact/hooks";
import { kindIn } from "../model/data/columns.js";
import type { ChangedEntry } from "../model/data/entry-change.js";
import { pathText } from "../model/data/filter-completion.js";
import { ownValue } from "../model/data/value.js";
import type { ChangeFeed } from "./change-feed.js";
import type { DataApi } from "./data-api.js";
import { keepReading } from "./keep-reading.js";
import { searchedPages } from "./searched-pages.js";

/**
 * Referenced entries by UUID. The value is `undefined` if the entry does not exist. A UUID that is not in the map has
 * not been looked up yet.
 */
export type Targets = ReadonlyMap<string, EntryJson | undefined>;

/** Loads the entries with the given UUIDs so that their names can be displayed. Changing `moment` reloads them. */
export const useTargets = (api: DataApi, uuids: readonly string[], moment: string): Targets => {
  const [targets, setTargets] = useState<Targets>(new Map());
  const wanted = [...new Set(uuids)].join(" ");
  useEffect(() => {
    const stopped = new AbortController();
    const read = async (uuids: readonly string[]): Promise<void> => {
      const { entries } = await api.entries(uuids, stopped.signal);
      const found = new Map(entries.map((entry) => [entry.uuid, entry]));
      setTargets((before) => new Map([...before, ...uuids.map((uuid) => [uuid, found.get(uuid)] as const)]));
    };
    // If loading fails, the UUIDs are displayed instead of the names.
    if (wanted !== "") void read(wanted.split(" ")).catch(() => undefined);
    return () => stopped.abort();
  }, [api, wanted, moment]);
  return targets;
};

/** The values from which entry labels are derived, keyed by UUID. */
export type NamedEntries = ReadonlyMap<string, ChangedEntry | undefined>;

/** The maximum number of deleted entries whose names are looked up. Each lookup requires a separate request. */
const DELETED_NAMED_MAX = 50;

/** Loads entries like `useTargets`, and also reads the last values of deleted entries from the history. */
export const useNamedEntries = (api: DataApi, uuids: readonly string[], moment: string): NamedEntries => {
  const targets = useTargets(api, uuids, moment);
  const [deleted, setDeleted] = useState<NamedEntries>(new Map());
  const missing = [...targets].flatMap(([uuid, entry]) => (entry || deleted.has(uuid) ? [] : uuid));
  useEffect(() => {
    const stopped = new AbortController();
    const read = async (uuid: string) => {
      const { transactions } = await api.history({ entry: uuid, limit: 1 }, stopped.signal);
      const change = transactions[0]?.entries[0];
      return [uuid, change?.action === "deleted" ? { uuid, attributes: change.before } : undefined] as const;
    };
    const wanted = missing.slice(0, Math.max(0, DELETED_NAMED_MAX - deleted.size));
    if (wanted.length > 0)
      void Promise.all(wanted.map(read)).then(
        (found) => setDeleted((before) => new Map([...before, ...found])),
        () => undefined,
      );
    return () => stopped.abort();
  }, [api, missing.join()]);
  return new Map([...targets].map(([uuid, entry]) => [uuid, entry ?? deleted.get(uuid)]));
};

export interface ReferredMatch {
  readonly condition: string;
  readonly attribute: string;
  readonly entry: EntryJson;
}

const MATCHES_SHOWN = 5;

/**
 * Finds the entries that match the search text and are referenced by an entry of `kind` through one of `attributes`.
 */
export const useReferredMatches = (
  api: DataApi,
  kind: string | undefined,
  attributes: readonly string[],
  search: string | undefined,
): readonly ReferredMatch[] => {
  const [matches, setMatches] = useState<readonly ReferredMatch[]>([]);
  const names = attributes.join("\n");
  useEffect(() => {
    setMatches([]);
    if (search === undefined || names === "") return;
    const stopped = new AbortController();
    const { signal } = stopped;
    const find = async (): Promise<void> => {
      for await (const { rows, isReading } of searchedPages(api, { search, limit: MATCHES_SHOWN }, signal)) {
        if (isReading) continue;
        const asked = rows.flatMap((entry) =>
          names.split("\n").map(async (attribute): Promise<ReferredMatch[]> => {
            const condition = `${pathText(attribute)} eq ${JSON.stringify(entry.uuid)}`;
            const { entries } = await api.list({ kind, filter: condition, limit: 1 }, signal);
            return entries.length === 0 ? [] : [{ condition, attribute, entry }];
          }),
        );
        setMatches((await Promise.all(asked)).flat());
      }
    };
    // Ignore errors, because the list already reports them.
    void find().catch(() => undefined);
    return () => stopped.abort();
  }, [api, kind, names, search]);
  return matches;
};

/** Returns a sample value of the attribute from an entry of the kind, or `undefined` if none is found in time. */
export const exampleOf = async (api: DataApi, kind: string | undefined, name: string): Promise<Json | undefined> => {
  const query = { kind: kind || undefined, filter: `${pathText(name)} pr`, limit: 1 };
  const page = await api.list(query, AbortSignal.timeout(EXAMPLE_WITHIN_MS)).catch(() => undefined);
  return page?.entries[0] && ownValue(page.entries[0].attributes, name);
};

/**
 * Guesses which kind a reference attribute points to, from a sample entry. Returns `undefined` if no sample is found in
 * time.
 */
export const targetKindOf = async (
  api: DataApi,
  kind: string | undefined,
  name: string,
): Promise<string | undefined> => {
  const uuid = [await exampleOf(api, kind, name)].flat()[0];
  if (typeof uuid !== "string") return undefined;
  const target = await api.entry(uuid).catch(() => undefined);
  return target && kindIn(target.entry.attributes);
};

const EXAMPLE_WITHIN_MS = 2_000;

/** The first page of the entries that refer to a given entry through one attribute. */
export interface Referrers {
  readonly attribute: string;
  readonly kind: string | undefined;
  readonly filter: string;
  readonly entries: readonly EntryJson[];
  readonly hasMore: boolean;
}

const REFERRERS_SHOWN = 10;

interface ReferenceAttribute {
  readonly attribute: string;
  /** Set if the attribute is declared only for this kind. */
  readonly kind?: string;
}

const referenceAttributes = ({ attributes, kinds = {} }: SchemaJson): readonly ReferenceAttribute[] => {
  const namesIn = (rules: SchemaJson["attributes"]): readonly string[] =>
    Object.keys(rules).filter((name) => rules[name]?.reference === true);
  return [
    ...namesIn(attributes).map((attribute) => ({ attribute })),
    ...Object.entries(kinds).flatMap(([kind, own]) => namesIn(own).map((attribute) => ({ attribute, kind }))),
  ];
};

/** Counts the other entries that refer to any of the given entries. */
export const countReferrers = async (
  api: DataApi,
  schema: SchemaJson,
  uuids: readonly string[],
  signal?: AbortSignal,
): Promise<number> => {
  const targets = new Set<unknown>(uuids);
  // For many entries, one pass over all references is cheaper than a query for each entry.
  const tests = uuids.length > QUERIED_MAX ? ["pr"] : uuids.map((uuid) => `eq ${JSON.stringify(uuid)}`);
  const referrers = new Set<string>();
  for (const { attribute, kind } of referenceAttributes(schema))
    for (const test of tests) {
      let cursor: string | undefined;
      do {
        const filter = `${pathText(attribute)} ${test}`;
        const { entries, next } = await api.list({ kind, filter, cursor, limit: COUNTED_AT_ONCE }, signal);
        for (const { uuid, attributes } of entries) {
          const values: readonly unknown[] = [ownValue(attributes, attribute)].flat();
          if (!targets.has(uuid) && values.some((value) => targets.has(value))) referrers.add(uuid);
        }
        cursor = next;
      } while (cursor !== undefined);
    }
  return referrers.size;
};

const QUERIED_MAX = 50;
const COUNTED_AT_ONCE = 5_000;

const referrersOf = async (
  api: DataApi,
  schema: SchemaJson,
  uuid: string,
  limit: number,
  signal: AbortSignal,
): Promise<readonly Referrers[]> => {
  const found = referenceAttributes(schema).map(async ({ attribute, kind }): Promise<Referrers> => {
    const filter = `${pathText(attribute)} eq ${JSON.stringify(uuid)}`;
    const { entries, next } = await api.list({ kind, filter, limit }, signal);
    return { attribute, kind, filter, entries, hasMore: next !== undefined };
  });
  return (await Promise.all(found)).filter(({ entries }) => entries.length > 0);
};

const RELOADED_EVERY_MS = 500;

export const useReferrers = (
  api: DataApi,
  feed: ChangeFeed,
  schema: SchemaJson,
  uuid: string,
): readonly Referrers[] | undefined => {
  const [referrers, setReferrers] = useState<readonly Referrers[] | undefined>();
  useEffect(() => {
    setReferrers(undefined);
    if (referenceAttributes(schema).length === 0) return;
    return keepReading(feed, { leastMs: RELOADED_EVERY_MS }, async (signal) =>
      setReferrers(await referrersOf(api, schema, uuid, REFERRERS_SHOWN, signal)),
    );
  }, [api, feed, schema, uuid]);
  return referrers;
};
