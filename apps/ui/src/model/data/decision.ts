import type { ConflictJson, ConflictSideJson, EntryJson } from "@concordat/http-api/json";
import { type CommandTwin, TWINS } from "../command-twin.js";
import { formatCount } from "../quantity.js";
import { sentence, withStop } from "../sentence.js";
import { KIND, labelOf } from "./columns.js";
import { ownValue } from "./value.js";

/** A group of conflicts that have the same cause and are resolved together. */
export interface Decision {
  /** The ID of the cause, or of the conflict if there is only one. */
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

/** The entries that have been loaded so far, by UUID. */
type Entries = ReadonlyMap<string, Pick<EntryJson, "attributes"> | undefined>;

/** Returns a short description of a group of conflicts. */
export const decisionText = ({ conflicts }: Decision, entries: Entries): string => {
  const [{ kind, message, violations = [] }] = conflicts;
  if (kind === "reference") return referenceText(conflicts, entries);
  if (conflicts.length === 1) return sentence(message);
  const count = formatCount(conflicts.length);
  switch (kind) {
    case "deletion":
      return `${count} entries were deleted on one node while they were being changed on another.`;
    case "waiting":
      return `A site has sent changes to ${count} entries that are outside its rights.`;
    case "overwrite":
      return `One write overwrote ${count} values that were written concurrently on other nodes.`;
    case "invalid":
      return `${count} entries violate the schema in the same way: ${withStop(violations.map(({ attribute, message }) => `${attribute} ${message}`).join(", "))}`;
    default:
      return `${count} conflicts have the same cause. ${sentence(message)}`;
  }
};

const referenceText = (conflicts: Decision["conflicts"], entries: Entries): string => {
  const [{ target }] = conflicts;
  const what = target
    ? `${labelOf({ attributes: {}, ...target })} was deleted`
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

export interface Choice {
  readonly body: { readonly action: string; readonly loser?: number };
  readonly label: string;
  readonly meaning: string;
  readonly twin: CommandTwin;
}

/** Returns the available resolutions. The list is empty if only a new write to the entries can resolve the conflict. */
export const choicesOf = ({ id, conflicts }: Decision): readonly Choice[] => {
  const [{ kind, winner, losers, target, resolutions }] = conflicts;
  const several = conflicts.length === 1 && losers.length > 1;
  return [...resolutions, ...(target ? ["bring-back"] : [])].flatMap((action) => {
    const words = (ACTIONS_BY_KIND[kind] ?? ACTIONS)[action];
    if (words === undefined) return [];
    const { label, flags } = words;
    const meaning = action === "keep-loser" && winner?.deleted ? COMES_BACK : words.meaning;
    if (action === "keep-winner" || !several)
      return [{ body: { action }, label, meaning, twin: TWINS.settle(id, ...flags) }];
    return losers.map((_, loser) => ({
      body: { action, loser },
      label: `${label} (${loser + 1})`,
      meaning,
      twin: TWINS.settle(id, ...flags, "--loser", String(loser)),
    }));
  });
};

interface ActionWords {
  readonly label: string;
  readonly meaning: string;
  readonly flags: readonly string[];
}

const ACTIONS: Readonly<Record<string, ActionWords>> = {
  "keep-winner": { label: "Keep the winner", meaning: "discards the losing version", flags: ["--keep", "winner"] },
  "keep-loser": { label: "Keep the loser", meaning: "replaces the winning version", flags: ["--keep", "loser"] },
  restore: { label: "Keep both", meaning: "saves the losing version as a new entry", flags: ["--restore"] },
};

const REFERENCE: Readonly<Record<string, ActionWords>> = {
  "keep-winner": {
    label: "Remove the reference",
    meaning: "a required reference is kept, but points to nothing",
    flags: ["--keep", "winner"],
  },
  "bring-back": {
    label: "Restore the entry",
    meaning: "restores its values, and existing references point to it again",
    flags: ["--bring-back"],
  },
};

const WAITING: Readonly<Record<string, ActionWords>> = {
  "keep-winner": { label: "Reject", meaning: "undoes the site's changes on every node", flags: ["--keep", "winner"] },
  "keep-loser": { label: "Accept", meaning: "applies the site's changes", flags: ["--keep", "loser"] },
};

const ACTIONS_BY_KIND: Readonly<Record<string, typeof ACTIONS>> = { reference: REFERENCE, waiting: WAITING };

/** Returns the heading of one version in a conflict. `loser` is its position among the losers, if it is one. */
export const sideTitle = ({ kind, losers }: ConflictJson, loser: number | undefined): string => {
  if (kind === "waiting") return loser === undefined ? "Current" : "With the site's changes";
  if (loser === undefined) return "Winner";
  return losers.length > 1 ? `Loser (${loser + 1})` : "Loser";
};

const COMES_BACK = "restores the deleted entry";

/**
 * Formats the versions in a conflict for display. Values are shown as JSON unless they are all strings. A missing value
 * is shown as "removed" or "deleted".
 */
export const sideTexts = (sides: readonly ConflictSideJson[]): readonly string[] => {
  const arePlain = sides.every(({ value }) => value === undefined || typeof value === "string");
  return sides.map(({ value, attributes, removed, deleted }) => {
    if (deleted) return "deleted";
    if (removed) return "removed";
    return arePlain && typeof value === "string" ? value : JSON.stringify(value ?? attributes, undefined, 2);
  });
};
