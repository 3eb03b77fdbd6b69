// Tests restores with devices that sync by themselves, with their real backoff, after an outage.
import type { Client } from "@concordat/client";
import { listRouteFaults } from "@concordat/replica/internal";
import { expect, test } from "vitest";
import { startBusyTeam, type TeamOptions } from "../testing/busy-team.js";
import { loadClient } from "../testing/released-library.js";

const MINUTE_MS = 60_000;

type Reporting = Pick<Client<never>, "status">;

const hasSentAll = (clients: readonly Reporting[]) => () => clients.every((db) => db.status().unsent === 0);

const rejectedOf = (clients: readonly Reporting[]) => clients.flatMap((db) => db.status().rejected);

/** Restores the node while all devices are online, except for the first `absentCount`. */
const restore = async (options: TeamOptions, absentCount = 0) => {
  const team = await startBusyTeam(options);
  const before = await team.readJobs();
  const online = await Promise.all(team.devices.slice(absentCount).map(({ open }) => open(true)));
  await team.restoreAfterOutage();
  for (const db of online) await db.kinds.job.create({ area: "team", note: "new" });
  const expectNoLoss = async (): Promise<void> => {
    const earlier = (await team.readJobs()).filter(({ attributes }) => attributes.note !== "new");
    expect([rejectedOf(online), earlier, team.node.status().losses]).toEqual([[], before, undefined]);
  };
  return { ...team, online, expectNoLoss };
};

test.for([
  { deviceCount: 30, writeCount: 300 },
  { deviceCount: 30, writeCount: 300, version: "2.0.0" as const },
  { deviceCount: 15, writeCount: 150, photoShare: 0.5 },
  { deviceCount: 15, writeCount: 150, photoShare: 0.5, version: "2.0.0" as const },
  { deviceCount: 15, writeCount: 150, photoShare: 0.5, sync: { longPollMs: 1_500 } },
])("connected devices resend everything in order, and in time: %j", async ({ version, ...options }) => {
  const library = await loadClient(version ?? "current");
  const { clock, expectNoLoss, online } = await restore({ ...options, library });
  await clock.pass(MINUTE_MS, hasSentAll(online));
  expect(online.filter((db) => db.status().unsent > 0)).toHaveLength(0);
  await expectNoLoss();
});

test.for([0, 0.5])("the wait for an absent device ends soon after it returns (photos: %d)", async (photoShare) => {
  const { clock, devices, expectNoLoss, node, online, warnings } = await restore(
    { deviceCount: 8, writeCount: 120, photoShare },
    1,
  );
  await clock.pass(2 * MINUTE_MS);
  expect(online.map((db) => db.status().isRecovering)).toEqual(online.map(() => true));
  const message = expect.stringMatching(/the user "user \d" needs data from a device that has not reconnected/);
  expect([listRouteFaults(node), warnings]).toMatchObject([[{ code: "devices-waiting", message }], [message]]);
  // No device asks in a busy loop.
  expect(Math.max(...devices.map(({ requestCount }) => requestCount))).toBeLessThan(120);

  const all = [...online, ...(await Promise.all(devices.slice(0, 1).map(({ open }) => open(true))))];
  await clock.pass(MINUTE_MS, hasSentAll(all));
  expect(all.map((db) => db.status())).toEqual(all.map(() => ({ unsent: 0, rejected: [], hasData: true })));
  expect(listRouteFaults(node)).toEqual([]);
  await expectNoLoss();
});

test("the operator learns that the missing data may be on a partner which the node cannot reach", async () => {
  const { clock, node, warnings } = await restore({ deviceCount: 8, writeCount: 120 }, 1);
  const connect = () => Promise.reject(new Error("The host is unreachable."));
  node.addPartner({ origin: "repl://headquarters", type: "mutual-pull", automaticRefresh: false, connect });
  await clock.pass(2 * MINUTE_MS, () => warnings.length > 0);
  const message = expect.stringContaining("this node cannot pull from its partners");
  const remedy = expect.stringContaining("keep the item");
  expect([listRouteFaults(node), warnings]).toMatchObject([[{ code: "devices-waiting", message, remedy }], [message]]);
});

test("the operator learns which user the others wait for, and the devices do not", async () => {
  const { clock, devices, node, online, warnings } = await restore({ deviceCount: 3, writeCount: 30 });
  for (const device of devices.slice(0, 1)) device.losesRequest = ({ body }) => String(body).includes('"operations"');
  await clock.pass(2 * MINUTE_MS, () => warnings.length > 0);
  const message = expect.stringContaining('waiting for a device of the user "user 0"');
  expect([listRouteFaults(node), warnings]).toMatchObject([[{ severity: "note", message }], [message]]);
  const waiting = { isRecovering: true, problem: undefined };
  expect(online.slice(1).map((db) => db.status())).toMatchObject([waiting, waiting]);
});

test("a waiting device reports that it is offline once it has lost its connection", async () => {
  const { clock, devices, online } = await restore({ deviceCount: 4, writeCount: 60 }, 1);
  await clock.pass(MINUTE_MS);
  expect(online.some((db) => db.status().isRecovering)).toBe(true);
  for (const device of devices) device.losesRequest = () => true;
  await clock.pass(10_000);
  const states = online.map((db) => [db.status().isRecovering, db.status().problem?.code]);
  expect(states).toEqual(online.map(() => [undefined, "offline"]));
});

test("devices without autoSync that sync one after another are not kept waiting for each other", async () => {
  const { clock, devices, readJobs, restoreAfterOutage } = await startBusyTeam({ deviceCount: 2, writeCount: 20 });
  const before = await readJobs();
  const clients = await Promise.all(devices.map(({ open }) => open(false)));
  await restoreAfterOutage();
  const startMs = clock.nowMs;
  for (let round = 0; round < 20; round += 1)
    for (const db of clients)
      await clock.finish(db.sync()).catch((error) => expect(error).toMatchObject({ code: "server_busy" }));
  expect([rejectedOf(clients), await readJobs()]).toEqual([[], before]);
  expect(clock.nowMs - startMs).toBeLessThan(2 * MINUTE_MS);
});
