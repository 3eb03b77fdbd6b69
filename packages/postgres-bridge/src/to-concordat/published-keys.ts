// Decides which attributes of a published kind PostgreSQL owns.

import type { Replica } from "@concordat/replica";
import { kindsInForce } from "@concordat/replica/sync";
import type { Turn } from "../turn/turn.js";
import type { ViewRow } from "./owned-conflicts.js";

/**
 * Records the keys that the rows publish, and returns the rows with NULL for each recorded key that they lack. A view
 * that uses `jsonb_strip_nulls` or a JSON column ends a value by omitting its key.
 */
export const withPublishedKeys = ({ db, progress }: Turn, rows: readonly ViewRow[]): ViewRow[] => {
  const keysByKind = new Map(Object.entries(progress.viewChecks?.publishedKeys ?? {}));
  const removalsByKind = new Map<string, Record<string, null>>();
  for (const kind of new Set(rows.map((row) => row.kind))) {
    const given = rows.flatMap((row) => (row.kind === kind ? Object.keys(row.attributes) : []));
    const declared = kindsInForce(db).byName.get(kind)?.attributes;
    // A misspelled key must not outlast its correction, and the removal of a counter would undo its increments.
    const isOwned = (name: string): boolean => declared?.has(name) === true && !isCounter(db, kind, name);
    const keys = [...new Set([...(keysByKind.get(kind) ?? []), ...given])].filter(isOwned);
    keysByKind.set(kind, keys);
    removalsByKind.set(kind, Object.fromEntries(keys.map((name) => [name, null])));
  }
  if (rows.length > 0) progress.viewChecks = { ...progress.viewChecks, publishedKeys: Object.fromEntries(keysByKind) };
  return rows.map((row) => ({ ...row, attributes: { ...removalsByKind.get(row.kind), ...row.attributes } }) as ViewRow);
};

/** Returns the error for a row that would replace a counter's value. A running total only adds to a counter. */
export const findCounterProblem = (db: Replica, { attributes, kind }: ViewRow): string | undefined => {
  const name = Object.keys(attributes).find((one) => isCounter(db, kind, one) && !Object(attributes[one]).by);
  return name === undefined
    ? undefined
    : `The view has a value for the counter "${name}", which would undo the shops' increments. Remove that key from the view, and publish each movement as an entry of its own.`;
};

const isCounter = (db: Replica, kind: string, name: string): boolean =>
  kindsInForce(db).byName.get(kind)?.attributes.get(name)?.rules.merge === "counter";
