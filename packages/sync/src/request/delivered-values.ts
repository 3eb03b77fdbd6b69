import { createHash } from "node:crypto";
import { describeReadable, type EntryRow, withheldKeyOf } from "@concordat/client/protocol";
import type { Entry, Value } from "@concordat/replica";
import { acceptedOf, type EntryKind, KIND } from "@concordat/replica/portable";
import type { FileDescriptor, StoredFile } from "@concordat/replica/portable/internal";

/**
 * Returns the values of an entry that clients receive, by stored name. These are the valid values of the attributes
 * that the kind declares. Attributes with a custom merge type are omitted, and a file is replaced by its descriptor.
 */
export const deliveredValuesOf = (entry: Entry, kind: EntryKind): (readonly [stored: string, value: Value])[] => {
  const values: (readonly [string, Value])[] = [];
  for (const attribute of kind.attributes.values()) {
    const { rules, stored } = attribute;
    const value = typeof rules.merge === "object" ? undefined : acceptedOf(entry, attribute);
    if (value !== undefined)
      values.push([stored, rules.type === "file" ? { ...descriptorOf(value as StoredFile) } : value]);
  }
  return values;
};

/**
 * Returns the first defaults that an entry returns instead of a stored value, for the attributes whose default has
 * changed. A client receives them like stored values, because it knows only the default in its own schema.
 */
export const formerDefaultsOf = (entry: Entry, kind: EntryKind): (readonly [stored: string, value: Value])[] => {
  const values: (readonly [string, Value])[] = [];
  for (const attribute of kind.attributes.values())
    if (attribute.newDefault !== undefined && acceptedOf(entry, attribute) === undefined)
      values.push([attribute.stored, attribute.default as Value]);
  return values;
};

/** Returns `EntryRow.withheld`, or `undefined` if the kind can read all values of the entry. */
export const describeWithheld = (entry: Entry, kind: EntryKind, areaAttribute: string): EntryRow["withheld"] => {
  let withheld: Record<string, string> | undefined;
  for (const values of [entry.attributes, entry.hiddenValues, entry.unread])
    for (const stored in values) {
      const attribute = kind.byStored.get(stored);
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
