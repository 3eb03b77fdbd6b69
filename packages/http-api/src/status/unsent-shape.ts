import { shape, timeShape } from "@concordat/json";
import * as v from "valibot";

export const unsentShape = shape({
  isSent: v.pipe(
    v.boolean(),
    v.description("Whether a full node has the write of `token`. Without a token, whether it has all earlier writes."),
  ),
  entries: v.pipe(
    v.number(),
    v.integer(),
    v.minValue(0),
    v.description("The number of entries with local writes that no full node has acknowledged."),
  ),
  since: v.exactOptional(
    v.pipe(timeShape, v.description("When the least recently written of these entries was last written.")),
  ),
});

/**
 * The response of `GET /v1/unsent`, and the output of `concordat unsent --json`.
 *
 * @internal
 */
export type UnsentJson = v.InferOutput<typeof unsentShape>;
