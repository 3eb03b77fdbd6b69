import type { Clock } from "@concordat/replica";
import { AbortScope } from "@concordat/replica/portable";
import type { ClientToken } from "../../request/client-token.js";
import { SyncProblem } from "../../request/sync-problem.js";
import type { WaitContext } from "../tokens/replication-waits.js";
import {
  ageOf,
  type ClientId,
  elapsedSince,
  LAST_TURN,
  type Place,
  UNKNOWN_TURN,
  WAIT_MICROS,
} from "./resend-turns.js";
import type { ResendWaits } from "./resend-waits.js";

/**
 * How long one request may wait for its turns. A sync request returns soon, so that its client keeps receiving changes.
 * A waiting upload can only be answered with an error, after which a client may back off.
 */
const REQUEST_WAITS_MS = { sync: 3_000, upload: 20_000 };

/** If requests may wait only for less than this, a client that asks again at once would be in a busy loop. */
const FULL_WAIT_MS_MIN = 1_000;

/** A turn can also come because time has passed, so a waiting request checks this often. */
const CHECK_MS = 250;

export interface TurnContext extends WaitContext {
  readonly clock: Clock;
  readonly longPollMs: number;
  readonly resendWaits: ResendWaits;
}

/** Keeps a client's place in line up to date during one request, and waits for the client's turn. */
export class TurnTaker {
  readonly #waitMsMax: number;
  #leftMs: number;
  #awaitsAbsent = false;

  constructor(
    private readonly context: TurnContext,
    readonly client: ClientId,
    request: keyof typeof REQUEST_WAITS_MS,
  ) {
    this.#waitMsMax = Math.min(REQUEST_WAITS_MS[request], context.replicationTimeoutMs, context.longPollMs);
    this.#leftMs = this.#waitMsMax;
  }

  get isInLine(): boolean {
    return this.#place !== undefined;
  }

  /** Whether another client has yet to resend a write that precedes all resends of this client. */
  get isBehindOthers(): boolean {
    const place = this.#place;
    return place !== undefined && !this.hasTurn(Math.min(place.transactionMicros, place.uploadMicros));
  }

  /**
   * Whether this request has waited in full, and only for connected clients. Its client should then ask again at once,
   * because it would miss its turn during a backoff.
   */
  get expectsTurnSoon(): boolean {
    return this.#leftMs <= 0 && this.#waitMsMax >= FULL_WAIT_MS_MIN && !this.#awaitsAbsent;
  }

  /** Whether the clients in line have recently waited in vain for a partly replicated transaction. */
  get hasMissedArrival(): boolean {
    const micros = this.#place?.round.missedArrivalMicros;
    return micros !== undefined && elapsedSince(this.context.clock, micros) < WAIT_MICROS;
  }

  /** Records such a wait. Turns and uploads split the resends into many requests, and each would repeat the wait. */
  observeMissedArrival(): void {
    const round = this.#place?.round;
    if (round) round.missedArrivalMicros = this.context.clock.wallMicros();
  }

  /** Records that the client has seen writes which this node lacks, and may have to resend any of its own. */
  connect(): void {
    const { clock, resendWaits } = this.context;
    const { by, user } = this.client;
    const activeMicros = clock.wallMicros();
    resendWaits.turns.put({
      by,
      user,
      round: resendWaits.openRound(),
      transactionMicros: UNKNOWN_TURN,
      uploadMicros: LAST_TURN,
      activeMicros,
      awaitsAbsent: false,
    });
  }

  /** Takes the client out of the line. */
  leave(): void {
    this.#update({ transactionMicros: LAST_TURN, uploadMicros: LAST_TURN });
  }

  /** @param token the token that has confirmed the transaction. Without one, the client does not join the line. */
  announceTransaction(micros: number, token?: ClientToken): void {
    this.#update({ transactionMicros: micros }, token);
  }

  /** Records the next upload that a sync request names. */
  announceUpload(micros: number, token: ClientToken | undefined): void {
    this.#update({ uploadMicros: micros }, token);
  }

