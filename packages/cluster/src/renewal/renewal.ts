import { randomBytes } from "node:crypto";
import {
  adoptSuccessor,
  announceSuccessor,
  certificateValidity,
  discardSuccessor,
  type Identity,
  loadOrCreateSuccessor,
  loadSuccessor,
  type SuccessorAnnouncement,
} from "@concordat/identity";
import { formatNames } from "@concordat/system/internal";
import type { Logger } from "../log/logger.js";
import { decideSwitch, isRenewalDue, type SwitchDecision } from "./renewal-decision.js";

export interface RenewalContext {
  readonly directory: string;
  readonly logger: Logger;
  readonly nowMs: () => number;
  readonly partners: () => readonly string[];
}

export interface RenewalEffects {
  /** Sets the identity for new connections. */
  readonly show: (identity: Identity) => void;
  /** Reconnects to a partner. With `both`, also closes the connections that the partner opened. */
  readonly sayHelloAgain: (origin: string, options?: { readonly both: boolean }) => void;
}

export interface RenewalProgress extends SwitchDecision {
  readonly successor: Identity["certificate"];
}

interface Successor {
  readonly identity: Identity;
  /** The signed announcement. It is absent if partners must not treat this certificate as a successor. */
  readonly announcement: SuccessorAnnouncement | undefined;
}

const TICK_MS = 60_000;

/**
 * Manages this node's identity and its renewal. The node creates a successor certificate, announces it with a signature
 * from the current key, and switches to it once the partners accept it. The steps run one at a time.
 */
export class Renewal {
  readonly #context: RenewalContext;
  #effects: RenewalEffects = { show: () => undefined, sayHelloAgain: () => undefined };
  /** How long before expiry a renewal starts, or `undefined` to never renew. */
  renewBeforeMs: number | undefined;
  /** Returns the sites that do not follow this node. A renewal does not wait for them. */
  sitesElsewhere: () => ReadonlySet<string> = () => new Set();
  #identity: Identity;
  #successor: Successor | undefined;
  /** The partners that accept the successor. */
  readonly #having = new Set<string>();
  #last: Promise<unknown> = Promise.resolve();
  #timer: NodeJS.Timeout | undefined;
  /** Whether a check is queued. One check serves all partners that have accepted the successor before it starts. */
  #isLookQueued = false;

  private constructor(context: RenewalContext, identity: Identity) {
    this.#context = context;
    this.#identity = identity;
  }

  /**
   * Restores any renewal that was in progress.
   *
   * @param identity the current identity from the node's directory
   */
  static async open(context: RenewalContext, identity: Identity): Promise<Renewal> {
    const renewal = new Renewal(context, identity);
    const kept = await loadSuccessor(context.directory);
    if (kept) renewal.#announce(kept);
    return renewal;
  }

  get identity(): Identity {
    return this.#identity;
  }

