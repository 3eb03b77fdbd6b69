import { attributesShape, listOf, shape, textOf, timeShape, uuidShape } from "@concordat/json";
import type { RecordedChange, SkippedEntry } from "@concordat/replica";
import * as v from "valibot";

const count = v.pipe(v.number(), v.integer(), v.minValue(0));
const optional = v.exactOptional;

const names = {
  id: v.pipe(v.string(), v.description("The ID of the transaction, which is the same on every node.")),
  shortId: v.pipe(v.string(), v.description("Eight hexadecimal digits that can be used instead of `id`.")),
};

const authorship = {
  at: timeShape,
  server: v.pipe(uuidShape, v.description("The writer UUID of the node that made the transaction.")),
  by: v.pipe(v.string(), v.description("The actor, such as `token price-job` or `cli ann`.")),
};

export const transactionIdShape = optional(
  v.pipe(v.string(), v.description("The ID of the transaction in the history. Omitted if nothing was recorded.")),
);

export const transactionNameShape = shape(names);

export const recordedChangeShape = shape({
  uuid: uuidShape,
  kind: optional(v.string()),
  action: v.pipe(
    v.picklist(["created", "changed", "deleted"]),
    v.description("A deleted entry that is restored counts as `created`."),
  ),
  isRestored: optional(
    v.pipe(v.literal(true), v.description("Present in the history if the change has brought back a deleted entry.")),
  ),
  before: v.pipe(
    attributesShape,
    v.description(
      "The previous values of the changed attributes. For a set, only the removed elements are included, and for a " +
        "map, only the changed keys. For a deletion, all of the entry's values are included.",
    ),
  ),
  after: v.pipe(
    attributesShape,
    v.description(
      "The new values of the changed attributes. For a set, only the added elements are included, and for a map, " +
        "only the changed keys. For a new entry, all of its values are included.",
    ),
  ),
  merges: v.pipe(
    v.record(v.string(), textOf<RecordedChange["merges"][string]>()),
    v.readonly(),
    v.description("The merge type of each attribute: `register`, `set`, `map`, `counter` or `custom`."),
  ),
});

export const recordedTransactionShape = shape({
  ...names,
  ...authorship,
  areas: optional(
    v.pipe(listOf(v.string()), v.description("Present if a site made the transaction. A site can claim any actor.")),
  ),
  isReverted: v.boolean(),
  revert: optional(
    v.pipe(
      shape({
        ...names,
        undone: listOf(transactionNameShape),
        redone: v.pipe(
          listOf(transactionNameShape),
          v.description("The transactions that were reapplied, because an earlier revert of them was undone."),
        ),
        undoneCount: optional(count),
        redoneCount: optional(count),
      }),
      v.description(
        "Present if the transaction is a revert. All steps of a large revert have the same IDs here. The two lists name at most 100 transactions, unless the revert is selected with `transactions`. The counts are present if the lists are incomplete.",
      ),
    ),
  ),
  resolvesConflict: optional(v.literal(true)),
  summary: v.pipe(
    shape({ created: count, changed: count, deleted: count, attributes: listOf(v.string()) }),
    v.description(
      "The number of entries created, changed and deleted, and the attributes that were written in the changed " +
        "entries.",
    ),
  ),
  entries: v.pipe(listOf(recordedChangeShape), v.description("The changes to the first few entries.")),
  entriesNext: optional(
    v.pipe(
      count,
      v.description(
        "Present if `entries` was truncated because its values are large. To get the rest, select the transaction " +
          "and pass this number as `entriesFrom`.",
      ),
    ),
  ),
});

const similarActors = optional(
  v.pipe(listOf(v.string()), v.description("Up to five actors with similar names, if `by` matches no transaction.")),
);

export const historyPageShape = shape({
  transactions: listOf(recordedTransactionShape),
  next: optional(v.string()),
  similarActors,
});

export const deletedEntryShape = shape({
  uuid: uuidShape,
  kind: optional(v.string()),
  attributes: v.pipe(attributesShape, v.description("The last values of the entry.")),
  deletion: v.pipe(shape({ ...names, ...authorship }), v.description("The transaction that deleted the entry.")),
});

export const deletedPageShape = shape({ entries: listOf(deletedEntryShape), next: optional(v.string()) });

export const pastEntryShape = shape({
  uuid: uuidShape,
  attributes: attributesShape,
  at: timeShape,
  isComplete: v.pipe(
    v.boolean(),
    v.description(
      "False if a later change to the entry was not recorded. Some values may then be missing, or newer than the " +
        "requested time.",
    ),
  ),
});

export const revertOutcomeShape = shape({
  revert: optional(
    v.pipe(
      transactionNameShape,
      v.description("The IDs of the revert itself. Absent in a dry run, or if there was nothing to write."),
    ),
  ),
  transactions: v.pipe(listOf(transactionNameShape), v.description("The selected transactions, oldest first.")),
  recordsSince: optional(
    v.pipe(
      timeShape,
      v.description(
        "Present if the selection reaches further back than the records. The history is complete only from this time on, so earlier transactions may be missing, and are then not reverted.",
      ),
    ),
  ),
  returned: v.pipe(count, v.description("The number of deleted entries that are restored.")),
  changed: v.pipe(count, v.description("The number of entries that are reset to earlier values.")),
  deleted: v.pipe(count, v.description("The number of entries that are deleted.")),
  skipped: v.pipe(count, v.description("The number of entries that are skipped, completely or in part.")),
  entries: v.pipe(listOf(recordedChangeShape), v.description("The changes to the first few entries.")),
  similarActors,
  skippedEntries: listOf(
    shape({
      uuid: uuidShape,
      reason: v.pipe(
        textOf<SkippedEntry["reason"]>(),
        v.description(
          "One of `changed-since`, `deleted-since`, `referenced`, `rejected`, `not-revertible`, `ambiguous`, `unrecorded` and `family`.",
        ),
      ),
      attributes: v.pipe(
        listOf(v.string()),
        v.description("The attributes that are skipped. The list is empty if the whole entry is skipped."),
      ),
      message: v.string(),
    }),
  ),
});
