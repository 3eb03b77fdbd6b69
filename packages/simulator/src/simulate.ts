import type { Kinds, Replica, Schema } from "@concordat/replica";
import { DEFAULT_KINDS } from "./kinds-workload.js";
import { SITE_SCHEMA, siteKinds } from "./model/site-schema.js";
import { SiteWrites } from "./model/site-writes.js";
import { boot } from "./run/boot.js";
import { measureCorruptions } from "./run/corruptions.js";
import { checkContainment } from "./run/faulty-site/check-containment.js";
import { checkAll, expectAtRest } from "./run/final-checks.js";
import { awaitComparisons } from "./run/fork-reports.js";
import { heal } from "./run/heal.js";
import { checkHistory } from "./run/history-checks.js";
import { checkLiveQuery } from "./run/live-check.js";
import { perform } from "./run/perform.js";
import { checkReusedKey } from "./run/reused-key-check.js";
import { beginIncident, checkSites } from "./run/site-checks.js";
import { World } from "./run/world.js";
import type { Action } from "./schedule/action.js";
import { withDeletionRaces } from "./schedule/deletion-races.js";
import { drawActions, drawLastActions } from "./schedule/draw-actions.js";
import type { FaultKind, FaultProbabilities } from "./schedule/fault-profile.js";
import { withHistory } from "./schedule/history-plan.js";
import { drawPlan, type Plan } from "./schedule/plan.js";
import { withRemovalRaces } from "./schedule/removal-races.js";
import { withRushes } from "./schedule/rushes.js";
import { withFaultySite, withSites } from "./schedule/site-plan.js";
import { SeededRandom } from "./seeded-random.js";
import { type Checker, Violation } from "./violation.js";
import { DEFAULT_SCHEMA, defaultWorkload, type Workload } from "./workload.js";

export interface SimulationOptions {
  /** The seed, which determines the nodes, the faults and their timing. */
  readonly seed: number;
  /** The number of nodes. By default, it is derived from the seed: between 2 and 50, and usually small. */
  readonly nodes?: number;
  /**
   * The number of events before all faults end. Events are actions, received frames, synced commits and timers. The
   * default is 1,000.
   */
  readonly steps?: number;
  readonly schema?: Schema;
  /**
   * The kinds (collections) of each version of an application. Different nodes run different versions at the same time,
   * and a node switches to the next version each time it starts. A workload finds the current version in
   * `WorkloadContext.kinds`, and can use its kinds in the transactions of `writer`. By default, most seeds write
   * through built-in kinds, unless other options specify what to run.
   */
  readonly kinds?: readonly Kinds[];
  /** A function that makes one write on one node. The simulator calls it repeatedly. */
  readonly workload?: Workload;
  /**
   * The probability of each fault class. This overrides the probabilities derived from the seed. Classes that are
   * omitted do not occur.
   */
  readonly faults?: Partial<FaultProbabilities> | "none";
  /** Fault classes that occur in addition to the classes selected by the seed. */
  readonly alsoFaults?: readonly FaultKind[];
  /**
   * Whether some nodes are sites (partial replicas). Such a run uses its own schema and workload. By default, every
   * tenth seed has sites, unless other options specify what to run.
   */
  readonly sites?: boolean | undefined;
  /** Whether the main kind of a run with sites has a fixed area. By default, it does in 40% of the seeds. */
  readonly fixedAreas?: boolean | undefined;
  /**
   * Whether the seed may add the fault class `rush` to a run with sites, so that sites share commits. The default is
   * true, unless other options specify what to run.
   */
  readonly rushes?: boolean | undefined;
  /**
   * Whether the run ends with a failover, and with an additional site that sends forged changes. This option implies
   * `sites`, and excludes `memorySnapshots`. The default is false.
   */
  readonly faultySite?: boolean | undefined;
  /**
   * Whether disk snapshots include the machine's memory. Such a snapshot forks a node's history, so the checks then
   * accept wrong data if a node has reported it. By default, a fifth of the seeds have such snapshots.
   */
  readonly memorySnapshots?: boolean | undefined;
  /**
   * Whether machines often resume from snapshots with memory, among at least three nodes. Most of them run with the
   * snapshot's clock for a moment, and then set it. A third of the seeds have sites. The default is false.
   */
  readonly resumes?: boolean | undefined;
  /**
   * Whether the full nodes compare their entries every few seconds, while clocks jump and backups are restored. No
   * history forks, so no node may report anything. A third of the seeds have sites. The default is false.
   */
  readonly compares?: boolean | undefined;
  /**
   * Whether the nodes record history. By default, two fifths of the seeds record history, unless other options specify
   * what to run. The fault class `reverted` turns history on.
   */
  readonly history?: boolean | undefined;
  /** A check that is called at the end, when all replicas have converged. If it throws, the outcome is a violation. */
  readonly check?: (replicas: readonly Replica[]) => void | Promise<void>;
  /**
   * Whether to measure the checker's blind spots. Each value that a node returns at the end is corrupted in turn, and
   * is checked again. The outcome has the result in `corruptions`.
   */
  readonly corrupt?: boolean | undefined;
  /** The exact actions to perform, instead of generating them from the seed. */
  readonly actions?: readonly Action[];
}