  /** Whether the certificate has expired or is not valid yet, and the node may replace it automatically. */
  get needsReplacement(): boolean {
    const { kind } = certificateValidity(this.#identity.certificate, this.#context.nowMs());
    return kind !== "valid" && this.renewBeforeMs !== undefined;
  }

  /**
   * The identity for membership exchanges. A member signs its successor with its member key, so the other members
   * accept the successor even if the current certificate is invalid.
   */
  get meetingIdentity(): Identity {
    return this.needsReplacement && this.#successor ? this.#successor.identity : this.#identity;
  }

  /** The successor to announce in each `Hello`. */
  get announcement(): SuccessorAnnouncement | undefined {
    return this.#successor?.announcement;
  }

  /** The state of the running renewal, or `undefined` if no renewal is running. */
  get progress(): RenewalProgress | undefined {
    const successor = this.#successor;
    return successor && { ...this.#decide(successor), successor: successor.identity.certificate };
  }

  /** Checks whether a renewal step is due, immediately and then every minute. */
  start(effects: RenewalEffects): void {
    this.#effects = effects;
    this.#look();
    this.#timer = setInterval(() => this.#look(), TICK_MS);
    this.#timer.unref();
  }

  /** Stops the timer, and resolves when the running step has finished. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#last;
  }

  /**
   * Starts a renewal, or continues the renewal in progress. Switches certificates immediately if `now` is true, if no
   * partner needs to receive the successor first, or if the current certificate is invalid and so cannot sign an
   * announcement.
   *
   * @param isAnother whether another node continues to use the current certificate. If so, partners must not treat the
   * new certificate as its successor, and any renewal in progress is discarded.
   */
  renew({ now, isAnother = false }: { readonly now: boolean; readonly isAnother?: boolean }): Promise<void> {
    return this.#serially(async () => {
      await this.#dropInvalid(this.#context.nowMs());
      if (isAnother) await this.#beginAnother();
      if (this.#successor === undefined) await this.#begin();
      const isUseless = certificateValidity(this.#identity.certificate, this.#context.nowMs()).kind !== "valid";
      if (now || isUseless) await this.#switchOver("told-to");
      else await this.#switchWhenDecided();
    });
  }

  /** Creates a successor for an invalid certificate, and switches to it if a partner has confirmed this node's clock. */
  replaceInvalid({ isClockConfirmed }: { readonly isClockConfirmed: boolean }): Promise<void> {
    return this.#serially(async () => {
      if (!this.needsReplacement) return;
      await this.#dropInvalid(this.#context.nowMs());
      if (this.#successor === undefined) await this.#begin();
      if (isClockConfirmed) await this.#switchOver("invalid");
    }).catch((err: unknown) => this.#logFailure(err));
  }

  /** Records which of this node's certificates a partner accepts. Each is identified by the SHA-256 hash of its DER. */
  noteAccepted(origin: string, accepted: readonly Uint8Array[]): void {
    if (this.#successor === undefined) return;
    const { fingerprintSha256 } = this.#successor.identity.certificate;
    const wanted = fingerprintSha256.replaceAll(":", "").toLowerCase();
    const isAmong = accepted.some((digest) => Buffer.from(digest).toString("hex") === wanted);
    if (isAmong === this.#having.has(origin)) return;
    if (!isAmong) {
      this.#having.delete(origin);
      return;
    }
    this.#having.add(origin);
    this.#context.logger.info(
      { event: "certificate_successor_accepted", origin, fingerprintSha256 },
      `${origin} accepted this node's next certificate`,
    );
    this.#look();
  }

  #look(): void {
    if (this.#isLookQueued) return;
    this.#isLookQueued = true;
    void this.#serially(async () => {
      this.#isLookQueued = false;
      const nowMs = this.#context.nowMs();
      await this.#dropInvalid(nowMs);
      if (this.#successor === undefined && isRenewalDue(this.#identity.certificate, this.renewBeforeMs, nowMs))
        await this.#begin();
      await this.#switchWhenDecided();
    }).catch((err: unknown) => this.#logFailure(err));
  }

  #logFailure(err: unknown): void {
    this.#context.logger.error(
      { event: "certificate_renewal_failed", err },
      "failed to renew the certificate; the node keeps the current one and will retry automatically",
    );
  }

  /** Discards a successor that has expired or was created with a wrong clock, because no partner would accept it. */
  async #dropInvalid(nowMs: number): Promise<void> {
    const certificate = this.#successor?.identity.certificate;
    if (certificate === undefined || certificateValidity(certificate, nowMs).kind === "valid") return;
    await discardSuccessor(this.#context.directory);
    this.#successor = undefined;
  }

  async #begin(): Promise<void> {
    const { directory, logger, nowMs, partners } = this.#context;
    const identity = await loadOrCreateSuccessor(directory, this.#identity, { nowMs: nowMs(), randomBytes });
    this.#announce(identity);
    const { fingerprintSha256 } = identity.certificate;
    logger.info(
      { event: "certificate_renewal_begun", fingerprintSha256, partners: partners() },
      `announcing the next certificate ${fingerprintSha256}; this node will switch to it once its partners accept it`,
    );
    for (const origin of partners()) this.#effects.sayHelloAgain(origin);
  }

  async #beginAnother(): Promise<void> {
    const { directory, nowMs } = this.#context;
    await discardSuccessor(directory);
    const identity = await loadOrCreateSuccessor(directory, this.#identity, { nowMs: nowMs(), randomBytes });
    this.#successor = { identity, announcement: undefined };
  }

  #announce(identity: Identity): void {
    this.#successor = { identity, announcement: announceSuccessor(this.#identity, identity.certificate) };
    this.#having.clear();
  }

  async #switchWhenDecided(): Promise<void> {
    const decision = this.#successor && this.#decide(this.#successor);
    if (decision && decision.kind !== "wait") await this.#switchOver(decision.kind);
  }

  #decide({ identity }: Successor): SwitchDecision {
    const { nowMs, partners } = this.#context;
    const states = { all: partners(), having: this.#having, elsewhere: this.sitesElsewhere() };
    return decideSwitch(this.#identity.certificate, identity.certificate, states, nowMs());
  }

  async #switchOver(why: Exclude<SwitchDecision["kind"], "wait"> | "told-to" | "invalid"): Promise<void> {
    const successor = this.#successor;
    if (successor === undefined) return;
    const { directory, logger, partners } = this.#context;
    const without = partners().filter((origin) => !this.#having.has(origin));
    await adoptSuccessor(directory);
    this.#identity = successor.identity;
    this.#successor = undefined;
    this.#effects.show(this.#identity);
    const { fingerprintSha256 } = this.#identity.certificate;
    logger.info(
      { event: "certificate_renewed", fingerprintSha256, why, without },
      without.length === 0
        ? `switched to the certificate ${fingerprintSha256}, which every partner has accepted`
        : `switched to the certificate ${fingerprintSha256}, which ${formatNames(without)} did not receive yet; members receive it automatically, and for other partners, copy the output of show-replication-certificate into server.toml there`,
    );
    // Partners that accept the new certificate reconnect without an interruption. The other partners are disconnected
    // in both directions so that they notice the change.
    for (const origin of partners()) this.#effects.sayHelloAgain(origin, { both: !this.#having.has(origin) });
  }

  #serially<T>(work: () => Promise<T>): Promise<T> {
    const next = this.#last.then(work);
    this.#last = next.catch(() => undefined);
    return next;
  }
}
