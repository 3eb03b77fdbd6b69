import { type EntryKinds, KIND, kindNamed } from "../api/entry-kinds.js";
import type { Mistakes } from "../api/mistakes.js";

/**
 * Reports a replacement that takes an entry out of its declared kind by omitting `kind`.
 *
 * @param before the value of the entry's attribute `kind`.
 * @throws ReplicaError `invalid_change` under `strict`.
 */
export const judgeReplacement = (
  mistakes: Mistakes | undefined,
  kinds: EntryKinds,
  before: unknown,
  attributes: object,
): void => {
  const kind = Object.hasOwn(attributes, KIND) ? undefined : kindNamed(kinds, before);
  if (kind === undefined || kind.isUnnamed) return;
  mistakes?.report({
    name: "dropped_kind",
    kind: kind.name,
    message: `Replacing an entry of the kind ${kind.name} without "kind" removes it from that kind, so applications no longer find it. Add "kind": ${JSON.stringify(kind.name)} to the attributes, or change only some attributes with PATCH or modify.`,
  });
};
