import type { EntryJson, HistoryPageJson, JsonObject, SchemaJson } from "@concordat/http-api/json";
import { nameAttributeOf } from "@concordat/http-api/names";
import type { DaemonClient } from "./daemon-client.js";
import { DaemonProblem } from "./problem-of.js";

/** The display names of entries, by UUID. An entry without a name is absent. */
export type EntryNames = ReadonlyMap<string, string>;

/**
 * An entry whose display name is needed. Its values are included if the caller already has them, for example from the
 * record of a deletion.
 */
export interface EntryToName {
  readonly uuid: string;
  readonly attributes?: JsonObject | undefined;
}

/** The maximum number of UUIDs in one request. */
const UUIDS_MAX = 200;

/**
 * The maximum number of deleted entries whose names are looked up in the history. The number is limited because each
 * lookup needs a separate request.
 */
const DELETED_MAX = 20;

/** Reads the names of entries. The names are optional, so it is not an error if the node rejects a request. */
export const readEntryNames = async (daemon: DaemonClient, wanted: readonly EntryToName[]): Promise<EntryNames> => {
  if (wanted.length === 0) return new Map();
  const read = <T>(path: string): Promise<T | undefined> =>
    daemon.json<T>({ method: "GET", path }).catch((error: unknown) => {
      if (!(error instanceof DaemonProblem)) throw error;
      return undefined;
    });
  const values = new Map(wanted.flatMap(({ uuid, attributes }) => (attributes ? [[uuid, attributes] as const] : [])));
  const uuids = [...new Set(wanted.map(({ uuid }) => uuid))];
  for (let at = 0; at < uuids.length; at += UUIDS_MAX) {
    const page = await read<{ entries: EntryJson[] }>(`/v1/entries?uuids=${uuids.slice(at, at + UUIDS_MAX).join()}`);
    for (const { uuid, attributes } of page?.entries ?? []) values.set(uuid, attributes);
  }
  for (const uuid of uuids.filter((one) => !values.has(one)).slice(0, DELETED_MAX)) {
    const page = await read<HistoryPageJson>(`/v1/history?entry=${uuid}&limit=1`);
    const change = page?.transactions[0]?.entries[0];
    if (change?.action === "deleted") values.set(uuid, change.before);
  }
  const schema = await read<SchemaJson>("/v1/schema");
  return new Map(
    [...values].flatMap(([uuid, attributes]) => {
      const name = nameAttributeOf(attributes, { ...schema?.kinds?.[String(attributes.kind)], ...schema?.attributes });
      return name === undefined ? [] : [[uuid, String(attributes[name])] as const];
    }),
  );
};
