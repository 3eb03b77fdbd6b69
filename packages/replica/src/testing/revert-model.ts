import type { Uuid, Value } from "@concordat/crdt";
import type { Attributes } from "../index.js";

/** An entry as one flat object, in which each register, set element and map key has its own name. */
export type FlatEntry = Readonly<Record<string, Value | undefined>>;

export const flatEntry = ({ kind: _, tags = [], size = {}, stock = 0, ...others }: Attributes): FlatEntry => ({
  ...others,
  stock,
  ...Object.fromEntries((tags as string[]).map((tag) => [`tags.${tag}`, true])),
  ...Object.fromEntries(Object.entries(size).map(([key, value]) => [`size.${key}`, value])),
});

export interface ModelTransaction {
  /** The transaction ID, or `undefined` if the transaction has no history record. */
  readonly id: string | undefined;
  readonly actor: string;
  readonly micros: number;
  isUndone: boolean;
  /** Set only for a revert. It maps each affected transaction to whether that transaction is now undone. */
  readonly turns?: ReadonlyMap<ModelTransaction, boolean>;
}

export interface ModelWrite {
  readonly uuid: Uuid;
  readonly action: "created" | "changed" | "deleted";
  /** The fields that the write changed. A value of `undefined` means that the field was removed. */
  readonly values: FlatEntry;
  /**
   * The fields that the write named but did not change. They count only if another node has changed them meanwhile, or
   * if the write has no record.
   */
  readonly repeats?: FlatEntry;
  readonly amount: number;
  readonly isAssignment: boolean;
}

interface AppliedWrite extends ModelWrite {
  readonly of: ModelTransaction;
  /** The last creation that was not undone when the write was made. */
  readonly seen: AppliedWrite | undefined;
  isCounted: boolean;
  /** Whether the write is undone. It differs from its transaction if a revert had to skip the entry. */
  isUndone: boolean;
}

interface ModelEntry {
  readonly writes: AppliedWrite[];
  values: FlatEntry;
  stock: number;
  isLive: boolean;
  /** The times at which the entry was created, or was restored by a revert. */
  readonly births: number[];
}

/** The state that an entry should have after a revert. */
export interface Intention {
  readonly shown: FlatEntry | undefined;
  /** The time of the newest unrecorded write whose value the revert restores, or 0 if there is none. */
  readonly unrecordedMicros: number;
  apply(): void;
  /** Leaves the entry and its writes as they were. */
  skip(): void;
}

/**
 * A simple model of a database with history. The model records every write, orders the writes by a single clock, and
 * reverts by replaying the writes that have not been undone. It has no history records, no nodes and no merges.
 */
export class RevertModel {
  readonly transactions: ModelTransaction[] = [];
  readonly #entries = new Map<Uuid, ModelEntry>();

  get uuids(): Uuid[] {
    return [...this.#entries.keys()];
  }

  shown(uuid: Uuid): FlatEntry | undefined {
    const entry = this.#entries.get(uuid);
    return entry?.isLive ? withStock(entry.values, entry.stock) : undefined;
  }

  /** Returns the last values of an entry, even if it is deleted. */
  held(uuid: Uuid): FlatEntry {
    const entry = this.#entries.get(uuid);
    return entry ? withStock(entry.values, entry.stock) : { stock: 0 };
  }

  /**
   * Returns whether an entry is live because its last creation has not been reverted, rather than only because of later
   * writes.
   */
  isLiveInForce(uuid: Uuid): boolean {
    const entry = this.#entries.get(uuid);
    return entry?.isLive === true && lastEventOf(entry)?.action === "created";
  }

  commit(of: ModelTransaction, writes: readonly ModelWrite[]): void {
    this.transactions.push(of);
    for (const write of writes) {
      const entry = this.#entries.get(write.uuid) ?? { writes: [], values: {}, stock: 0, isLive: true, births: [] };
      this.#entries.set(write.uuid, entry);
      const counted = Object.entries(write.repeats ?? {}).filter(
        ([name, value]) => of.id === undefined || entry.values[name] !== value,
      );
      const values = { ...write.values, ...Object.fromEntries(counted) };
      const seen = entry.writes.findLast(({ action, isUndone }) => action === "created" && !isUndone);
      entry.writes.push({ ...write, values, of, seen, isCounted: true, isUndone: false });
      entry.values = { ...entry.values, ...values };
      entry.stock += write.amount;
      if (write.action !== "changed") entry.isLive = write.action === "created";
      if (write.action === "created") entry.births.push(of.micros);
    }
  }

  /**
   * Reverts the selected transactions in the model, and returns their new states with the intended state of each
   * affected entry.
   */
  revert(selected: readonly ModelTransaction[], micros: number) {
    const turns = new Map<ModelTransaction, boolean>();
    for (const one of selected.toReversed())
      for (const [target, isUndone] of one.turns ?? [[one, false]]) turns.set(target, !isUndone);
    for (const [target, isUndone] of turns) target.isUndone = isUndone;
    const intentions = new Map<Uuid, Intention>();
    for (const [uuid, entry] of this.#entries) {
      const meant = entry.writes.filter(({ of }) => turns.has(of));
      if (meant.length === 0) continue;
      const former = new Map(meant.map((write) => [write, write.isUndone]));
      for (const write of meant) write.isUndone = write.of.isUndone;
      const skip = (): void => {
        for (const [write, isUndone] of former) write.isUndone = isUndone;
      };
      intentions.set(uuid, { ...intentionFor(entry, meant, micros), skip });
    }
    return { turns, intentions };
  }
}

const withStock = (values: FlatEntry, stock: number): FlatEntry => ({
  ...Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined)),
  stock,
});

