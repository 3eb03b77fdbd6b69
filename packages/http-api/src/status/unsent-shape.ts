import { shape, timeShape } from "@concordat/json";
import * as v from "valibot";

export const unsentShape = shape({
  isSent: v.pipe(
    v.boolean(),
    v.description(
      "Whether the write identified by `token` has reached a full node. " +
        "Without a token, whether all earlier writes have.",
    ),
  ),
  entries: v.pipe(
    v.number(),
    v.integer(),
    v.minValue(0),
    v.description("The number of entries with local writes that no full node has acknowledged."),
  ),
  since: v.exactOptional(
    v.pipe(timeShape, v.description("The oldest last-write time among the unacknowledged entries.")),
  ),
});

/**
 * The response of `GET /v1/unsent`, and the output of `concordat unsent --json`.
 *
 * @internal
 */
export type UnsentJson = v.InferOutput<typeof unsentShape>;
