import { createHash } from "node:crypto";
import { describeReadable, type EntryRow, withheldKeyOf } from "@concordat/client/protocol";
import type { Entry, Value } from "@concordat/replica";
import { acceptedOf, type EntryAttribute, type EntryKind, KIND } from "@concordat/replica/portable";
import type { FileDescriptor, StoredFile } from "@concordat/replica/portable/internal";

/**
 * Returns the stored value of an attribute as clients receive it, if that value is valid. An attribute with a custom
 * merge type is omitted, and a file is replaced by its descriptor.
 */
export const deliveredValueOf = (entry: Entry, attribute: EntryAttribute): Value | undefined => {
  const { merge, type } = attribute.rules;
  const value = typeof merge === "object" ? undefined : acceptedOf(entry, attribute);
  return value !== undefined && type === "file" ? { ...descriptorOf(value as StoredFile) } : value;
};

/**
 * Returns the first default that an entry returns instead of a stored value, if the attribute's default has changed. A
 * client receives it like a stored value, because it knows only the default in its own schema.
 */
export const formerDefaultOf = (entry: Entry, attribute: EntryAttribute): Value | undefined =>
  attribute.newDefault !== undefined && acceptedOf(entry, attribute) === undefined
    ? (attribute.default as Value)
    : undefined;

type StoredValue = readonly [stored: string, value: Value];

const listValues =
  (read: typeof deliveredValueOf) =>
  (entry: Entry, kind: EntryKind): StoredValue[] =>
    [...kind.attributes.values()].flatMap((attribute) => {
      const value = read(entry, attribute);
      return value === undefined ? [] : [[attribute.stored, value] as const];
    });

export const deliveredValuesOf = listValues(deliveredValueOf);

export const formerDefaultsOf = listValues(formerDefaultOf);

/**
 * Returns `EntryRow.withheld`, or `undefined` if the kind can read all values of the entry.
 *
 * @param delivered the entry's delivered values and former defaults.
 */
export const describeWithheld = (
  entry: Entry,
  kind: EntryKind,
  areaAttribute: string,
  delivered: EntryRow["attributes"],
): EntryRow["withheld"] => {
  let withheld: Record<string, string> | undefined;
  for (const values of [entry.attributes, entry.hiddenValues, entry.unread])
    for (const stored in values) {
      const attribute = kind.byStored.get(stored);
      if (attribute?.newDefault === undefined && Object.hasOwn(delivered, stored)) continue;
      if (stored === KIND || (attribute && acceptedOf(entry, attribute) !== undefined)) continue;
      // A kind need not declare the area, which every client receives with the part.
      if (!attribute && stored === areaAttribute) continue;
      withheld ??= {};
      withheld[withheldKeyOf(stored)] = attribute ? describeReadable(attribute.rules) : "";
    }
  return withheld;
};

export const descriptorOf = ({ bytes, name, type }: StoredFile): FileDescriptor => ({
  name,
  type,
  size: bytes.length,
  sha256: createHash("sha256").update(bytes).digest("hex"),
});
