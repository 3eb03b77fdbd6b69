import { type Chain, POSTGRES_HUB } from "./chain.js";
import { FAULTS } from "./faults.js";
import type { Plan, PlannedFault } from "./plan.js";

const OVERLAPPING_FAULTS = 2;
/** The procedures start within this time, so that a long run has retention almost throughout. */
const PROCEDURES_WITHIN_MS = 45_000;

/**
 * Sells under faults for `durationMs`, or until the last procedure has finished if that is later. Returns the number of
 * faults, all of which are over by then.
 */
export const runTradingDay = async (chain: Chain, plan: Plan, durationMs: number): Promise<number> => {
  const { sellers, timeline } = chain;
  let [isOpen, faultCount] = [true, 0];
  const recordStep = async (step: string, work: () => Promise<unknown>): Promise<void> => {
    timeline.record(`begin ${step}`);
    await work();
    timeline.record(`end ${step}`);
  };
  const causeFault = async ({ leadMs, name, ...choices }: PlannedFault): Promise<void> => {
    const node = chain.node(choices.target === "postgres" ? POSTGRES_HUB : choices.target);
    if (chain.closedShops.has(node)) return;
    // The light workload alone would rarely have a transaction in flight when the fault begins.
    for (const seller of sellers) if (seller.settings.home === node) timeline.watch(seller.transactUnlessPaused());
    await timeline.pass(leadMs);
    faultCount += 1;
    await recordStep(`fault ${name} at ${choices.target}`, () => FAULTS[name].run(chain, choices));
  };
  // Waiting for a busy target would leave a procedure without overlapping faults.
  const postponedByName = new Map<string, PlannedFault>();
  const causeFaults = async (): Promise<void> => {
    while (isOpen && plan.faultNames.length > 0) {
      const fault = [...postponedByName.values()].find((one) => canBegin(chain, one)) ?? plan.faults.next().value;
      postponedByName.delete(fault.name);
      if (canBegin(chain, fault)) await chain.operate(fault.target, () => causeFault(fault));
      else postponedByName.set(fault.name, fault);
      await timeline.pass(fault.pauseMs);
    }
  };
  const runProcedures = async (): Promise<void> => {
    const startMs = performance.now();
    const intervalMs = Math.min(durationMs, PROCEDURES_WITHIN_MS) / (plan.procedures.length + 1);
    const passUntil = (offsetMs: number) => timeline.pass(Math.max(0, startMs + offsetMs - performance.now()));
    for (const [index, { name, run, target }] of plan.procedures.entries()) {
      await passUntil((index + 1) * intervalMs);
      await recordStep(`procedure ${name} at ${target}`, () => run(chain, chain.node(target)));
    }
    await passUntil(durationMs);
    isOpen = false;
  };
  for (const seller of sellers) seller.start();
  await Promise.all([runProcedures(), ...Array.from({ length: OVERLAPPING_FAULTS }, causeFaults)]);
  await Promise.all(sellers.map((seller) => seller.pause()));
  timeline.record("the faults and the sales have ended");
  return faultCount;
};

// On a busy machine, new faults could interrupt every attempt at a command.
const canBegin = (chain: Chain, { target }: PlannedFault): boolean =>
  !chain.isOperatedOn(target) && !chain.nodes.some((node) => node.isRepeatingCommand);
