import type { Clock } from "@concordat/replica";
import { CommitSignal } from "@concordat/replica/portable";
import { FairMap } from "../request/fair-map.js";
import type { Receipts } from "./receipts.js";

/** How long clients wait for an absent client. A till cannot send any later sale meanwhile. */
export const WAIT_MICROS = 300_000_000;

/** A client that has neither advanced nor been held back for this long has left. It retries within 15 seconds. */
const SILENCE_MICROS = 60_000_000;

/** A client retries an upload within two minutes, and the transfer takes time too. */
const UPLOAD_SILENCE_MICROS = 180_000_000;

/** How long after a response a client that does not announce its uploads may need to start the next one. */
const UNANNOUNCED_MICROS = 1_000_000;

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
  /** For how long each user's clients have kept the others waiting. */
  readonly delayMicrosByUser: Map<string, number>;
}

/** What the node knows about the next upload that a client will resend. */
export type UploadTurn =
  /** The client names its next upload in each sync request. It has `LAST_TURN` if no upload is left. */
  | { readonly kind: "announced"; readonly micros: number }
  /** A client up to version 1.2 has sent a file request, and has yet to complete the upload. */
  | { readonly kind: "requested"; readonly micros: number }
  /** Such a client has just advanced, and may continue with an upload that was first committed after `micros`. */
  | { readonly kind: "possible"; readonly micros: number; readonly sinceMicros: number };

export const NO_UPLOAD: UploadTurn = { kind: "announced", micros: LAST_TURN };

/** A connected client's place in line. A turn is the time of a write's first commit. */
export interface Place extends ClientId {
  readonly round: Round;
  readonly transactionMicros: number;
  readonly upload: UploadTurn;
  /** When the client last advanced, or was held back by this node. */
  readonly activeMicros: number;
  /** Whether the client is waiting for an absent client, either directly or behind another client. */
  readonly awaitsAbsent: boolean;
}

/**
 * Lines up the connected clients by the first commit of their next resend. Clients choose the turns that they claim, so
 * each user may keep the others waiting only for a limited time. Nothing is stored.
 */
export class ResendTurns {
  readonly changed = new CommitSignal();
  readonly #places = new FairMap<string, Place>();
  /** The client that was last found to keep another client waiting. */
  #blocker: { readonly place: Place; readonly sinceMicros: number } | undefined;
  /** The turn that the other client is waiting for. */
  #awaitedMicros = UNKNOWN_TURN;

  constructor(private readonly clock: Clock) {}

  placeOf({ by }: ClientId): Place | undefined {
    return this.#places.get(by);
  }

  /** Stores a client's place. A client with nothing left to resend leaves the line. */
  put(place: Place): void {
    const { by, transactionMicros, upload, user } = place;
    const wasBlocker = this.#blocker?.place.by === by;
    if (wasBlocker) this.#chargeBlocker();
    if (transactionMicros === LAST_TURN && upload.micros === LAST_TURN) this.#places.delete(user, by);
    else this.#places.set(user, by, place);
    // The waiting clients may not ask again for a while. The delay continues until this client passes their turn.
    if (wasBlocker && this.isEarlier(place, this.#awaitedMicros))
      this.#blocker = { place, sinceMicros: this.clock.wallMicros() };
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

  /** Like `findEarlier`, for a client that will wait. The wait counts against the user of the returned client. */
  findBlocker(client: ClientId, round: Round, micros: number): Place | undefined {
    const known = this.#blocker?.place;
    this.#chargeBlocker();
    const place = this.findEarlier(client, round, micros);
    // The blocker itself has its turn, which does not end the wait of the others.
    if (!place && known?.by === client.by) this.#blocker = { place: known, sinceMicros: this.clock.wallMicros() };
    if (place) [this.#blocker, this.#awaitedMicros] = [{ place, sinceMicros: this.clock.wallMicros() }, micros];
    return place;
  }

  #chargeBlocker(): void {
    if (!this.#blocker) return;
    const { place, sinceMicros } = this.#blocker;
    const { delayMicrosByUser } = place.round;
    this.#blocker = undefined;
    if (this.#isExcused(place)) return;
    // A client that has left has delayed the others only until then.
    const micros = Math.min(elapsedSince(this.clock, sinceMicros), silenceMaxOf(place));
    delayMicrosByUser.set(place.user, (delayMicrosByUser.get(place.user) ?? 0) + micros);
  }

  #turnOf({ round, transactionMicros, upload, user }: Place): number {
    const delayMicros = round.delayMicrosByUser.get(user) ?? 0;
    if (delayMicros >= WAIT_MICROS) return LAST_TURN;
    // Pauses for uploads that may not exist must leave time for the client's transactions.
    const isRuledOut =
      upload.kind === "possible" &&
      (elapsedSince(this.clock, upload.sinceMicros) >= UNANNOUNCED_MICROS || delayMicros >= WAIT_MICROS / 2);
    return isRuledOut ? transactionMicros : Math.min(transactionMicros, upload.micros);
  }

  #hasLeft(place: Place): boolean {
    return !this.#isExcused(place) && elapsedSince(this.clock, place.activeMicros) >= silenceMaxOf(place);
  }

  /** A client that waits for an absent client cannot advance until it retries after the deadline. */
  #isExcused(place: Place): boolean {
    const { startMicros } = place.round;
    if (!place.awaitsAbsent || startMicros === undefined) return false;
    return elapsedSince(this.clock, startMicros) < WAIT_MICROS + silenceMaxOf(place);
  }
}

const silenceMaxOf = ({ transactionMicros, upload }: Place): number =>
  upload.kind !== "possible" && upload.micros < transactionMicros ? UPLOAD_SILENCE_MICROS : SILENCE_MICROS;

/** A clock that is set back must not prolong a wait. */
export const elapsedSince = (clock: Clock, micros: number): number => Math.abs(clock.wallMicros() - micros);
