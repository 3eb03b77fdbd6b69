import { type Json, valueFromJson } from "@concordat/json/portable";
import type { Value } from "@concordat/replica";
import { keyOfGiven } from "@concordat/replica/portable/internal";
import type { Assignment } from "./attribute-change.js";

/** The part of a change that writes one field, which is a register, a map key or a set element. */
export interface FieldChange {
  /** The map key, or the key of the set element. It is empty for a register. */
  readonly key: string;
  readonly change: Assignment;
  /** The attribute's current value. A set is reduced to this element, so that a comparison takes constant time. */
  readonly now: Value | undefined;
}

/** Splits a change into one part for each field. If a change both removes and sets a key, the value wins. */
export const splitFields = (change: Assignment, now: Value | undefined): FieldChange[] => {
  if (change.merge === "register") return [{ key: "", change, now }];
  if (change.merge === "map")
    return [
      ...Object.entries(change.set).map(([key, value]) => ({
        key,
        change: { ...change, set: { [key]: value }, remove: [] },
        now,
      })),
      ...change.remove
        .filter((key) => !Object.hasOwn(change.set, key))
        .map((key) => ({ key, change: { ...change, set: {}, remove: [key] }, now })),
    ];
  const present = new Map<string, Value[]>(Array.isArray(now) ? now.map((one) => [keyOfGiven(one), [one]]) : []);
  return (["add", "remove"] as const).flatMap((list) =>
    change[list].map((element) => {
      const key = keyOfElement(element);
      return { key, change: { ...change, add: [], remove: [], [list]: [element] }, now: present.get(key) };
    }),
  );
};

/** Returns a change without the fields that have these keys, or `undefined` if no field remains. */
export const withoutFields = (change: Assignment, keys: ReadonlySet<string>): Assignment | undefined => {
  if (keys.size === 0) return change;
  if (change.merge === "register") return undefined;
  if (change.merge === "set") {
    const isKept = (element: Json): boolean => !keys.has(keyOfElement(element));
    const [add, remove] = [change.add.filter(isKept), change.remove.filter(isKept)];
    return add.length + remove.length > 0 ? { ...change, add, remove } : undefined;
  }
  const members = Object.entries(change.set).filter(([key]) => !keys.has(key));
  const remove = change.remove.filter((key) => !keys.has(key));
  return members.length + remove.length > 0 ? { ...change, set: Object.fromEntries(members), remove } : undefined;
};

const keyOfElement = (element: Json): string => keyOfGiven(valueFromJson(element, ""));