export interface SimulationReport {
  readonly seed: number;
  readonly plan: Plan;
  /** All actions that were attempted, in order. They form a complete schedule that can be replayed. */
  readonly actions: readonly Action[];
  readonly steps: number;
  /** How often each fault was triggered. */
  readonly faults: Readonly<Record<string, number>>;
  /** For each exemption that the checks used, the number of attributes, entries, changes or nodes that it covered. */
  readonly exemptions?: Readonly<Record<string, number>>;
  /** With the `corrupt` option, how often each type of corruption was tried, and how often the checker missed it. */
  readonly corruptions?: Readonly<Record<string, { readonly tried: number; readonly missed: number }>>;
  /** The number of acknowledged changes. */
  readonly changes: number;
  /** The number of bytes that were delivered over the network. */
  readonly bytes: number;
  /** A hash of the run's events, as 16 hexadecimal digits. Two runs with the same options have the same hash. */
  readonly traceHash: string;
  readonly virtualMs: number;
}

export type SimulationOutcome = SimulationReport &
  (
    | {
        readonly kind: "converged";
        /** The number of rounds until all replicas had converged. Each round lasts two poll intervals. */
        readonly rounds: number;
        /**
         * The simulated time from the start of the first round until all replicas had converged. The rounds start once
         * all faults have ended, the nodes have restarted, and simulated time has caught up with any future timestamps.
         */
        readonly equalAfterMs: number;
      }
    | {
        readonly kind: "violation";
        readonly checker: Checker;
        readonly message: string;
        /** The most recent events, in chronological order. */
        readonly trace: readonly string[];
      }
  );

const STEPS_DEFAULT = 1_000;

/** The fraction of the seeds without sites that write through kinds, unless the options specify what to run. */
const KINDS_SHARE = 0.65;

/**
 * Runs many replicas on simulated networks, disks and clocks, injects the faults that `seed` determines, ends all
 * faults, and checks every guarantee of the data model (docs/guarantees.md).
 *
 * Two runs with the same options behave identically. A violation is returned as the outcome, and never causes a
 * rejection. Concurrent runs must not share state through `workload` or `check`.
 *
 * @example
 * ```ts
 * import { simulate } from "@concordat/simulator";
 *
 * const outcome = await simulate({ seed: 1, nodes: 3 });
 * if (outcome.kind === "violation") console.log(outcome.checker, outcome.message);
 * ```
 */
export const simulate = async (options: SimulationOptions): Promise<SimulationOutcome> => {
  const plan = options.faultySite
    ? withFaultySite(planOf({ ...options, sites: true, memorySnapshots: false }))
    : planOf(withMode(options));
  const siteWrites = plan.sites && plan.siteFeatures && new SiteWrites(plan.sites, plan.siteFeatures);
  const world = new World({
    plan,
    schema: siteWrites ? SITE_SCHEMA : (options.schema ?? DEFAULT_SCHEMA),
    kinds: siteWrites ? siteKinds(siteWrites.features) : (options.kinds ?? (plan.throughKinds ? DEFAULT_KINDS : [])),
    siteWrites,
    workload: siteWrites ? (context) => siteWrites.write(context) : (options.workload ?? defaultWorkload),
  });
  const actions: Action[] = [];
  const report = (): SimulationReport => reportOf(world, actions, siteWrites);
  try {
    await boot(world);
    world.steps = 0;
    await play(world, options, actions);
    const { held, ...healed } = await heal(world);
    await awaitComparisons(world);
    await (siteWrites ? checkSites(world, siteWrites) : checkAll(world, held));
    await expectAtRest(world);
    const measured = options.corrupt && { corruptions: await measureCorruptions(world) };
    await world.until(Promise.resolve(options.check?.(world.running)), "the `check` callback").catch(asViolation);
    if (plan.history) await checkHistory(world);
    await (plan.faultySite ? checkContainment(world) : checkLiveQuery(world));
    if (!plan.faultySite) await checkReusedKey(world);
    return { kind: "converged", ...healed, ...measured, ...report() };
  } catch (error) {
    const violation =
      error instanceof Violation ? error : new Violation("unexpected-error", String(error), { cause: error });
    const { checker, message } = violation;
    return { kind: "violation", checker, message, trace: [...world.trace.lines], ...report() };
  }
};

/** Adds the options that `resumes` and `compares` stand for. */
const withMode = (options: SimulationOptions): SimulationOptions => {
  const { alsoFaults = [], compares, resumes = false, seed } = options;
  if (!resumes && !compares) return options;
  const added = resumes ? RESUME_FAULTS : COMPARISON_FAULTS;
  const { nodes = 3 + SeededRandom.of(seed, 101).below(3), sites = seed % 3 === 0 } = options;
  return { ...options, alsoFaults: [...alsoFaults, ...added], memorySnapshots: resumes, nodes, sites };
};

const RESUME_FAULTS: readonly FaultKind[] = ["disk-rolled-back", "partition"];
const COMPARISON_FAULTS: readonly FaultKind[] = ["clock-jump-ahead", "clock-jump-back", "restore", "backup-restored"];

