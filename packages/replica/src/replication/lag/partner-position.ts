import { claimedRows, PartedRuv, type Ruv, type ServerUuid } from "@concordat/crdt";
import type { BehindBy } from "../../api/replica-status.js";
import type { PartnerProgress } from "../../database/acknowledgements.js";
import type { DatabaseState } from "../../database/database.js";
import { type Backlog, NO_BACKLOG, nextBacklog, oldestOf, secondsSince } from "./backlog.js";

/** What a partner has confirmed to have. */
export interface Acknowledgement {
  readonly server: ServerUuid;
  readonly ruv: Ruv;
  /** It has everything up to this number of this node's feed. */
  readonly sequence: number;
}

const NOTHING: Ruv = PartedRuv.EMPTY;

/** What a partner has that this node lacks, and the reverse, as far as the partner has shown. */
export class PartnerPosition {
  /** The partner's latest version vector, while it has changes that are missing here. */
  #theirs: Ruv = new Map();
  #lastReceived: Ruv | undefined;
  /** Up to when it has the changes of `server`, known without its version vector. */
  #shownToHave: { readonly server: ServerUuid; readonly micros: number } | undefined;
  #missingHere: Backlog = NO_BACKLOG;
  #shown: { readonly server: ServerUuid; readonly ruv: Ruv; readonly isConnected: boolean } | undefined;
  #acknowledged: Acknowledgement | undefined;
  #has: Ruv | undefined;
  #missingThere: Backlog = NO_BACKLOG;

  #received(theirs: Ruv, ours: Ruv): void {
    this.#theirs = theirs;
    this.#lastReceived = theirs;
    this.#missingHere = nextBacklog(this.#missingHere, ours, theirs);
  }

  /** Whether the partner has this node's changes up to `micros`; `undefined` if nothing is known. */
  hasChangesOf(server: ServerUuid, micros: number): boolean | undefined {
    if (this.#lastReceived === undefined) return undefined;
    const shown = this.#shownToHave?.server === server ? this.#shownToHave.micros : 0;
    const received = Math.max(this.#lastReceived.get(server)?.seen ?? 0, this.#has?.get(server)?.seen ?? 0);
    return Math.max(received, shown) >= micros;
  }

  /**
   * The partner had nothing new for a node with the changes of `server` up to `micros`. If it knew any of them, it has
   * them all; otherwise it would have sent its version vector (model, section 6).
   */
  metWithoutNews(server: ServerUuid, micros: number): void {
    if ((this.#lastReceived?.get(server)?.seen ?? 0) > 0) this.#shownToHave = { server, micros };
  }

  shown(server: ServerUuid, theirs: Ruv, { ruv }: DatabaseState): void {
    this.#received(theirs, ruv);
    this.#shown = { server, ruv: theirs, isConnected: true };
    this.#learn(ruv);
  }

  /** The version vector that the partner supplied from on the present connection; empty if it has not. */
  shownBy(server: ServerUuid): Ruv {
    return this.#shown?.isConnected ? this.#shownAs(server) : NOTHING;
  }

  /** After a new connection, the partner's disk may have gone back: do not rely on what it showed before. */
  disconnected(): void {
    if (this.#shown) this.#shown = { ...this.#shown, isConnected: false };
  }

  caughtUp(): void {
    this.#theirs = new Map();
    this.#missingHere = NO_BACKLOG;
  }

  /** The time of the oldest change that the partner has and this node lacks. */
  oldestMissingMicros(ours: Ruv): number | undefined {
    this.#missingHere = nextBacklog(this.#missingHere, ours, this.#theirs);
    return oldestOf(this.#missingHere);
  }

  acknowledged(confirmed: Acknowledgement, { ruv, head }: DatabaseState): void {
    const before = this.#acknowledged;
    const sequence =
      before?.server === confirmed.server ? Math.max(before.sequence, confirmed.sequence) : confirmed.sequence;
    this.#acknowledged = { ...confirmed, sequence };
    this.#learn(ruv);
    this.#received(confirmed.ruv, ruv);
    // It has everything up to here, possibly from other nodes.
    if (this.#missingThere.size === 0) this.#acknowledged = { ...confirmed, sequence: head.sequence };
  }

  committed({ ruv }: Pick<DatabaseState, "ruv">): void {
    if (this.#has) this.#missingThere = nextBacklog(this.#missingThere, this.#has, ruv);
  }

  /** `undefined` before the partner's first request. */
  get acknowledgedRuv(): Ruv | undefined {
    return this.#has;
  }

  #learn(ours: PartedRuv): void {
    if (this.#acknowledged === undefined) return;
    const { server, ruv } = this.#acknowledged;
    this.#has = PartedRuv.of(ruv).with(claimedRows(ruv, this.#shownAs(server)));
    this.committed({ ruv: ours });
  }

  #shownAs(server: ServerUuid): Ruv {
    return this.#shown?.server === server ? this.#shown.ruv : NOTHING;
  }

  /**
   * Returns how far the partner has acknowledged this node's feed, or `undefined` if it never has.
   *
   * @param stored the progress from before this link began, which applies until the partner's first request.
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
    if (progress === undefined) return undefined;
    if (progress.oldestMicros === undefined) return { seconds: 0, changes: 0 };
    const entries = state.totals.liveEntries + state.totals.tombstones;
    const changes = Math.max(1, Math.min(state.head.sequence - progress.sequence, entries));
    return { seconds: secondsSince(progress.oldestMicros, nowMicros), changes };
  }
}
