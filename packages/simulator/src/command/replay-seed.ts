import { shrinkSchedule } from "../shrink-schedule.js";
import { type SimulationOutcome, simulate } from "../simulate.js";
import { blindSpotLines } from "./blind-spot-lines.js";
import { optionsOf } from "./job.js";
import type { CommandOptions } from "./options.js";

/**
 * Runs a single seed and returns the exit code. If the seed fails, searches for the shortest schedule that still fails,
 * unless `--json` or `--no-shrink` is given.
 */
export const replaySeed = async (options: CommandOptions, seed: number, signal: AbortSignal): Promise<number> => {
  const { shrink, json } = options;
  const simulation = await optionsOf({ ...options, seed });
  const outcome = await simulate(simulation);
  const failed = outcome.kind === "violation" ? outcome : undefined;
  const say = (line: string): boolean => process.stdout.write(`${line}\n`);
  if (failed === undefined || json) {
    say(json ? JSON.stringify(outcome) : `Seed ${seed}: all guarantees held (trace ${outcome.traceHash}).`);
    if (!json) for (const line of blindSpotLines(outcome)) say(line);
    return failed ? 1 : 0;
  }
  sayFailure(failed, options, say);
  if (!shrink || signal.aborted) return 1;
  process.stderr.write("Searching for the shortest failing schedule…\n");
  const shortest = await shrinkSchedule(simulation, failed);
  say(
    `\nThe shortest failing schedule has ${shortest.actions.length} of the ${failed.actions.length} actions: ${shortest.message}`,
  );
  for (const action of shortest.actions) say(`  ${JSON.stringify(action)}`);
  say("\nTrace of this schedule:");
  for (const line of shortest.trace) say(`  ${line}`);
  return 1;
};

const sayFailure = (
  { seed, checker, message, plan, trace, traceHash }: Extract<SimulationOutcome, { kind: "violation" }>,
  { steps, nodes, scenario, with: kinds, only, sites, faultySite, resumes, compares }: CommandOptions,
  say: (line: string) => void,
): void => {
  const faults = Object.entries(plan.faults).filter(([, probability]) => probability > 0);
  say(`Seed ${seed} failed the "${checker}" check: ${message}`);
  say(
    `  ${plan.nodes} nodes; faults: ${faults.map(([kind, probability]) => `${kind} ${probability.toFixed(3)}`).join(", ")}`,
  );
  say(`  Last events of trace ${traceHash}:`);
  for (const line of trace.slice(-30)) say(`  ${line}`);
  const flags = [
    `--seed ${seed}`,
    ...(steps === 1_000 ? [] : [`--steps ${steps}`]),
    ...(nodes === undefined ? [] : [`--nodes ${nodes}`]),
    ...kinds.map((kind) => `--with ${kind}`),
    ...only.map((kind) => `--only ${kind}`),
    ...(sites ? ["--sites"] : []),
    ...(faultySite ? ["--faulty-site"] : []),
    ...(resumes ? ["--resumes"] : []),
    ...(compares ? ["--compares"] : []),
    ...(scenario === undefined ? [] : [`--scenario ${scenario}`]),
  ];
  say(`To replay: npm run campaign simulator -- ${flags.join(" ")}`);
};
