import { fetchOnce } from "../../testing/http.js";
import { awaitAgreement } from "./audit.js";
import type { Chain } from "./chain.js";
import type { ChainNode } from "./chain-node.js";
import { FAULTS } from "./faults.js";
import type { Plan } from "./plan.js";
import { PROCEDURES } from "./procedures.js";
import { describeGrowth, isLevel, measureUsage, type Usage } from "./resource-usage.js";
import { runTradingDay } from "./trading-day.js";

/** The faults that load code or allocate buffers when they first occur in a process. */
const COMMAND_FAULTS = ["reload", "renew", "compact", "backup"] as const;
const SCRAPE_INTERVAL_MS = 5_000;
/** Background work, such as a scheduled backup, can raise one sample. A leak raises all of them. */
const ATTEMPTS_MAX = 3;
const ATTEMPT_INTERVAL_MS = 5_000;

/** How one node's usage has changed during the last third of a soak run. */
export interface Growth {
  readonly isLevel: boolean;
  readonly description: string;
}

/**
 * Sells under faults for `durationMs`, and measures every node before and after the last third. Before each
 * measurement, the sales pause and retention archives the paid ones, so that the nodes have the same live data both
 * times.
 */
export const runSoak = async (
  chain: Chain,
  plan: Plan,
  durationMs: number,
): Promise<{ faultCount: number; growths: Growth[] }> => {
  // The live data must be level from the first sale on, so retention does not wait for its turn among the procedures.
  const retention = plan.procedures.find(({ name }) => name === "retention");
  if (retention) await PROCEDURES.retention.run(chain, chain.node(retention.target));
  const procedures = plan.procedures.filter((procedure) => procedure !== retention);
  await warmUp(chain, plan);
  const tradeAndRest = async (day: Plan, dayMs: number): Promise<number> => {
    const trading = { isOver: false };
    for (const node of chain.nodes) chain.timeline.watch(scrape(chain, node, trading));
    const faultCount = await runTradingDay(chain, day, dayMs);
    trading.isOver = true;
    await awaitAgreement(chain, plan);
    return faultCount;
  };
  const earlyFaults = await tradeAndRest({ ...plan, procedures }, (2 * durationMs) / 3);
  const baselines = await Promise.all(
    chain.nodes.map(async (node) => ({ node, before: await measureUsage(node, chain.timeline) })),
  );
  const lateFaults = await tradeAndRest({ ...plan, procedures: [] }, durationMs / 3);
  const growths = await Promise.all(baselines.map(({ before, node }) => measureGrowth(chain, node, before)));
  return { faultCount: earlyFaults + lateFaults, growths };
};

/** Runs the planned commands once on every node, because their first use would otherwise look like a leak. */
const warmUp = async (chain: Chain, { faultNames }: Plan): Promise<void> => {
  for (const name of COMMAND_FAULTS.filter((one) => faultNames.includes(one)))
    for (const target of FAULTS[name].targets)
      await FAULTS[name].run(chain, { target, partner: target, outage: "refusing", durationMs: 0, isAbrupt: true });
};

/** Scrapes a node as Prometheus does. A fault can make a scrape fail. */
const scrape = async ({ timeline }: Chain, { admin }: ChainNode, trading: { isOver: boolean }): Promise<void> => {
  while (!trading.isOver) {
    await fetchOnce({ socketPath: admin.socketPath, path: "/metrics" }).catch(() => undefined);
    await timeline.pass(SCRAPE_INTERVAL_MS);
  }
};

const measureGrowth = async ({ timeline }: Chain, node: ChainNode, before: Usage): Promise<Growth> => {
  let after = await measureUsage(node, timeline);
  for (let attempt = 1; attempt < ATTEMPTS_MAX && !isLevel(before, after); attempt += 1) {
    await timeline.pass(ATTEMPT_INTERVAL_MS);
    after = await measureUsage(node, timeline);
  }
  return { isLevel: isLevel(before, after), description: `${node.name} went ${describeGrowth(before, after)}` };
};
