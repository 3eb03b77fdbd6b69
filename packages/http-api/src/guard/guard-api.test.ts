import { expect, it } from "vitest";
import type { TokenVerdict } from "../token/token-check.js";
import { guardApi } from "./guard-api.js";

const VERDICTS: Record<string, TokenVerdict> = {
  valid: { kind: "valid", record: { name: "probe", scope: "monitor", sha256: "", createdAt: "2026-01-01T00:00:00Z" } },
  expired: { kind: "expired", name: "probe", expiresAt: "2026-01-01T00:00:00Z" },
};

const readiness = async (token?: string) => {
  const tokens = { check: async (given: string): Promise<TokenVerdict> => VERDICTS[given] ?? { kind: "unknown" } };
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const response = await guardApi(
    { tokens, isKnownHost: () => true },
    new Request("http://localhost/readyz", { headers }),
    () => Response.json({ ready: false, reasons: ["repl://b.example:8444 is unreachable"] }, { status: 503 }),
  );
  return [response.status, await response.json()];
};

it("/readyz reveals why the node is not ready only to clients with a valid token", async () => {
  expect(await readiness("valid")).toEqual([503, { ready: false, reasons: [expect.any(String)] }]);
  for (const token of [undefined, "made-up", "expired"])
    expect(await readiness(token), token).toEqual([503, { ready: false }]);
});
