import { expect } from "vitest";
import { eventually } from "../testing/eventually.js";
import type { Situation } from "./follow-remedy.js";
import type { Plants } from "./plant.js";
import { startChain } from "./site-situation.js";

/** Restores the only hub from a backup that is older than its shop's compact counters. */
const restoredHub = async (): Promise<Situation> => {
  const { hub, shop } = await startChain();
  await hub.json("backup", "before.concordat");
  const { stderr, stdout } = await hub.run("enable-compact-counters");
  expect(stdout + stderr).toContain("concordat backup");
  await eventually(
    () => shop.status(),
    ({ compactCounters }) => compactCounters === true,
  );
  await hub.json("restore", "before.concordat", "--discard-local-changes");
  const sale = await shop.put({ title: "after the restore" });
  return { node: hub, release: () => eventually(() => hub.has(sale), Boolean) };
};

export const COUNTER_SITUATIONS = { "compact-counters-missing": [restoredHub] } satisfies Record<string, Plants>;
