import type { EntryKinds, Uuid } from "@concordat/replica/portable";
import { type IndexedEntries, parentAreaError } from "@concordat/replica/portable/internal";
import type { Operation } from "../api/messages.js";

interface AreaContext {
  readonly kinds: EntryKinds;
  readonly areaAttribute: string;
  /** The entries as they were before the transaction. */
  readonly visible: IndexedEntries;
}

/**
 * Rejects a transaction that gives a child another area than its parent has, as every node would. Only a node can check
 * a child whose parent is not on the device.
 *
 * @param entries the entries after the transaction.
 * @throws ReplicaError `invalid_change`.
 */
export const expectParentsAreas = (
  { areaAttribute, kinds, visible }: AreaContext,
  operations: readonly Operation[],
  entries: IndexedEntries,
): void => {
  const naming = operations.filter(({ changes, isCondition }) => !isCondition && Object.hasOwn(changes, areaAttribute));
  for (const { changes, kind, op, uuid } of new Map(naming.map((one) => [one.uuid, one])).values()) {
    const [area, declared] = [Object(changes[areaAttribute]).value, kinds.byName.get(kind)];
    const reference = [...(declared?.attributes.values() ?? [])].find(({ rules }) => rules.belongs);
    if (reference === undefined) continue;
    const parentUuid = entries.get(uuid, kind)?.attributes[reference.stored] as Uuid;
    // A child that is already in another area than its parent can still be edited.
    const before = op === "create" ? undefined : visible.get(uuid, kind)?.attributes;
    if (before && area === before[areaAttribute] && parentUuid === before[reference.stored]) continue;
    const parent = entries.get(parentUuid, declared?.targets.get(reference.name));
    const parentArea = parent?.attributes[areaAttribute] as string | undefined;
    if (parent && area !== parentArea) throw parentAreaError(uuid, parent.uuid, areaAttribute, parentArea);
  }
};
