import { type EntryState, isUnseen, type Ruv, type ServerUuid, seenIn } from "@concordat/crdt";
import type { Operation, Snapshot } from "@concordat/storage";
import { parseGapNotice, parseLagNotice } from "./history-record.js";
import { jsonRow } from "./meta.js";
import { isNoticeUuid } from "./record-uuid.js";

/** The highest feed number at which a record has been removed, or at which this node has learned of missing records. */
export const HISTORY_GAP = jsonRow<number>("history-gap");

/** When old records have recently arrived, and the feed number of the first record each time. Oldest first. */
const LATE_ARRIVALS = jsonRow<readonly (readonly [atMicros: number, sequence: number])[]>("late-arrivals");

/** The time for which a record stays after its arrival, even if it has already expired. */
export interface GracePeriod {
  readonly nowMicros: number;
  readonly lengthMicros: number;
}

const DAY_MICROS = 86_400_000_000;

/** Arrivals that are closer together than this fraction of the grace period share one row. */
const RESOLUTION = 1 / 24;

export const gracePeriodAt = (nowMicros: number, changelogMaxAgeMs: number): GracePeriod => ({
  nowMicros,
  lengthMicros: Math.min(DAY_MICROS, (changelogMaxAgeMs * 1_000) / 7),
});

/** Returns the feed number from which records are within their grace period. */
export const firstSequenceInGrace = async (source: Pick<Snapshot, "getMany">, grace: GracePeriod): Promise<number> =>
  (await arrivalsWithin(source, grace))[0]?.[1] ?? Number.POSITIVE_INFINITY;

const arrivalsWithin = async (source: Pick<Snapshot, "getMany">, { lengthMicros, nowMicros }: GracePeriod) =>
  ((await LATE_ARRIVALS.read(source)) ?? []).filter(([atMicros]) => Math.abs(nowMicros - atMicros) < lengthMicros);

/** The parts of a `Database` that decide whether a record is late, or reveals a gap. */
interface ArrivalTarget {
  readonly store: Pick<Snapshot, "getMany">;
  readonly state: { readonly ruv: Ruv };
  readonly writerUuid: ServerUuid;
  readonly gracePeriod: (() => GracePeriod) | undefined;
}

/** Collects what the records of one commit mean for the followers of the history. */
export class HistoryArrivals {
  #gapSequence = 0;
  #lateSequence: number | undefined;

  constructor(private readonly database: ArrivalTarget) {}

  get isEmpty(): boolean {
    return this.#gapSequence === 0 && this.#lateSequence === undefined;
  }

  /** Observes a record or a notice that this node did not have. */
  observeNew(state: EntryState, sequence: number): void {
    if (isNoticeUuid(state.uuid) && this.#revealsGap(state)) this.observeGap(sequence);
    const grace = this.database.gracePeriod?.();
    if (grace && state.createdAt.ts < grace.nowMicros - grace.lengthMicros) this.#lateSequence ??= sequence;
  }

  /** Makes each follower that has not reached `sequence` report a gap. */
  observeGap(sequence: number): void {
    this.#gapSequence = Math.max(this.#gapSequence, sequence);
  }

  async operations(): Promise<Operation[]> {
    const { gracePeriod, store } = this.database;
    const operations: Operation[] = [];
    if (this.#gapSequence > ((await HISTORY_GAP.read(store)) ?? 0))
      operations.push(HISTORY_GAP.write(this.#gapSequence));
    if (this.#lateSequence === undefined || gracePeriod === undefined) return operations;
    const grace = gracePeriod();
    const recent = await arrivalsWithin(store, grace);
    if (grace.nowMicros - (recent.at(-1)?.[0] ?? 0) >= grace.lengthMicros * RESOLUTION)
      operations.push(LATE_ARRIVALS.write([...recent, [grace.nowMicros, this.#lateSequence]]));
    return operations;
  }

  /** The version vector advances only with the last commit of a pull, so it still says what this node had before. */
  #revealsGap(notice: EntryState): boolean {
    const { state, writerUuid } = this.database;
    if (notice.createdAt.server === writerUuid) return false;
    const isLacked = parseLagNotice(notice)?.some((change) => isUnseen(change, seenIn(state.ruv)));
    return isLacked ?? parseGapNotice(notice) !== undefined;
  }
}
