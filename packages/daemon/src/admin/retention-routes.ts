import { once } from "node:events";
import { Problem } from "@concordat/http-api";
import type { Replica, RetentionReport, RetentionStatus } from "@concordat/replica";
import { Hono } from "hono";
import * as v from "valibot";
import { jobResponse } from "./job-response.js";
import { readBody } from "./read-body.js";

/** The response to `GET /v1/admin/retention`. */
export interface RetentionAnswer {
  /** The time on the node's clock. */
  readonly nowMs: number;
  readonly rules: readonly RetentionReport[];
}

/** The last line of the response to `POST /v1/admin/retention`. */
export interface RetentionRunAnswer {
  readonly kind: "ran";
  readonly rules: readonly RetentionStatus[];
}

const RUN = v.strictObject({
  includeRecent: v.optional(v.boolean()),
  takeOver: v.optional(v.boolean()),
  forget: v.optional(v.array(v.string())),
});

export const retentionRoutes = (replica: Replica, stopping: AbortSignal, dismiss: (kind: string) => boolean): Hono => {
  const app = new Hono();
  app.get("/retention", async (c) => {
    const rules = await replica.retention({
      includeRecent: c.req.query("includeRecent") === "true",
      forget: c.req.queries("forget"),
    });
    return c.json({ nowMs: Date.now(), rules } satisfies RetentionAnswer);
  });
  app.post("/retention", async (c) => {
    const options = await readBody(c.req.raw, RUN, '{"includeRecent": false, "takeOver": false}');
    return jobResponse(stopping, async ({ signal }): Promise<RetentionRunAnswer> => {
      // The pass continues without the client, but the response must not delay a shutdown.
      const aborted = once(signal, "abort").then(() => Promise.reject(signal.reason));
      return { kind: "ran", rules: await Promise.race([replica.runRetention(options), aborted]) };
    });
  });
  app.post("/retention/dismiss", async (c) => {
    const { kind } = await readBody(c.req.raw, v.strictObject({ kind: v.string() }), '{"kind": "order"}');
    if (dismiss(kind)) return c.json({ dismissed: kind });
    throw new Problem(
      "retention_failed",
      `No retention rule is missing for "${kind}". \`concordat status\` lists the missing rules.`,
    );
  });
  return app;
};
