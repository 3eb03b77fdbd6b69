import * as v from "valibot";
import { attributesShape, listOf, shape, timeShape, uuidShape, valueShape } from "../value/shape.js";

/**
 * The schema for attributes whose merge types are not registered on the node.
 *
 * @internal
 */
export const unreadShape = v.pipe(
  v.record(
    v.string(),
    shape({
      merge: v.pipe(v.string(), v.description("The name of the merge type.")),
      versions: v.pipe(
        listOf(valueShape),
        v.description("The written values, newest first. There are several if they were written concurrently."),
      ),
    }),
  ),
  v.readonly(),
  v.description(
    "Attributes whose merge types this node does not know. They are stored and replicated, but cannot be written on this node except to remove them with null.",
  ),
);

const writtenShape = v.pipe(
  v.record(v.string(), shape({ at: timeShape, server: uuidShape })),
  v.readonly(),
  v.description(
    "For each attribute, when and on which server its value was written. Included for single entries, but not in lists.",
  ),
);

const adjustmentsShape = v.pipe(
  v.record(v.string(), v.number()),
  v.readonly(),
  v.description(
    "For each counter that has been assigned, a number that only assignments change. Send it back together with `seen`. Exports omit it.",
  ),
);

/**
 * The schema of an entry's JSON representation.
 *
 * @internal
 */
export const entryShape = shape({
  uuid: uuidShape,
  attributes: attributesShape,
  createdAt: timeShape,
  modifiedAt: timeShape,
  conflictOf: v.exactOptional(
    v.pipe(uuidShape, v.description("In a file of discarded entries, the entry whose creation won over this one.")),
  ),
  hidden: v.exactOptional(
    v.pipe(
      listOf(v.string()),
      v.description(
        "The attributes that have a value hidden by a schema constraint. See the entry's conflicts for details.",
      ),
    ),
  ),
  hiddenValues: v.exactOptional(
    v.pipe(
      attributesShape,
      v.description(
        "The hidden values: the hidden elements of a set, or the value of a register. A `PUT` does not change them.",
      ),
    ),
  ),
  unread: v.exactOptional(unreadShape),
  written: v.exactOptional(writtenShape),
  adjustments: v.exactOptional(adjustmentsShape),
});

/**
 * The schema of one page of entries.
 *
 * @internal
 */
export const entryPageShape = shape({
  entries: listOf(entryShape),
  next: v.exactOptional(v.string()),
  previous: v.exactOptional(
    v.pipe(v.string(), v.description("The cursor of the previous page. Absent on the first page.")),
  ),
  isIncomplete: v.exactOptional(
    v.pipe(v.boolean(), v.description("Present if disk damage may have removed matches. See `partial_results`.")),
  ),
  searched: v.exactOptional(
    v.pipe(
      v.number(),
      v.description("The number of entries that were examined for this page. Present only if there is a filter."),
    ),
  ),
  total: v.exactOptional(
    v.pipe(v.number(), v.description("The number of entries on all pages. Present only with `total=true`.")),
  ),
});
