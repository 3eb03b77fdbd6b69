import type { Uuid } from "@concordat/crdt";
import { declaredKinds, type Entry, type Replica } from "@concordat/replica";
import { type EntryKind, isOfKind } from "@concordat/replica/internal";
import { kindsInForce } from "@concordat/replica/sync";
import { BATCH_SIZE } from "./turn.js";

/** Returns the kind of an entry, if it is among `names`. */
export const findKind = (db: Replica, entry: Entry, names: readonly string[]): EntryKind | undefined =>
  names.map((name) => kindsInForce(db).byName.get(name)).find((kind) => kind && isOfKind(entry, kind));

/** Returns the kinds that the entries of a kind can belong to, directly or through other kinds. */
export const listAncestorKinds = (db: Replica, name: string, belongs?: "cascade"): string[] => {
  const { byName } = kindsInForce(db);
  const listParents = (child: EntryKind | undefined): string[] =>
    [...(child?.attributes.values() ?? [])]
      .filter(({ rules }) => (belongs ? rules.belongs === belongs : rules.belongs))
      // A reference that names no kind can refer to any kind.
      .flatMap((attribute) => child?.targets.get(attribute.name) ?? [...byName.keys()]);
  const ancestors = new Set(listParents(byName.get(name)));
  for (const ancestor of ancestors) for (const parent of listParents(byName.get(ancestor))) ancestors.add(parent);
  return [...ancestors];
};

export interface UuidPage {
  readonly uuids: readonly Uuid[];
  readonly next: string | undefined;
}

/** Returns one batch of the UUIDs of a kind's entries. */
export const readKindPage = async (db: Replica, name: string, after: string | undefined): Promise<UuidPage> => {
  const kind = declaredKinds(db).find((declared) => declared.name === name);
  return kind ? kind.page({ after, limit: BATCH_SIZE }) : { uuids: [], next: undefined };
};
