import type { SchemaJson } from "@concordat/http-api/json";
import { labelOf } from "../model/data/columns.js";
import type { EntryChange } from "../model/data/entry-change.js";
import type { DataApi } from "./data-api.js";

const UUIDS = /\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g;

export interface NamedEntry {
  readonly name: string;
  /** Whether the entry exists, or `undefined` if the node could not be asked. */
  readonly exists: boolean | undefined;
}

/**
 * Looks up the names of entries. An entry that does not exist is named after its values in `changes`, if it has any.
 */
export const findEntryNames = async (
  api: DataApi,
  uuids: readonly string[],
  changes: readonly EntryChange[],
  schema?: SchemaJson,
): Promise<ReadonlyMap<string, NamedEntry>> => {
  const stored = await api.entries(uuids).catch(() => undefined);
  return new Map(
    uuids.flatMap((uuid) => {
      const entry = stored?.entries.find((one) => one.uuid === uuid);
      const change = changes.find((one) => one.uuid === uuid);
      const content = entry ?? change?.before ?? change?.after;
      if (content === undefined) return [];
      return [[uuid, { name: labelOf({ ...content, uuid }, schema), exists: stored && entry !== undefined }] as const];
    }),
  );
};

/** Replaces the UUIDs in a message from the node with the names of their entries. */
export const withEntryNames = async (
  api: DataApi,
  message: string,
  changes: readonly EntryChange[],
  schema?: SchemaJson,
): Promise<string> => {
  const names = await findEntryNames(api, [...new Set(message.match(UUIDS))], changes, schema);
  // A new duplicate has the name of its original, so that name would not tell the two apart.
  const [only, ...others] = changes;
  const isNew = only && others.length === 0 && !only.before && only.deletedAt === undefined;
  const isUnsaved = isNew && names.get(only.uuid)?.exists === false;
  const text = isUnsaved ? message.replaceAll(`of entry ${only.uuid}`, "of the new entry") : message;
  return text.replace(UUIDS, (uuid) => (names.has(uuid) ? `“${names.get(uuid)?.name}”` : uuid));
};
