import type { ConflictJson, ConflictSideJson, EntryJson, JsonObject, SchemaJson } from "@concordat/http-api/json";
import { formatCount } from "../quantity.js";
import { sentence, withStop } from "../sentence.js";
import { siteName } from "./areas.js";
import { KIND, labelOf } from "./columns.js";
import { decimalsOf, withDecimals } from "./decimals.js";
import { isEqual, ownValue, shownValue } from "./value.js";

/** A group of conflicts that have the same cause and are resolved together. */
export interface Decision {
  /** The ID of the shared cause, or the conflict's own ID if the group has only one conflict. */
  readonly id: string;
  readonly conflicts: readonly [ConflictJson, ...ConflictJson[]];
}

export const decisionsOf = (conflicts: readonly ConflictJson[]): readonly Decision[] => {
  const decisions = new Map<string, Decision>();
  for (const conflict of conflicts) {
    const cause = conflict.cause ?? conflict.id;
    const others = decisions.get(cause)?.conflicts;
    decisions.set(
      cause,
      others ? { id: cause, conflicts: [...others, conflict] } : { id: conflict.id, conflicts: [conflict] },
    );
  }
  return [...decisions.values()];
};

/**
 * Returns whether the current conflicts (`now`) include any conflict or value that was not displayed to the user
 * (`shown`), and that a resolution would affect.
 *
 * @param isPartial whether the card told the user that it lists only some of the conflicts with this cause
 */
export const hasUnseen = (shown: Decision, now: readonly ConflictJson[], isPartial: boolean): boolean => {
  const seen = new Map(shown.conflicts.map((conflict) => [conflict.id, JSON.stringify(sidesOf(conflict))]));
  return now.some((one) => (seen.has(one.id) ? seen.get(one.id) !== JSON.stringify(sidesOf(one)) : !isPartial));
};

/** The entries that have been loaded so far, by UUID, and the schema that determines their labels. */
export type Entries = ReadonlyMap<string, Pick<EntryJson, "attributes" | "hidden" | "hiddenValues"> | undefined> & {
  readonly schema?: SchemaJson;
};

export const sidesOf = ({ winner, losers }: ConflictJson): readonly ConflictSideJson[] => [
  ...(winner ? [winner] : []),
  ...losers,
];

/**
 * Returns the UUIDs of the entries involved in a group of conflicts. For a duplicate value, the result includes every
 * entry that has the value.
 */
export const uuidsOf = ({ conflicts }: Decision): readonly string[] => [
  ...new Set(conflicts.flatMap((one) => (one.kind === "unique" ? sidesOf(one).map(({ uuid }) => uuid) : one.uuid))),
];

/** Returns the attributes of an entry in a conflict. A deleted entry's attributes come from the conflict itself. */
export const attributesIn = ({ conflicts }: Decision, uuid: string, entries: Entries): JsonObject | undefined =>
  entries.get(uuid)?.attributes ??
  conflicts.flatMap(sidesOf).find((side) => side.uuid === uuid && side.attributes)?.attributes;

/**
 * Returns the name of an entry in a conflict. If entries with a duplicate unique value also have the same name, the
 * names are disambiguated.
 */
export const nameIn = (decision: Decision, uuid: string, entries: Entries): string => {
  const { schema } = entries;
  const valuesOf = (one: string) => ({ ...entries.get(one)?.hiddenValues, ...attributesIn(decision, one, entries) });
  const values = valuesOf(uuid);
  const name = labelOf({ uuid, attributes: values }, schema);
  const rivals = decision.conflicts[0].kind === "unique" ? uuidsOf(decision).filter((one) => one !== uuid) : [];
  const namesakes = rivals.filter((one) => labelOf({ uuid: one, attributes: valuesOf(one) }, schema) === name);
  if (namesakes.length === 0) return name;
  const own = Object.entries(values).filter(([key, value]) =>
    namesakes.every((one) => !isEqual(ownValue(valuesOf(one), key), value)),
  );
  return `${name} (${labelOf({ uuid, attributes: Object.fromEntries(own) }, schema)})`;
};

const TITLES: Readonly<Record<string, string>> = {
  overwrite: "Concurrent edit",
  deletion: "Edited and deleted",
  unique: "Duplicate value",
  reference: "Broken reference",
  invalid: "Invalid entry",
  waiting: "Waiting write",
  creation: "Created twice",
};

/**
 * Returns the display name of a conflict type. An unknown type from a newer version is displayed by its internal name.
 */
export const conflictTitle = ({ kind }: ConflictJson): string => TITLES[kind] ?? kind;

/**
 * Returns the name of the site whose write is waiting for an operator's decision. The name has to be parsed from the
 * conflict's message.
 */
export const senderOf = ({ message }: ConflictJson): string => {
  const [, origin] = /^The site (\S+) sent/.exec(message) ?? [];
  return origin === undefined ? "a site" : siteName(origin);
};

