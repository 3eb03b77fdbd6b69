import type { Value } from "@concordat/crdt";
import type { Attributes } from "../api/entry.js";
import { type EntryKind, nameInKind } from "../api/entry-kinds.js";
import { ReplicaError } from "../api/replica-error.js";
import { isSameGiven } from "../api/same-given.js";
import { rulesOf } from "../api/schema.js";
import { storedWhole } from "../api/stored-change.js";
import type { Transaction } from "../api/transaction.js";
import { ownTransaction } from "./own-transaction.js";
import { exceptUnchanged } from "./unchanged-parts.js";
import { writePlanOf } from "./write-plan.js";

/**
 * Checks the values of an outdated copy of an entry. A value that differs from the current value may be an edit or an
 * earlier stored value. That distinction matters only if the value's transform is not idempotent.
 *
 * @throws ReplicaError `version_mismatch` for the first such value.
 */
export const checkOutdatedValues = (
  transaction: Transaction,
  kind: EntryKind | undefined,
  values: Readonly<Record<string, Value | undefined>>,
  current: Attributes = {},
): void => {
  const { schema } = writePlanOf(ownTransaction(transaction).constraints, kind);
  for (const [name, value] of Object.entries(values)) {
    const rules = rulesOf(schema, name);
    if (value === undefined || rules?.type === undefined || typeof rules.type === "string") continue;
    const convert = (transform?: "idempotent"): Value | undefined =>
      storedWhole(
        value,
        rules,
        exceptUnchanged(() => current[name], rules.merge ?? "register", transform),
      );
    if (isSameGiven(convert(), convert("idempotent"))) continue;
    throw new ReplicaError(
      "version_mismatch",
      `The given entry is outdated or of unknown origin, and its ${JSON.stringify(nameInKind(kind, name))} differs from the current value. If that value is unedited, its validator would convert it a second time. Nothing was written.`,
    );
  }
};
