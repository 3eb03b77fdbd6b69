import type { PartName } from "@concordat/client/protocol";
import type { Attributes, Entry, Uuid } from "@concordat/replica";
import { acceptedOf, type EntryKind, type EntryKinds, KIND, kindNamed } from "@concordat/replica/portable";

/** The settings that determine which part (one kind in one area) an entry belongs to. */
export interface Layout {
  readonly kinds: EntryKinds;
  readonly areaAttribute: string;
  /** The kinds whose entries may move, if the cluster has sites. */
  readonly movableKinds?: readonly string[] | undefined;
}

/**
 * Returns the part (one kind in one area) that contains an entry with these stored attributes. The area attribute's
 * default value is ignored, as it is for sites.
 */
export const partOf = (attributes: Attributes, { areaAttribute, kinds }: Layout): PartName | undefined => {
  const [area, kind] = [attributes[areaAttribute], kindNamed(kinds, attributes[KIND])];
  return typeof area === "string" && kind ? [area, kind.name] : undefined;
};

/** Where an entry is. */
export interface Location {
  readonly area: string;
  readonly kind: EntryKind;
  readonly parent: { readonly uuid: Uuid; readonly kind: string | undefined } | undefined;
}

/** Returns `undefined` for an entry that no client can receive. */
export const locate = (entry: Entry, layout: Layout): Location | undefined => {
  const name = partOf(entry.attributes, layout);
  if (name === undefined) return undefined;
  const kind = layout.kinds.byName.get(name[1]) as EntryKind;
  const reference = [...kind.attributes.values()].find(({ rules }) => rules.belongs);
  const uuid = reference && (acceptedOf(entry, reference) as Uuid | undefined);
  return { area: name[0], kind, parent: reference && uuid && { uuid, kind: kind.targets.get(reference.name) } };
};
