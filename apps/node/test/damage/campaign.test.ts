// Damages the files of a node that has unsent writes, and checks what reaches its readers, its backups and its partner.
// `npm run campaign damage` sets the options. See README.md.
import { Console } from "node:console";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { Random } from "../fuzz/random.js";
import { freePort } from "../testing/free-port.js";
import { type Machines, type PreparedCluster, prepareCluster, ROLES } from "./campaign-cluster.js";
import { DamageTrial, FAILURES } from "./damage-trial.js";
import type { Target } from "./file-damage.js";
import { NodeProcess } from "./node-process.js";

const TRIALS = Number(process.env.CONCORDAT_DAMAGE_TRIALS ?? 24);
const SEED = 1;
const FIRST = Number(process.env.CONCORDAT_DAMAGE_FIRST ?? 0);
const IS_VERBOSE = process.env.CONCORDAT_DAMAGE_VERBOSE === "true";

const TARGETS: readonly Target[] = ["database", "database", "database", "database", "log", "small file"];

const startMachines = async (): Promise<Machines> => {
  const ports = { victim: await freePort(), partner: await freePort() };
  const [victim, partner] = [new NodeProcess([ports.partner]), new NodeProcess([ports.victim])];
  onTestFinished(async () => void (await Promise.all([victim.kill(), partner.kill()])));
  return { victim, partner, ports };
};

type Restart = NonNullable<DamageTrial["restart"]>;

const describeRestarts = (restarts: readonly Restart[]): string => {
  const serving = restarts.filter(({ isServing }) => isServing).map(({ durationMs }) => Math.round(durationMs));
  serving.sort((one, other) => one - other);
  const share = `${serving.length} of ${restarts.length} damaged nodes served again without a partner or an operator`;
  if (serving.length === 0) return `${share}.`;
  const percent = Math.round((100 * serving.length) / restarts.length);
  return `${share} (${percent}%). The median restart took ${serving[serving.length >> 1]} ms, and the longest ${serving.at(-1)} ms.`;
};

it("contains random damage to a node's files", { timeout: Math.max(600_000, 10_000 * TRIALS) }, async () => {
  const base = await mkdtemp(join(tmpdir(), "concordat-damage-"));
  onTestFinished(() => rm(base, { recursive: true }));
  const machines = await startMachines();
  const clusters: PreparedCluster[] = [];
  for (const role of ROLES) clusters.push(await prepareCluster(machines, role, join(base, role)));

  for (const cluster of clusters) {
    const control = new DamageTrial(machines, {
      cluster,
      target: undefined,
      isRunning: false,
      random: new Random(SEED),
    });
    await control.run();
    expect([...control.outcomes], `An undamaged ${cluster.role}: ${control.events.join("\n")}`).toEqual(["converged"]);
  }

  const counts: Record<string, Record<string, number>> = {};
  const restarts: Restart[] = [];
  const failed: number[] = [];
  for (let index = FIRST; index < FIRST + TRIALS; index += 1) {
    const random = Random.ofCase(SEED, index);
    const plan = { cluster: random.pick(clusters), target: random.pick(TARGETS), isRunning: random.oneIn(2), random };
    const trial = new DamageTrial(machines, plan);
    await trial.run();
    if (trial.restart) restarts.push(trial.restart);
    const group = `${plan.target}, ${plan.isRunning ? "running" : "stopped"}`;
    const row = counts[group] ?? {};
    for (const column of ["trials", ...trial.outcomes]) row[column] = (row[column] ?? 0) + 1;
    counts[group] = row;
    const hasFailed = FAILURES.some((failure) => trial.outcomes.has(failure));
    if (hasFailed) failed.push(index);
    if (hasFailed || IS_VERBOSE)
      process.stdout.write(`Trial ${index} (${plan.cluster.role}, ${group}): ${trial.events.join("\n  ")}\n`);
  }
  new Console(process.stdout).table(counts);
  process.stdout.write(`${describeRestarts(restarts)}\n`);
  expect(failed, "Repeat trial N with: npm run campaign damage -- --seed N").toEqual([]);
});
