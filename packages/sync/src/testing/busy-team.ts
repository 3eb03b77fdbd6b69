import { type Client, memoryClientStorage, openClient } from "@concordat/client";
import { defineKinds, openReplica, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { onTestFinished } from "vitest";
import { VirtualClock } from "../../../../scripts/testing/virtual-clock.js";
import { createSync, type Rights, type SyncOptions } from "../index.js";
import { jpeg } from "./photo-world.js";
import { type Library, START_MS, seededRandom } from "./sync-world.js";

const kinds = defineKinds({
  job: { area: { type: "string", index: true }, note: { type: "string" }, photo: { type: "file" } },
});

type Jobs = typeof kinds;

const [ROUND_TRIP_MS, OUTAGE_MS] = [20, 120_000];

export interface TeamOptions {
  readonly deviceCount: number;
  readonly writeCount: number;
  /** The share of the edits that are uploads. */
  readonly photoShare?: number;
  /** The version of the clients. */
  readonly library?: Pick<Library, "openClient"> | undefined;
  readonly sync?: Partial<SyncOptions<Jobs>>;
}

/**
 * Backs up a node, and then lets a team create, edit and delete shared jobs. All timeouts have their defaults, and run
 * on a virtual clock. The devices are closed afterwards.
 */
export const startBusyTeam = async ({ deviceCount, library, photoShare = 0, sync, writeCount }: TeamOptions) => {
  const [clock, random] = [new VirtualClock(START_MS), seededRandom("team")];
  const node = await clock.finish(openReplica({ storage: memoryStorage(), kinds, clock, random }));
  const clients: Client<Jobs>[] = [];
  onTestFinished(async () => {
    await clock.finish(Promise.all([...clients, node].map((one) => one.close())));
  });
  const backup: Uint8Array[] = [];
  for await (const bytes of node.backup()) backup.push(bytes.slice());
  const warnings: string[] = [];
  const rightsOf = ({ headers }: Request): Rights<Jobs> => {
    return { user: headers.get("x-session") ?? "", reads: ["team"], writes: ["team"], kinds: ["job"] };
  };
  const route = createSync(node, { rightsOf, clock, onWarning: (message) => warnings.push(message), ...sync });
  let network = new AbortController();

  const devices = Array.from({ length: deviceCount }, (_, at) => {
    const [user, storage] = [`user ${at}`, memoryClientStorage()];
    const open = async (autoSync: boolean): Promise<Client<Jobs>> => {
      const db = await (library?.openClient ?? openClient)({
        ...{ url: "http://localhost/sync", user, kinds, storage, autoSync, ports: { clock, random } },
        fetch: async (url, init) => {
          if (autoSync) await clock.sleep(ROUND_TRIP_MS);
          device.requestCount += 1;
          const signal = AbortSignal.any([init.signal, network.signal]);
          const headers = { ...init.headers, "x-session": user };
          const isLost = signal.aborted || device.losesRequest(init);
          const response = !isLost && (await route(new Request(url, { ...init, headers, signal })));
          if (!response || signal.aborted) throw new TypeError("The connection was lost.");
          return response;
        },
      });
      clients.push(db);
      return db;
    };
    const device = { open, requestCount: 0, losesRequest: (_init: { readonly body?: unknown }): boolean => false };
    return device;
  });

  const pick = <T>(list: readonly T[]): T => list[Math.floor(random.fraction() * list.length)] as T;
  const workers = await Promise.all(devices.map(({ open }) => open(false)));
  const jobs: Uuid[] = [];
  for (let count = 0; count < writeCount; count += 1) {
    const [db, draw] = [pick(workers), random.fraction()];
    const { job } = db.kinds;
    clock.nowMs += 1_000;
    await db.sync();
    if (draw < 0.2 || jobs.length < 3) jobs.push(await job.create({ area: "team" }));
    else if (draw > 0.9) await job.delete(jobs.shift() as Uuid);
    else if (random.fraction() < photoShare) await job.putFile(pick(jobs), "photo", jpeg(`photo ${count}`));
    else await job.modify(pick(jobs), { note: `note ${count}` });
    await db.sync();
  }
  for (const db of workers) await db.close();

  /** Takes the node offline until every client has reached its longest backoff, and then restores the backup. */
  const restoreAfterOutage = async (): Promise<void> => {
    await clock.pass(1_000);
    network.abort();
    await clock.pass(OUTAGE_MS);
    await clock.finish(node.restore({ backup: ReadableStream.from(backup), discardLocalChanges: true }));
    network = new AbortController();
    for (const device of devices) device.requestCount = 0;
  };
  const readJobs = async () =>
    (await node.kinds.job.query({})).entries.map(({ attributes, uuid }) => ({ uuid, attributes }));
  return { clock, devices, node, readJobs, restoreAfterOutage, warnings };
};
