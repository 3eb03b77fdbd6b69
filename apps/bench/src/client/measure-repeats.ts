import { setImmediate } from "node:timers/promises";
import type { SyncResponse } from "@concordat/client/protocol";
import { defineKinds, openReplica, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync } from "@concordat/sync";
import { markdownTable } from "../report/table.js";

const kinds = defineKinds({ stock: { area: { type: "string", index: true }, left: { merge: "counter" } } });

/** The most `repeats` that a node accepts for one counter in one transaction. */
const REPEATS_PER_COUNTER = 25;

const COUNTER_COUNT = 100;

type Shape = (uuids: readonly Uuid[]) => (readonly object[])[];

const retryOf = (uuid: Uuid | undefined, at: number): object => {
  const first = at * REPEATS_PER_COUNTER + 1;
  const repeats = Array.from({ length: REPEATS_PER_COUNTER }, (_, one) => ({
    client: "former",
    number: first + one,
    increment: -1,
  }));
  const left = { merge: "counter", increment: -REPEATS_PER_COUNTER, repeats };
  return { op: "modify", kind: "stock", uuid, changes: { left } };
};

/** Each shape returns the operations of each transaction. */
const SHAPES: Readonly<Record<string, Shape>> = {
  "100 transactions on one counter": (uuids) => uuids.map((_, at) => [retryOf(uuids[0], at)]),
  "One transaction on 100 counters": (uuids) => [uuids.map(retryOf)],
};

/**
 * Measures how long the sales of one user wait while the node handles another user's request with 2,500 `repeats`.
 * The times are CPU times of the process, so they do not depend on other programs.
 */
export const measureRepeats = async (): Promise<string> => {
  const rows: string[][] = [];
  for (const [name, shape] of Object.entries(SHAPES)) rows.push([name, ...(await measureShape(shape))]);
  return markdownTable(["Request with 2,500 repeats", "The request", "Sales meanwhile", "Slowest sale"], rows);
};

const measureShape = async (shape: Shape): Promise<string[]> => {
  const db = await openReplica({ storage: memoryStorage(), kinds });
  const uuids: Uuid[] = [];
  while (uuids.length < COUNTER_COUNT) uuids.push(await db.kinds.stock.create({ area: "north", left: 1_000_000 }));
  const route = createSync(db, {
    rightsOf: ({ headers }) => ({
      user: headers.get("x-user") ?? "",
      reads: ["north"],
      writes: ["north"],
      kinds: ["stock"],
    }),
    onWarning: () => undefined,
  });
  /** Sends transactions, and throws unless the node confirms them all. */
  const send = async (user: string, client: string, from: Position, writes: readonly object[]): Promise<Position> => {
    const numbered = writes.map((write, at) => ({ number: from.last + 1 + at, nonce: from.last + at, ...write }));
    const body = JSON.stringify({ version: 1, user, client, ...from, floor: 1, tags: [], waitMs: 0, writes: numbered });
    const headers = { "content-type": "application/json", "x-user": user };
    const response = await route(new Request("http://localhost/sync", { method: "POST", headers, body }));
    const { last, token } = (await response.json()) as SyncResponse;
    if (last !== from.last + writes.length) throw new Error(`The node has not confirmed the writes of ${user}.`);
    return { last, token };
  };
  const { token } = await send("eve", "former", { last: 0 }, [{ operations: [], mayHaveCounted: true }]);
  const retries = shape(uuids).map((operations) => ({ operations }));
  const changes = { left: { merge: "counter", increment: -1 } };
  const sale = { operations: [{ op: "modify", kind: "stock", uuid: uuids[0], changes }] };

  const startMs = readCpuMs();
  let isOpen = true;
  const request = send("eve", "present", { last: 0, token }, retries).finally(() => {
    isOpen = false;
  });
  const salesMs: number[] = [];
  for (let position: Position = { last: 0 }; isOpen; ) {
    const saleStartMs = readCpuMs();
    // A real request arrives through the event loop.
    await setImmediate();
    position = await send("ann", "till", position, [sale]);
    salesMs.push(readCpuMs() - saleStartMs);
  }
  await request;
  const totalMs = readCpuMs() - startMs;
  await db.close();
  return [formatMs(totalMs), String(salesMs.length), formatMs(Math.max(...salesMs))];
};

interface Position {
  readonly last: number;
  readonly token?: string | undefined;
}

const readCpuMs = (): number => {
  const { system, user } = process.cpuUsage();
  return (system + user) / 1_000;
};

const formatMs = (ms: number): string => `${Math.round(ms).toLocaleString("en-US")} ms`;
