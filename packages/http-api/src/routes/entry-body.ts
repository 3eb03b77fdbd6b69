import type { Uuid } from "@concordat/crdt";
import type { JsonObject } from "@concordat/json";
import { attributesFromJson, attributesShape, ENTRY_MEMBERS } from "@concordat/json";
import type { Attributes } from "@concordat/replica";
import type { Context } from "hono";
import * as v from "valibot";
import type { Adjustments } from "../entry/counter-adjustments.js";
import { parseShape, readJsonBody, UuidText } from "../request/request-body.js";

/** These properties are ignored, so that a client can send back an entry that it has read. */
const ReadOnlyMembers = Object.fromEntries(ENTRY_MEMBERS.map((name) => [name, v.optional(v.unknown())]));

export const AGAIN = "Restores a deleted entry under its original UUID, so that references to it remain valid.";

export const AgainShape = v.optional(v.pipe(v.boolean("must be true or false"), v.description(AGAIN)));

export const SeenShape = v.optional(
  v.pipe(
    attributesShape,
    v.description(
      "The attribute values that the client last read, for a write that may arrive late or twice. `attributes` must then contain complete values. Only the values that differ from `seen` are written, so other clients' changes are kept. A `put` creates a missing entry only if `seen` is empty or `again` is set, and is otherwise rejected with 404. The request fails with 412 if both sides changed the same value.",
    ),
  ),
);

export const AdjustmentsShape = v.optional(
  v.pipe(
    v.record(v.string(), v.number("must be a number"), "must be an object"),
    v.description(
      "The entry's `adjustments`, from the read that returned `seen`. A counter's new number is then merged with the increments since that read. Without them, the request fails with 412 if the counter has changed and has ever been assigned.",
    ),
  ),
);

/** Converts the `seen` property of a modification or a replacement. */
export const seenFromJson = (seen: JsonObject | undefined, pointer = "/seen"): Attributes | undefined =>
  seen && attributesFromJson(seen, pointer);

const WholeEntry = v.strictObject({
  ...ReadOnlyMembers,
  uuid: v.optional(UuidText),
  attributes: attributesShape,
  again: AgainShape,
  adjustments: AdjustmentsShape,
});

export const Replacement = v.strictObject({ ...WholeEntry.entries, seen: SeenShape });

export interface EntryBody {
  readonly uuid: Uuid | undefined;
  readonly attributes: Attributes;
  readonly again: boolean;
  readonly seen: Attributes | undefined;
  readonly adjustments: Adjustments | undefined;
}

/**
 * Reads the body of a request that creates or replaces an entry. Throws `Problem` or `InvalidValue` for invalid input.
 */
export const readEntryBody = async (
  context: Context,
  bytesMax: number,
  shape: typeof WholeEntry | typeof Replacement = WholeEntry,
): Promise<EntryBody> => {
  const body: v.InferOutput<typeof Replacement> = parseShape(shape, await readJsonBody(context, bytesMax));
  const { uuid, attributes, again = false, seen, adjustments } = body;
  return {
    uuid,
    attributes: attributesFromJson(attributes, "/attributes"),
    again,
    seen: seenFromJson(seen),
    adjustments,
  };
};
