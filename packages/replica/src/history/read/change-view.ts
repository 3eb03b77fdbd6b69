import { sameValue, type Uuid } from "@concordat/crdt";
import type { RecordedChange } from "../../api/history.js";
import type { EntryDiff } from "../record/entry-diff.js";
import type { EntryRules } from "../record/record-rules.js";
import { attributesOf, type TypedValues } from "./past-entry.js";
import { typeOfRow } from "./timeline.js";

/**
 * Converts a change to the form that applications see.
 *
 * @param whole all values of an entry that was created or deleted, if they are still known.
 */
export const changeView = (uuid: Uuid, change: EntryDiff, rules: EntryRules, whole?: TypedValues): RecordedChange => {
  const { kind } = rules;
  if (change.action !== "changed") {
    const values = whole?.attributes ?? {};
    const merges = Object.fromEntries([...(whole?.types ?? [])].filter(([name]) => Object.hasOwn(values, name)));
    return change.action === "deleted"
      ? { uuid, kind, action: "deleted", before: values, after: {}, merges }
      : { uuid, kind, action: "created", before: {}, after: values, merges };
  }
  const fields = change.fields.filter(({ type, before, after }) => type === "custom" || !sameValue(before, after));
  const [before, after] = [new Map<string, number>(), new Map<string, number>()];
  for (const count of change.counts) {
    before.set(count.attribute, count.before);
    after.set(count.attribute, (after.get(count.attribute) ?? count.before) + count.amount);
  }
  return {
    uuid,
    kind,
    action: "changed",
    before: attributesOf(
      fields.map((field) => [field, field.before]),
      before,
      rules,
    ),
    after: attributesOf(
      fields.map((field) => [field, field.after]),
      after,
      rules,
    ),
    merges: Object.fromEntries([...fields, ...change.counts].map((row) => [row.attribute, typeOfRow(row)])),
  };
};
