import {
  type AttributeState,
  type ChangeId,
  DEFAULT_MICROS,
  type EntryState,
  type LiveEntry,
  parseUuid,
  writtenRegister,
} from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { ofAttribute } from "../api/arguments.js";
import type { Attributes } from "../api/entry.js";
import { declaredDefaultOf, type EntryKind, KIND, kindNamed } from "../api/entry-kinds.js";
import { AREA } from "../api/site.js";
import { isTransforming } from "../api/stored-change.js";
import { validatorDefaultOf } from "../api/validator-default.js";
import { parentRuleFor } from "../areas/parents.js";
import { defaultAreaOf, placementOf } from "../database/area.js";
import type { Constraints } from "../database/constraint-index.js";
import type { Database } from "../database/database.js";
import { kindOfEntry } from "../merge-type/visible-value.js";
import { cachedByPair } from "../runtime/cached-by-pair.js";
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

interface Creation {
  readonly constraints: Constraints;
  readonly changeId: ChangeId;
  readonly area: string | undefined;
}

/**
 * Returns the new `entry` with its defaults stored, so that a later change of a default does not change the entry. A
 * default has the earliest timestamp, and so loses to any value that another node has written under the same UUID.
 */
export const withDefaults = (entry: LiveEntry, { area = AREA, changeId, constraints }: Creation): LiveEntry => {
  const kind = constraints.entryKinds ? kindOfEntry(entry.attributes, constraints) : constraints.declared.every;
  let attributes: Map<string, AttributeState> | undefined;
  for (const { attribute, bytes, isClaimed } of defaultsOf(constraints, kind)) {
    const { name, stored } = attribute;
    // A stored area would send the entry to a site. That is the job of `initial`.
    if (entry.attributes.has(stored) || (bytes && stored === area)) continue;
    const supplied = bytes ? undefined : ofAttribute(name, () => validatorDefaultOf(attribute));
    const value = supplied === undefined ? bytes : encodeValue(supplied);
    if (value === undefined) continue;
    // With the earliest timestamp, a unique value would win against every earlier holder.
    const at = isClaimed || stored === area ? changeId : { ...changeId, ts: DEFAULT_MICROS };
    attributes ??= new Map(entry.attributes);
    attributes.set(stored, { register: writtenRegister(undefined, at, value) });
  }
  return attributes ? { ...entry, attributes } : entry;
};

/** Lists the registers that have or may have a default. The default of any other merge type is always empty. */
const defaultsOf = /* @__PURE__ */ cachedByPair(({ schema }: Constraints, kind: EntryKind | undefined) =>
  [...(kind?.attributes.values() ?? [])].flatMap((attribute) => {
    const { rules, stored } = attribute;
    const declared = declaredDefaultOf(attribute);
    if ((rules.merge ?? "register") !== "register" || (declared === undefined && !isTransforming(rules))) return [];
    const isClaimed = [rules, schema[stored]].some((one) => one?.unique || one?.uniqueWith);
    return [{ attribute, bytes: declared === undefined ? undefined : encodeValue(declared), isClaimed }];
  }),
);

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
  const area = site && defaultAreaOf(site.rights);
  const values = site && area !== undefined ? [[site.rights.attribute, area] as const] : [];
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
