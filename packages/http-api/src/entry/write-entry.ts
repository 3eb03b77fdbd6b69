import type { Uuid, Value } from "@concordat/crdt";
import {
  entryToJson,
  isJsonObject,
  isTagged,
  type Json,
  type JsonObject,
  mapMembers,
  pointerTo,
  valueFromJson,
  valueToJson,
} from "@concordat/json";
import {
  type AttributeChange,
  type AttributeChanges,
  type Attributes,
  type Entry,
  type Kinds,
  type KindTransaction,
  type Lookup,
  type Replica,
  ReplicaError,
  recoverDiscarded,
  type Transaction,
} from "@concordat/replica";
import { entryToWrite } from "@concordat/replica/internal";
import { writerOf } from "../actor/request-actor.js";
import { demandPrecondition, entityTag, type Precondition, versionsIn } from "./entity-tag.js";
import { type ExpectedValues, expectValues } from "./expected-values.js";

export type EntryOperation =
  | (WholeContent & { readonly op: "create"; readonly uuid: Uuid | undefined })
  | (Addressed & WholeContent & { readonly op: "put"; readonly seen?: Attributes | undefined })
  | {
      readonly op: "save";
      readonly uuid: undefined;
      readonly kind: string;
      readonly attributes: Attributes;
      readonly by?: string | undefined;
    }
  /** A JSON Merge Patch. `pointer` is the location of `attributes` in the request body. */
  | (Addressed & { readonly op: "patch"; readonly attributes: JsonObject; readonly pointer: string })
  | (Addressed & { readonly op: "modify"; readonly changes: AttributeChanges; readonly seen: Attributes | undefined })
  | (Addressed & { readonly op: "delete" })
  /** Recovers an entry that a refresh or a restore discarded. */
  | { readonly op: "recover"; readonly uuid: Uuid; readonly state: string };

/** The complete content of an entry. */
export interface WholeContent {
  readonly attributes: Attributes;
  /** The values that were hidden by schema constraints on the node where the entry was read. */
  readonly hiddenValues?: Attributes;
  /** Whether this is an exported entry, which may be larger than a single write normally allows. */
  readonly exported?: boolean;
  /** Whether a deleted entry may be restored under its UUID. */
  readonly again?: boolean;
}

interface Addressed {
  readonly uuid: Uuid;
  readonly precondition: Precondition | undefined;
  readonly ifValues?: ExpectedValues | undefined;
}

export interface OperationResult {
  readonly uuid: Uuid;
  readonly outcome: "created" | "replaced" | "modified" | "deleted" | "recovered" | "saved" | "unchanged";
}

/**
 * Applies one write in its own transaction, and responds with the resulting entry. The status is 201 if the entry is
 * new, and 204 without a body if the entry was deleted.
 */
export const writeEntry = async (replica: Replica, request: Request, operation: EntryOperation): Promise<Response> => {
  const { result, transactionId } = await writerOf(replica, request).transact(async (transaction) => {
    const { outcome, uuid } = await applyOperation(transaction, operation);
    return { outcome, uuid, entry: entryOf(await transaction.lookup(uuid)) };
  });
  const headers = writeHeaders(replica, transactionId);
  if (result.entry === undefined) return new Response(null, { status: 204, headers });
  const entry = await asShown(replica, result.entry);
  if (result.outcome !== "created") return entryResponse(entry, { headers });
  return entryResponse(entry, { status: 201, headers: { ...headers, Location: `/v1/entries/${result.uuid}` } });
};

/**
 * Returns the entry as a normal read would return it. The transaction's version of the entry also includes values that
 * are hidden by constraints. If the entry has since been written again, the transaction's version is returned.
 */
const asShown = async (replica: Replica, entry: Entry): Promise<Entry> => {
  if (!Object.values(replica.schema).some(({ unique, reference }) => unique || reference)) return entry;
  const shown = entryOf(await replica.lookup(entry.uuid));
  const { modifiedAt } = entry;
  const isSame = shown?.modifiedAt.ts === modifiedAt.ts && shown.modifiedAt.server === modifiedAt.server;
  return isSame ? shown : entry;
};

const entryOf = (found: Lookup): Entry | undefined => (found.kind === "live" ? found.entry : undefined);

export const entryResponse = (
  entry: Entry,
  { status = 200, headers = {} }: { readonly status?: number; readonly headers?: HeaderValues } = {},
): Response => Response.json(entryToJson(entry), { status, headers: { ETag: entityTag(entry.version), ...headers } });

type HeaderValues = Readonly<Record<string, string>>;

/**
 * Returns the response headers for a write. A client can use the consistency token on any node to wait until that node
 * has all of `replica`'s changes. If the transaction was recorded in the history, the client can use the transaction ID
 * to revert the write.
 */
