import type { SeededRandom } from "../seeded-random.js";

/**
 * The fault classes, covering networks, disks, clocks and operator responses. Each row contains the name, the fraction
 * of seeds that include the class, and the class's relative weight in those seeds.
 */
const FAULTS = [
  ["frame-lost", 0.4, 1.2],
  ["frame-delayed", 0.4, 1],
  ["connection-cut", 0.6, 3],
  ["connection-duplicated", 0.4, 1],
  ["partition", 0.4, 1],
  ["one-way-partition", 0.4, 1],
  ["crash-unsynced-lost", 0.5, 1],
  ["crash-unsynced-kept", 0.5, 1],
  ["crash-torn-batch", 0.55, 1.3],
  ["restart", 0.4, 1],
  ["long-outage", 0.4, 0.8],
  ["disk-full", 0.4, 1],
  ["read-error", 0.4, 1],
  ["write-error", 0.4, 1],
  ["clock-jump-ahead", 0.4, 1],
  ["clock-jump-back", 0.4, 1],
  ["clock-drift", 0.4, 1],
  ["clock-stopped", 0.4, 1],
  ["restore", 0.5, 3],
  ["refresh-discarding", 0.5, 1.5],
  ["disk-rolled-back", 0.45, 3.5],
  ["disk-cloned", 0.4, 2.5],
  ["partner-removed", 0.4, 1],
  ["partner-added", 0.5, 2],
  ["partner-renewed", 0.4, 1],
  ["schema-change", 0.4, 1],
  ["hostile-frame", 0.4, 1],
] as const;

/**
 * The multi-step procedures (acts) that operators and applications perform. See `draw-acts.ts`. Each row contains the
 * name, the fraction of seeds that include the procedure, and its probability in those seeds. Procedures replace
 * ordinary work, so they do not make other faults rarer.
 */
const ACTS = [
  ["written-while-away", 0.25, 0.01],
  ["refresh-asking", 0.25, 0.01],
  ["backup-restored", 0.25, 0.01],
  ["disk-emptied", 0.2, 0.01],
  ["written-back", 0.4, 0.03],
  ["feed-followed", 0.3, 0.015],
  ["kind-changed", 0.3, 0.015],
  ["clock-wrong-once", 0.15, 0.01],
  ["entry-outgrown", 0.2, 0.02],
  ["domains-merged", 0.2, 0.01],
  ["discarded-recovered", 0.2, 0.01],
] as const;

/**
 * Acts (multi-step procedures) that were added later. They are not in `ACT_KINDS`, because the type of that constant is
 * part of the released API.
 */
const LATER_ACTS = [
  ["conflicts-settled", 0.25, 0.02],
  ["brought-back", 0.25, 0.015],
] as const;

/** The import procedure, which is drawn from a separate random generator. */
const IMPORTED = ["imported", 0.15, 0.02] as const;

/** The revert procedure, which requires history. Its probability is set in `history-plan.ts`. */
const REVERTED = "reverted";

/** The procedure in which a deletion races with a write. Its probability is set in `deletion-races.ts`. */
const DELETION_RACED = "deletion-raced";

/** The procedure in which the streams of several sites wait together. Its probability is set in `rushes.ts`. */
const RUSH = "rush";

/** The procedure in which a removal races with a write. Its probability is set in `removal-races.ts`. */
const REMOVAL_RACED = "removal-raced";

type KindsOf<Table extends readonly (readonly [string, ...number[]])[]> = {
  readonly [Row in keyof Table]: Table[Row][0];
};

const FAULT_KINDS = FAULTS.map(([kind]) => kind) as unknown as KindsOf<typeof FAULTS>;
const ACT_KINDS = ACTS.map(([kind]) => kind) as unknown as KindsOf<typeof ACTS>;

export type TroubleKind = (typeof FAULT_KINDS)[number];
export type ActKind =
  | (typeof ACT_KINDS)[number]
  | (typeof LATER_ACTS)[number][0]
  | (typeof IMPORTED)[0]
  | typeof REVERTED
  | typeof DELETION_RACED
  | typeof RUSH
  | typeof REMOVAL_RACED;

/** The name of a fault class. Each class has its own probability. */
export type FaultKind = TroubleKind | ActKind;

export const ALL_ACTS: readonly ActKind[] = [
  ...ACT_KINDS,
  ...[...LATER_ACTS, IMPORTED].map(([kind]) => kind),
  REVERTED,
  DELETION_RACED,
  RUSH,
  REMOVAL_RACED,
];
export const ALL_KINDS: readonly FaultKind[] = [...FAULT_KINDS, ...ALL_ACTS];

/**
 * The probability that an action belongs to each fault class. The sum is below 1, and all other actions are ordinary
 * work.
 */
export type FaultProbabilities = Readonly<Record<TroubleKind, number>> & Readonly<Partial<Record<ActKind, number>>>;

/**
 * Randomly selects the fault classes for a seed. Each class is omitted from roughly half of the seeds or more, so it is
 * tested in both small and large combinations of classes.
 */
export const drawProbabilities = (random: SeededRandom, ofImports: SeededRandom): FaultProbabilities => {
  const weights = FAULTS.map(([, seeds, weight]) => {
    const drawn = weight * (0.3 + random.fraction());
    return random.chance(seeds) ? drawn : 0;
  });
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const faulty = random.chance(0.08) ? 0 : 0.1 + 0.4 * random.fraction();
  const scale = total === 0 ? 0 : faulty / total;
  const acts = [...ACTS, ...LATER_ACTS].map(([, seeds, probability]) => (random.chance(seeds) ? probability : 0));
  const all = [...weights.map((weight) => weight * scale), ...acts, ofImports.chance(IMPORTED[1]) ? IMPORTED[2] : 0];
  return probabilitiesOf((_kind, index) => all[index] ?? 0);
};

export const probabilitiesOf = (of: (kind: FaultKind, index: number) => number): FaultProbabilities =>
  Object.fromEntries(ALL_KINDS.map((kind, index) => [kind, of(kind, index)])) as unknown as FaultProbabilities;
