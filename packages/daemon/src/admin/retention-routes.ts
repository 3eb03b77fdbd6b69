import { once } from "node:events";
import { Problem } from "@concordat/http-api";
import { type UntypedAttribute, untypedAttributes } from "@concordat/import/internal";
import { declaredKinds, type Replica, type RetentionReport, type RetentionStatus } from "@concordat/replica";
import { internalsOf } from "@concordat/replica/internal";
import { Hono } from "hono";
import * as v from "valibot";
import { jobResponse } from "./job-response.js";
import { readBody } from "./read-body.js";

/** The response to `GET /v1/admin/retention`. */
export interface RetentionAnswer {
  /** The time on the node's clock. */
  readonly nowMs: number;
  readonly rules: readonly RetentionReport[];
  /** The attributes that are archived as JSON because they have no type. */
  readonly untyped: readonly UntypedAttribute[];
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

export const retentionRoutes = (replica: Replica, stopping: AbortSignal): Hono => {
  const app = new Hono();
  app.get("/retention", async (c) => {
    const rules = await replica.retention({
      includeRecent: c.req.query("includeRecent") === "true",
      forget: c.req.queries("forget"),
    });
    const untyped = await untypedAttributes(replica, archivedKinds(replica, rules));
    return c.json({ nowMs: Date.now(), rules, untyped } satisfies RetentionAnswer);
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
    if (await internalsOf(replica).retention.published.dismiss(kind)) return c.json({ dismissed: kind });
    throw new Problem(
      "retention_failed",
      `No retention rule is missing for "${kind}". \`concordat status\` lists the missing rules.`,
    );
  });
  return app;
};

/** Returns the kinds that the rules archive, including the kinds of their children. */
const archivedKinds = (replica: Replica, rules: readonly RetentionReport[]): string[] => {
  const kinds = new Set(rules.filter(({ archives }) => archives).map(({ kind }) => kind));
  for (const parent of kinds)
    for (const { name, schema, targets } of declaredKinds(replica))
      if ([...targets].some(([attribute, target]) => target === parent && schema[attribute]?.belongs === "cascade"))
        kinds.add(name);
  return [...kinds];
};
