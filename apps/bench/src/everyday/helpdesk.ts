import { type KindReplica, lmdbStorage, openReplica } from "@concordat/concordat";
import { memoryClientStorage, openClient } from "@concordat/concordat/client";
import { createApi, createSync } from "@concordat/concordat/http";
import { sampleUuid } from "../sample/sample-entries.js";
import { setWork } from "../turns/current-work.js";
import { expectResult, numbered } from "../turns/work.js";
import {
  AREA,
  type Calls,
  CUSTOMERS,
  customerAt,
  customerUuid,
  HELPDESK_KINDS as kinds,
  type OperationName,
  Tickets,
  ticketAt,
} from "./helpdesk-data.js";
import { httpCalls } from "./http-calls.js";
import { type Helpdesk, kindCalls } from "./kind-calls.js";

/* The help desk in a measured process. It uses the bundle that users install. */

export { prepare, run, settle } from "../turns/current-work.js";

type Database = KindReplica<typeof kinds>;

const TRANSACTION = 1_000;

const openDatabase = (directory: string): Promise<Database> =>
  openReplica({ storage: lmdbStorage(directory), kinds, area: "area" });

/** Opens a client in memory, and downloads all entries from a route in the same process. */
const openDevice = async (db: Database) => {
  const rights = { user: "agent", reads: [AREA], writes: [AREA], kinds: ["customer", "ticket", "reply"] as const };
  const route = createSync(db, { rightsOf: () => rights });
  const client = await openClient({
    url: "http://localhost/sync",
    user: rights.user,
    kinds,
    storage: memoryClientStorage(),
    autoSync: false,
    fetch: (url, init) => route(new Request(url, init)),
  });
  await client.sync();
  return client;
};

const INTERFACES = {
  library: async (db, tickets) => kindCalls(db as unknown as Helpdesk, tickets, () => true),
  http: async (db, tickets) =>
    httpCalls(createApi({ replica: db, version: "1.0.0", access: () => true }).fetch, tickets),
  client: async (db, tickets) => {
    const client = await openDevice(db);
    const confirm = (): Promise<boolean> => client.sync().then(() => client.status().rejected.length === 0);
    return kindCalls(client as unknown as Helpdesk, tickets, confirm);
  },
} satisfies Record<string, (db: Database, tickets: Tickets) => Promise<Calls>>;

export type InterfaceName = keyof typeof INTERFACES;

export const fill = async (directory: string, count: number): Promise<void> => {
  const db = await openDatabase(directory);
  await db.transact(async ({ kinds }) => {
    for (let at = 0; at < CUSTOMERS; at += 1) await kinds.customer.create(customerAt(at), { uuid: customerUuid(at) });
  });
  for (let start = 0; start < count; start += TRANSACTION)
    await db.transact(async ({ kinds }) => {
      for (let at = start; at < Math.min(count, start + TRANSACTION); at += 1)
        await kinds.ticket.create(ticketAt(at), { uuid: sampleUuid(at) });
    });
  await db.close();
};

let db: Database;
let calls: Calls;

/** Opens the database that another process has filled. */
export const open = async (directory: string): Promise<void> => {
  db = await openDatabase(directory);
};

/** Makes the first download of a new device the current work. */
export const selectDownload = (): void => setWork(numbered(async () => (await openDevice(db)).close()));

export const connect = async (name: InterfaceName, count: number): Promise<void> => {
  calls = await INTERFACES[name](db, new Tickets(count));
};

export const select = (name: OperationName): void =>
  setWork(numbered(async (number) => expectResult(await calls[name](number), name)));
