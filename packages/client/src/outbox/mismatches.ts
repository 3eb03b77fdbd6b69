import type { Json } from "@concordat/json/portable";
import type { Attributes, EntryAttribute, EntryKinds, Uuid, Value } from "@concordat/replica/portable";
import type { IndexedEntries } from "@concordat/replica/portable/internal";
import type { Mismatch } from "../api/client.js";
import { decodeValue } from "../api/decode-value.js";
import type { Operation, ValueChange } from "../api/messages.js";
import { digestOf, isDigest } from "../api/value-digest.js";
import { isSameValue, memberOf, storedValueOf } from "../change/value-change.js";

/** A write to a register or to one key of a map. */
interface FieldWrite {
  readonly key?: string;
  readonly seen?: Json | undefined;
  readonly value?: Json | undefined;
}

/** Compares rejected operations with the visible entries, and returns the values that somebody else has changed. */
export const mismatchesOf = (
  operations: readonly Operation[],
  kinds: EntryKinds,
  visible: IndexedEntries,
): Mismatch[] => {
  const fields = new Map<string, FieldWrite & { readonly uuid: Uuid; readonly attribute: EntryAttribute }>();
  for (const { changes, kind, uuid } of operations.filter(mayOverwrite))
    for (const [name, change] of Object.entries(changes))
      for (const write of fieldWritesOf(change)) {
        const id = JSON.stringify([uuid, name, write.key]);
        const attribute = kinds.byName.get(kind)?.byStored.get(name);
        // A series of edits is based on the value that its first edit saw.
        if (attribute) fields.set(id, { ...write, seen: (fields.get(id) ?? write).seen, uuid, attribute });
      }
  return [...fields.values()].flatMap(({ attribute, key, seen: seenJson, uuid, value }) => {
    const entry = visible.get(uuid);
    const whole = storedValueOf(entry, attribute.stored);
    const instead = key === undefined ? attribute.default : undefined;
    const [current = instead, seen = instead, written = instead] = [
      key === undefined ? whole : memberOf(whole as Attributes | undefined, key),
      ...[seenJson, value].map((json) => (json === undefined || isDigest(json) ? undefined : decodeValue(json))),
    ];
    const isSeen = isDigest(seenJson)
      ? current !== undefined && digestOf(current).$object === seenJson.$object
      : isSameValue(current, seen);
    if (entry === undefined || isSeen || isSameValue(current, written)) return [];
    const read = (stored: Value | undefined): unknown => {
      if (stored === undefined) return undefined;
      return (key === undefined ? attribute.visible(stored) : Object(attribute.visible({ stored })).stored) ?? stored;
    };
    const values = {
      seen: isDigest(seenJson) ? undefined : read(seen),
      written: read(written),
      current: read(current),
    };
    return { entry: uuid, attribute: attribute.name, key, ...values };
  });
};

/** Returns whether an operation can replace somebody else's value. A node skips the creation of an entry that it has. */
export const mayOverwrite = ({ changes, isCondition, op }: Operation): boolean =>
  op === "modify" && !isCondition && Object.values(changes).some((change) => fieldWritesOf(change).length > 0);

const fieldWritesOf = (change: ValueChange): FieldWrite[] => {
  if (change.merge !== "map") return change.merge === "register" && !change.isDefault ? [change] : [];
  const keys = [...Object.keys(change.set), ...change.remove];
  return keys.map((key) => ({ key, seen: memberOf(change.seen, key), value: memberOf(change.set, key) }));
};
