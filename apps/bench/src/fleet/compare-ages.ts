import { join } from "node:path";
import { freePort } from "../../../node/test/testing/free-port.js";
import { median } from "../report/measurement.js";
import { markdownTable } from "../report/table.js";
import { sized } from "../sized.js";
import { endSubjects, startSubject } from "../subject/start-subject.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import { standingBytes } from "./traffic.js";

const WARM_UP_ROUNDS = sized(6, 1);
const ROUNDS = sized(9, 1);
const SALES = sized(100, 2);

const MEASURES = ["Stock entry, bytes", "One pull, bytes", "The shop's CPU time, ms", "The hub's CPU time, ms"];

/**
 * Compares a sale from a compact counter after one boot of the shop with a sale after `boots` boots. The two chains
 * take turns, so that background load affects both. Returns a Markdown table.
 */
export const compareAges = async (boots: number): Promise<string> => {
  if (!Number.isInteger(boots) || boots < 2)
    throw new RangeError(`The number of boots must be an integer of at least 2, but got ${boots}.`);
  const [hubs, shops] = [startSubject("aged-nodes"), startSubject("aged-nodes")];
  const measure = async (age: number): Promise<number[]> => {
    const [hubBefore, shopBefore] = [await hubs.sample(), await shops.sample()];
    await shops.sell(age, SALES);
    const [hub, shop] = [await hubs.sample(), await shops.sample()];
    const { received, sent } = standingBytes(hubBefore, hub);
    const totals = [
      received + sent,
      shop.processorMs - shopBefore.processorMs,
      hub.processorMs - hubBefore.processorMs,
    ];
    return [await hubs.entryBytes(age), ...totals.map((total) => total / SALES)];
  };
  const roundsByAge = new Map<number, number[][]>([1, boots].map((age) => [age, []]));
  try {
    for (const age of roundsByAge.keys()) {
      const directory = temporaryDirectory("age");
      const token = await hubs.startHub(age, join(directory, "hub"), `repl://127.0.0.1:${await freePort()}`);
      await shops.startShop(age, join(directory, "shop"), token);
    }
    for (let round = 0; round < WARM_UP_ROUNDS + ROUNDS; round += 1)
      for (const [age, rounds] of roundsByAge) rounds.push(await measure(age));
  } finally {
    await endSubjects();
  }
  const rows = MEASURES.map((label, at) => {
    const [young = 0, old = 0] = [...roundsByAge.values()].map((rounds) =>
      median(rounds.slice(WARM_UP_ROUNDS).map((figures) => figures[at] as number)),
    );
    return [
      label,
      ...[young, old].map((figure) => String(Number(figure.toPrecision(3)))),
      `${(old / young).toFixed(2)} ×`,
    ];
  });
  return markdownTable(["One sale", "After one boot", `After ${boots.toLocaleString("en-US")} boots`, "Ratio"], rows);
};
