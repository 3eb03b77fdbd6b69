import { listOf, shape } from "@concordat/json";
import * as v from "valibot";

const rule = v.exactOptional(v.boolean());

const attributeRulesShape = shape({
  merge: v.pipe(
    v.string(),
    v.description("How concurrent writes merge: register, set, map, counter, or a program's own."),
  ),
  type: v.exactOptional(v.string()),
  unique: rule,
  reference: rule,
  index: rule,
  ordered: rule,
  required: rule,
});

export const schemaShape = shape({
  attributes: v.pipe(
    v.record(v.string(), attributeRulesShape),
    v.readonly(),
    v.description("By name, in the order of the schema. Entries may have others."),
  ),
  kinds: v.exactOptional(
    v.pipe(
      v.record(v.string(), v.pipe(v.record(v.string(), attributeRulesShape), v.readonly())),
      v.readonly(),
      v.description("Where a program declares kinds of entries: the rules for the attributes of each."),
    ),
  ),
});

const shownValue = v.exactOptional(v.unknown());

export const totalsShape = shape({
  totals: listOf(
    shape({
      value: v.exactOptional(
        v.pipe(v.unknown(), v.description("Of the attribute that `by` names; absent for entries without one.")),
      ),
      count: v.pipe(v.number(), v.description("Of entries.")),
      sum: v.exactOptional(v.number()),
      min: shownValue,
      max: shownValue,
    }),
  ),
});

export const kindPageShape = shape({
  kinds: listOf(shape({ kind: v.string(), entries: v.number() })),
  unnamed: v.pipe(v.number(), v.description("Entries of no kind, or of none that is declared.")),
  searched: v.pipe(v.number(), v.description("Entries that this page counts.")),
  next: v.exactOptional(v.pipe(v.string(), v.description("To count the others, and add them to these."))),
});
