import { memoryClientStorage, openClient } from "@concordat/client";
import { defineKinds, openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync } from "@concordat/sync";
import { expect, it } from "vitest";
import { campaignTimeoutMs } from "../../../../vitest.defaults.js";
import { applications } from "../testing/nodes.js";
import { MINUTE_MS, SimulatedTime } from "./simulated-time.js";

const { CONCORDAT_SIZES_CLIENTS } = process.env;
const CLIENTS = Number(CONCORDAT_SIZES_CLIENTS ?? 200);
const TEAMS = 100;
const SYNC_URL = "http://localhost/sync";

const kinds = defineKinds({ issue: { area: { type: "string", index: true, fixed: true }, title: { type: "string" } } });

it(
  `${CLIENTS} clients stay online on one sync route, and each receives the change for its team`,
  async () => {
    const time = SimulatedTime.start();
    const db = await openReplica({ storage: memoryStorage(), kinds });
    const areas = Array.from({ length: TEAMS }, (_, team) => `team-${team}`);
    const issues = await Promise.all(areas.map((area) => db.kinds.issue.create({ area, title: "new" })));
    const route = createSync(db, {
      rightsOf: ({ headers }) => {
        const user = headers.get("x-user") as string;
        const own = [`team-${Number(user) % TEAMS}`];
        return { user, reads: own, writes: own, kinds: ["issue"] };
      },
    });
    const requests = { open: 0, rejected: 0 };
    const send = async (user: string, init: RequestInit | undefined): Promise<Response> => {
      const request = new Request(SYNC_URL, init);
      request.headers.set("x-user", user);
      requests.open += 1;
      const response = await route(request);
      requests.open -= 1;
      if (!response.ok) requests.rejected += 1;
      return response;
    };
    const open = (user: string) =>
      openClient({ url: SYNC_URL, user, kinds, storage: memoryClientStorage(), fetch: (_, init) => send(user, init) });
    const clients: Awaited<ReturnType<typeof open>>[] = [];
    applications.push({ close: () => Promise.all(clients.map((client) => client.close())).then(() => db.close()) });
    for (let user = 0; user < CLIENTS; user += 1) {
      const client = await open(`${user}`);
      clients.push(client);
      await client.sync();
    }

    await time.pass(MINUTE_MS);
    await time.untilNone(() => (requests.open === CLIENTS ? [] : [`${requests.open} requests are open.`]));
    for (const [team, issue] of issues.entries()) await db.kinds.issue.modify(issue, { title: `for team ${team}` });
    for (const [user, client] of clients.entries())
      await time.untilNone(async () => {
        const titles = (await client.kinds.issue.query({})).entries.map(({ attributes }) => attributes.title).join();
        return titles === `for team ${user % TEAMS}` ? [] : [`The user ${user} has "${titles}".`];
      });
    expect(requests.rejected).toBe(0);
  },
  campaignTimeoutMs(CONCORDAT_SIZES_CLIENTS),
);
