import {
  ENTRY_MEMBERS,
  isJsonObject,
  type Json,
  JsonError,
  type JsonObject,
  parseTypedJson,
} from "@concordat/http-api/json";
import { plainValues, UnreadValue } from "./foreign-values.js";
import type { JsonPlan } from "./plan.js";
import { presentMembers } from "./present-members.js";
import type { SourceEntry } from "./source-row.js";
import { typedUuid } from "./typed-uuid.js";

/** An entry, or what is wrong with its text. */
export type JsonRow =
  | ({ readonly kind: "entry" } & SourceEntry)
  | { readonly kind: "empty" }
  | {
      readonly kind: "bad";
      readonly message: string;
      /** The number of lines in the text before the mistake. */
      readonly linesBefore?: number;
    };

/**
 * Reads `{"uuid": "…" (optional), "attributes": {…}}`, and lines of an export.
 *
 * @param columnsBefore the position of the text in its line
 */
export const readJsonRow = (text: string, { isBare, rows }: JsonPlan, columnsBefore = 0): JsonRow => {
  if (text.trim() === "") return { kind: "empty" };
  let json: Json;
  try {
    json = parseTypedJson(text);
  } catch (error) {
    if (!(error instanceof JsonError)) throw error;
    const column = error.line === 1 ? columnsBefore + error.column : error.column;
    const message = `is not valid JSON, at column ${column}: ${slipIn(text) ?? error.reason}`;
    return { ...bad(message), linesBefore: error.line - 1 };
  }
  for (const member of rows.slice(1)) json = (isJsonObject(json) && json[member]) || null;
  if (!isJsonObject(json)) return bad('is no object: write {"attributes": {…}}');
  const isWhole = isJsonObject(json.attributes ?? null) && Object.keys(json).every((name) => MEMBERS.has(name));
  if (isBare && !isWhole) {
    const { uuid = null, ...attributes } = json;
    const isUuid = typeof uuid !== "string" || typedUuid(uuid) !== undefined;
    try {
      json = isUuid ? { uuid, attributes: plainValues(attributes) } : { attributes: plainValues(json) };
    } catch (error) {
      if (error instanceof UnreadValue) return bad(error.message);
      throw error;
    }
  }
  return entryOf(json, text);
};

const entryOf = (json: JsonObject, text: string): JsonRow => {
  const unknown = Object.keys(json).find((name) => !MEMBERS.has(name));
  if (unknown !== undefined) return bad(strayMember(json, JSON.stringify(unknown)));
  const { attributes, hiddenValues, createdAt, modifiedAt, state, conflictOf } = json;
  if (!isJsonObject(attributes)) return bad('has no "attributes" object');
  if (hiddenValues !== undefined && !isJsonObject(hiddenValues)) return bad('has "hiddenValues" that are no object');
  const typed = json.uuid ?? undefined;
  if (typed !== undefined && typeof typed !== "string") return bad('has a "uuid" that is no string');
  const uuid = typed === undefined ? undefined : typedUuid(typed);
  if (typed !== undefined && uuid === undefined) return bad(`has the "uuid" ${JSON.stringify(typed)}, ${NO_UUID}`);
  if (state !== undefined && (uuid === undefined || typeof state !== "string"))
    return bad('has a "state" that is no string, or no "uuid"');
  const [, day = "", micros = ""] = /^(.*)\.(\d{6})Z$/.exec(String(modifiedAt)) ?? [];
  const isWhole = uuid !== undefined && state === undefined && hiddenValues === undefined && micros !== "";
  const formerOf = state === undefined && typeof conflictOf === "string" ? typedUuid(conflictOf) : undefined;
  return {
    kind: "entry",
    uuid: formerOf ?? uuid,
    isAddition: formerOf && true,
    // Most lines have no null, in any notation, and need no copy.
    attributes: /null|undefined/i.test(text) ? presentMembers(attributes) : attributes,
    hiddenValues,
    exported: createdAt !== undefined && text.length >= LARGE_CHARACTERS_MIN ? true : undefined,
    state,
    hasUnread: json.unread !== undefined,
    since: isWhole && !formerOf ? Date.parse(`${day}Z`) * 1_000 + Number(micros) : undefined,
  };
};

export const NO_UUID =
  "which is none: write 36 characters such as 0190f6e4-7d2a-7c3e-9f00-3a5b8c1d2e4f, or leave it out";

const strayMember = ({ modifiedAt, attributes }: JsonObject, name: string): string => {
  if (modifiedAt !== undefined)
    return `was exported by a newer version, which says ${name} of an entry: import it with that version, or take ${name} out of every line`;
  return attributes === undefined
    ? `has no "attributes", but ${name}: if its members are the attributes, run concordat import --bare FILE`
    : `has ${name} beside "attributes": what belongs to the entry goes inside "attributes", or, if all of it does, run concordat import --bare FILE`;
};

/** An entry with a shorter line is never over the size limit for writes. */
const LARGE_CHARACTERS_MIN = 1 << 20;

/** All members of an exported entry. This node sets most of them itself. */
const MEMBERS: ReadonlySet<string> = new Set([...ENTRY_MEMBERS, "deletedAt", "state"]);

/** What other formats allow, and JSON does not. */
const slipIn = (text: string): string | undefined => {
  if (/^\s*(?:#|\/\/|\/\*)/.test(text)) return "this is a comment, and JSON has none: take it out";
  if (/\r(?!\n|$)/.test(text)) return "lines end as on an old Mac: tr '\\r' '\\n' < FILE | concordat import -";
  if (/[:[,]\s*-?(?:NaN|Infinity)\b/.test(text)) return "NaN and Infinity are no JSON: write null";
  return /,\s*[}\]]/.test(text) ? "nothing may follow the last comma: take it out" : undefined;
};

const bad = (message: string): Extract<JsonRow, { kind: "bad" }> => ({ kind: "bad", message });
