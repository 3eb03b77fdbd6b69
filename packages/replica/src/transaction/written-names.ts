import type { AttributeChange, Attributes } from "../api/entry.js";
import { type EntryKind, type EntryKinds, KIND } from "../api/entry-kinds.js";
import { isRecord } from "../api/is-record.js";
import { remedyFor } from "../api/misspelt.js";
import type { Mistake, Mistakes } from "../api/mistakes.js";
import { isSameGiven } from "../api/same-given.js";
import type { Schema } from "../api/schema.js";
import { AREA } from "../api/site.js";
import type { Transaction } from "../api/transaction.js";
import { ownOf } from "../view/kind-view.js";
import { findTransaction } from "./own-transaction.js";

/** The schema in which HTTP requests and imports look up the names of attributes. */
export interface NameScope {
  readonly kinds: EntryKinds;
  /** The rules that apply to entries of every kind. */
  readonly schema: Schema;
  readonly area: string | undefined;
  /** The reporter, or `undefined` for writes that are not judged. */
  readonly mistakes: Mistakes | undefined;
}

type Named<V = unknown> = Readonly<Record<string, V>>;

/** The circumstances of a write that decide what its names mean. */
export interface NamedWrite {
  /** The kind that the entry has after the write. */
  readonly kind: EntryKind | undefined;
  /** The entry's attributes before the write, by stored name. */
  readonly current?: Attributes | undefined;
  /** The values that the writer had read. */
  readonly seen?: Attributes | undefined;
  /** Other names in the same write, such as those of a condition. They are resolved, but are not written. */
  readonly conditions?: Named | undefined;
  /** Whether the names come from an export, and are therefore stored names. */
  readonly isExport?: boolean | undefined;
}

export interface ResolvedNames {
  /** Returns the name under which the attribute is stored. */
  readonly storedName: (name: string) => string;
  /** The names that the write changes, but that the kind does not read. */
  readonly mistakes: readonly Mistake[];
  /** The ambiguous names that the write only removes or leaves unchanged. `strict` accepts them. */
  readonly warnings: readonly Mistake[];
}

/** Returns the scope of a transaction, or `undefined` for an application's own implementation of `Transaction`. */
export const nameScopeOf = (transaction: Transaction): NameScope | undefined => {
  const own = findTransaction(transaction);
  if (own === undefined) return undefined;
  const { area, constraints, mistakes } = own;
  return { kinds: constraints.declared, schema: constraints.schema, area, mistakes };
};

/**
 * Resolves the names in a write from an HTTP request or an import, and finds its undeclared attributes. The function is
 * pure.
 *
 * A declared name stands for its stored name. Version 1.0 stored every name as it was given, so a name keeps that
 * meaning if it is also a stored name, comes from an export, is given together with its stored name, or already has a
 * value in the entry.
 *
 * @param given the values or changes to write. `undefined` is a removal or an empty cell.
 */
export const resolveNames = (scope: NameScope, given: Named, write: NamedWrite): ResolvedNames => {
  const { conditions = {}, current = {}, isExport, kind, seen = {} } = write;
  const [mistakes, warnings]: [Mistake[], Mistake[]] = [[], []];
  if (kind === undefined) return { storedName: (name) => name, mistakes, warnings };
  const hasBoth = (name: string, stored: string): boolean =>
    [given, seen, conditions].some((names) => Object.hasOwn(names, name) && Object.hasOwn(names, stored));
  const storedName = (name: string): string => {
    const stored = kind.attributes.get(name)?.stored ?? name;
    if (stored === name || isExport || isStoredName(scope, kind, name)) return name;
    return Object.hasOwn(current, name) || hasBoth(name, stored) ? name : stored;
  };
  for (const name of Object.keys(given)) {
    if (isStoredName(scope, kind, storedName(name)) || (EXPORT_COLUMNS.has(name) && !kind.attributes.has(name)))
      continue;
    const change = given[name] as AttributeChange;
    const isHarmless = isRemoval(change) || [current, seen].some((had) => isSameGiven(ownOf(had, name), change));
    const stored = isExport ? undefined : kind.attributes.get(name)?.stored;
    if (stored !== undefined)
      (isHarmless ? warnings : mistakes).push(ambiguousName(kind, name, stored, Object.hasOwn(current, name)));
    else if (!isHarmless) mistakes.push(undeclaredAttribute(kind, name));
  }
  return { storedName, mistakes, warnings };
};

/**
 * Like `resolveNames`, but also reports the mistakes. Returns a function that gives an object its stored names.
 *
 * @throws ReplicaError `invalid_change` under `strict`.
 */
export const judgeNames = (scope: NameScope, given: Named, write: NamedWrite): (<V>(named: Named<V>) => Named<V>) => {
  const { mistakes, storedName, warnings } = resolveNames(scope, given, write);
  for (const mistake of mistakes) scope.mistakes?.report(mistake);
  for (const warning of warnings) scope.mistakes?.warn(warning);
  return (named) =>
    Object.keys(named).every((name) => storedName(name) === name)
      ? named
      : Object.fromEntries(Object.entries(named).map(([name, value]) => [storedName(name), value]));
};

const EXPORT_COLUMNS: ReadonlySet<string> = new Set(["uuid", "exported"]);

/** A node without sites does not know its area attribute yet, so the default name is assumed. */
const isStoredName = ({ area, schema }: NameScope, kind: EntryKind, name: string): boolean =>
  kind.byStored.has(name) ||
  name === KIND ||
  Object.hasOwn(schema, name) ||
  (area === undefined ? name === (kind.fixedAttribute ?? AREA) && !kind.attributes.has(name) : name === area);

/** Returns whether a change only removes a value, or elements or keys of a value. */
const isRemoval = (change: unknown): boolean =>
  change === undefined || (isRecord(change) && Array.isArray(change.remove) && Object.keys(change).length === 1);

/** Returns a name in quotes. The name comes from a request, and can be of any length. */
const quoted = (name: string): string => JSON.stringify(name.slice(0, 100));

const undeclaredAttribute = ({ attributes, name: kind }: EntryKind, name: string): Mistake => {
  const stored = attributes.get(name)?.stored;
  const remedy =
    stored === undefined
      ? `Declare the attribute, or correct its name. ${remedyFor(name, [...attributes.keys()])}`
      : `An export uses stored names. Write ${quoted(stored)} instead.`;
  return {
    name: "undeclared_attribute",
    kind,
    attribute: name.slice(0, 100),
    message: `The kind ${kind} has no attribute that is stored as ${quoted(name)}, so applications do not read this value. ${remedy}`,
  };
};

const ambiguousName = ({ name: kind }: EntryKind, name: string, stored: string, isStray: boolean): Mistake => {
  const reason = isStray ? `the entry also has a stray value under ${quoted(name)}` : "the write gives both names";
  const remedy = isStray
    ? `Write ${quoted(stored)} instead, and remove the stray value.`
    : "Give only one of the names.";
  return {
    name: "ambiguous_name",
    kind,
    attribute: name,
    message: `The attribute ${quoted(name)} of the kind ${kind} is stored as ${quoted(stored)}, but ${reason}. ${quoted(name)} therefore means a separate attribute, which applications do not read. ${remedy}`,
  };
};