const lastEventOf = ({ writes }: ModelEntry): AppliedWrite | undefined =>
  writes.findLast(({ action, isUndone }) => action !== "changed" && !isUndone);

/**
 * Returns the reverted recreation whose values an entry keeps, because the former entry is still deleted. The result is
 * the recreation that the first later write has seen, or else the last recreation. Reverted deletions are ignored,
 * because reverting a deletion restores the entry with the values that it had.
 */
const keptRecreationOf = (entry: ModelEntry): AppliedWrite | undefined => {
  const { writes } = entry;
  const last = lastEventOf(entry);
  if (last?.action === "created") return undefined;
  const since = writes.slice(last ? writes.indexOf(last) : 0);
  let kept: AppliedWrite | undefined;
  for (const write of since) {
    if (write.action === "created") kept = write;
    else if (kept && !write.isUndone) {
      if (write.seen && since.includes(write.seen)) kept = write.seen;
      break;
    }
  }
  return kept === writes[0] ? undefined : kept;
};

const intentionFor = (entry: ModelEntry, meant: readonly AppliedWrite[], micros: number): Omit<Intention, "skip"> => {
  const isLive = existsAfter(entry, meant);
  if (!isLive) return { shown: undefined, unrecordedMicros: 0, apply: () => Object.assign(entry, { isLive }) };
  const { writes } = entry;
  const kept = keptRecreationOf(entry);
  const isInForce = (write: AppliedWrite): boolean => write === kept || !write.isUndone;
  const inForce = writes.filter((one, index) => index === 0 || isInForce(one));
  let replayed: FlatEntry = {};
  for (const write of inForce) replayed = { ...(write.action === "created" ? {} : replayed), ...write.values };
  // A recreation replaces every field, including those of the writes that were reapplied while it hid them.
  const written = meant
    .filter((write) => write !== writes[0] && write !== kept)
    .flatMap(({ action, values }) => Object.keys(action === "created" ? { ...replayed, ...values } : values));
  const values = entry.isLive
    ? { ...entry.values, ...Object.fromEntries(written.map((name) => [name, replayed[name]])) }
    : replayed;
  const turned = writes.filter(
    (write, index) =>
      index > 0 &&
      write.isCounted !== isInForce(write) &&
      !writes.slice(index + 1).some((later) => later.isAssignment && isInForce(later)),
  );
  const stock = turned.reduce((sum, { amount, isCounted }) => sum + (isCounted ? -amount : amount), entry.stock);
  const sources = Object.keys(values)
    .filter((name) => values[name] !== entry.values[name])
    .map((name) => inForce.findLast((write) => write.action === "created" || name in write.values)?.of);
  // The revert skips a creation that only unrecorded writes keep alive, and a skipped change stays in effect.
  const lastRecorded = writes.findLast(({ isUndone, of }) => !isUndone && of.id !== undefined);
  const isUntouched = entry.isLive && sources.length === 0 && stock === entry.stock;
  const isSkipped = isUntouched && (lastRecorded === undefined || lastRecorded.action === "deleted");
  return {
    shown: withStock(values, stock),
    unrecordedMicros: Math.max(0, ...sources.map((of) => (of && of.id === undefined ? of.micros : 0))),
    apply: () => {
      if (!entry.isLive) entry.births.push(micros);
      for (const write of meant) if (isSkipped && write.action === "created") write.isUndone = false;
      for (const write of turned) write.isCounted = !write.isCounted;
      Object.assign(entry, { isLive, values, stock });
    },
  };
};

/**
 * An entry must exist if its last creation has not been reverted, or if it has later writes that have not been
 * reverted.
 */
const existsAfter = (entry: ModelEntry, meant: readonly AppliedWrite[]): boolean => {
  const last = lastEventOf(entry);
  const birth = entry.births.find((micros) => micros > (last?.of.micros ?? 0)) ?? Number.POSITIVE_INFINITY;
  const isNeeded =
    last?.action === "created" || entry.writes.some(({ isUndone, of }) => !isUndone && of.micros > birth);
  const isAsked = (toExist: boolean): boolean =>
    meant.some(({ action, isUndone }) => action === (isUndone === toExist ? "deleted" : "created"));
  return entry.isLive ? isNeeded || !isAsked(false) : isNeeded && isAsked(true);
};
