import { valueToJson } from "@concordat/json/portable";
import { type EntryKinds, KIND, type Uuid } from "@concordat/replica/portable";
import type { IndexedEntries } from "@concordat/replica/portable/internal";
import { entryHashesOf } from "../api/entry-hashes.js";
import type { Operation } from "../api/messages.js";
import { fileChangeOf } from "../change/file-change.js";
import { isSameValue, storedValueOf } from "../change/value-change.js";
import type { Upload } from "../outbox/rows.js";

interface DeletionContext {
  readonly kinds: EntryKinds;
  /** The entries as they were before the deleting transaction. */
  readonly visible: IndexedEntries;
  readonly uploads: readonly Upload[];
}

/**
 * Returns the `seen` of a deletion. It names every kind to which the deletion can cascade, even if the user sees no
 * such child. The server checks only those kinds, so an old page can still delete a parent that has newer child kinds.
 */
export const seenHashesOf = (
  { kinds, uploads, visible }: DeletionContext,
  kind: string,
  deleted: readonly Uuid[],
): Record<string, string> => {
  const seen = new Map([[kind, ""]]);
  for (const parent of seen.keys())
    for (const child of kinds.byName.get(parent)?.referrers.values() ?? [])
      if (kinds.byName.get(child.kind)?.schema[child.attribute]?.belongs === "cascade") seen.set(child.kind, "");
  const changes = uploads.map(fileChangeOf);
  for (const { attributes, uuid } of deleted.flatMap((one) => visible.get(one) ?? [])) {
    // The server may still have the file that an upload replaces.
    const replaced = changes.flatMap((one) =>
      one.uuid === uuid && one.seen ? entryHashesOf(uuid, { [one.stored]: { ...one.seen } }).slice(1) : [],
    );
    const name = attributes[KIND] as string;
    seen.set(name, [seen.get(name), ...entryHashesOf(uuid, attributes), ...replaced].join(""));
  }
  return Object.fromEntries(seen);
};

/** Returns the `written` of a deletion, which has the hashed values that differ from what the server has sent. */
export const writtenValuesOf = (
  { kinds, visible }: DeletionContext,
  deleted: readonly Uuid[],
): Operation["written"] => {
  const written = deleted.flatMap((uuid) => {
    const [{ attributes = {} } = {}, received] = [visible.get(uuid), visible.received?.get(uuid)];
    const kind = kinds.byName.get(attributes[KIND] as string);
    const values = Object.entries(attributes).flatMap(([stored, value]) => {
      const rules = kind?.byStored.get(stored)?.rules;
      const mayBeTransformed = rules && rules.merge !== "counter" && rules.type !== "file";
      return mayBeTransformed && !isSameValue(storedValueOf(received, stored), value)
        ? [[stored, valueToJson(value)]]
        : [];
    });
    return values.length > 0 ? [[uuid, Object.fromEntries(values)]] : [];
  });
  return written.length > 0 ? Object.fromEntries(written) : undefined;
};
