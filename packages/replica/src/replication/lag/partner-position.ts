import { claimedRows, PartedRuv, type Ruv, type ServerUuid } from "@concordat/crdt";
import type { BehindBy } from "../../api/replica-status.js";
import type { PartnerProgress } from "../../database/acknowledgements.js";
import type { DatabaseState } from "../../database/database.js";
import { type Backlog, NO_BACKLOG, nextBacklog, oldestOf, secondsSince } from "./backlog.js";

/** The changes that a partner has confirmed receiving. */
export interface Acknowledgement {
  readonly server: ServerUuid;
  readonly ruv: Ruv;
  /** The sequence number in this node's change feed up to which the partner has every change. */
  readonly sequence: number;
}

const NOTHING: Ruv = PartedRuv.EMPTY;

/**
 * Tracks which changes this node and a partner are missing from each other, based on the partner's version vectors.
 *
 * The partner sends its vector in two roles. As a supplier, it *shows* the vector at the start of a stream. As a
 * consumer, it *acknowledges* a vector with each request. Either vector can be the newer one.
 */
export class PartnerPosition {
  /** The vector that arrived last, in either role. It is `undefined` until the partner has sent one. */
  #lastReceived: Ruv | undefined;
  /** Equal to `#lastReceived` until this node is known to have all of those changes, and empty afterwards. */
  #theirs: Ruv = new Map();
  /** The changes in `#theirs` that this node lacked at the last comparison. A local commit does not update them. */
  #missingHere: Backlog = NO_BACKLOG;
  /** The time up to which the partner has `server`'s changes, inferred without seeing the partner's version vector. */
  #shownToHave: { readonly server: ServerUuid; readonly micros: number } | undefined;
  /**
   * The vector that the partner last showed, with the partner's server UUID at that time. After a disconnection, the
   * vector still counts for the status, but no longer decides which changes are sent.
   */
  #shown: { readonly server: ServerUuid; readonly ruv: Ruv; readonly isConnected: boolean } | undefined;
  /** The partner's last acknowledgement. Its sequence number does not decrease while the server UUID is the same. */
  #acknowledged: Acknowledgement | undefined;
  /**
   * All changes that the partner is known to have. This is the acknowledged vector, raised by the shown vector if both
   * came from the same server UUID. It is set exactly if `#acknowledged` is set.
   */
  #has: Ruv | undefined;
  /** This node's changes that `#has` does not cover, as of the last commit. It is always empty for a site. */
  #missingThere: Backlog = NO_BACKLOG;

  /** @param isSite whether the partner is a site, whose backlog is tracked by `SiteBacklog` instead. */
  constructor(private readonly isSite = false) {}

