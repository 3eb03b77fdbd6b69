import type { ConflictJson, SchemaJson } from "@concordat/http-api/json";
import { type CommandTwin, TWINS } from "../command-twin.js";
import { formatCount, formatEntries } from "../quantity.js";
import { kindIn, labelOf, rulesOf, schemaFor } from "./columns.js";
import { type Decision, type Entries, listed, nameIn, senderOf, sidesOf, sideTexts, uuidsOf } from "./decision.js";
import { describeUniqueCopy } from "./unique-values.js";

/** One way to resolve a conflict. */
export interface Choice extends Outcome {
  readonly body: { readonly action: string; readonly loser?: number };
  readonly twin: CommandTwin;
}

interface Outcome {
  /** A label that describes the result, such as "Keep 14.9" or "Use 13.5". */
  readonly label: string;
  /** A description of the data that this choice discards or replaces. */
  readonly meaning: string;
}

const FLAGS: Readonly<Record<string, readonly string[]>> = {
  "keep-winner": ["--keep", "winner"],
  "keep-loser": ["--keep", "loser"],
  restore: ["--restore"],
  "bring-back": ["--bring-back"],
  delete: ["--delete"],
  discard: ["--discard"],
  merge: ["--merge"],
};

/** Returns the available resolutions. The list is empty if the conflict can be resolved only by editing the entries. */
export const choicesOf = (decision: Decision, entries: Entries, schema: SchemaJson): readonly Choice[] => {
  const { id, conflicts } = decision;
  const [{ kind, losers, resolutions }] = conflicts;
  const hasSeveral = conflicts.length === 1 && losers.length > 1;
  return resolutions.flatMap((action) => {
    const ofLosers = hasSeveral && action !== "keep-winner" ? [...losers.keys()] : [undefined];
    const places = action === "merge" ? [undefined, ...losers.keys()] : ofLosers;
    return places.flatMap((loser) => {
      const outcome =
        action === "merge"
          ? mergeOutcome(loser, losers.length)
          : (OUTCOMES[kind] ?? unknownOutcomes)({ decision, entries, schema, loser: loser ?? 0 })[action];
      if (outcome === undefined) return [];
      const flags = [...(FLAGS[action] ?? []), ...(loser === undefined ? [] : ["--loser", String(loser)])];
      return { ...outcome, body: { action, ...(loser !== undefined && { loser }) }, twin: TWINS.settle(id, ...flags) };
    });
  });
};

interface Situation {
  readonly decision: Decision;
  readonly entries: Entries;
  readonly schema: SchemaJson;
  /** The index of the losing value that `keep-loser` and `restore` would use. */
  readonly loser: number;
}

/** Describes the outcome of each action for one type of conflict. Actions without an outcome are not offered. */
type Outcomes = (situation: Situation) => Readonly<Record<string, Outcome | undefined>>;

/**
 * The maximum length of a value in a label. Longer values are left out of the label, because the conflict card shows
 * them in full.
 */
const LABEL_CHARACTERS = 32;

/** Returns a short label for each conflicting value, starting with the winning value. */
const valueNames = (conflict: ConflictJson, entries: Entries): readonly string[] => {
  const texts = sideTexts(sidesOf(conflict), entries);
  const areShort = texts.every((text) => text.trim() !== "" && text.length <= LABEL_CHARACTERS && !text.includes("\n"));
  if (areShort && new Set(texts).size === texts.length) return texts;
  return texts.map((_, at) =>
    at === 0 ? "the current value" : texts.length > 2 ? `other value ${at}` : "the other value",
  );
};

const overwriteOutcomes: Outcomes = ({ decision: { conflicts }, entries, schema, loser }) => {
  const [conflict] = conflicts;
  const aboutCopies = conflicts.flatMap(({ uuid, attribute = "" }) =>
    describeUniqueCopy(schema, entries.get(uuid)?.attributes ?? {}, attribute),
  );
  const copying = (meaning: string): string => [meaning, ...new Set(aboutCopies)].join(" ");
  if (conflicts.length > 1) {
    const count = formatCount(conflicts.length);
    return {
      "keep-winner": { label: `Keep the ${count} current values`, meaning: "Discards the other values." },
      "keep-loser": { label: `Use the ${count} other values`, meaning: "Replaces the current values." },
      restore: { label: "Keep both", meaning: copying("Saves a copy of each entry with the other value.") },
    };
  }
  const { attribute, key = attribute, winner, losers } = conflict;
  const [current = "", ...others] = valueNames(conflict, entries);
  const other = others[loser] ?? "";
  const discarded = losers.every(({ removed }) => removed) ? "the removal" : listed(others);
  const isRemoval = losers[loser]?.removed === true;
  return {
    "keep-winner": {
      label: winner?.removed ? `Keep ${key} removed` : `Keep ${current}`,
      meaning: `Discards ${discarded}.`,
    },
    "keep-loser": {
      label: isRemoval ? `Remove ${key}` : `Use ${other}`,
      meaning: winner?.removed ? `Restores ${key}.` : `Replaces ${current}.`,
    },
    restore: {
      label: losers.length > 1 ? `Keep ${current} and ${other}` : "Keep both",
      meaning: copying(`Saves a copy of the entry ${isRemoval ? `without ${key}` : `with ${other}`}.`),
    },
  };
};