export const writeHeaders = (replica: Replica, transactionId: string | undefined): HeaderValues => ({
  "Concordat-Token": replica.token(),
  ...(transactionId !== undefined && { "Concordat-Transaction": transactionId }),
});

/**
 * Applies `operation` in `transaction`. If this throws a `Problem`, `ReplicaError` or `InvalidValue`, the transaction
 * must be aborted.
 */
export const applyOperation = async (transaction: Transaction, operation: EntryOperation): Promise<OperationResult> => {
  if (operation.op === "create") {
    const { attributes, hiddenValues = {}, exported = false, again = false } = operation;
    const uuid = await transaction.create(attributes, {
      hiddenValues,
      exported,
      again,
      ...(operation.uuid && { uuid: operation.uuid }),
    });
    return { uuid, outcome: "created" };
  }
  if (operation.op === "save") {
    const { kind, attributes, by } = operation;
    const found = (transaction as KindTransaction<Kinds>).kinds[kind];
    if (found === undefined) throw new ReplicaError("invalid_change", `The schema has no kind named ${kind}.`);
    return { uuid: await found.save(attributes, { by: by as never }), outcome: "saved" };
  }
  if (operation.op === "recover")
    return { uuid: operation.uuid, outcome: await recoverDiscarded(transaction, operation.state) };
  const { uuid, precondition, ifValues } = operation;
  if (precondition) await checkPrecondition(transaction, operation, precondition);
  if (ifValues) await expectValues(transaction, uuid, ifValues);
  switch (operation.op) {
    case "put": {
      const { attributes, hiddenValues = {}, exported = false, again = false, seen } = operation;
      // If `seen` contains values, the client has read the entry, so the entry once existed. If the entry is missing
      // now, it may have been deleted and purged.
      const mustExist = seen !== undefined && Object.keys(seen).length > 0 && !again;
      if (seen && (mustExist || (await entryToWrite(transaction, uuid)))) {
        const removed = mapMembers<Value, undefined>(seen, () => undefined);
        await transaction.modify(uuid, { ...removed, ...attributes }, { seen, areValues: true });
        return { uuid, outcome: "replaced" };
      }
      return { uuid, outcome: await transaction.put(uuid, attributes, { hiddenValues, exported, again }) };
    }
    case "patch":
      await transaction.modify(uuid, await patchChanges(transaction, operation));
      return { uuid, outcome: "modified" };
    case "modify":
      await transaction.modify(uuid, operation.changes, { seen: operation.seen });
      return { uuid, outcome: "modified" };
    case "delete":
      await transaction.delete(uuid);
      return { uuid, outcome: "deleted" };
  }
};

/**
 * Checks a precondition only if the request could otherwise succeed (RFC 9110, section 13.2.1). Only `put` accepts an
 * absent entry, because it creates one.
 */
const checkPrecondition = async (
  transaction: Transaction,
  { op, uuid }: EntryOperation & Addressed,
  precondition: Precondition,
): Promise<void> => {
  const entry = await entryToWrite(transaction, uuid);
  if (entry === undefined) {
    const isCreation = op === "put" && (await transaction.lookup(uuid)).kind === "absent";
    return isCreation ? demandPrecondition(precondition, undefined) : undefined;
  }
  const current = new Set<string>();
  for (const version of versionsIn(precondition)) if (await transaction.isAt(uuid, version)) current.add(version);
  demandPrecondition(precondition, entry, (version) => current.has(version));
};

const patchChanges = async (
  transaction: Transaction,
  { uuid, attributes, pointer }: EntryOperation & { readonly op: "patch" },
): Promise<AttributeChanges> => {
  const entry = await entryToWrite(transaction, uuid);
  const current = entry?.attributes ?? {};
  const changes = Object.entries(attributes).map(([name, patch]): [string, AttributeChange] => {
    if (patch === null) return [name, undefined];
    const before = Object.hasOwn(current, name) ? valueToJson(current[name] as Value) : undefined;
    return [name, valueFromJson(mergePatch(before, patch), pointerTo(pointer, name))];
  });
  return Object.fromEntries(changes);
};

/**
 * Applies a JSON Merge Patch (RFC 7396, section 2) without modifying either argument. A tagged object, such as one for
 * bytes or a large integer, is treated as a single value and is never merged.
 */
export const mergePatch = (target: Json | undefined, patch: Json): Json => {
  if (!isMergeable(patch)) return patch;
  const result = new Map(isMergeable(target) ? Object.entries(target) : []);
  for (const [name, member] of Object.entries(patch)) {
    if (member === null) result.delete(name);
    else result.set(name, mergePatch(result.get(name), member));
  }
  return Object.fromEntries(result);
};

const isMergeable = (json: Json | undefined): json is JsonObject => isJsonObject(json) && !isTagged(json);
