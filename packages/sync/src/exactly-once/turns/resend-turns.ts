import type { Clock } from "@concordat/replica";
import { CommitSignal } from "@concordat/replica/portable";
import { FairMap } from "../../request/fair-map.js";
import type { Receipts } from "../receipts/receipts.js";

/** How long clients wait for an absent client. A till cannot send any later sale meanwhile. */
export const WAIT_MICROS = 300_000_000;

/** Ends all turns of a round, because the delays of several users add up. */
const ROUND_MICROS_MAX = 1_800_000_000;

/** A client that has neither advanced nor been held back for this long has left. It retries within 15 seconds. */
const SILENCE_MICROS = 60_000_000;

/** A client retries an upload within two minutes, and the transfer takes time too. */
const UPLOAD_SILENCE_MICROS = 180_000_000;

/** The turn of a client that has yet to name its next resend, which may precede any other. */
export const UNKNOWN_TURN = 0;

/** The turn of a write without a known first commit. It follows all resends. */
export const LAST_TURN = Number.POSITIVE_INFINITY;

export type ClientId = Pick<Receipts, "by" | "user">;

/** The clients that share one deadline. */
export interface Round {
  readonly number: number;
  /** When the first of the clients had to wait. */
  startMicros?: number;
  /** When one of the clients gave up waiting for the rest of a partly replicated transaction. */
  missedArrivalMicros?: number;
  /** For how long each user's clients have kept the others waiting. */
  readonly delayMicrosByUser: Map<string, number>;
}

/** A connected client's place in line. A turn is the time of a write's first commit. */
export interface Place extends ClientId {
  readonly round: Round;
  readonly transactionMicros: number;
  readonly uploadMicros: number;
  /** When the client last advanced, or was held back by this node. */
  readonly activeMicros: number;
  /** Whether the client is waiting for an absent client, either directly or behind another client. */
  readonly awaitsAbsent: boolean;
}

/** The last time that a write was found waiting for a user's client. */
interface Hold {
  readonly blockingUser: string;
  readonly atMicros: number;
  /** That user's total delay at the time. Writes that wait at the same time therefore count only once. */
  readonly delayMicros: number;
}

/**
 * Lines up the connected clients by the first commit of their next resend. Clients choose the turns that they claim, so
 * each user may keep the others waiting only for a limited time. Nothing is stored.
 */
export class ResendTurns {
  readonly changed = new CommitSignal();
  readonly #places = new FairMap<string, Place>();
  readonly #holdsByWrite = new FairMap<string, Hold>();

  constructor(private readonly clock: Clock) {}

  placeOf({ by }: ClientId): Place | undefined {
    return this.#places.get(by);
  }

  /** Stores a client's place. A client with nothing left to resend leaves the line. */
  put(place: Place): void {
    const { by, transactionMicros, uploadMicros, user } = place;
    if (transactionMicros === LAST_TURN && uploadMicros === LAST_TURN) this.#places.delete(user, by);
    else this.#places.set(user, by, place);
    this.changed.notify();
  }

  /** Returns whether a client has yet to resend a write from before `micros`. */
  isEarlier(client: ClientId, micros: number): boolean {
    const place = this.placeOf(client);
    return place !== undefined && this.#turnOf(place) < micros;
  }

  /** Returns the first of the other clients that have yet to resend a write from before `micros`. */
  findEarlier({ by }: ClientId, round: Round, micros: number): Place | undefined {
    let [first, firstMicros]: [Place | undefined, number] = [undefined, micros];
    for (const place of this.#places.values()) {
      if (this.#hasLeft(place)) this.#places.delete(place.user, place.by);
      // A client that has missed a deadline must not delay the clients that have already waited for it.
      else if (place.by !== by && place.round.number <= round.number && this.#turnOf(place) < firstMicros)
        [first, firstMicros] = [place, this.#turnOf(place)];
    }
    return first;
  }

  /**
   * Like `findEarlier`, for a client that will wait. A write that finds the same user ahead of it twice has waited for
   * that user in between, whatever the user's clients have claimed meanwhile.
   */
  findBlocker(client: ClientId, round: Round, micros: number): Place | undefined {
    const key = `${client.by} ${micros}`;
    const hold = this.#holdsByWrite.get(key);
    let place = this.findEarlier(client, round, micros);
    // The other client is not to blame while it waits for an earlier upload of this client.
    if (hold && place?.user === hold.blockingUser && !this.isEarlier(client, this.#turnOf(place))) {
      this.#charge(place, hold);
      if (!this.isEarlier(place, micros)) place = this.findEarlier(client, round, micros);
    }
    if (place) {
      const delayMicros = place.round.delayMicrosByUser.get(place.user) ?? 0;
      const next = { blockingUser: place.user, atMicros: this.clock.wallMicros(), delayMicros };
      this.#holdsByWrite.set(client.user, key, next);
    } else this.#holdsByWrite.delete(client.user, key);
    return place;
  }

  /** Adds the time since `hold` to the delay that a client's user has caused. */
  #charge(place: Place, hold: Hold): void {
    const { round, user } = place;
    const heldMicros = elapsedSince(this.clock, hold.atMicros);
    const overdueMicros = Math.max(Math.min(heldMicros, ageOf(this.clock, round) - WAIT_MICROS), 0);
    const delayMicros = Math.max(
      round.delayMicrosByUser.get(user) ?? 0,
      // A client that waits for an absent client cannot advance before the deadline.
      hold.delayMicros + (awaitsAbsent(place) ? overdueMicros : heldMicros),
      // After the deadline, a user has only as much time left as a client needs to retry.
      overdueMicros > 0 ? WAIT_MICROS - silenceMaxOf(place) + overdueMicros : 0,
    );
    round.delayMicrosByUser.set(user, delayMicros);
  }

  #turnOf({ round, transactionMicros, uploadMicros, user }: Place): number {
    const delayMicros = round.delayMicrosByUser.get(user) ?? 0;
    if (delayMicros >= WAIT_MICROS || ageOf(this.clock, round) >= ROUND_MICROS_MAX) return LAST_TURN;
    return Math.min(transactionMicros, uploadMicros);
  }

  #hasLeft(place: Place): boolean {
    const silenceMicrosMax = silenceMaxOf(place);
    // A client that waits for an absent client need not ask again before the deadline.
    if (awaitsAbsent(place) && ageOf(this.clock, place.round) < WAIT_MICROS + silenceMicrosMax) return false;
    return elapsedSince(this.clock, place.activeMicros) >= silenceMicrosMax;
  }
}

/** Returns the time since the first wait of a round. */
export const ageOf = (clock: Clock, { startMicros }: Round): number =>
  startMicros === undefined ? 0 : elapsedSince(clock, startMicros);

/** The wait for an absent client counts only if it has a deadline. */
const awaitsAbsent = (place: Place): boolean => place.awaitsAbsent && place.round.startMicros !== undefined;

const silenceMaxOf = ({ transactionMicros, uploadMicros }: Place): number =>
  uploadMicros < transactionMicros ? UPLOAD_SILENCE_MICROS : SILENCE_MICROS;

/** A clock that is set back must not prolong a wait. */
export const elapsedSince = (clock: Clock, micros: number): number => Math.abs(clock.wallMicros() - micros);
