import type { Ruv, ServerUuid } from "@concordat/crdt";
import { messageOf } from "../api/replica-error.js";
import type { Database } from "../database/database.js";
import { entriesText } from "../runtime/entries-text.js";
import { localTimeText } from "../runtime/local-time.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import type { ClocksContext } from "./partner-clocks.js";
import { newestIn, restampChanges } from "./restamp-changes.js";
import { describeStampsAhead, type StampsAhead, stampsAhead } from "./stamps-ahead.js";

export interface RestampingContext extends ClocksContext {
  /** Whether this node pulls from any partner. */
  readonly hasWriters: () => boolean;
  /** Whether a fork has to be healed first. */
  readonly isForked: () => boolean;
}

/** Restamps changes made by a clock that was ahead, once partners confirm the present clock. Model, section 1. */
export class Restamping {
  #running: Promise<boolean> | undefined;
  #logged: StampsAhead["kind"] = "none";
  #othersSeen: { readonly ruv: Ruv; readonly server: ServerUuid; readonly micros: number } | undefined;
  #refusal: { readonly database: Database; readonly kind: "shared" | "unconfirmed" } | undefined;

  constructor(private readonly context: RestampingContext) {}

  /** Reads nothing from the store. */
  get ahead(): StampsAhead {
    const { clock, hasWriters, live, partnerClocks, served } = this.context;
    const { current } = served;
    const { agreements, serverUuid, state } = current;
    const ahead = stampsAhead({
      nowMicros: clock.wallMicros(),
      skewMicros: live().clockSkewMaxMs * 1_000,
      ownMicros: state.ruv.get(serverUuid)?.seen ?? 0,
      sharedMicros: agreements.sharedMicros,
      othersMicros: this.#othersMicros(current),
      partnerClocksMicros: partnerClocks.believedMicros(),
      hasWriters: hasWriters(),
    });
    if (ahead.kind === "none") this.#refusal = undefined;
    if (ahead.kind !== "restampable" || this.#refusal?.database !== current) return ahead;
    const { kind } = this.#refusal;
    return kind === "unconfirmed" && ahead.isConfirmed ? ahead : { kind, untilMicros: ahead.untilMicros };
  }

  /** Whether this node may change its server uuid once it knows a partner's clock. */
  get awaitsClock(): boolean {
    return !["none", "shared"].includes(this.ahead.kind);
  }

  /**
   * The latest time that a partner's change may have. A node that shares changes from the future accepts later ones,
   * too, until their time has come.
   */
  get allowedMicros(): number {
    const { ahead } = this;
    const { clock, live } = this.context;
    const micros = clock.wallMicros() + live().clockSkewMaxMs * 1_000;
    return ahead.kind === "shared" ? Math.max(micros, ahead.untilMicros + REPLICA_LIMITS.writesAheadMicrosMax) : micros;
  }

  /**
   * A partner that accepts this server's changes by its clock or by `ruv` may have them, even if it never confirms
   * that.
   */
  noteSupplied(origin: string, database: Database, ownMicros: number, ruv: Ruv): void {
    const { live, partnerClocks } = this.context;
    const { clockErrorMicrosMax, writesAheadMicrosMax } = REPLICA_LIMITS;
    const clockMicros = partnerClocks.of(origin) ?? Number.POSITIVE_INFINITY;
    const byItsClock = clockMicros + live().clockSkewMaxMs * 1_000 + clockErrorMicrosMax;
    const byWhatItHas = newestIn(ruv) + writesAheadMicrosMax;
    if (ownMicros <= Math.max(byItsClock, byWhatItHas)) database.agreements.noteShared(ownMicros);
  }

  #othersMicros({ serverUuid, state: { ruv } }: Database): number {
    if (this.#othersSeen?.ruv !== ruv || this.#othersSeen.server !== serverUuid)
      this.#othersSeen = { ruv, server: serverUuid, micros: newestIn(ruv, serverUuid) };
    return this.#othersSeen.micros;
  }

  /** Resolves to whether the server uuid changed; never rejects. */
  restamp(): Promise<boolean> {
    if (this.#running) return this.#running;
    const { ahead } = this;
    this.#logNews(ahead);
    if (ahead.kind !== "restampable" || this.context.isForked()) return Promise.resolve(false);
    this.#running = this.#restamp().finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  /** Logs each state that needs attention once. */
  #logNews(ahead: StampsAhead): void {
    const isNews = ahead.kind !== this.#logged && ahead.kind !== "none" && ahead.kind !== "restampable";
    this.#logged = ahead.kind;
    if (!isNews) return;
    const { clock, log } = this.context;
    const { message, remedy } = describeStampsAhead(ahead, clock.wallMicros());
    log.warn("changes_ahead", message, { remedy, untilMicros: ahead.untilMicros });
  }

  async #restamp(): Promise<boolean> {
    const { turn, log, closing, meetAgain } = this.context;
    try {
      const isDone = await turn.run(() => this.#restampNow());
      if (isDone) meetAgain();
      return isDone;
    } catch (error) {
      if (!closing.aborted)
        log.warn("restamp_failed", `changes that are stamped ahead could not be stamped anew: ${messageOf(error)}`);
      return false;
    }
  }

  async #restampNow(): Promise<boolean> {
    const { clock, closing, live, log, served } = this.context;
    const { ahead } = this;
    if (ahead.kind !== "restampable" || closing.aborted) return false;
    const { current } = served;
    const { serverUuid: from } = current;
    const nowMicros = clock.wallMicros();
    const limitMicros = nowMicros + live().clockSkewMaxMs * 1_000;
    const { isConfirmed } = ahead;
    const restamped = await restampChanges(current, { nowMicros, limitMicros, isConfirmed });
    if (typeof restamped === "string") {
      this.#refusal = { database: current, kind: restamped };
      return false;
    }
    const { renamed, entries } = restamped;
    const to = renamed.serverUuid;
    served.rename(renamed);
    log.warn(
      "changes_restamped",
      `this node's clock was ahead once: ${entriesText(entries)} that it had changed until ${localTimeText(ahead.untilMicros)} by that clock have the time of now, and go to the partners; it goes on as server ${to}`,
      { from, to, entries, afterMicros: limitMicros, untilMicros: ahead.untilMicros },
    );
    return true;
  }
}
