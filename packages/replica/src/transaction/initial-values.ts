import { type ChangeId, type EntryState, type LiveEntry, parseUuid, writtenRegister } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import type { Attributes } from "../api/entry.js";
import { KIND, kindNamed } from "../api/entry-kinds.js";
import { parentRuleFor } from "../areas/parents.js";
import { placementOf } from "../database/area.js";
import type { Database } from "../database/database.js";
import { currentIn, type FamilyTransaction } from "./family-writes.js";

/** Returns the new `entry` with initial values filled in for the attributes that were not specified. */
export const withInitialValues = (database: Database, entry: LiveEntry, kind: unknown, at: ChangeId): LiveEntry => {
  const missing = [...initialValuesOf(database, kind)].filter(([name]) => !entry.attributes.has(name));
  if (missing.length === 0) return entry;
  const attributes = new Map(entry.attributes);
  for (const [name, value] of missing)
    attributes.set(name, { register: writtenRegister(undefined, at, encodeValue(value)) });
  return { ...entry, attributes };
};

/**
 * Returns the attributes that a new entry would have if it were created with `given`: with its initial values, and in
 * the area of its parent.
 */
export const asCreated = async (transaction: FamilyTransaction, given: Attributes): Promise<Attributes> => {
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
 * A kind's initial value takes precedence over an initial value that is declared for all entries. Both take precedence
 * over a site's default area.
 */
const initialValuesOf = ({ index, site }: Database, kind: unknown): ReadonlyMap<string, string> => {
  const { declared } = index.constraints;
  const firstArea = site?.rights.writes[0];
  const ofSite = site && firstArea !== undefined ? [[site.rights.attribute, firstArea] as const] : [];
  return new Map([...ofSite, ...(declared.every?.initial ?? []), ...(kindNamed(declared, kind)?.initial ?? [])]);
};

const parentNamedBy = async (transaction: FamilyTransaction, given: Attributes): Promise<EntryState | undefined> => {
  const rule = parentRuleFor(transaction.batch.database, given[KIND]);
  const reference = rule && given[rule.attribute];
  const uuid = typeof reference === "string" ? parseUuid(reference) : undefined;
  if (uuid === undefined) return undefined;
  await transaction.batch.load([uuid]);
  return currentIn(transaction, uuid);
};
