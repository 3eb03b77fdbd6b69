import { remedyFor } from "../api/attribute-remedy.js";
import { type EntryKind, type EntryKinds, KIND } from "../api/entry-kinds.js";
import type { LiveSettings } from "../api/live-settings.js";
import { ReplicaError } from "../api/replica-error.js";
import type { Schema } from "../api/schema.js";
import { AREA } from "../api/site.js";
import type { Database } from "../database/database.js";
import { nameOfRule, type RuleList } from "../database/rule-list.js";

/** The declarations in which a write or a filter looks up the names of attributes. */
export interface NameScope {
  readonly kinds: EntryKinds;
  /** The rules that apply to entries of every kind. */
  readonly schema: Schema;
  readonly area: string | undefined;
  /** The shared schema, which also has the attributes of newer and earlier versions of an application. */
  readonly rules: RuleList;
  /** Whether a kind is closed even if no application has declared it. */
  readonly isStrict: boolean;
}

export const nameScopeIn = ({ index, rules }: Database, area: string | undefined, live: LiveSettings): NameScope => {
  const { declared, schema } = index.constraints;
  return { kinds: declared, schema, area, rules, isStrict: live.strict === true };
};

/** A node without sites does not know its area attribute yet, so the default name is assumed. */
export const isStoredName = ({ area, schema }: NameScope, kind: EntryKind, name: string): boolean =>
  kind.byStored.has(name) ||
  name === KIND ||
  Object.hasOwn(schema, name) ||
  (area === undefined ? name === (kind.fixedAttribute ?? AREA) && !kind.attributes.has(name) : name === area);

const EXPORT_COLUMNS: readonly string[] = ["uuid", "exported"];

/**
 * Returns whether the kind is closed, and no version of the schema has declared the stored `name`. A kind is closed if
 * an application has declared it. An operator may declare only a few attributes of a kind.
 */
export const isUndeclared = (scope: NameScope, kind: EntryKind, name: string): boolean => {
  const { isStrict, rules } = scope;
  if (isStoredName(scope, kind, name) || (EXPORT_COLUMNS.includes(name) && !kind.attributes.has(name))) return false;
  const isClosed = isStrict || rules[nameOfRule(kind.name, KIND)]?.[2].closed === true;
  return isClosed && ![kind.name, ""].some((owner) => Object.hasOwn(rules, nameOfRule(owner, name)));
};

/** @throws ReplicaError `invalid_change` if a write must not add the attribute `name` to an entry. */
export const expectDeclared = (scope: NameScope, kind: EntryKind, name: string): void => {
  if (!isUndeclared(scope, kind, name)) return;
  const attribute = name.slice(0, 100);
  const stored = kind.attributes.get(name)?.stored;
  const remedy =
    stored === undefined
      ? `Declare the attribute, or correct its name. ${remedyFor(name, [...kind.attributes.keys()])}`
      : `This write uses stored names, so write ${JSON.stringify(stored)} instead.`;
  throw new ReplicaError(
    "invalid_change",
    `The kind ${kind.name} has no attribute that is stored as ${JSON.stringify(attribute)}. ${remedy}`,
    { attribute },
  );
};
