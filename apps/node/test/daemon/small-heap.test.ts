import { expect, it } from "vitest";
import { fetchOnce } from "../testing/http.js";
import { createNode } from "../testing/nodes.js";

it("a daemon with the smallest supported heap rejects a transaction with too many values, and keeps serving", async () => {
  const node = await createNode();
  await node.start({ NODE_OPTIONS: "--max-old-space-size=256" });
  const attributes = Object.fromEntries(Array.from({ length: 120 }, (_, column) => [`c${column}`, column]));
  const send = (count: number) =>
    fetchOnce({
      socketPath: node.socketPath,
      method: "POST",
      path: "/v1/transactions",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ operations: Array.from({ length: count }, () => ({ op: "create", attributes })) }),
    });
  const { status, body } = await send(10_000);
  expect([status, JSON.parse(body).type]).toEqual([413, "urn:concordat:error:entry_too_large"]);
  expect((await send(100)).status).toBe(200);
  expect((await node.status()).totals.liveEntries).toBe(100);
});
