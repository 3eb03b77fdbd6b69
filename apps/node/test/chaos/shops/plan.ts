import { Random } from "../../fuzz/random.js";
import { type Chain, HUBS } from "./chain.js";
import type { ChainNode } from "./chain-node.js";
import { RUNBOOKS } from "./drill.js";
import { FAULTS, type FaultChoices } from "./faults.js";
import { OUTAGE_KINDS } from "./network.js";
import { PROCEDURES } from "./procedures.js";

type FaultName = keyof typeof FAULTS;
type ProcedureName = keyof typeof PROCEDURES;

export interface PlannedFault extends FaultChoices {
  readonly name: FaultName;
  /** How long before the fault the sellers at its target begin a transaction. */
  readonly leadMs: number;
  /** The time between the end of this fault and the next fault. */
  readonly pauseMs: number;
}

export interface PlannedProcedure {
  readonly name: ProcedureName | keyof typeof RUNBOOKS;
  readonly target: string;
  run(chain: Chain, target: ChainNode): Promise<void>;
}

/** The choices that a seed makes. The timing of a run is not reproducible. */
export interface Plan {
  readonly seed: number;
  readonly isSoak: boolean;
  readonly isDrill: boolean;
  /** Whether the application at headquarters stores its data in PostgreSQL. Only a drill has that application. */
  readonly hasPostgresHeadquarters?: boolean;
  /** Whether the embedded shop runs in a production build of Next.js. */
  readonly usesNext: boolean;
  readonly switchAfterMs: number;
  /** The longest pause between two transactions of one seller. */
  readonly salePauseMsMax: number;
  readonly procedures: readonly PlannedProcedure[];
  readonly faultNames: readonly FaultName[];
  readonly faults: Iterator<PlannedFault, never>;
}

export interface PlanOptions {
  /** A soak run has retention, and never restarts a node, so that a leak can build up. */
  readonly isSoak: boolean;
  /** Comma-separated names, `all` or `none`. By default, the seed chooses the procedures. */
  readonly procedures: string | undefined;
  /** Comma-separated names. By default, all faults occur. */
  readonly faults: string | undefined;
}

export const createPlan = (seed: number, { faults = "all", isSoak, procedures }: PlanOptions): Plan => {
  const random = new Random(seed);
  // The mutants rely on the choices of their seed, so the later procedures have generators of their own.
  const ownGenerators: Partial<Record<ProcedureName, Random>> = {
    "running-hub": Random.ofCase(seed, 102),
    "running-shop": Random.ofCase(seed, 103),
  };
  const randomOf = (name: ProcedureName): Random => ownGenerators[name] ?? random;
  const isDrawn = (name: ProcedureName): boolean =>
    (name === "restore" ? Random.ofCase(seed, 100) : randomOf(name)).oneIn(2);
  const drawn = parseNames("all", PROCEDURES).filter((name) => (isSoak ? name === "retention" : isDrawn(name)));
  const chosen = procedures === "none" ? [] : procedures === undefined ? drawn : parseNames(procedures, PROCEDURES);
  const faultNames = parseNames(faults, FAULTS).filter((name) => !isSoak || !["kill", "restart"].includes(name));
  if (faultNames.length === 0) throw new Error(`A soak run cannot use the faults "${faults}". Choose other faults.`);
  return {
    seed,
    isSoak,
    isDrill: false,
    usesNext: !isSoak && seed % 4 !== 1,
    // With the shorter time, an ordinary fault makes a shop switch to the other hub.
    switchAfterMs: random.oneIn(2) ? 6_000 : 600_000,
    // A light load lets several runs share a machine. A soak run needs more, so that a leak adds up.
    salePauseMsMax: isSoak ? 3_000 : 12_000,
    procedures: chosen.map((name) => ({
      name,
      run: PROCEDURES[name].run,
      target: randomOf(name).pick(PROCEDURES[name].targets),
    })),
    faultNames,
    faults: dealFaults(random, faultNames, isSoak ? 15_000 : 3_000),
  };
};

/** Plans a drill, which runs every runbook in a random order. By default, a drill has no faults. */
export const createDrillPlan = (seed: number, options: Omit<PlanOptions, "isSoak">): Plan => {
  const { faults, procedures = "all" } = options;
  const random = new Random(seed);
  const planned: PlannedProcedure[] = [];
  for (const name of parseNames(procedures, RUNBOOKS)) {
    const { run, targets } = RUNBOOKS[name];
    const procedure: PlannedProcedure = {
      name,
      target: random.pick(targets),
      run: (chain, node) => run(chain, node, seed),
    };
    planned.splice(random.below(planned.length + 1), 0, procedure);
  }
  // Headquarters is an application in a drill, and these two faults need a daemon.
  const faultNames = (faults ? parseNames(faults, FAULTS) : []).filter((name) => !["reload", "renew"].includes(name));
  return {
    seed,
    isSoak: false,
    isDrill: true,
    hasPostgresHeadquarters: seed % 2 === 1,
    usesNext: false,
    switchAfterMs: 600_000,
    // The procedures make the sales that they need.
    salePauseMsMax: 40_000,
    procedures: planned,
    faultNames,
    faults: dealFaults(random, faultNames, 3_000),
  };
};

/** Yields the faults in shuffled rounds, so that even a short run has every type. */
function* dealFaults(random: Random, names: readonly FaultName[], pauseMsMax: number): Generator<PlannedFault, never> {
  for (let left = names; ; left = left.length > 0 ? left : names) {
    const name = random.pick(left);
    const target = random.pick(FAULTS[name].targets);
    left = left.filter((other) => other !== name);
    yield {
      name,
      target,
      partner: random.pick(HUBS.filter((hub) => hub !== target)),
      outage: random.pick(OUTAGE_KINDS),
      durationMs: 1_000 + random.below(9_000),
      isAbrupt: random.oneIn(2),
      leadMs: 2 ** random.below(9),
      pauseMs: random.below(pauseMsMax),
    };
  }
}

/** Returns the listed keys of `table`, in the table's order. */
const parseNames = <Name extends string>(list: string, table: Record<Name, unknown>): Name[] => {
  const known = Object.keys(table) as Name[];
  const names = list === "all" ? known : list.split(",");
  const unknown = names.find((name) => !Object.hasOwn(table, name));
  if (unknown !== undefined) throw new Error(`Unknown name "${unknown}". Choose from: ${known.join(", ")}`);
  return known.filter((name) => names.includes(name));
};