const planOf = (options: SimulationOptions): Plan => {
  const { seed, sites, history, alsoFaults = [], check, faults, kinds, nodes, schema, workload } = options;
  const isPlain = alsoFaults.length === 0 && (check ?? faults ?? kinds ?? nodes ?? schema ?? workload) === undefined;
  const drawn = drawPlan(options, SeededRandom.of(seed, 1));
  const hasSites = sites ?? (isPlain && seed % 10 === 9);
  const plan = hasSites
    ? withSites(drawn, SeededRandom.of(seed, 16), options.fixedAreas)
    : withKinds(drawn, options, isPlain);
  const askedProbability = drawn.faults.reverted ?? 0;
  const raced = withDeletionRaces(plan, isPlain, drawn.faults["deletion-raced"] ?? 0, SeededRandom.of(seed, 24));
  const rushed = withRushes(raced, options.rushes ?? isPlain, drawn.faults.rush ?? 0, SeededRandom.of(seed, 81));
  const revoked = withRemovalRaces(rushed, isPlain, drawn.faults["removal-raced"] ?? 0, SeededRandom.of(seed, 91));
  return withHistory(revoked, { history, isPlain, askedProbability }, SeededRandom.of(seed, 22));
};

/** A given schedule says itself whether it writes through kinds, so that recorded schedules keep their meaning. */
const withKinds = (
  plan: Plan,
  { actions, history, memorySnapshots, seed }: SimulationOptions,
  isPlain: boolean,
): Plan => {
  const isDrawn =
    isPlain && (history ?? memorySnapshots) === undefined && SeededRandom.of(seed, 61).chance(KINDS_SHARE);
  const throughKinds = actions ? actions.some((action) => action.kind === "write" && action.throughKinds) : isDrawn;
  return throughKinds ? { ...plan, throughKinds } : plan;
};

const asViolation = (error: unknown): never => {
  if (error instanceof Violation) throw error;
  throw new Violation("check", error instanceof Error ? error.message : String(error), { cause: error });
};

const play = async (
  world: World,
  { steps = STEPS_DEFAULT, actions: given, seed }: SimulationOptions,
  done: Action[],
): Promise<void> => {
  const startMs = world.time.nowMs;
  const isOver = (): boolean => given === undefined && world.steps >= steps;
  await performAll(world, given ?? asPlanned(drawActions(world.plan, SeededRandom.of(seed, 2)), world.plan), {
    startMs,
    done,
    isOver,
  });
  if (given !== undefined) return;
  const last = drawLastActions(world.plan, world.time.nowMs - startMs, SeededRandom.of(seed, 3));
  await performAll(world, asPlanned(last, world.plan), { startMs, done, isOver: () => false });
};

function* asPlanned(actions: Iterable<Action>, { throughKinds }: Plan): Generator<Action> {
  for (const action of actions) yield throughKinds && action.kind === "write" ? { ...action, throughKinds } : action;
}

/** Performs each action at its time, or immediately if that time has passed. */
const performAll = async (
  world: World,
  actions: Iterable<Action>,
  { startMs, done, isOver }: { readonly startMs: number; readonly done: Action[]; readonly isOver: () => boolean },
): Promise<void> => {
  let delayMs = 0;
  for (const action of actions) {
    const dueMs = startMs + delayMs + action.atMs;
    while ((world.time.nextAtMs() ?? Number.POSITIVE_INFINITY) <= dueMs) {
      await world.step();
      if (isOver()) return;
    }
    world.time.nowMs = Math.max(world.time.nowMs, dueMs);
    done.push(action);
    if (action.kind === "heal") await heal(world);
    else if (action.kind === "incident") {
      await beginIncident(world);
      // Preserve the intervals between an incident's actions, however long the sites took to catch up.
      delayMs += world.time.nowMs - dueMs;
    } else if (perform(world, action)) world.say(describe(action));
    await world.settle();
    if (isOver()) return;
  }
};

const describe = ({ atMs: _, ...action }: Action): string => JSON.stringify(action);

const reportOf = (world: World, actions: readonly Action[], siteWrites?: SiteWrites): SimulationReport => ({
  seed: world.plan.seed,
  plan: world.plan,
  actions,
  steps: world.steps,
  faults: faultCountsOf(world),
  exemptions: world.history.exemptions.counts,
  changes:
    siteWrites?.ledger.acknowledged ?? world.history.changes.filter(({ status }) => status === "acknowledged").length,
  bytes: world.bytes,
  traceHash: world.trace.hash,
  virtualMs: world.time.nowMs,
});

/** The exemptions that `faults` also counts. */
const COUNTED_AS_FAULTS = ["child-left-behind", "fork-reported", "removal-forgotten", "removal-left"];

const faultCountsOf = ({ counts, history }: World): Record<string, number> => {
  const exemptions = Object.entries(history.exemptions.counts).filter(([name]) => COUNTED_AS_FAULTS.includes(name));
  return Object.fromEntries([...counts, ...exemptions].sort());
};
