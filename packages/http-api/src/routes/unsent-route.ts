import { isoMicros } from "@concordat/json";
import { outcomeOf } from "@concordat/replica/internal";
import type { Hono } from "hono";
import { queryOf } from "../request/query-parameters.js";
import type { UnsentJson } from "../status/unsent-shape.js";
import type { ApiContext } from "./api-context.js";
import { timeoutOf } from "./wait-for-token.js";

/** Registers `GET /v1/unsent`, which tells a client whether local writes have reached another node. */
export const registerUnsentRoute = (app: Hono, { replica }: ApiContext): void => {
  app.get("/v1/unsent", async (c) => {
    const { token, wait = "0" } = queryOf(c, "token", "wait");
    const { kind } = await outcomeOf(
      replica.waitUntilSent({ token, timeoutMs: timeoutOf(wait, "wait"), signal: c.req.raw.signal }),
    );
    const { entries, sinceMicros } = await replica.unsent();
    const unsent: UnsentJson = {
      isSent: kind === "sent",
      entries,
      ...(sinceMicros !== undefined && { since: isoMicros(sinceMicros) }),
    };
    return Response.json(unsent, { headers: { "Cache-Control": "no-store" } });
  });
};
