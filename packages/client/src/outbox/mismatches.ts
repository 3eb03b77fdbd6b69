import type { Json } from "@concordat/json/portable";
import {
  type Attributes,
  type Entry,
  type EntryAttribute,
  type EntryKinds,
  KIND,
  type Uuid,
  type Value,
} from "@concordat/replica/portable";
import type { IndexedEntries } from "@concordat/replica/portable/internal";
import type { Mismatch } from "../api/client.js";
import { type CounterChange, isAssignment } from "../api/compare-assignment.js";
import { decodeValue } from "../api/decode-value.js";
import { entryHashesOf } from "../api/entry-hashes.js";
import type { Operation, ValueChange } from "../api/messages.js";
import { digestOf, isDigest } from "../api/value-digest.js";
import { compareAdjustments } from "../change/counter-assignments.js";
import { counterStateFor, Prediction } from "../change/prediction.js";
import { combinedChange, isSameValue, memberOf, storedValueOf } from "../change/value-change.js";
import type { Rejection } from "./rows.js";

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

/** Returns the counters that an item assigns, and to which somebody else has assigned another number since. */
export const counterMismatchesOf = (
  item: readonly Rejection[],
  kinds: EntryKinds,
  visible: IndexedEntries,
): Mismatch[] => {
  const assignments = new Map<string, { readonly operation: Operation; stored: string; change: CounterChange }>();
  for (const operation of item.flatMap(({ operations }) => operations.filter(mayOverwrite)))
    for (const [stored, later] of Object.entries(operation.changes)) {
      if (later.merge !== "counter" || later.value === undefined) continue;
      const earlier = assignments.get(operation.uuid + stored)?.change;
      const change = earlier ? (combinedChange(earlier, later) as CounterChange) : later;
      assignments.set(operation.uuid + stored, { operation, stored, change });
    }
  const counted = item.flatMap((one) => one.counted ?? []);
  return [...assignments.values()].flatMap(({ change, operation: { kind, uuid }, stored }) => {
    const entry = visible.get(uuid);
    const now = entry && counterStateFor(change, entry, stored, counted);
    if (!now || compareAdjustments(change, now) !== "mismatch") return [];
    const [{ increment, value = 0 }, attribute] = [
      change,
      kinds.byName.get(kind)?.byStored.get(stored)?.name ?? stored,
    ];
    return { entry: uuid, attribute, key: undefined, seen: value - increment, written: value, current: now.value };
  });
};

/**
 * Returns the entries that an item's deletions would remove, although they are new or changed since the user saw them.
 */
export const unseenDeletionsOf = (
  item: readonly Rejection[],
  kinds: EntryKinds,
  visible: IndexedEntries,
  areaAttribute: string,
): Mismatch[] => {
  if (!item.some(({ operations }) => operations.some(({ seen }) => seen))) return [];
  const earlier = new Prediction(visible, kinds, areaAttribute);
  const unseen: Entry[] = [];
  for (const one of item) {
    // A deletion records the entries as they were when its transaction began.
    const own = new Prediction(earlier, kinds, areaAttribute);
    for (const operation of one.operations)
      for (const uuid of own.apply(operation, one)) {
        const entry = earlier.get(uuid);
        if (entry && visible.get(uuid) && isUnseen(entry, operation)) unseen.push(visible.get(uuid) as Entry);
      }
    for (const operation of one.operations) earlier.apply(operation, one);
  }
  return unseen.map((entry) => {
    const declared = [...(kinds.byName.get(entry.attributes[KIND] as string)?.attributes.values() ?? [])];
    const values = declared.flatMap((attribute) => {
      const value = storedValueOf(entry, attribute.stored);
      return value === undefined ? [] : [[attribute.name, attribute.visible(value) ?? value]];
    });
    const nothing = { attribute: undefined, key: undefined, seen: undefined, written: undefined };
    return { entry: entry.uuid, ...nothing, current: Object.fromEntries(values) };
  });
};

const isUnseen = ({ attributes, uuid }: Entry, { seen }: Operation): boolean =>
  seen !== undefined &&
  !entryHashesOf(uuid, attributes).every((hash) => memberOf(seen, attributes[KIND] as string)?.includes(hash));

/** Returns whether an operation can replace somebody else's value. A node skips the creation of an entry that it has. */
export const mayOverwrite = ({ changes, isCondition, op }: Operation): boolean =>
  op === "modify" &&
  !isCondition &&
  Object.values(changes).some((change) => isAssignment(change) || fieldWritesOf(change).length > 0);

const fieldWritesOf = (change: ValueChange): FieldWrite[] => {
  if (change.merge !== "map") return change.merge === "register" && !change.isDefault ? [change] : [];
  const keys = [...Object.keys(change.set), ...change.remove];
  return keys.map((key) => ({ key, seen: memberOf(change.seen, key), value: memberOf(change.set, key) }));
};
