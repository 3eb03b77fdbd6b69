import { seededRandom } from "../sync-world.js";
import { Dice } from "./dice.js";
import { HonestTill } from "./honest-till.js";
import { HostileDevice } from "./hostile-device.js";
import { ANNS_UNIT, SharedShop } from "./shared-shop.js";
import { ShopAuditor } from "./shop-auditor.js";

const STEP_COUNT = 40;

/** A step that is listed several times is drawn more often. */
const STEPS = ["forge", "forge", "forge", "forge", "forge", "forge", "sell", "sell", "pull", "roam", "rights"] as const;

type Step = (typeof STEPS)[number];

/** Runs one history. Returns its steps and the failed check, or `undefined` if it passes. See the README. */
export const runSeed = async (seed: number): Promise<string | undefined> => {
  const dice = new Dice(seededRandom(`hostile ${seed}`));
  const shop = new SharedShop(dice);
  const lines: string[] = [];
  try {
    await shop.clock.finish(shop.open(dice.between(1, 2)));
    await runHistory(dice, shop, (line) => lines.push(line));
    return undefined;
  } catch (error) {
    return [...lines, `Seed ${seed} fails. ${error}`].join("\n");
  } finally {
    await shop.clock.finish(shop.close());
  }
};

const runHistory = async (dice: Dice, shop: SharedShop, describe: (line: string) => void): Promise<void> => {
  const { clock, nodes, stocks } = shop;
  const till = new HonestTill(shop);
  await clock.finish(till.open(dice));
  const [device, auditor] = [new HostileDevice(dice, shop, till), new ShopAuditor(shop, till)];
  const actions: Record<Step, () => Promise<void>> = {
    forge: async () => {
      const node = dice.pick(nodes);
      describe(`Eve sends to ${node.name}: ${await device.send(node)}`);
    },
    sell: async () => {
      const fault = dice.pick([undefined, "lose-request", "lose-response"] as const);
      describe(`Ann sells on ${till.node.name}${fault ? `, with the fault ${fault}` : ""}.`);
      await till.sell(dice.pick(stocks), -ANNS_UNIT * dice.between(1, 5));
      if (fault) await till.failToSync(fault);
      // After a fault, Eve sometimes acts before Ann's next attempt.
      if (!fault || dice.chance(0.5)) await till.sync();
    },
    pull: async () => {
      const [to, from] = dice.chance(0.5) ? nodes : nodes.toReversed();
      if (!to || !from) return;
      describe(`Node ${to.name} pulls.`);
      await shop.pull(to, from);
    },
    roam: async () => {
      if (!dice.chance(0.3)) return;
      till.node = dice.pick(nodes);
      describe(`The nodes meet, and Ann moves to ${till.node.name}.`);
      await shop.meet();
    },
    rights: async () => {
      shop.isEveReadOnly = dice.chance(0.2);
      describe(`Eve ${shop.isEveReadOnly ? "may only read" : "may write"}.`);
    },
  };
  try {
    for (let count = 0; count < STEP_COUNT; count += 1) {
      const step = dice.pick(STEPS);
      clock.nowMs += dice.pick([1, 1_000, 1_000, 60_000, 400_000]);
      await clock.finish(actions[step]());
      await auditor.check(step === "pull" || step === "roam");
    }
    describe("Ann syncs, and the nodes meet.");
    await clock.finish(till.sync().then(() => shop.meet()));
    await auditor.check(true);
    await clock.finish(auditor.checkEnd());
  } finally {
    await clock.finish(till.client.close());
  }
};
