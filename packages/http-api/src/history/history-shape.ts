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
  before: v.pipe(
    attributesShape,
    v.description(
      "The previous values of the changed attributes. A set has only the removed elements, and a map has only the changed keys. For a deletion, it has all values of the entry.",
    ),
  ),
  after: v.pipe(
    attributesShape,
    v.description(
      "The new values of the changed attributes. A set has only the added elements, and a map has only the changed keys. For a creation, it has all values of the entry.",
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
          v.description("The transactions that were reapplied, because their revert was reverted."),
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
    v.description("The numbers of entries, and the attributes that were written in the changed entries."),
  ),
  entries: v.pipe(listOf(recordedChangeShape), v.description("The changes to the first few entries.")),
  entriesNext: optional(
    v.pipe(
      count,
      v.description(
        "Present if `entries` ends early because its values are large. To get the rest, select the transaction and pass this number as `entriesFrom`.",
      ),
    ),
  ),
});

const similarActors = optional(
  v.pipe(listOf(v.string()), v.description("If `by` matches no transaction, up to five similar actors that do.")),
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
    v.description("False if a later change to the entry has no record, so that some values may be missing or too new."),
  ),
});

export const revertOutcomeShape = shape({
  revert: optional(
    v.pipe(
      transactionNameShape,
      v.description("The revert's own IDs. They are absent in a dry run, and if there was nothing to write."),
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
  changed: v.pipe(count, v.description("The number of entries that get earlier values.")),
  deleted: v.pipe(count, v.description("The number of entries that are deleted.")),
  skipped: v.pipe(count, v.description("The number of entries that are left alone, completely or in part.")),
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
        v.description("The attributes that are left alone. It is empty if the whole entry is left alone."),
      ),
      message: v.string(),
    }),
  ),
});
