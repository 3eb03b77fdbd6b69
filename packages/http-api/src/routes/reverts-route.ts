import { Problem, shape } from "@concordat/json";
import type { Hono } from "hono";
import * as v from "valibot";
import { writerOf } from "../actor/request-actor.js";
import { writeHeaders } from "../entry/write-entry.js";
import { revertOutcomeToJson } from "../history/history-json.js";
import { HTTP_LIMITS } from "../request/http-limits.js";
import { parseShape, readJsonBody } from "../request/request-body.js";
import { parseTime, TIME_EXPECTED } from "../request/time-parameter.js";
import type { ApiContext } from "./api-context.js";
import { rejectAs } from "./history-routes.js";

const ENTRIES = `must be an integer from 0 to ${HTTP_LIMITS.pageEntriesMax}`;

const timeText = (description: string) =>
  v.optional(
    v.pipe(
      v.string(TIME_EXPECTED),
      v.metadata({ format: "date-time", description }),
      v.check((text) => parseTime(text) !== undefined, TIME_EXPECTED),
      v.transform((text) => ({ ts: parseTime(text) as number })),
    ),
  );

export const RevertBody = shape({
  transactions: v.optional(
    v.pipe(
      v.array(v.string("must be the ID of a transaction"), "must be an array of transaction IDs"),
      v.minLength(1, "must not be empty"),
      v.description("The full or short IDs of the transactions. Only this and `site` select an earlier revert."),
    ),
  ),
  by: v.optional(
    v.pipe(
      v.string("must be a string"),
      v.regex(/\S/, "must not be empty"),
      v.description("The leading words of the actor's name, such as `token price-job`."),
    ),
  ),
  site: v.optional(
    v.pipe(
      v.string("must be a string"),
      v.regex(/\S/, "must not be empty"),
      v.description("The name of the site that made the transactions, even if it has been removed."),
    ),
  ),
  since: timeText("The earliest time, inclusive."),
  until: timeText("The latest time, inclusive."),
  dryRun: v.optional(
    v.pipe(v.boolean("must be true or false"), v.description("Returns the planned changes without writing them.")),
  ),
  entries: v.optional(
    v.pipe(
      v.number(ENTRIES),
      v.integer(ENTRIES),
      v.minValue(0, ENTRIES),
      v.maxValue(HTTP_LIMITS.pageEntriesMax, ENTRIES),
      v.description("The maximum length of `entries` and of `skippedEntries` in the response. The default is 100."),
    ),
  ),
});

/** Registers the route that reverts transactions, or previews a revert. */
export const registerRevertsRoute = (app: Hono, { replica, bodyBytesMax }: ApiContext): void => {
  app.post("/v1/reverts", async (context) => {
    const { dryRun, entries, ...filter } = parseShape(RevertBody, await readJsonBody(context, bodyBytesMax));
    if (Object.keys(filter).length === 0)
      throw new Problem(
        "invalid_body",
        "The body selects no transactions. Add transactions, by, site, since or until.",
      );
    const { signal } = context.req.raw;
    const outcome = await writerOf(replica, context.req.raw)
      .revert(filter, { dryRun, entriesMax: entries, bytesMax: HTTP_LIMITS.pageValueBytesMax, signal })
      .catch((cause: unknown) => {
        // A client disconnecting is not a server error, and must not be logged as one.
        if (signal.aborted) throw new Problem("request_timeout", "The client has cancelled the revert.", { cause });
        return rejectAs("invalid_body")(cause);
      });
    const headers = dryRun ? {} : writeHeaders(replica, outcome.revert?.id);
    return Response.json(revertOutcomeToJson(outcome), { headers });
  });
};
