import type { AttributeEdit, Entry } from "../api/entry.js";
import type { EntryAttribute, EntryKind } from "../api/entry-kinds.js";
import { isSameGiven } from "../api/same-given.js";
import { acceptedOf, isWithheld, ownOf } from "../view/kind-view.js";

/**
 * Removes from a write the values that a read has substituted, so that saving a form never turns them into data.
 *
 * A read substitutes a placeholder for a required value that is missing, and a placeholder or the default for a value
 * that it cannot use. A write that names only such attributes is returned unchanged, because that is how an application
 * repairs an invalid value. A missing value may really be `""`, 0 or `false`, so those placeholders are always written.
 *
 * @param given the written values, by their stored names.
 * @param read returns the entry. It is called only if a written value equals a substitute.
 */
export const withoutSubstitutes = <Given extends Readonly<Record<string, AttributeEdit>>>(
  given: Given,
  kind: EntryKind,
  read: () => Entry,
): Given => {
  const names = Object.keys(given);
  if (names.length < 2) return given;
  const repeated = names.filter((name) => equalsAbsent(given[name], kind.byStored.get(name)));
  if (repeated.length === 0) return given;
  const entry = read();
  const substituted = names.filter((name) => isSubstituted(entry, kind.byStored.get(name)));
  if (substituted.length === names.length) return given;
  const isEdit = ([name]: [string, unknown]): boolean => !(repeated.includes(name) && substituted.includes(name));
  return Object.fromEntries(Object.entries(given).filter(isEdit)) as Given;
};

/** Returns whether an entry has a value for the attribute, but none that the attribute's rules accept. */
export const isUnreadable = (entry: Entry, attribute: EntryAttribute): boolean => {
  const { stored } = attribute;
  const isStored = ownOf(entry.attributes, stored) !== undefined || Object.hasOwn(entry.unread, stored);
  return isStored && acceptedOf(entry, attribute) === undefined;
};

const isSubstituted = (entry: Entry, attribute: EntryAttribute | undefined): boolean => {
  if (attribute === undefined || acceptedOf(entry, attribute) !== undefined || isWithheld(entry, attribute))
    return false;
  const isArtificial = attribute.default === undefined && !ORDINARY_PLACEHOLDERS.includes(attribute.absent);
  return isArtificial || isUnreadable(entry, attribute);
};

const ORDINARY_PLACEHOLDERS: readonly unknown[] = [undefined, "", 0, false];

/** Returns whether `given` is what a read returns for an attribute without a readable value. */
const equalsAbsent = (given: AttributeEdit, attribute: EntryAttribute | undefined): boolean =>
  attribute !== undefined &&
  (given === attribute.absent || (typeof given === "object" && isSameGiven(attribute.absent, given)));
