// Each test sends the largest request that docs/reference/limits.md allows, and then a slightly larger one.
import { beforeAll, expect, it } from "vitest";
import { fetchOnce } from "../testing/http.js";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";

const MIB = 2 ** 20;

let node: TestNode;

beforeAll(async () => {
  node = await createNode();
  await node.start();
});

const transaction = (entries: readonly object[]): string =>
  JSON.stringify({ operations: entries.map((attributes) => ({ op: "create", attributes })) });

/** Returns the status of the response, and the number of entries that the request has created. */
const send = async (body: string): Promise<{ status: number; created: number }> => {
  const count = async (): Promise<number> => (await node.status()).totals.liveEntries;
  const before = await count();
  const headers = { "content-type": "application/json" };
  const { socketPath } = node;
  const { status } = await fetchOnce({ socketPath, method: "POST", path: "/v1/transactions", headers, body });
  return { status, created: (await count()) - before };
};

it("an entry can have 4 MiB", async () => {
  // The rest of the entry takes less than 200 bytes.
  expect(await send(transaction([{ text: "x".repeat(4 * MIB - 200) }]))).toEqual({ status: 200, created: 1 });
  expect(await send(transaction([{ text: "x".repeat(4 * MIB) }]))).toEqual({ status: 413, created: 0 });
});

it("an attribute name can have 255 bytes", async () => {
  expect(await send(transaction([{ ["n".repeat(255)]: 1 }]))).toEqual({ status: 200, created: 1 });
  expect(await send(transaction([{ ["n".repeat(256)]: 1 }]))).toEqual({ status: 422, created: 0 });
});

it("an attribute of the type integer can hold every safe integer", async () => {
  await node.ask("POST", "/v1/admin/kinds", { reading: { value: { type: "integer" } } });
  const reading = (value: number): string => transaction([{ kind: "reading", value }]);
  expect(await send(reading(2 ** 53 - 1))).toEqual({ status: 200, created: 1 });
  expect(await send(reading(2 ** 53))).toEqual({ status: 422, created: 0 });
});

it("a request body can have 16 MiB", async () => {
  const body = transaction(Array(5).fill({ text: "x".repeat(3.19 * MIB) }));
  expect(await send(body.padEnd(16 * MIB))).toEqual({ status: 200, created: 5 });
  expect(await send(body.padEnd(16 * MIB + 1))).toEqual({ status: 413, created: 0 });
});

it("a request body can have 524,288 arrays and objects", async () => {
  const entries = 16;
  // The body and its list of operations are two containers, and each operation has three around the empty arrays.
  const withContainers = (count: number): string => {
    const arrays = count - 2 - 3 * entries;
    const shareOf = (at: number): number => Math.floor((arrays + at) / entries);
    return transaction(Array.from({ length: entries }, (_, at) => ({ rows: Array(shareOf(at)).fill([]) })));
  };
  expect(await send(withContainers(524_288))).toEqual({ status: 200, created: entries });
  expect(await send(withContainers(524_289))).toEqual({ status: 413, created: 0 });
});

it("a transaction can have 10,000 operations", async () => {
  expect(await send(transaction(Array(10_000).fill({ at: 1 })))).toEqual({ status: 200, created: 10_000 });
  expect(await send(transaction(Array(10_001).fill({ at: 1 })))).toEqual({ status: 422, created: 0 });
});
