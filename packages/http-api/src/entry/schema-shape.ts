import { type Json, listOf, shape, valueShape } from "@concordat/json";
import * as v from "valibot";

const rule = v.exactOptional(v.boolean());

/** The input type is erased, because TypeScript reports the declaration as too deeply nested otherwise. */
const defaultShape: v.GenericSchema<unknown, Json> = valueShape;

const attributeRulesShape = shape({
  merge: v.pipe(
    v.string(),
    v.description("How concurrent writes are merged: register, set, map, counter, or a custom merge type."),
  ),
  name: v.exactOptional(
    v.pipe(v.string(), v.description("The declared name, if it differs from the stored name. Writes accept both.")),
  ),
  type: v.exactOptional(v.string()),
  hasValidator: v.exactOptional(
    v.pipe(
      v.boolean(),
      v.description(
        "True if the type is a validator, which may transform values. A node that sends this field accepts `basis`.",
      ),
    ),
  ),
  inputType: v.exactOptional(
    v.pipe(
      v.string(),
      v.description("The JSON Schema type of the validator's input, if the validator describes itself."),
    ),
  ),
  choices: v.exactOptional(
    v.pipe(listOf(v.union([v.string(), v.number()])), v.description("The only values that the validator accepts.")),
  ),
  format: v.exactOptional(
    v.pipe(v.string(), v.description("`day` if the values are dates without a time, such as 2026-02-01.")),
  ),
  unique: rule,
  uniqueWith: v.exactOptional(
    v.pipe(listOf(v.string()), v.description("The attributes together with which the value must be unique.")),
  ),
  reference: rule,
  index: rule,
  ordered: rule,
  required: rule,
  belongs: v.exactOptional(
    v.pipe(
      v.boolean(),
      v.description("Whether the entry always stays in the same area as the entry that it references."),
    ),
  ),
  cascades: v.exactOptional(
    v.pipe(v.boolean(), v.description("Whether the entry is deleted together with the entry that it references.")),
  ),
  fixed: v.exactOptional(
    v.pipe(
      v.boolean(),
      v.description("True if an entry stays in its first area, and false if it may move even in a cluster with sites."),
    ),
  ),
  history: v.exactOptional(v.pipe(v.boolean(), v.description("False if the history does not record the attribute."))),
  initial: v.exactOptional(v.pipe(v.string(), v.description("The value stored if a new entry lacks the attribute."))),
  default: v.exactOptional(
    v.pipe(defaultShape, v.description("The value that reads return if the entry lacks this attribute.")),
  ),
  target: v.exactOptional(v.pipe(v.string(), v.description("The kind of entry that this reference points to."))),
});

export const schemaShape = shape({
  attributes: v.pipe(
    v.record(v.string(), attributeRulesShape),
    v.readonly(),
    v.description(
      "The settings of each attribute, in schema order. Entries may also have attributes that are not listed.",
    ),
  ),
  kinds: v.exactOptional(
    v.pipe(
      v.record(v.string(), v.pipe(v.record(v.string(), attributeRulesShape), v.readonly())),
      v.readonly(),
      v.description("The attribute settings of each kind, if any kinds are declared."),
    ),
  ),
});

const shownValue = v.exactOptional(v.unknown());

export const totalsShape = shape({
  totals: listOf(
    shape({
      group: v.exactOptional(
        v.pipe(
          v.record(v.string(), v.unknown()),
          v.description(
            "The value of each grouping attribute. An attribute is absent if the entries of the group lack it.",
          ),
        ),
      ),
      value: v.exactOptional(
        v.pipe(
          v.unknown(),
          v.description(
            "The value of the `by` attribute, unless there is a `thenBy`. Absent for the entries that lack it.",
          ),
        ),
      ),
      count: v.pipe(v.number(), v.description("The number of entries.")),
      sum: v.exactOptional(v.number()),
      min: shownValue,
      max: shownValue,
    }),
  ),
});

export const kindPageShape = shape({
  kinds: listOf(shape({ kind: v.string(), entries: v.number() })),
  unnamed: v.pipe(v.number(), v.description("The number of entries that have no kind, or whose kind is not a string.")),
  searched: v.pipe(v.number(), v.description("The number of entries that this page covers.")),
  next: v.exactOptional(
    v.pipe(
      v.string(),
      v.description("The cursor for the next page. To get the totals, add up the counts from all pages."),
    ),
  ),
});
