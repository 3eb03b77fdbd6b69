import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "vitest";
import { MovableClock } from "../testing/clock-shift.js";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";
import { applyKinds, configureSync, TILL_KINDS } from "../testing/sync-node.js";
import type { Situation } from "./follow-remedy.js";

export const issuerDown = async (node: TestNode, hub = node): Promise<Situation> => {
  const { issuer } = await configureSync(node);
  issuer.disconnect();
  await node.start();
  await applyKinds(hub);
  const reconnect = async (): Promise<void> => {
    issuer.fault = undefined;
  };
  return { node, acts: { "make-reachable": reconnect } };
};

export const clockBehindIssuer = async (node: TestNode, hub = node): Promise<Situation> => {
  const { issuer, metrics, outcomeOf } = await configureSync(node);
  const clock = new MovableClock(-180);
  node.clock = clock;
  await node.start();
  await applyKinds(hub);
  await eventually(
    () => outcomeOf(issuer.token()).then(metrics),
    (text) => text.includes('reason="clock"'),
  );
  const setClock = async (): Promise<void> => {
    clock.secondsAhead = 0;
  };
  return { node, acts: { "set-clock": setClock } };
};

export const kindsMissing = async (node: TestNode): Promise<Situation> => {
  await configureSync(node);
  await node.start();
  const file = join(node.directory, "kinds.json");
  await writeFile(file, JSON.stringify(TILL_KINDS));
  return { node, words: { "kinds.json": file } };
};

const wrongAudience = async (node: TestNode): Promise<Situation> => {
  const { outcomeOf } = await configureSync(node);
  const correct = await node.config();
  await node.writeConfig(correct.replace('audience = "till"', 'audience = "til"'));
  await node.start();
  await applyKinds(node);
  await outcomeOf();
  return { node, acts: { "edit-configuration": () => node.writeConfig(correct) } };
};

export const areaMissing = async (node: TestNode, hub: TestNode): Promise<Situation> => {
  const { issuer, outcomeOf } = await configureSync(node);
  await node.editConfig((text) => text.replace('reads = ["all"]', 'reads = ["all", "customers"]'));
  await node.start();
  await applyKinds(hub);
  await eventually(
    () => outcomeOf(issuer.token({ scope: "shop_1" })),
    (outcome) => outcome === "wrong_site",
  );
  return { node };
};

/** Restores a node, and connects a tablet whose edit needs the sale of a tablet that stays offline. */
export const deviceAbsent = async (node: TestNode, hub = node): Promise<Situation> => {
  const { issuer, openTablet } = await configureSync(node);
  await node.start();
  await applyKinds(hub);
  const accessToken = (): string => issuer.token({ scope: "shop_1" });
  const [absent, waiting] = [await openTablet(accessToken), await openTablet(accessToken)];
  await eventually(() => absent.sync().then(() => true), Boolean);
  const backup = join(node.directory, "before.backup");
  expect(await node.run("backup", backup)).toMatchObject({ exitCode: 0 });
  // The hub would return the lost writes.
  if (hub !== node) await hub.pause(node);
  const sale = await absent.kinds.sale.create({ area: "shop-1", title: "Placed" });
  for (const tablet of [absent, waiting]) await tablet.sync();
  await waiting.kinds.sale.modify(sale, { title: "Paid" });
  await waiting.sync();
  expect(await node.run("restore", backup, "--discard-local-changes")).toMatchObject({ exitCode: 0 });
  await expect(waiting.sync()).rejects.toMatchObject({ code: "server_busy" });
  const reconnect = async (): Promise<void> => {
    if (hub !== node) await hub.resume(node);
    for (const tablet of [absent, waiting]) await tablet.sync();
  };
  return { node, acts: { "make-reachable": reconnect } };
};

export const SYNC_SITUATIONS = {
  "devices-waiting": [() => createNode().then(deviceAbsent)],
  "issuer-unreachable": [() => createNode().then(issuerDown)],
  "sync-clock-skew": [() => createNode().then(clockBehindIssuer)],
  "sync-kinds-missing": [() => createNode().then(kindsMissing)],
  "sync-refused": [() => createNode().then(wrongAudience)],
} as const;
