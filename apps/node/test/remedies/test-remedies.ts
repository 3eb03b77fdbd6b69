import { beforeAll, expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import { checkStatusShape, converge, useOddFolders } from "../testing/node.js";
import { findingsOf, followFindings, followRemedy, type Situation } from "./follow-remedy.js";
import type { Plants } from "./plant.js";

/** Follows any further remedies on any node, until all nodes are healthy and have converged. */
const settle = async (situation: Situation): Promise<void> => {
  const nodes = [situation.node, ...(situation.others ?? [])];
  const isWell = async () =>
    (await Promise.all(nodes.map((one) => one.status()))).every(({ health }) => health === "ok");
  for (let round = 0; round < 12; round += 1) {
    const settled = await eventually(isWell, Boolean, 5_000).catch(() => false);
    if (settled) return converge(...nodes);
    for (const node of nodes) await followFindings(situation, node);
  }
  expect(await Promise.all(nodes.map(findingsOf)), "the remaining findings").toEqual(nodes.map(() => []));
};

/** Tests every alternative remedy for each of the given problems. */
export const testRemedies = (situations: Readonly<Record<string, Plants>>): void => {
  useOddFolders();
  beforeAll(checkStatusShape);
  const cases = Object.entries(situations).flatMap(([code, plants]) =>
    plants.map((plant, way) => [`${code}, alternative ${way + 1}`, { code, plant, way, ways: plants.length }] as const),
  );
  it.for(cases)("the printed remedy fixes the problem without losing data: %s", async ([, planted], { skip }) => {
    const { code, plant, way, ways } = planted;
    const situation = await plant();
    if (situation === undefined) return skip("This problem cannot be set up on this machine.");
    const { node, others = [], precious = [], areStopped } = situation;
    const ask = situation.ask ?? (() => findingsOf(node));
    const found = await eventually(
      async () => (await ask()).find((one) => one.code === code),
      // While a partner is still starting, its commands are only instructions that depend on whether it exists.
      (finding) => finding !== undefined && !finding.remedy?.includes(" still exists, make sure "),
    );
    const remedies = found?.remedies ?? [];
    expect(remedies.length, `Every alternative of this remedy needs a test: ${found?.remedy}`).toBe(ways);
    await followRemedy(remedies, way, situation);
    const left = await eventually(
      () => findingsOf(node),
      (findings) => findings.every((one) => one.code !== code),
    );
    expect(left.map((one) => one.code)).not.toContain(code);
    if (others.length > 0 && !areStopped) await settle(situation);
    if (precious.length > 0 && node.lastWords === undefined) await node.start();
    for (const uuid of precious) expect(await node.has(uuid), uuid).toBe(true);
    await situation.release?.();
  });
};
