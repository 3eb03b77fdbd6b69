import { type Client, type ClientStorage, memoryClientStorage, openClient } from "@concordat/client";
import { defineKinds, openReplica, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync, type Rights } from "@concordat/sync";
import { VirtualClock } from "../../../../scripts/testing/virtual-clock.js";
import { markdownTable } from "../report/table.js";
import { sized } from "../sized.js";

const kinds = defineKinds({
  job: { area: { type: "string", index: true }, note: { type: "string" }, hours: { merge: "counter" } },
});

type Device = Client<typeof kinds>;

const TEAM_SIZE = 10;
const WRITES_PER_DEVICE = sized(20, 2);
const [ROUND_TRIP_MS, OUTAGE_MS, PATIENCE_MS] = [20, 120_000, 3_600_000];

/**
 * Measures how long devices need to resend their writes to a restored node, and what absent devices cost. All options
 * have their defaults. The clock is virtual, so the times are those of the protocol's waits and round trips.
 */
export const measureResends = async (deviceCount: number): Promise<string> => {
  const rows: string[][] = [];
  for (const absentCount of new Set([0, 1, Math.ceil(deviceCount / 20)]))
    rows.push(await restoreOnce(deviceCount, absentCount));
  const header = ["Devices", "Absent", "Resent writes", "Until all is sent", "Rejected writes", "Requests", "CPU time"];
  return markdownTable(header, rows);
};

const restoreOnce = async (deviceCount: number, absentCount: number): Promise<string[]> => {
  const { clock, network, node, openDevice } = await startNode();
  const backup: Uint8Array[] = [];
  for await (const bytes of node.backup()) backup.push(bytes.slice());
  const storages = Array.from({ length: deviceCount }, () => memoryClientStorage());
  const workers = await Promise.all(storages.map((storage, at) => openDevice(at, storage, false)));
  await work(workers, clock);
  for (const worker of workers) await worker.close();

  // Each absent device belongs to another team.
  const isOnline = (at: number): boolean => at % TEAM_SIZE !== 0 || at / TEAM_SIZE >= absentCount;
  const online = await Promise.all(
    storages.flatMap((storage, at) => (isOnline(at) ? openDevice(at, storage, true) : [])),
  );
  await clock.pass(1_000);
  network.connections.abort();
  await clock.pass(OUTAGE_MS);
  await clock.finish(node.restore({ backup: ReadableStream.from(backup), discardLocalChanges: true }));
  Object.assign(network, { connections: new AbortController(), requestCount: 0, rejectionCount: 0 });

  const before = process.cpuUsage();
  // A new write is sent after all resends of its device.
  const teams = storages.flatMap((_, at) => (isOnline(at) ? teamOf(at) : []));
  for (const [at, device] of online.entries()) await device.kinds.job.create({ area: teams[at] });
  const elapsedMs = await clock.pass(PATIENCE_MS, () => online.every((device) => device.status().unsent === 0));
  const { system, user } = process.cpuUsage(before);
  await clock.finish(Promise.all([...online, node].map((one) => one.close())));
  return [
    formatCount(deviceCount),
    formatCount(absentCount),
    formatCount(online.length * WRITES_PER_DEVICE),
    `${formatCount(elapsedMs / 1_000)} s`,
    formatCount(network.rejectionCount),
    formatCount(network.requestCount),
    `${formatCount((system + user) / 1_000_000)} s`,
  ];
};

const startNode = async () => {
  const clock = new VirtualClock(Date.now());
  const node = await clock.finish(openReplica({ storage: memoryStorage(), kinds, clock }));
  const network = { connections: new AbortController(), requestCount: 0, rejectionCount: 0 };
  const rightsOf = ({ headers }: Request): Rights<typeof kinds> => {
    const user = headers.get("x-user") ?? "";
    const areas = [teamOf(Number(user))];
    return { user, reads: areas, writes: areas, kinds: ["job"] };
  };
  const onRejection = (): void => {
    network.rejectionCount += 1;
  };
  const route = createSync(node, { rightsOf, clock, onRejection, onWarning: () => undefined });
  const openDevice = (at: number, storage: ClientStorage, autoSync: boolean): Promise<Device> =>
    openClient({
      url: "http://localhost/sync",
      user: `${at}`,
      kinds,
      storage,
      autoSync,
      ports: { clock },
      fetch: async (url, init) => {
        if (autoSync) await clock.sleep(ROUND_TRIP_MS);
        network.requestCount += 1;
        const signal = AbortSignal.any([init.signal, network.connections.signal]);
        signal.throwIfAborted();
        const headers = { ...init.headers, "x-user": `${at}` };
        const response = await route(new Request(url, { ...init, headers, signal }));
        signal.throwIfAborted();
        return response;
      },
    });
  return { clock, network, node, openDevice };
};

/**
 * Lets the devices write in rounds. A quarter of the writes create a job, and the others edit a recent job of the team.
 */
const work = async (devices: readonly Device[], clock: VirtualClock): Promise<void> => {
  const jobsByTeam = new Map<string, Uuid[]>();
  for (let round = 0; round < WRITES_PER_DEVICE; round += 1)
    for (const [at, device] of devices.entries()) {
      const area = teamOf(at);
      const jobs = jobsByTeam.get(area) ?? [];
      jobsByTeam.set(area, jobs);
      const edited = (round + at) % 4 === 0 ? undefined : jobs.at(-1 - (round % 3));
      clock.nowMs += 1_000;
      await device.sync();
      if (edited) await device.kinds.job.modify(edited, { note: `${round} ${at}`, hours: { increment: 1 } });
      else jobs.push(await device.kinds.job.create({ area }));
      await device.sync();
    }
};

const teamOf = (at: number): string => `team ${Math.floor(at / TEAM_SIZE)}`;

const formatCount = (count: number): string => Math.round(count).toLocaleString("en-US");
