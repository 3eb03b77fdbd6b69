import {
  type AttributeState,
  type ChangeId,
  type EntryState,
  type LiveEntry,
  parseUuid,
  writtenRegister,
} from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import type { Attributes } from "../api/entry.js";
import { KIND, kindNamed } from "../api/entry-kinds.js";
import { parentRuleFor } from "../areas/parents.js";
import { placementOf } from "../database/area.js";
import type { Database } from "../database/database.js";
import { currentIn, type FamilyTransaction } from "./family-writes.js";
import type { TransactionCalls } from "./transaction-calls.js";

type RunningTransaction = FamilyTransaction & { readonly calls: TransactionCalls };

/** Returns the new `entry` with initial values filled in for the attributes that were not specified. */
export const withInitialValues = (database: Database, entry: LiveEntry, kind: unknown, at: ChangeId): LiveEntry => {
  let attributes: Map<string, AttributeState> | undefined;
  for (const [name, value] of initialValuesOf(database, kind)) {
    if (entry.attributes.has(name)) continue;
    attributes ??= new Map(entry.attributes);
    attributes.set(name, { register: writtenRegister(undefined, at, encodeValue(value)) });
  }
  return attributes ? { ...entry, attributes } : entry;
};

/**
 * Returns the attributes that a new entry would have if it were created with `given`: with its initial values, and in
 * the area of its parent.
 */
export const asCreated = async (transaction: RunningTransaction, given: Attributes): Promise<Attributes> => {
  const { area, batch } = transaction;
  const filled = initialValuesOf(batch.database, given[KIND]);
  const parent = area === undefined ? undefined : await parentNamedBy(transaction, given);
  const defaults: Record<string, string | undefined> = Object.fromEntries(filled);
  if (area !== undefined && parent?.kind === "live") defaults[area] = placementOf(parent, area).area;
  return {
    ...given,
    ...Object.fromEntries(Object.entries(defaults).filter(([name]) => given[name] === undefined)),
  } as Attributes;
};

/**
 * Lists the initial values by rising precedence: a site's default area, the values that are declared for all entries,
 * and the kind's values.
 */
const initialValuesOf = ({ index, site }: Database, kind: unknown): (readonly [name: string, value: string])[] => {
  const { declared } = index.constraints;
  const firstArea = site?.rights.writes[0];
  const values = site && firstArea !== undefined ? [[site.rights.attribute, firstArea] as const] : [];
  const ofKind = kindNamed(declared, kind)?.initial;
  if (declared.every?.initial.size) values.push(...declared.every.initial);
  if (ofKind?.size) values.push(...ofKind);
  return values;
};

const parentNamedBy = async (transaction: RunningTransaction, given: Attributes): Promise<EntryState | undefined> => {
  const rule = parentRuleFor(transaction.batch.database, given[KIND]);
  const reference = rule && given[rule.attribute];
  const uuid = typeof reference === "string" ? parseUuid(reference) : undefined;
  if (uuid === undefined) return undefined;
  await transaction.calls.run(() => transaction.batch.load([uuid]));
  return currentIn(transaction, uuid);
};
