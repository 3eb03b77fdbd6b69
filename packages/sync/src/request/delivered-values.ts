import { createHash } from "node:crypto";
import type { Entry, Value } from "@concordat/replica";
import { acceptedOf, type EntryKind } from "@concordat/replica/portable";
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

export const descriptorOf = ({ bytes, name, type }: StoredFile): FileDescriptor => ({
  name,
  type,
  size: bytes.length,
  sha256: createHash("sha256").update(bytes).digest("hex"),
});