  #observeVector(theirs: Ruv, ours: Ruv): void {
    this.#theirs = theirs;
    this.#lastReceived = theirs;
    this.#missingHere = nextBacklog(this.#missingHere, ours, theirs);
  }

  /** Returns whether the partner has the changes of `server` up to `micros`, or `undefined` if nothing is known yet. */
  hasChangesOf(server: ServerUuid, micros: number): boolean | undefined {
    if (this.#lastReceived === undefined) return undefined;
    const shown = this.#shownToHave?.server === server ? this.#shownToHave.micros : 0;
    const received = Math.max(this.#lastReceived.get(server)?.seen ?? 0, this.#has?.get(server)?.seen ?? 0);
    return Math.max(received, shown) >= micros;
  }

  /**
   * Records that the partner had no new changes at a time when this node had `server`'s changes up to `micros`. A
   * partner that had only some of those changes would have replied with its version vector. So if the partner is known
   * to have any of them, it must have all of them. See packages/replica/src/lineage/README.md.
   */
  observeNoNews(server: ServerUuid, micros: number): void {
    if ((this.#lastReceived?.get(server)?.seen ?? 0) > 0) this.#shownToHave = { server, micros };
  }

  /** Records the version vector at the start of the partner's stream. */
  observeShown(server: ServerUuid, theirs: Ruv, { ruv }: DatabaseState): void {
    this.#observeVector(theirs, ruv);
    this.#shown = { server, ruv: theirs, isConnected: true };
    this.#learn(ruv);
  }

  /**
   * Returns the version vector that the partner sent with its changes on the current connection. It is empty if the
   * partner has not sent any.
   */
  shownBy(server: ServerUuid): Ruv {
    return this.#shown?.isConnected ? this.#shownAs(server) : NOTHING;
  }

  /**
   * Stops relying on the partner's last version vector, because the partner's disk may be rolled back before the next
   * connection.
   */
  observeDisconnect(): void {
    if (this.#shown) this.#shown = { ...this.#shown, isConnected: false };
  }

  /** Records that this node has all of the partner's changes. */
  observeCaughtUp(): void {
    this.#theirs = new Map();
    this.#missingHere = NO_BACKLOG;
  }

  /** Returns the time of the oldest change that the partner has and this node lacks. */
  oldestMissingMicros(ours: Ruv): number | undefined {
    this.#missingHere = nextBacklog(this.#missingHere, ours, this.#theirs);
    if (this.#missingHere.size === 0) this.#theirs = NOTHING;
    return oldestOf(this.#missingHere);
  }

  /** Records the changes that the partner's request confirms. */
  observeAcknowledged(confirmed: Acknowledgement, { ruv, head }: DatabaseState): void {
    const before = this.#acknowledged;
    const sequence =
      before?.server === confirmed.server ? Math.max(before.sequence, confirmed.sequence) : confirmed.sequence;
    this.#acknowledged = { ...confirmed, sequence };
    this.#learn(ruv);
    this.#observeVector(confirmed.ruv, ruv);
    // The partner has everything up to the head of the feed, even if it received some of those changes from other
    // nodes.
    if (this.#missingThere.size === 0) this.#acknowledged = { ...confirmed, sequence: head.sequence };
  }

  /** Records that this node has stored changes, which the partner may lack. */
  observeCommit({ ruv }: Pick<DatabaseState, "ruv">): void {
    if (this.#has && !this.isSite) this.#missingThere = nextBacklog(this.#missingThere, this.#has, ruv);
  }

  /** The version vector that the partner has acknowledged, or `undefined` before its first request. */
  get acknowledgedRuv(): Ruv | undefined {
    return this.#has;
  }

  #learn(ours: PartedRuv): void {
    if (this.#acknowledged === undefined) return;
    const { server, ruv } = this.#acknowledged;
    this.#has = PartedRuv.of(ruv).with(claimedRows(ruv, this.#shownAs(server)));
    this.observeCommit({ ruv: ours });
  }

  #shownAs(server: ServerUuid): Ruv {
    return this.#shown?.server === server ? this.#shown.ruv : NOTHING;
  }

  /**
   * Returns the position in this node's feed that the partner has acknowledged, or `undefined` if there is none.
   *
   * @param stored the progress that was saved before this link started, which is used until the partner's first
   * request.
   */
  progress({ clockMicros, head }: DatabaseState, stored: PartnerProgress | undefined): PartnerProgress | undefined {
    if (this.#acknowledged === undefined) {
      const hasFallenBehind = stored && stored.oldestMicros === undefined && head.sequence > stored.sequence;
      return hasFallenBehind ? { ...stored, oldestMicros: clockMicros } : stored;
    }
    const oldestMicros = oldestOf(this.#missingThere);
    if (oldestMicros === undefined) return { sequence: head.sequence };
    return { sequence: this.#acknowledged.sequence, oldestMicros };
  }

  /** Returns how far the partner is behind this node, or `undefined` if it has never acknowledged anything. */
  behindBy(state: DatabaseState, nowMicros: number, stored?: PartnerProgress): BehindBy | undefined {
    const progress = this.progress(state, stored);
    return progress && behindByOf(state, nowMicros, progress.sequence, progress.oldestMicros);
  }
}

/**
 * Describes a partner that has acknowledged the feed up to `sequence`. `oldestMicros` is the time of the oldest change
 * that it lacks, if there is one.
 */
export const behindByOf = (
  { head, totals }: DatabaseState,
  nowMicros: number,
  sequence: number,
  oldestMicros: number | undefined,
): BehindBy => {
  if (oldestMicros === undefined) return { seconds: 0, changes: 0 };
  const changes = Math.max(1, Math.min(head.sequence - sequence, totals.liveEntries + totals.tombstones));
  return { seconds: secondsSince(oldestMicros, nowMicros), changes };
};
