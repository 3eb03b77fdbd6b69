import {
  type AttributeState,
  DEFAULT_MICROS,
  type LiveEntry,
  sameCreation,
  type Uuid,
  type Value,
} from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { ofAttribute } from "../api/arguments.js";
import type { AttributeEdits, Attributes } from "../api/entry.js";
import { KIND } from "../api/entry-kinds.js";
import { mergeKindOf } from "../api/schema.js";
import type { CreateOptions, HiddenOptions } from "../api/transaction.js";
import { replacedAttribute, type WriteAttribute } from "../batch/write-attribute.js";
import { ruledAttribute } from "../constraint/constraints.js";
import { expectDeclared } from "../constraint/declared-names.js";
import { NO_MASK } from "../constraint/mask.js";
import { valueKeyOf } from "../constraint/ruled-values.js";
import { isHistoryOn } from "../database/history-settings.js";
import { countedIn } from "../merge-type/client-counts.js";
import { withPlainValue } from "../merge-type/merge-type-writes.js";
import { changedEntry, type Modification, type SchemaRules } from "./changed-entry.js";
import { expectFitting } from "./entry-size.js";
import { withDefaults, withInitialValues } from "./initial-values.js";

import type { TransactionState } from "./transaction-state.js";

/**
 * Returns the attributes that a `create` or `put` writes. A hidden value fills in for a missing attribute, or is
 * added to a set.
 */
export const wholeAttributes = (
  transaction: TransactionState,
  uuid: Uuid,
  attributes: Attributes,
  { exported, hiddenValues }: HiddenOptions,
  isNew: boolean,
): Attributes => {
  const { constraints } = transaction.database.index;
  const whole: Record<string, Value> = hiddenValues ? Object.assign(Object.create(null), attributes) : attributes;
  for (const [attribute, value] of hiddenValues ? Object.entries(hiddenValues) : []) {
    const visible = whole[attribute];
    const isSet = mergeKindOf(constraints.schema, attribute) === "set" && Array.isArray(value);
    const values = isSet ? (value as readonly Value[]) : [value];
    const encoded = ofAttribute(attribute, () => values.map((one) => encodeValue(one)));
    const lost = encoded.map((bytes) => valueKeyOf({ attribute, bytes }));
    transaction.lost.set(uuid, new Set([...(transaction.lost.get(uuid) ?? []), ...lost]));
    whole[attribute] = isSet && Array.isArray(visible) ? [...visible, ...values] : (visible ?? value);
  }
  if (exported) transaction.adopted.add(uuid);
  else if (isNew) expectFitting(uuid, whole, constraints.schema, transaction.context.limits.entryBytesMax);
  return whole;
};

/**
 * Rewrites `values` in `entry` as defaults, which lose to any other write. Unique attributes are excluded, because a
 * default has the earliest possible timestamp and would win any uniqueness conflict.
 */
export const asDefaults = (
  transaction: TransactionState,
  entry: LiveEntry,
  values: Attributes,
  rules: SchemaRules,
  { transform }: CreateOptions,
): LiveEntry => {
  const first = { ...transaction.changeId, ts: DEFAULT_MICROS };
  const unique = new Set(
    transaction.constraints.claimed.map((one) => ruledAttribute(one, transaction.constraints).name),
  );
  const attributes = new Map(entry.attributes);
  const defaults = editedEntry(transaction, blankEntry(transaction, entry.uuid), values, replacedAttribute, rules, {
    changeId: first,
    isExclusive: true,
    transform,
  });
  for (const [name, state] of countedOnce(defaults, first).attributes)
    if (!unique.has(name)) attributes.set(name, state);
  return { ...entry, attributes };
};

/** Adds the initial values and the defaults to a new entry. */
export const initializedEntry = (
  transaction: TransactionState,
  entry: LiveEntry,
  attributes: AttributeEdits,
): LiveEntry => {
  const initialized = withInitialValues(transaction.database, entry, attributes[KIND], transaction.changeId);
  const isAsStored = transaction.adopted.has(entry.uuid) || transaction.putBack.has(entry.uuid);
  return isAsStored ? initialized : withDefaults(initialized, transaction);
};

export const blankEntry = (transaction: TransactionState, uuid: Uuid): LiveEntry => {
  return { kind: "live", uuid, createdAt: transaction.changeId, conflictOf: undefined, attributes: new Map() };
};

/** Returns `entry` with the changes that a caller makes in `transaction`. */
export const editedEntry = (
  transaction: TransactionState,
  entry: LiveEntry,
  changes: AttributeEdits,
  write: WriteAttribute,
  rules: SchemaRules,
  options: Partial<Modification> = {},
): LiveEntry => {
  const {
    hidden = NO_MASK,
    changeId = transaction.changeId,
    isExclusive,
    transform,
    restates,
    areNumbersCounts,
  } = options;
  const { context, constraints } = transaction;
  transaction.writers.set(entry.uuid, rules.kind);
  if (transform === "none") transaction.putBack.add(entry.uuid);
  const { limits } = context;
  const hasHistory = transaction.isAlwaysRecorded || isHistoryOn(transaction.database.rules);
  return changedEntry(entry, {
    changes,
    write,
    rules,
    hidden,
    changeId,
    constraints,
    limits,
    isExclusive,
    restates,
    areNumbersCounts,
    hasHistory,
    checkUndeclared: (kind, name) => {
      if (name !== KIND && transaction.judges(entry.uuid)) expectDeclared(transaction.nameScope, kind, name);
    },
    transform,
    readOriginal: (name) => {
      const original = transaction.batch.visible(entry.uuid);
      return original && sameCreation(original, entry) ? original.attributes.get(name) : undefined;
    },
  });
};

/**
 * Stores each counter's initial value as a plain number, so that the newest value wins. If two nodes stored increments
 * instead, the increments would add up.
 */
export const countedOnce = (entry: LiveEntry, changeId = entry.createdAt, isCopy = false): LiveEntry => {
  let attributes: Map<string, AttributeState> | undefined;
  for (const [name, state] of entry.attributes) {
    // A client's running total in a new entry is already idempotent, so leave it unchanged.
    if (!state.counter || (!isCopy && (state.named || state.counter.clients))) continue;
    attributes ??= new Map(entry.attributes);
    attributes.set(name, withPlainValue(state, encodeValue(countedIn(state)), changeId));
  }
  return attributes ? { ...entry, attributes } : entry;
};
