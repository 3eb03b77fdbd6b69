import { type EntryKinds, isRecord, messageOf, type Where } from "@concordat/replica/portable";
import { type EntryRule, parseEntryRule } from "@concordat/replica/sync";
import { childKindsOf } from "./child-kinds.js";

export type Permission = "reads" | "writes";

/** A validated item of `grants`, or the top level of the rights. */
export interface CheckedGrant extends Readonly<Record<Permission | "kinds", ReadonlySet<string>>> {
  /** The items of `where`. A grant without them covers its whole areas. */
  readonly rules?: readonly EntryRule[];
  readonly onDemand?: boolean;
}

type Given = Readonly<Partial<Record<Permission | "kinds" | "onDemand" | "where", unknown>>>;

/** Checks the areas and kinds at the top level of the rights. */
export const checkAreas = ({ kinds, reads, writes }: Given): CheckedGrant => ({
  reads: setOf("reads", reads),
  writes: setOf("writes", writes),
  kinds: setOf("kinds", kinds),
});

/** @throws TypeError if the grant is malformed, or if its `where` might not mean what it says. */
export const checkGrant = (given: Given, declared: EntryKinds): CheckedGrant => {
  const { kinds, onDemand = false, reads, writes }: Given = Object(given);
  const areas = checkAreas({ kinds, reads, writes: writes ?? [] });
  if (typeof onDemand !== "boolean")
    throw new TypeError(`rightsOf must return "onDemand" as true or false, but got ${JSON.stringify(onDemand)}.`);
  // An undefined `where` is a mistake, which must not grant the whole areas.
  return "where" in given
    ? { ...areas, onDemand, rules: parseRules(given.where, areas.kinds, declared) }
    : { ...areas, onDemand };
};

/** Returns the kinds `tops`, and their descendant kinds that can be reached through granted kinds. */
export const kindsBelow = (tops: Iterable<string>, granted: ReadonlySet<string>, declared: EntryKinds): Set<string> => {
  const reached = new Set(tops);
  for (const parent of reached)
    for (const { kind } of childKindsOf(parent, declared)) if (granted.has(kind.name)) reached.add(kind.name);
  return reached;
};

const parseRules = (given: unknown, granted: ReadonlySet<string>, declared: EntryKinds): EntryRule[] => {
  if (!isRecord(given))
    throw invalid("It must map kinds to conditions, as in { patient: { team: user } }, or be left out of the grant.");
  const rules = Object.entries(given).map(([name, where]) => {
    const kind = granted.has(name) ? declared.byName.get(name) : undefined;
    if (kind === undefined) throw invalid(`"${name}" is not a declared kind that the grant lists in "kinds".`);
    if (!isRecord(where)) throw invalid(`The conditions for "${name}" must be an object, but got ${String(where)}.`);
    try {
      return parseEntryRule(kind, where as Where);
    } catch (error) {
      throw invalid(`In the conditions for "${name}": ${messageOf(error)}`);
    }
  });
  const [stray] = granted.difference(kindsBelow(Object.keys(given), granted, declared));
  if (stray === undefined) return rules;
  throw invalid(
    `The kind "${stray}" has no conditions, and does not belong to a granted kind that has some. Add conditions for it, or move it to another grant.`,
  );
};

const setOf = (name: string, list: unknown): ReadonlySet<string> => {
  if (Array.isArray(list) && list.every((one) => typeof one === "string")) return new Set(list);
  throw new TypeError(`rightsOf must return "${name}" as an array of strings, but got ${JSON.stringify(list)}.`);
};

const invalid = (detail: string): TypeError => new TypeError(`rightsOf returned an invalid "where". ${detail}`);
