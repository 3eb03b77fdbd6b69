import { setImmediate } from "node:timers/promises";
import { PROTOCOL_LIMITS, type SyncResponse } from "@concordat/client/protocol";
import { defineKinds, openReplica, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync } from "@concordat/sync";
import { markdownTable } from "../report/table.js";
import { sized } from "../sized.js";

const kinds = defineKinds({ stock: { area: { type: "string", index: true }, left: { merge: "counter" } } });

/** The most `repeats` that a node accepts for one counter in one transaction. */
const REPEATS_PER_COUNTER = 25;

const COUNTER_COUNT = sized(100, 2);

const { operationsMax: OPERATIONS_MAX } = PROTOCOL_LIMITS;

/** The operations of each transaction of a request. */
type Transactions = readonly (readonly object[])[];

interface Shape {
  /** Returns a request that the node applies before the measurement. */
  readonly before?: (uuids: readonly Uuid[]) => Transactions;
  readonly measured: (uuids: readonly Uuid[]) => Transactions;
}

const saleOf = (uuid: Uuid | undefined): object => ({
  op: "modify",
  kind: "stock",
  uuid,
  changes: { left: { merge: "counter", increment: -1 } },
});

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

const retriesOnOneCounter = (uuids: readonly Uuid[]): Transactions => uuids.map((_, at) => [retryOf(uuids[0], at)]);

const manyIncrements = ([uuid]: readonly Uuid[]): object[] => Array(OPERATIONS_MAX).fill(saleOf(uuid));

const SHAPES: Readonly<Record<string, Shape>> = {
  "2,500 repeats in 100 transactions on one counter": { measured: retriesOnOneCounter },
  "2,500 repeats in one transaction on 100 counters": { measured: (uuids) => [uuids.map(retryOf)] },
  "1,000 increments of a counter with 2,500 provisional increments": {
    before: retriesOnOneCounter,
    measured: (uuids) => [manyIncrements(uuids)],
  },
  // After 1,000 increments of one counter, the client's next increment of that counter needs a new client ID.
  "Ten transactions with 999 such increments": {
    before: retriesOnOneCounter,
    measured: (uuids) => Array(10).fill(manyIncrements(uuids).slice(1)),
  },
};

/**
 * Measures how long the sales of one user wait while the node handles a costly request of another user. The times are
 * CPU times of the process, so they do not depend on other programs.
 */
export const measureRepeats = async (): Promise<string> => {
  const rows: string[][] = [];
  for (const [name, shape] of Object.entries(SHAPES)) rows.push([name, ...(await measureShape(shape))]);
  return markdownTable(["Request", "The request", "Sales meanwhile", "Slowest sale"], rows);
};

const measureShape = async ({ before, measured }: Shape): Promise<string[]> => {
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
  const writesOf = (transactions: Transactions): object[] => transactions.map((operations) => ({ operations }));
  const start = { last: 0, token };
  const from = before ? await send("eve", "present", start, writesOf(before(uuids))) : start;
  const [writes, sale] = [writesOf(measured(uuids)), { operations: [saleOf(uuids[0])] }];

  const startMs = readCpuMs();
  let isOpen = true;
  const request = send("eve", "present", from, writes).finally(() => {
    isOpen = false;
  });
  const salesMs: number[] = [];
  for (let position: Position = { last: 0 }; isOpen;) {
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
