import { parseUuid } from "@concordat/crdt";
import {
  attributesFromJson,
  attributesOf,
  attributesShape,
  changesFromJson,
  hasOnlyPlainValues,
  isJsonObject,
  type Json,
  type JsonObject,
  pointerTo,
  problemOfError,
} from "@concordat/json";
import * as v from "valibot";
import { preconditionOf } from "../entry/entity-tag.js";
import type { EntryOperation, WholeContent } from "../entry/write-entry.js";
import { HTTP_LIMITS } from "../request/http-limits.js";
import { parseShape, UuidText } from "../request/request-body.js";
import { AgainShape, SeenShape, seenFromJson } from "./entry-body.js";

const Conditions = {
  ifMatch: v.optional(
    v.pipe(
      v.string("must be a string as in the header If-Match"),
      v.description('As the header If-Match: "\\"<version>\\"" or "*".'),
    ),
  ),
  ifNoneMatch: v.optional(
    v.pipe(v.string("must be a string as in the header If-None-Match"), v.description("As the header If-None-Match.")),
  ),
};

const Whole = {
  attributes: attributesShape,
  hiddenValues: v.optional(
    v.pipe(
      attributesShape,
      v.description(
        "`hiddenValues` of the entry as it was read: written besides, and shown where the schema shows them. Unique values that others have are taken to have lost to them.",
      ),
    ),
  ),
  exported: v.optional(
    v.pipe(
      v.boolean("must be true or false"),
      v.description("The entry is written as it was read, maybe elsewhere: it may be as large as merging makes one."),
    ),
  ),
  again: AgainShape,
};

export const OperationBody = v.variant("op", [
  v.strictObject({ op: v.literal("create"), uuid: v.optional(UuidText), ...Whole }),
  v.strictObject({ op: v.literal("put"), uuid: UuidText, ...Whole, seen: SeenShape, ...Conditions }),
  v.pipe(
    v.strictObject({
      op: v.literal("save"),
      kind: v.string(),
      attributes: attributesShape,
      by: v.optional(v.string()),
    }),
    v.description(
      "Changes the entry of this kind that has the same unique value, or creates it. `by` names the unique attribute, if several are given.",
    ),
  ),
  v.strictObject({ op: v.literal("patch"), uuid: UuidText, attributes: attributesOf("Patch"), ...Conditions }),
  v.strictObject({
    op: v.literal("modify"),
    uuid: UuidText,
    attributes: attributesOf("Change"),
    seen: SeenShape,
    ...Conditions,
  }),
  v.strictObject({ op: v.literal("delete"), uuid: UuidText, ...Conditions }),
  v.pipe(
    v.strictObject({ op: v.literal("recover"), uuid: UuidText, state: v.string("must be a string") }),
    v.description(
      "Brings back an entry that a refresh or a restore discarded: `uuid` and `state` as its line in `discarded-*.ndjson` has them. Nothing takes the place of what is newer.",
    ),
  ),
]);

const Body = v.strictObject({
  operations: v.pipe(
    v.array(
      v.custom<Json>(() => true),
      "must be an array of operations",
    ),
    v.minLength(1, "must hold at least one operation"),
    v.maxLength(
      HTTP_LIMITS.operationsMax,
      `must hold at most ${HTTP_LIMITS.operationsMax} operations: send several transactions`,
    ),
  ),
});

/** Parses the operations of a transaction. Throws a `Problem` with the index of the first invalid operation. */
export const parseTransactionBody = (body: Json): EntryOperation[] =>
  parseShape(Body, body).operations.map((json, index) => {
    try {
      return plainPut(json) ?? operationOf(json, pointerTo("/operations", index));
    } catch (error) {
      throw problemOfError(error).with({ operation: index });
    }
  });

/**
 * The fast path for a `put` with only primitive values, which is common in bulk loads. It skips schema validation of
 * the request.
 */
const plainPut = (json: Json): EntryOperation | undefined => {
  if (!isJsonObject(json) || json.op !== "put" || Object.keys(json).length !== 3) return undefined;
  const { op, uuid, attributes } = json;
  const known = typeof uuid === "string" ? parseUuid(uuid) : undefined;
  if (known === undefined || !isJsonObject(attributes) || !hasOnlyPlainValues(attributes)) return undefined;
  return { op, uuid: known, attributes, precondition: undefined };
};

const operationOf = (json: Json, pointer: string): EntryOperation => {
  const operation = parseShape(OperationBody, json, pointer);
  if (operation.op === "recover") return operation;
  if (operation.op === "save")
    return {
      ...operation,
      uuid: undefined,
      attributes: attributesFromJson(operation.attributes, pointerTo(pointer, "attributes")),
    };
  if (operation.op === "create") return { op: "create", uuid: operation.uuid, ...wholeOf(operation, pointer) };
  const { uuid, ifMatch, ifNoneMatch } = operation;
  const addressed = { uuid, precondition: preconditionOf(ifMatch, ifNoneMatch) };
  const place = pointerTo(pointer, "attributes");
  const seen = "seen" in operation ? seenFromJson(operation.seen, pointerTo(pointer, "seen")) : undefined;
  switch (operation.op) {
    case "put":
      return { op: "put", ...addressed, ...wholeOf(operation, pointer), seen };
    case "patch":
      return { op: "patch", ...addressed, attributes: operation.attributes, pointer: place };
    case "modify":
      return {
        op: "modify",
        ...addressed,
        changes: changesFromJson(operation.attributes, place),
        seen,
      };
    case "delete":
      return { op: "delete", ...addressed };
  }
};

interface GivenContent {
  readonly attributes: JsonObject;
  readonly hiddenValues?: JsonObject | undefined;
  readonly exported?: boolean | undefined;
  readonly again?: boolean | undefined;
}

const wholeOf = (
  { attributes, hiddenValues = {}, exported = false, again = false }: GivenContent,
  pointer: string,
): WholeContent => ({
  attributes: attributesFromJson(attributes, pointerTo(pointer, "attributes")),
  hiddenValues: attributesFromJson(hiddenValues, pointerTo(pointer, "hiddenValues")),
  exported,
  again,
});
