import { seededRandom } from "../sync-world.js";
import { StockChain } from "./stock-chain.js";
import { BEGINNINGS, StockHistory } from "./stock-history.js";

const STEPS = 24;

/** The step in which both tills count the stock. */
const COUNTING_STEP = 21;

const EVERYDAY = ["sell", "sell", "sell", "sell", "pull", "pull", "deliver", "boot", "assign"] as const;
/** Each seed draws about half of these. */
const INCIDENTS = ["assign", "remove", "roam", "roam", "rollBack", "rollBack", "revert", "undelete"] as const;

/** Runs one history. Returns its steps and the failed check, or `undefined` if it passes. See the README. */
export const runSeed = async (seed: number): Promise<string | undefined> => {
  const random = seededRandom(`stock ${seed}`);
  const incidents = INCIDENTS.filter(() => random.fraction() < 0.5);
  const chain = await StockChain.open(incidents.includes("revert") || incidents.includes("undelete"));
  const lines: string[] = [];
  const history = new StockHistory(chain, random, (line) => lines.push(line));
  try {
    const beginning = history.pick(BEGINNINGS);
    lines.push(`The entry is created ${beginning}.`);
    await history.begin(beginning);
    for (let step = 1; step <= STEPS; step += 1) {
      chain.world.nowMs += 60_000;
      const drawn = history.pick([...EVERYDAY, ...incidents]);
      const [action, node] = [
        step === COUNTING_STEP ? ("countOnBothTills" as const) : drawn,
        history.pick(chain.world.nodes),
      ];
      lines.push(`${step}: ${action} on ${node.origin}`);
      await history[action](node);
      await history.check();
    }
    lines.push("All nodes and tills meet.");
    await history.settle();
    await history.checkEnd();
    return undefined;
  } catch (error) {
    return [...lines, `Seed ${seed} fails. ${error}`].join("\n");
  } finally {
    await chain.world.close();
  }
};
