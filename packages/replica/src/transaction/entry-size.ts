import { type EntryState, type RegisterState, type Uuid, valuesIn, withoutMarks } from "@concordat/crdt";
import { mergedEntryBytesMax, type ProtocolLimits, recordsBytesMax } from "@concordat/protocol";
import type { AttributeEdits } from "../api/entry.js";
import { ReplicaError } from "../api/replica-error.js";
import { mergeKindOf, type Schema } from "../api/schema.js";
import type { WriteBatch } from "../batch/write-batch.js";

/**
 * Checks a record that exceeds the entry size limit. Returns why the write must be rejected, or `undefined` if it is
 * allowed. See packages/crdt/src/README.md.
 *
 * Removed values count only towards a second, higher limit. Deletions are always allowed. So are writes that make an
 * entry smaller, unless a single value is too large to replicate. An entry that has become too large through merging
 * still accepts small changes.
 *
 * @param isAdopted whether the entry is a copy of existing data, which merging may have made large.
 */
export const sizeProblem = (
  batch: WriteBatch,
  after: EntryState,
  recordBytes: number,
  isAdopted: boolean,
  limits: ProtocolLimits,
): string | undefined => {
  const { entryBytesMax } = limits;
  if (after.kind === "tombstone") return undefined;
  // A single value cannot be sent in parts. Only a custom merge type can produce a value this large, by merging several
  // values.
  const largest = largestNamedBytes(after);
  if (largest > recordsBytesMax(limits) - entryBytesMax / SMALL_PART)
    return `would have a value of ${largest} bytes, which is too large to replicate. Remove the attribute, or write less data to it.`;
  const before = batch.visible(after.uuid);
  const growth = valueBytes(after) - (before ? valueBytes(before) : 0);
  if (growth <= 0) return undefined;
  const bytesOf = (state: EntryState): number => batch.encode(withoutMarks(state) ?? state).length;
  const heldBytes = bytesOf(after);
  const isMerged = isAdopted || (before && growth <= entryBytesMax / SMALL_PART && bytesOf(before) > entryBytesMax);
  if (heldBytes > entryBytesMax && !isMerged)
    return `would be ${heldBytes} bytes, but the limit is ${entryBytesMax} bytes. Split it into several entries.`;
  // Allow only half of the size limit for merged entries, because another node may be adding to the same entry.
  const storedBytesMax = mergedEntryBytesMax(limits) / 2;
  if (recordBytes <= storedBytesMax) return undefined;
  return `would be ${recordBytes} bytes, but the limit is ${storedBytesMax} bytes. Removed values take up ${recordBytes - heldBytes} bytes until they are purged. Write to another entry until then, or keep deletions for a shorter time (changelog_max_age, or changelogMaxAgeMs in the library).`;
};

/**
 * The minimum overhead of an attribute in a record, in bytes. The overhead consists of the attribute's merge type and
 * change ID.
 */
const FRAME_BYTES_MIN = 16;

/**
 * Returns whether a new entry is certain to exceed `bytesMax`. The function only counts the attributes, because
 * encoding hundreds of thousands of them would take seconds.
 */
export const isSurelyOver = (attributes: AttributeEdits, schema: Schema, bytesMax: number): boolean => {
  const names = Object.keys(attributes);
  const countMax = bytesMax / FRAME_BYTES_MIN;
  const isStored = (name: string): boolean => isScalar(attributes[name]) && mergeKindOf(schema, name) !== "counter";
  return names.length > countMax && names.filter(isStored).length > countMax;
};

/**
 * Rejects a new entry with too many attributes before it is encoded.
 *
 * @throws ReplicaError `entry_too_large`.
 */
export const expectFitting = (uuid: Uuid, attributes: AttributeEdits, schema: Schema, bytesMax: number): void => {
  if (!isSurelyOver(attributes, schema, bytesMax)) return;
  const count = Object.keys(attributes).length;
  const message = `Entry ${uuid} would have ${count} attributes, which exceed the size limit of ${bytesMax} bytes.`;
  throw new ReplicaError("entry_too_large", `${message} Split it into several entries.`);
};

/** Returns whether a value is certain to take up space. Other values, such as an empty set, may store nothing. */
const isScalar = (value: unknown): boolean =>
  typeof value === "string" || typeof value === "number" || typeof value === "boolean";

const SMALL_PART = 64;

const largestNamedBytes = ({ attributes }: EntryState): number => {
  let largest = 0;
  for (const { named } of attributes.values())
    for (const one of named?.values() ?? [])
      for (const { length } of valuesIn(one)) largest = Math.max(largest, length);
  return largest;
};

/** Returns the total size of an entry's values, including map keys. */
const valueBytes = ({ attributes }: EntryState): number => {
  let bytes = 0;
  for (const { register, set, map, named } of attributes.values()) {
    for (const one of [register, ...(named?.values() ?? [])]) bytes += registerBytes(one);
    for (const [key, one] of map?.keys ?? []) if (registerBytes(one) > 0) bytes += key.length + registerBytes(one);
    for (const [key, { present }] of set?.elements ?? []) if (present) bytes += key.length;
  }
  return bytes;
};

const registerBytes = (register: RegisterState | undefined): number =>
  valuesIn(register).reduce((bytes, { length }) => bytes + length, 0);
