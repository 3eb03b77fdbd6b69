import { isUnfitForAreas, whyUnfit } from "@concordat/cluster/node";
import { Problem } from "@concordat/http-api";
import { isoMicros } from "@concordat/http-api/json";
import { domainRules, type Replica, ReplicaError } from "@concordat/replica";
import { Hono } from "hono";
import * as v from "valibot";
import { readBody } from "./read-body.js";
import { changeOf, nameOf, wordsOf } from "./rule-words.js";

/** What somebody has stated of an attribute for the domain. */
export interface RuleJson {
  /** With the kind of the entries in front: `product.price`. */
  readonly name: string;
  /** `type=number`, `required`, …. None after they were taken back. */
  readonly rules: readonly string[];
  readonly statedAt: string;
  /** The server uuid of the node. */
  readonly server: string;
  /** Whether `[attributes]` of this node has other rules, to which it keeps. */
  readonly isOverruled?: true;
}

/** Adds rules; `unique=false` removes one. Without `rules`, all are taken back. */
export interface RuleRequest extends Pick<RuleJson, "name"> {
  readonly rules?: readonly string[] | undefined;
}

export interface RuleAnswer {
  /** How many entries break the rules. */
  readonly breaks: number;
}

/** @param areaAttribute `undefined` without sites */
export const ruleRoutes = (replica: Replica, areaAttribute: () => string | undefined): Hono => {
  const app = new Hono();
  const all = domainRules(replica);
  app.get("/rules", (c) => {
    const rules = all.stated.map(
      (one): RuleJson => ({
        name: nameOf(one),
        rules: wordsOf(one),
        statedAt: isoMicros(one.statedAtMicros),
        server: one.server,
        ...(one.isOverruled && { isOverruled: true }),
      }),
    );
    return c.json(rules);
  });
  app.post("/rules", async (c) => {
    const { name, rules } = await readBody(c.req.raw, RULE, '{"name": "product.price", "rules": ["type=number"]}');
    const change = changeOf(name, rules);
    if (change.attribute === areaAttribute() && isUnfitForAreas(change))
      throw new Problem("invalid_change", `${whyUnfit(change.attribute)}: write the area into the entries`);
    const breaks = await all.breaksOf(change).catch((cause: unknown) => {
      if (!(cause instanceof ReplicaError && cause.code === "invalid_schema")) throw cause;
      throw new Problem("invalid_change", cause.message, { cause });
    });
    if (c.req.query("dry-run") !== "true") await all.state(change);
    return c.json({ breaks } satisfies RuleAnswer);
  });
  return app;
};

const RULE = v.object({ name: v.string(), rules: v.optional(v.array(v.string())) });
