import { digestOf, isDigest, type Operation, type ValueChange } from "@concordat/client/protocol";
import { type Json, valueFromJson } from "@concordat/json/portable";
import type { Entry, Value } from "@concordat/replica";
import type { EntryOutline } from "@concordat/replica/internal";
import { acceptedOf, type EntryAttribute, type EntryKind, isSameGiven } from "@concordat/replica/portable";
import { type CheckedGrant, kindsBelow } from "../request/checked-grant.js";
import type { EntryAccess } from "../request/entry-access.js";
import { locate } from "../request/layout.js";
import type { UserRights } from "../request/user-rights.js";
import { type Assignment, compareChange } from "./attribute-change.js";
import { splitFields } from "./field-changes.js";
import { Rejection } from "./rejection.js";

/**
 * Returns the part of an edit that a grant with `where` permits. The attributes that decide the user's rights must keep
 * their values. They are left out, because even an unchanged value would win over a concurrent reassignment. An
 * unedited parent is left out for the same reason.
 *
 * @throws Rejection `not_allowed` if the operation changes such an attribute.
 */
export const withoutDeciding = (rights: UserRights, operation: Operation, kind: EntryKind, entry: Entry): Operation => {
  const deciding = rights.decidingAttributesOf(kind);
  const isKept = ([stored, change]: readonly [string, ValueChange]): boolean => {
    const attribute = kind.byStored.get(stored);
    // An invalid change is rejected as usual.
    if (attribute === undefined || (attribute.rules.merge ?? "register") !== change.merge) return true;
    if (!deciding.includes(stored)) return !attribute.rules.belongs || !isUnedited(change as Assignment, "");
    if (change.merge !== "counter" && keepsValue(change, entry, attribute)) return false;
    throw new Rejection("not_allowed", operation.uuid, { stored });
  };
  return { ...operation, changes: Object.fromEntries(Object.entries(operation.changes).filter(isKept)) };
};

/** Returns the rejection for an entry that the user may not write. It blames the area unless a rule is the cause. */
export const unwritable = (
  rights: UserRights,
  { attributes }: Pick<Entry, "attributes">,
  kind: EntryKind,
  concerns?: Rejection["attribute"],
): Rejection =>
  rights.writesIn(attributes[rights.layout.areaAttribute], kind.name)
    ? new Rejection("not_allowed")
    : new Rejection("area_not_writable", undefined, concerns);

/** An entry, and the user's access to it. */
interface Judged {
  readonly entry: EntryOutline;
  readonly access: EntryAccess;
}

/**
 * Checks a change of parent for a user with rules. The entry takes its descendants along, so the change must not
 * give the user a right to them that the user has lacked. For example, a former nurse must not move a visit to a
 * patient of her own.
 *
 * @throws Rejection `not_allowed`.
 */
export const expectNoGain = ({ grants, layout }: UserRights, kind: EntryKind, before: Judged, after: Judged): void => {
  const [from, to] = [locate(before.entry.view(), layout), locate(after.entry.view(), layout)];
  if (from === undefined || from.area !== to?.area) {
    if (before.access.isRuled) throw new Rejection("not_allowed");
    return;
  }
  if (from.parent?.uuid === to.parent?.uuid) return;
  const { area } = from;
  const kindsOf = ({ kinds }: CheckedGrant): Set<string> => kindsBelow([kind.name], kinds, layout.kinds);
  for (const gained of after.access.grants.filter((grant) => !before.access.grants.includes(grant))) {
    const former = grants.filter(
      (grant) => !grant.rules || (before.access.grants.includes(grant) && (gained.onDemand || !grant.onDemand)),
    );
    for (const permission of ["reads", "writes"] as const) {
      const permitting = former.filter((grant) => grant[permission].has(area));
      const had = new Set(permitting.flatMap((grant) => [...(grant.rules ? kindsOf(grant) : grant.kinds)]));
      if (gained[permission].has(area) && !kindsOf(gained).isSubsetOf(had)) throw new Rejection("not_allowed");
    }
  }
};

/** Returns whether each field of a change has either the value that the client has seen, or the current value. */
const keepsValue = (whole: Assignment, entry: Entry, attribute: EntryAttribute): boolean =>
  splitFields(whole, acceptedOf(entry, attribute)).every(
    ({ change, key, now }) => isUnedited(change, key) || compareChange(change, now, attribute) === "own",
  );

const isUnedited = (change: Assignment, key: string): boolean => {
  if (change.merge === "register") return change.isDefault === true || isSeen(change.value, change.seen);
  const memberOf = (map: Readonly<Record<string, Json>>) => (Object.hasOwn(map, key) ? map[key] : undefined);
  return change.merge === "map" && isSeen(memberOf(change.set), memberOf(change.seen));
};

const isSeen = (json: Json | undefined, seen: Json | undefined): boolean => {
  if (json === undefined || seen === undefined) return json === seen;
  const value: Value = valueFromJson(json, "");
  return isDigest(seen) ? digestOf(value).$object === seen.$object : isSameGiven(value, valueFromJson(seen, ""));
};
