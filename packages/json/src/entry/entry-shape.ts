import * as v from "valibot";
import { attributesShape, listOf, shape, timeShape, uuidShape, valueShape } from "../value/shape.js";

export const unreadShape = v.pipe(
  v.record(
    v.string(),
    shape({
      merge: v.pipe(v.string(), v.description("The name of the kind.")),
      versions: v.pipe(
        listOf(valueShape),
        v.description(
          "What was written, the newest first; several, where they were written without knowing of each other.",
        ),
      ),
    }),
  ),
  v.readonly(),
  v.description(
    "Attributes of merge kinds that this node does not know: kept and passed on, not to be written here, but removed by null.",
  ),
);

const writtenShape = v.pipe(
  v.record(v.string(), shape({ at: timeShape, server: uuidShape })),
  v.readonly(),
  v.description(
    "By attribute: when its value was written, and the uuid of the server where that was. Only where one entry is read or written, not in lists.",
  ),
);

export const entryShape = shape({
  uuid: uuidShape,
  attributes: attributesShape,
  createdAt: timeShape,
  modifiedAt: timeShape,
  conflictOf: v.exactOptional(v.pipe(uuidShape, v.description("Only in answers of earlier versions."))),
  hidden: v.exactOptional(
    v.pipe(
      listOf(v.string()),
      v.description("Attributes of which a constraint of the schema hides something: the conflicts say what."),
    ),
  ),
  hiddenValues: v.exactOptional(
    v.pipe(
      attributesShape,
      v.description("What is hidden of them: of a set the elements, of a register the value. A `PUT` leaves it alone."),
    ),
  ),
  unread: v.exactOptional(unreadShape),
  written: v.exactOptional(writtenShape),
});

export const entryPageShape = shape({
  entries: listOf(entryShape),
  next: v.exactOptional(v.string()),
  searched: v.exactOptional(
    v.pipe(v.number(), v.description("How many entries were compared with the filter, if there is one.")),
  ),
});
