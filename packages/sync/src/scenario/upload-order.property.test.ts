// Signs, edits, submits and deletes reports in two tabs, while requests fail, uploads stall and a node is lost. Once the
// connection works and the user has retried every item, the node must have exactly what the user did.
import type { Uuid } from "@concordat/client";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { jpeg, photoWorld } from "../testing/photo-world.js";

const ACTIONS = [
  ...[
    "create",
    "sign",
    "sign",
    "sign",
    "edit",
    "submit",
    "submit",
    "delete",
    "sell",
    "retry",
    "replicate",
    "fail over",
  ],
  ...["sync", "lose a response", "lose an upload's response", "stall"],
] as const;

const step = fc.record({ action: fc.constantFrom(...ACTIONS), tab: fc.nat(1), pick: fc.nat(3) });

type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

const run = async (steps: readonly Step[]): Promise<void> => {
  const { db, device, id, node, onNode, task, world } = await photoWorld();
  const spare = await world.addNode();
  world.grant("ann", ["north"], {
    allows: ({ after, before }) => !after || Object(before?.attributes).text !== "submitted",
  });
  const [tabs, { intercept }] = [[db, await device.open()], device];
  const reports = new Map<Uuid, { photo?: string; text?: string }>([[id, {}]]);
  let sales = 0;
  const sync = () => Promise.all(tabs.map((tab) => tab.sync().catch((error) => expect(error.code).toBe("offline"))));
  const retry = async (): Promise<void> => {
    for (const item of db.status().rejected) await db.retry(item.id);
  };
  for (const [at, { action, pick, tab }] of steps.entries()) {
    const { comment, project } = (tabs[tab] as typeof db).kinds;
    const open = [...reports].filter(([, { text }]) => text !== "submitted");
    const [uuid, report = {}] = open[pick % open.length] ?? [];
    world.nowMs += 1_000;
    if (action === "create" || uuid === undefined) reports.set(await comment.create({ task }), {});
    else if (action === "sign") {
      report.photo = `${at}`;
      await comment.putFile(uuid, "photo", jpeg(report.photo));
    } else if (action === "edit" || action === "submit") {
      // A user who sees a rejected item resolves it before editing the same report.
      await retry();
      report.text = action === "edit" ? `${at}` : "submitted";
      await comment.modify(uuid, { text: report.text });
    } else if (action === "delete") {
      await retry();
      reports.delete(uuid);
      await comment.delete(uuid);
    } else if (action === "sell") {
      sales += 1;
      await project.create({ area: "north" });
    } else if (action === "retry") await retry();
    else if (action === "replicate" && device.node === node) await world.pull(spare, node);
    else if (action === "fail over") device.node = spare;
    else {
      if (action === "lose a response") device.failNextWrite("lose-response");
      if (action === "lose an upload's response") device.intercept = async (deliver) => Promise.reject(await deliver());
      if (action === "stall") device.intercept = () => Promise.reject(new TypeError("reset"));
      for (let round = 0; round < (action === "stall" ? 5 : 1); round += 1) {
        await sync();
        world.nowMs += 20_000;
      }
      Object.assign(device, { intercept, faultOf: () => undefined });
    }
    const codes = db.status().rejected.map(({ code }) => code);
    expect(codes.filter((code) => code !== "upload_stalled")).toEqual([]);
  }
  await db.sync();
  await retry();
  await db.sync();
  const { kinds } = (device.node ?? node).db;
  expect([db.status(), await kinds.project.count()]).toEqual([{ unsent: 0, rejected: [], hasData: true }, sales]);
  expect(await kinds.comment.count()).toBe(reports.size);
  for (const [uuid, report] of reports)
    expect({ photo: await onNode(uuid, device.node), text: (await kinds.comment.get(uuid))?.attributes.text }).toEqual(
      report,
    );
  await world.close();
};

test("files and transactions arrive in order, and nothing is lost", async () => {
  const numRuns = Math.ceil((fc.readConfigureGlobal().numRuns ?? 100) / 4);
  await fc.assert(fc.property(fc.array(step, { minLength: 10, maxLength: 30 }), run), {
    numRuns,
    endOnFailure: true,
  });
});