  /** Records that a file request resends an upload, which no sync request may have named yet. */
  startUpload(micros: number, token: ClientToken): void {
    const { transactionMicros, uploadMicros = LAST_TURN } = this.#place ?? {};
    // A client resends the transactions that precede an upload first.
    if (transactionMicros === UNKNOWN_TURN) this.#update({ transactionMicros: micros });
    if (uploadMicros === LAST_TURN) this.announceUpload(micros, token);
  }

  /** Records that the client has come a step further, which keeps its place. */
  observeProgress(): void {
    this.context.resendWaits.holdups.observeProgress(this.client);
    this.#update({ activeMicros: this.context.clock.wallMicros(), awaitsAbsent: false });
  }

  /** Returns whether no other connected client has yet to resend a write from before `micros`. */
  hasTurn(micros: number): boolean {
    const { resendWaits } = this.context;
    const round = resendWaits.roundOf(this.client);
    return !round || !resendWaits.turns.findEarlier(this.client, round, micros);
  }

  /** Waits briefly for the turn `micros`, and returns whether it has come. */
  async awaitTurn(micros: number): Promise<boolean> {
    const { clock, resendWaits, signal } = this.context;
    const [{ turns }, round] = [resendWaits, resendWaits.roundOf(this.client)];
    for (;;) {
      const blocker = round && turns.findBlocker(this.client, round, micros);
      if (!blocker) return true;
      resendWaits.observeHeld(this.client);
      // After the deadline, the other client can advance as soon as it asks again.
      this.#awaitsAbsent = blocker.awaitsAbsent && ageOf(clock, blocker.round) < WAIT_MICROS;
      this.#update({ activeMicros: clock.wallMicros(), awaitsAbsent: this.#awaitsAbsent });
      resendWaits.holdups.observeWait(this.client, blocker, this.#awaitsAbsent);
      if (this.#leftMs <= 0 || this.#mayDelayOwnUpload(micros)) return false;
      const [pause, pauseMs, startMicros] = [
        new AbortScope([signal]),
        Math.min(CHECK_MS, this.#leftMs),
        clock.wallMicros(),
      ];
      let earlier: Place | undefined = blocker;
      const stop = turns.changed.listen(() => {
        // As long as one client is known to be earlier, a change costs no search of the line.
        if (earlier && !turns.isEarlier(earlier, micros)) earlier = turns.findEarlier(this.client, round, micros);
        if (!earlier) pause.abort();
      });
      await clock.sleep(pauseMs, pause.signal);
      const elapsedMs = Math.abs(clock.wallMicros() - startMicros) / 1_000;
      this.#leftMs -= pause.signal.aborted ? Math.max(elapsedMs, 1) : pauseMs;
      stop();
      pause.abort();
      signal.throwIfAborted();
    }
  }

  /** A client may need the response before it can send its next upload, for which the other clients are waiting. */
  #mayDelayOwnUpload(micros: number): boolean {
    return (this.#place?.uploadMicros ?? LAST_TURN) < micros;
  }

  get #place(): Place | undefined {
    return this.context.resendWaits.turns.placeOf(this.client);
  }

  /** Changes the client's place. A client without a place gets one only if it resends the write that has `token`. */
  #update(changes: Partial<Place>, token?: ClientToken): void {
    const { clock, resendWaits } = this.context;
    const known = this.#place;
    if (!known && !(token && resendWaits.roundOf(this.client, token))) return;
    const round = resendWaits.openRound();
    const { by, user } = this.client;
    const fresh = {
      transactionMicros: LAST_TURN,
      uploadMicros: LAST_TURN,
      activeMicros: clock.wallMicros(),
      awaitsAbsent: false,
    };
    resendWaits.turns.put({ by, user, round, ...fresh, ...known, ...changes });
  }
}

/** The status tells the client that the write was not applied. */
export const heldBack = (): SyncProblem =>
  new SyncProblem(
    "server_busy",
    "The server is recovering. A write has to wait for earlier writes that another device has yet to resend. Keep syncing, and connect all devices.",
    429,
    { isRecovering: true },
  );
