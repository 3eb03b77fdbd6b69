import { Problem } from "@concordat/http-api";
import { isTokenName, TOKEN_SCOPES } from "@concordat/http-api/tokens";
import type { ClusterTokens } from "@concordat/membership";
import { Hono } from "hono";
import * as v from "valibot";
import type { TokenDirectory } from "../token/token-directory.js";
import type { CreatedTokenAnswer, RevokedTokenAnswer, TokensAnswer } from "../token/token-json.js";
import { clusterTokenOf, listTokens, newToken } from "../token/token-records.js";
import { asProblem } from "./membership-problem.js";
import { readBody } from "./read-body.js";

const LIFETIME_MS_MAX = 100 * 366 * 86_400_000;

const CREATE = v.strictObject({
  name: v.pipe(v.string(), v.check(isTokenName)),
  scope: v.picklist(TOKEN_SCOPES),
  lifetimeMs: v.optional(v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(LIFETIME_MS_MAX))),
  everywhere: v.optional(v.boolean()),
});

const CREATE_SHAPE =
  '{"name": "prometheus", "scope": "monitor", "lifetimeMs": 86400000, "everywhere": true}, in which the name consists of a-z, 0-9 and -, and the last two fields are optional';

/**
 * Creates the routes for API tokens.
 *
 * @param cluster the tokens that every full node accepts, if `[replication]` is configured
 */
export const tokenRoutes = (directory: TokenDirectory, cluster: ClusterTokens | undefined): Hono => {
  const app = new Hono();
  const clusterTokens = (): ClusterTokens => {
    if (cluster !== undefined) return cluster;
    throw new Problem("membership_refused", "This node has no [replication] section, so it is not part of a cluster.");
  };
  app.get("/tokens", async (c) =>
    c.json({ tokens: await listTokens(directory, cluster?.all ?? []) } satisfies TokensAnswer),
  );
  app.post("/tokens", async (c) => {
    const request = await readBody(c.req.raw, CREATE, CREATE_SHAPE);
    const { token, record } = newToken(request, Date.now());
    const { sha256: _, ...shown } = record;
    if (!request.everywhere) {
      if (cluster?.all.some(({ name }) => name === record.name)) throw exists(record.name, true);
      if (!(await directory.add(record))) throw exists(record.name, false);
      return c.json({ token, ...shown } satisfies CreatedTokenAnswer);
    }
    if ((await directory.list()).some(({ name }) => name === record.name)) throw exists(record.name, false);
    const uninformed = await asProblem(() => clusterTokens().issue(clusterTokenOf(record)));
    if (uninformed === undefined) throw exists(record.name, true);
    return c.json({ token, ...shown, everywhere: true, uninformed } satisfies CreatedTokenAnswer);
  });
  app.delete("/tokens/:name", async (c) => {
    const name = c.req.param("name");
    const everywhere = c.req.query("everywhere") ?? "false";
    if (everywhere !== "true" && everywhere !== "false")
      throw new Problem(
        "invalid_parameter",
        `everywhere must be true or false, but got ${JSON.stringify(everywhere)}.`,
      );
    if (everywhere === "false") {
      if (isTokenName(name) && (await directory.remove(name)))
        return c.json({ revoked: name } satisfies RevokedTokenAnswer);
      throw new Problem("token_not_found", `This node has no local token named ${name}.`);
    }
    const uninformed = await asProblem(() => clusterTokens().revoke(name));
    if (uninformed !== undefined) return c.json({ revoked: name, uninformed } satisfies RevokedTokenAnswer);
    throw new Problem(
      "token_not_found",
      `There is no cluster token named ${name}. To list the tokens, run \`concordat token list\`.`,
    );
  });
  return app;
};

const exists = (name: string, everywhere: boolean): Problem =>
  new Problem(
    "token_exists",
    `The name ${name} is taken. Choose another name, or first run \`concordat token revoke ${name}${everywhere ? " --everywhere" : ""}\`.`,
  );