// For a deletion, `restore` does the same as `keep-loser`.
const deletionOutcomes: Outcomes = ({ decision, entries }) => {
  const [uuid = "", ...others] = uuidsOf(decision);
  const what = others.length === 0 ? nameIn(decision, uuid, entries) : formatEntries(others.length + 1);
  if (decision.conflicts[0].resolutions.includes("delete"))
    return {
      "keep-winner": { label: `Keep ${what}`, meaning: "Discards the deletion." },
      delete: { label: `Delete ${what}`, meaning: "Completes the deletion." },
    };
  return {
    "keep-winner": { label: `Keep ${what} deleted`, meaning: "Discards the edit." },
    "keep-loser": { label: `Restore ${what}`, meaning: "Undoes the deletion, and keeps the edit." },
  };
};

const uniqueOutcomes: Outcomes = ({ decision, entries, loser }) => {
  const [{ attribute, winner, losers }] = decision.conflicts;
  const [text = ""] = sideTexts(losers, entries);
  const value = text.length <= LABEL_CHARACTERS ? text : `the ${attribute}`;
  const uuids = uuidsOf(decision);
  const nameOf = (uuid: string): string => nameIn(decision, uuid, entries);
  const givenTo = (verb: string, uuid: string | undefined): Outcome | undefined =>
    uuid === undefined
      ? undefined
      : {
          label: `${verb} ${nameOf(uuid)}`,
          meaning: `Removes it from ${listed(uuids.filter((other) => other !== uuid).map(nameOf))}.`,
        };
  return {
    "keep-winner": givenTo(`Keep ${value} on`, winner?.uuid),
    "keep-loser": givenTo(`Move ${value} to`, losers[loser]?.uuid),
  };
};

const referenceOutcomes: Outcomes = ({ decision: { conflicts }, entries, schema }) => {
  const [{ uuid, attribute = "", target }] = conflicts;
  const referrer = entries.get(uuid);
  const isRequired = rulesOf(schemaFor(schema, referrer && kindIn(referrer.attributes)), attribute)?.required;
  // The node removes a dangling reference only if the reference is hidden and the attribute is optional.
  const stays = isRequired || (referrer !== undefined && !referrer.hidden?.includes(attribute));
  const references = conflicts.length === 1 ? "reference" : "references";
  const name = target && labelOf({ attributes: {}, ...target }, schema);
  return {
    "keep-winner": {
      label: stays ? `Keep the broken ${references}` : `Remove the ${references}`,
      meaning: name === undefined ? "The missing entry is not restored." : `${name} stays deleted.`,
    },
    delete: {
      label: `Delete ${conflicts.length === 1 ? "this entry" : formatEntries(conflicts.length)}`,
      meaning: "Completes the deletion of the parent, and deletes any descendants too.",
    },
    "bring-back": { label: `Restore ${name}`, meaning: `Undoes the deletion, which repairs the ${references}.` },
  };
};

const waitingOutcomes: Outcomes = ({ decision: { conflicts } }) => {
  const changes = `the changes from ${senderOf(conflicts[0])}`;
  const label = `Discard ${changes}`;
  return {
    // Rejecting a removed site's changes would store their change IDs, which may be forged.
    ...(conflicts[0].resolutions.includes("discard")
      ? { discard: { label, meaning: "Drops them from this node, and leaves the entries as they are." } }
      : { "keep-winner": { label, meaning: "Undoes them on every node, including the site." } }),
    "keep-loser": { label: `Apply ${changes}`, meaning: "Replaces the current values on every node." },
  };
};

/** @param loser the index of the hidden version whose area is kept, or `undefined` to keep the visible area. */
const mergeOutcome = (loser: number | undefined, loserCount: number): Outcome => {
  const other = loserCount > 1 ? `other version ${(loser ?? 0) + 1}` : "the other version";
  return {
    label: `Merge in the area of ${loser === undefined ? "the current version" : other}`,
    meaning: "Keeps one entry, and moves its children there. Values that differ become new conflicts.",
  };
};

const unknownOutcomes: Outcomes = () => ({
  "keep-winner": { label: "Keep the current version", meaning: "Discards the other version." },
  "keep-loser": { label: "Use the other version", meaning: "Replaces the current version." },
});

const OUTCOMES: Readonly<Record<string, Outcomes>> = {
  overwrite: overwriteOutcomes,
  deletion: deletionOutcomes,
  unique: uniqueOutcomes,
  reference: referenceOutcomes,
  waiting: waitingOutcomes,
};
