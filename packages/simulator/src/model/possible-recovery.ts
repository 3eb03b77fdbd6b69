import { type ChangeId, conflictUuid, type ServerUuid, type Uuid, type Value } from "@concordat/crdt";
import { type DiscardedEntry, mergeKindOf } from "@concordat/replica";
import { DEFAULT_SCHEMA, NEXT_SCHEMA } from "../workload.js";
import { type Effect, type History, nameOfCreation, type RecordedChange, type RecordedOperation } from "./history.js";

/**
 * Returns the changes that recovering `discarded` may create if the entry has been deleted since. They are the entry's
 * old changes under different server UUIDs. If the entry was not deleted, recovery restores its old changes, which the
 * history already has.
 */
export const possibleRecovery = ({ uuid, createdAt }: DiscardedEntry, history: History): readonly RecordedChange[] => {
  const name = nameOfCreation({ uuid, ...createdAt });
  const again = (server: ServerUuid): ServerUuid => conflictUuid(server, { ts: 0, server }) as ServerUuid;
  const creation = { uuid, ts: createdAt.ts, server: again(createdAt.server) };
  return history.changes
    .filter(({ operations }) => operations.some((operation) => nameOfCreation(operation.creation) === name))
    .map((change) => ({
      ...change,
      server: again(change.server),
      operations: change.operations
        .filter((operation) => nameOfCreation(operation.creation) === name && operation.kind !== "delete")
        .map((operation) => ({ ...operation, creation })),
      status: "unknown",
      mayBeMissing: true,
    }));
};

/** Returns the change that copies `discarded` into a new entry, or that repeats its deletion. */
export const possibleCopy = (
  discarded: DiscardedEntry,
  changeId: ChangeId,
  node: number,
  copy: Uuid | undefined,
): RecordedChange => {
  const creation = { uuid: copy ?? discarded.uuid, ...changeId };
  const written = Object.entries(discarded.attributes).flatMap(([attribute, value]) =>
    effectsOf(attribute, value).map(
      (effect): RecordedOperation => ({ kind: "attribute", creation, attribute, effect }),
    ),
  );
  const { uuid, createdAt, deletedAt } = discarded;
  return {
    ...changeId,
    node,
    operations: [
      ...(copy ? [{ kind: "create" as const, creation }, ...written] : []),
      ...(deletedAt ? [{ kind: "delete" as const, creation: { uuid, ...createdAt } }] : []),
    ],
    status: "unknown",
    mayBeMissing: true,
  };
};

/** Returns one effect for each merge type that the attribute may have had. */
const effectsOf = (attribute: string, value: Value): readonly Effect[] => {
  const kinds = new Set([DEFAULT_SCHEMA, NEXT_SCHEMA].map((schema) => mergeKindOf(schema, attribute)));
  return [...kinds].flatMap((kind): readonly Effect[] => {
    if (kind === "set") return Array.isArray(value) ? [{ kind, present: value, absent: [] }] : [];
    if (kind === "counter") return typeof value === "number" ? [{ kind, amount: value }] : [];
    if (kind === "map") return [{ kind, values: value as Readonly<Record<string, Value>>, removed: [] }];
    return [{ kind: "register", value }];
  });
};
