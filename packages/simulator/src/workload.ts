import type { Uuid } from "@concordat/crdt";
import {
  type AttributeChanges,
  type Kinds,
  REMOVE,
  type Replica,
  ReplicaError,
  type Schema,
  type Transaction,
} from "@concordat/replica";
import type { RecordedWriter } from "./model/recording-replica.js";
import type { SeededRandom } from "./seeded-random.js";

/** The context that a workload receives in each call. */
export interface WorkloadContext {
  /** Use this for writes. The simulator checks these writes against an independent model. */
  readonly writer: RecordedWriter;
  /** Use this for reads. The model does not record writes made through it, and may report them as violations. */
  readonly replica: Replica;
  /** The kinds of the application version that is running on the node, if the simulation has the `kinds` option. */
  readonly kinds?: Kinds | undefined;
  /** The only source of randomness that a workload may use, so that two runs with the same seed behave identically. */
  readonly random: SeededRandom;
  readonly node: number;
  /** A number that is unique for each call of the workload. */
  readonly turn: number;
}

/**
 * Makes one write on one node. A `ReplicaError` that depends on the state of the node, such as `unique_violation`,
 * means that no write was possible. Any other error, such as `invalid_argument`, is a violation, unless a simulated
 * disk fault caused it.
 */
export type Workload = (context: WorkloadContext) => Promise<void>;

/** The default schema, which uses every built-in merge type, a unique attribute and references. */
export const DEFAULT_SCHEMA: Schema = {
  title: { merge: "register" },
  tags: { merge: "set", index: true },
  settings: { merge: "map" },
  hits: { merge: "counter" },
  name: { unique: true },
  owner: { reference: true },
  members: { merge: "set", reference: true },
  mixed: { merge: "register" },
  visits: { merge: "register" },
};

/** The schema that nodes switch to during a run. It has different merge types and constraints. */
export const NEXT_SCHEMA: Schema = {
  ...DEFAULT_SCHEMA,
  mixed: { merge: "set" },
  visits: { merge: "counter" },
  name: { unique: true, index: true },
  title: { merge: "register", unique: true },
};

const ENTRIES = 8;
const uuidOf = (index: number): Uuid => `00000000-0000-4000-8000-0000000000${(index + 16).toString(16)}` as Uuid;

/** The entries that the workload writes to repeatedly. Each is absent at first and sometimes deleted. */
export const WORKLOAD_UUIDS: readonly Uuid[] = Array.from({ length: ENTRIES }, (_, index) => uuidOf(index));

/** Returns the UUID of an entry whose deletion races with a write. */
export const racedUuid = (entry: number): Uuid => `00000000-0000-4000-a000-${String(entry).padStart(12, "0")}` as Uuid;

/**
 * The default workload. It repeatedly creates, changes and deletes a few entries, so that concurrent writes collide.
 */
export const defaultWorkload: Workload = async ({ writer, random, turn }) => {
  await writer.transact(async (transaction) => {
    for (let left = random.chance(0.7) ? 1 : random.between(2, 4); left > 0; left -= 1)
      await writeOnce(transaction, random, turn);
  });
};

const writeOnce = async (transaction: Transaction, random: SeededRandom, turn: number): Promise<void> => {
  if (random.chance(0.06)) {
    await transaction.create({ title: `t${turn}`, born: turn });
    return;
  }
  const uuid = uuidOf(random.below(ENTRIES));
  const found = await transaction.lookup(uuid);
  if (found.kind === "absent") {
    await transaction.create({ title: `t${turn}`, born: turn }, { uuid });
  } else if (found.kind === "tombstone") {
    await (turn % 2 === 0 ? bringBack(transaction, uuid, turn) : transaction.create({ title: `t${turn}`, born: turn }));
  } else if (random.chance(0.1)) {
    await transaction.delete(uuid);
  } else {
    await transaction.modify(uuid, withStocktake(drawChanges(random, turn), found.entry.attributes.hits, turn));
  }
};

/** Replaces some increments with a count that confirms the counter's value, `hits`. */
export const withStocktake = <Changes extends object>(changes: Changes, hits: unknown, turn: number): Changes =>
  "hits" in changes && typeof hits === "number" && turn % 4 === 0 ? { ...changes, hits: { count: hits } } : changes;

/** Recreates a deleted entry under its old UUID, so that references to it stay valid. */
export const bringBack = (transaction: Transaction, uuid: Uuid, turn: number): Promise<Uuid> =>
  transaction.create({ title: `t${turn}`, tags: ["new"], hits: turn % 7, born: turn }, { uuid, again: true });

export const drawChanges = (random: SeededRandom, turn: number): AttributeChanges => {
  const key = `k${random.below(3)}`;
  switch (random.below(13)) {
    case 0:
      return { title: REMOVE };
    case 1:
    case 2:
      return { tags: { add: [`t${random.below(4)}`] } };
    case 3:
      return { tags: { remove: [`t${random.below(4)}`] } };
    case 4:
      return { settings: { set: { [key]: turn } } };
    case 5:
      return { settings: { remove: [key] } };
    case 6:
      return { hits: { increment: random.between(-3, 9) } };
    case 7:
      return { name: `n${random.below(3)}` };
    case 8:
      return { owner: uuidOf(random.below(ENTRIES)) };
    case 9:
      return { mixed: random.chance(0.5) ? [`m${random.below(3)}`] : REMOVE };
    case 10:
      return { tags: [`t${random.below(4)}`, `t${random.below(4)}`], settings: { [key]: turn } };
    default:
      return { title: `t${turn}` };
  }
};

/** The rejections that a correct application meets, because of concurrent writes or because its node is stopping. */
const EXPECTED_CODES: ReadonlySet<ReplicaError["code"]> = new Set([
  "area_not_writable",
  "closed",
  "conflict_not_found",
  "database_replaced",
  "entry_deleted",
  "entry_exists",
  "entry_invalid",
  "entry_not_found",
  "entry_too_large",
  "read_only",
  "transaction_not_found",
  "unique_violation",
  "version_mismatch",
] as const);

/**
 * Returns whether an error from a workload is an expected rejection. A mistaken call is not, because the run would then
 * pass without the writes that it is meant to check.
 */
export const isNothingToDo = (error: unknown): boolean =>
  error instanceof ReplicaError &&
  // The workloads try to move children and entries with fixed areas on purpose.
  (EXPECTED_CODES.has(error.code) || (error.code === "invalid_change" && /\bthe area\b/.test(error.message)));
