import {
  ENTRY_MEMBERS,
  isJsonObject,
  type Json,
  JsonError,
  type JsonObject,
  parseTypedJson,
} from "@concordat/http-api/json";
import { readText } from "../client/typed-text.js";
import { usageError } from "../terminal/usage-error.js";

/** The input of `entry put` or `entry patch`. It has one of the two times if a command has printed it. */
export interface GivenEntry {
  readonly uuid?: string | undefined;
  readonly attributes: JsonObject;
  readonly modifiedAt?: string | undefined;
  /** For each attribute, when its value was written. A list omits it. */
  readonly written?: Json | undefined;
  /** The time that was passed to `entry get --at`. */
  readonly at?: string | undefined;
}

const PAST_ENTRY_MEMBERS = ["uuid", "attributes", "at", "isComplete"];

/** The other outputs that contain the values of entries, each with the members that identify it. */
const OTHER_OUTPUTS: readonly (readonly [members: readonly string[], name: string, remedy: string])[] = [
  [["uuid", "attributes", "deletion"], "a deleted entry", "To restore it, run: concordat revert TRANSACTION"],
  [["id", "shortId", "summary", "entries"], "a transaction", "To undo it, run: concordat revert TRANSACTION"],
  [["uuid", "action", "before", "after", "merges"], "a change", "To undo it, run: concordat revert TRANSACTION"],
  [
    ["transactions", "entries", "skippedEntries"],
    "the result of a revert",
    "To read an entry, run: concordat entry get UUID",
  ],
  [["id", "uuid", "losers", "resolutions"], "a conflict", "To resolve it, run: concordat conflicts resolve ID"],
  [["uuid", "writtenAt", "server"], "one side of a conflict", "To resolve it, run: concordat conflicts resolve ID"],
  [["uuid", "attributes", "modifiedAt", "state"], "a discarded entry", "To recover it, run: concordat import FILE"],
];

/**
 * Reads attributes from the argument, or from stdin if the argument is missing or `-`. Also accepts an entry as a
 * command prints it.
 */
export const readGivenEntry = async (argument = "-"): Promise<GivenEntry> => {
  if (argument === "-" && process.stdin.isTTY)
    throw usageError("No attributes were given. Pass a JSON object as an argument or on stdin.");
  const json = parseInput(argument === "-" ? await readText("-") : argument);
  if (!isJsonObject(json)) throw usageError('The attributes must be a JSON object, such as {"title": "hello"}.');
  const { attributes = null, uuid, modifiedAt, written, at, isComplete } = json;
  const has = (members: readonly string[]): boolean => members.every((name) => Object.hasOwn(json, name));
  const hasOnly = (members: readonly string[]): boolean => Object.keys(json).every((name) => members.includes(name));
  const isPast = has(["at", "isComplete"]) && hasOnly(PAST_ENTRY_MEMBERS);
  if (isPast && isComplete === false)
    throw usageError(
      "This earlier version of the entry is incomplete, because a later change was not recorded. Nothing was written.",
      "Check its values, and write the ones that you need with: concordat entry patch UUID ATTRIBUTES",
    );
  if (isJsonObject(attributes) && (isPast || hasOnly(ENTRY_MEMBERS)))
    return { attributes, written, uuid: asString(uuid), modifiedAt: asString(modifiedAt), at: asString(at) };
  const [, name, remedy] = OTHER_OUTPUTS.find(([members]) => has(members)) ?? [];
  if (name === undefined) return { attributes: json };
  throw usageError(
    `The input describes ${name}, and not the attributes of an entry. Nothing was written.`,
    `${remedy}\nTo store the input itself, wrap it in {"attributes": …}.`,
  );
};

const asString = (json: Json | undefined): string | undefined => (typeof json === "string" ? json : undefined);

const parseInput = (text: string): Json => {
  try {
    return parseTypedJson(text);
  } catch (error) {
    if (!(error instanceof JsonError)) throw error;
    throw usageError(`The attributes are not valid JSON: ${error.message}`);
  }
};