/** Returns a short description of a group of conflicts, which names entries by their labels. */
export const decisionText = (decision: Decision, entries: Entries): string => {
  const { conflicts } = decision;
  const [first] = conflicts;
  const { kind, uuid, message, violations = [] } = first;
  const isOne = conflicts.length === 1;
  const count = formatCount(conflicts.length);
  const subject = isOne ? nameIn(decision, uuid, entries) : `${count} entries`;
  const named = sentence(message.replace(UUID_IN_MESSAGE, (_, one: string) => nameIn(decision, one, entries)));
  switch (kind) {
    case "reference":
      // A child whose parent is in another area has no resolution, and its message says what to do.
      return first.resolutions.length === 0 ? named : referenceText(conflicts, entries);
    case "deletion":
      if (first.resolutions.includes("delete"))
        return `${subject} ${isOne ? "was" : "were"} created on several nodes, and deleted on one of them before they had synced. The deletion is not in effect.`;
      return `${subject} ${isOne ? "was" : "were"} edited on one node and deleted on another. The deletion is in effect.`;
    case "waiting":
      return `${senderOf(first)} made changes to ${subject} without permission, so the changes have not been applied.${FIXED_AREA_NOTE.exec(message)?.[0] ?? ""}${restoreText(conflicts)}`;
    case "unique":
      return uniqueText(decision, entries);
    case "invalid": {
      const reasons = violations.map(({ attribute, message }) => `${attribute} ${message}`).join(", ");
      return `${subject} ${isOne ? "violates" : "violate"} the schema: ${withStop(reasons)}`;
    }
    case "overwrite":
      return isOne ? named : `One write overwrote ${count} values that were written concurrently on other nodes.`;
    default:
      return isOne ? named : `${count} conflicts have the same cause. ${named}`;
  }
};

/** Repeats what the messages of a group of waiting writes say about a restore, and about the cost of a rejection. */
const restoreText = (conflicts: readonly ConflictJson[]): string => {
  const countWith = (words: string): number => conflicts.filter(({ message }) => message.includes(words)).length;
  const deleted = countWith("rejecting the changes deletes it");
  const cause = " They include changes that this node lacks, as happens after a restore or a switch of hubs.";
  const cost = ` Discarding them deletes ${deleted === 1 ? "1 entry" : `${formatCount(deleted)} entries`}.`;
  return (countWith("after a restore") > 0 ? cause : "") + (deleted > 0 ? cost : "");
};

/** Matches the sentence that says how a fixed area limits the decision on a waiting write. */
const FIXED_AREA_NOTE = / The [^.]* fixed area ".*"[^.]*\./;

const UUID_IN_MESSAGE = /\b[Ee]ntry ([0-9a-f-]{36})/g;

export const listed = (names: readonly string[]): string => new Intl.ListFormat("en-GB").format(names);

const uniqueText = (decision: Decision, entries: Entries): string => {
  const [{ attribute, winner, losers }] = decision.conflicts;
  const uuids = uuidsOf(decision);
  const subject =
    uuids.length > 3
      ? `${formatCount(uuids.length)} entries`
      : listed(uuids.map((one) => nameIn(decision, one, entries)));
  const value = shownValue(losers[0]?.value ?? "").text;
  const first = winner ? ` ${nameIn(decision, winner.uuid, entries)} had it first.` : "";
  return `${subject} have the same ${attribute}, ${value}, which must be unique.${first}`;
};

const referenceText = (conflicts: Decision["conflicts"], entries: Entries): string => {
  const [{ target }] = conflicts;
  const what = target
    ? `${labelOf({ attributes: {}, ...target }, entries.schema)} was deleted`
    : "The referenced entry has been purged or has not been replicated yet";
  const referrers = [...new Set(conflicts.map(({ uuid }) => uuid))];
  const [kind, ...others] = new Set(referrers.map((uuid) => ownValue(entries.get(uuid)?.attributes ?? {}, KIND)));
  const noun = typeof kind === "string" && kind !== "" && others.length === 0 ? kind : "entry";
  return referrers.length === 1
    ? `${what}, but this ${noun} refers to it.`
    : `${what}, but ${formatCount(referrers.length)} ${pluralOf(noun)} refer to it.`;
};

/** Returns the English plural of a noun. A noun such as "settings" is treated as already plural. */
const pluralOf = (noun: string): string => {
  if (/(ss|us|x|ch|sh)$/.test(noun)) return `${noun}es`;
  return /[^aeiou]y$/.test(noun) ? `${noun.slice(0, -1)}ies` : noun.replace(/s?$/, "s");
};

/**
 * Formats the conflicting values of one attribute. Values are formatted as JSON if the normal format would hide a
 * difference in type, such as 5 versus "5".
 *
 * @param entries the entries that the values may refer to
 */
export const sideTexts = (sides: readonly ConflictSideJson[], entries: Entries = new Map()): readonly string[] => {
  const types = new Set(sides.flatMap(({ value }) => (value === undefined ? [] : typeof value)));
  const decimals = decimalsOf(sides.map(({ value }) => value));
  return sides.map(({ value }) => {
    if (value === undefined) return "no value";
    if (types.size > 1 || types.has("object")) return JSON.stringify(value, undefined, 2);
    const target = typeof value === "string" ? entries.get(value) : undefined;
    return target
      ? labelOf({ uuid: String(value), ...target }, entries.schema)
      : withDecimals(shownValue(value).text, decimals);
  });
};
