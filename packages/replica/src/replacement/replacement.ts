import { type DomainUuid, nextTimestamp, type ServerUuid, seenIn } from "@concordat/crdt";
import { type End, ProtocolError, type SiteRights } from "@concordat/protocol";
import type { Operation } from "@concordat/storage";
import type { PartnerOptions } from "../api/partner.js";
import type { RefreshOptions, RefreshOutcome } from "../api/replacement.js";
import type { Database } from "../database/database.js";
import { identityOperations } from "../database/meta.js";
import { carryNotes } from "../database/notes.js";
import { carryRules } from "../database/rule-list.js";
import { newServerUuid, SITE } from "../database/site-state.js";
import { firstOwnRow } from "../history/renew-server.js";
import type { BegunStream } from "../replication/consumer/pull-request.js";
import type { LinkedContext } from "../replication/link/partner-links.js";
import type { Remedies } from "../replication/link/remedies.js";
import { isWithdrawnTwice, keptWithdrawals, rowsWithoutWithdrawn } from "./kept-withdrawals.js";
import { LocalChanges, type LocalSurvey } from "./local-changes.js";
import { type CountedEntries, countLost, type DiscardHandling, handOver, localOnly } from "./lost-changes.js";
import type { RefreshCopy } from "./refresh-copy.js";
import { nothingKeeps, otherDatabase, refusedByPartner, renamedMeanwhile, siteBringsNothing } from "./refusals.js";
import type { ReplacingContext } from "./replacement-lock.js";
import { SiteChanges } from "./site-changes.js";

export interface ReplacementContext extends ReplacingContext, LinkedContext, DiscardHandling {
  readonly partner: PartnerOptions;
  readonly signal: AbortSignal;
  /** Whether an automatic refresh may discard changes without `onDiscard`. */
  readonly mayDiscard: boolean;
  readonly remedies: Remedies;
}

export interface ReplacementOptions
  extends Pick<RefreshOptions, "discardLocalChanges" | "keepLocalChanges" | "localDeletions"> {
  /** No operator decides: what was deleted here stays deleted. */
  readonly isAutomatic?: boolean;
}

/** Decides what a refresh may replace, merges what only this node has into the copy, and swaps the databases. */
export class Replacement {
  readonly #serverUuid: ServerUuid;

  constructor(
    private readonly context: ReplacementContext,
    private readonly options: ReplacementOptions,
    private readonly begin: BegunStream,
    /** Set if the copy is that of a site. */
    private readonly rights: SiteRights | undefined,
  ) {
    this.#serverUuid = newServerUuid(context.random, rights);
  }

  async refusalAtBegin(): Promise<RefreshOutcome | undefined> {
    const refusal = this.#refusalNow();
    if (refusal || !this.#asks) return refusal;
    const losing = await countLost(localOnly(this.#current, seenIn(this.begin.ruv), 0));
    return losing.entries > 0 ? this.#wouldDiscard(losing) : undefined;
  }

  async run(copy: RefreshCopy, end: End): Promise<RefreshOutcome> {
    const from = this.#current;
    const site = this.#siteChanges(from);
    const local = this.#localChanges(from, copy.database, site);
    const looked = from.state.head.sequence;
    const refusal = this.#refusalOf(await local.survey(0));
    if (refusal) return refusal;
    await local.merge(0);
    return this.context.turn.run(async () => {
      if (this.#current !== from) return renamedMeanwhile(this.#origin);
      const late = this.#refusalNow() ?? this.#refusalOf(await local.survey(looked));
      if (late) return late;
      await local.merge(looked);
      const discarded = await handOver(from, () => local.lost(), this.context);
      await this.#swap(copy, end, local, site);
      const { liveEntries, tombstones, recordBytes } = copy.database.state.totals;
      const entries = liveEntries + tombstones;
      return { kind: "refreshed", origin: this.#origin, entries, bytes: recordBytes, discarded };
    });
  }

  get #current(): Database {
    return this.context.database();
  }

  get #origin(): string {
    return this.context.partner.origin;
  }

  /** Whether the copy takes what only this node has. Without a decision, a domain keeps its changes. */
  get #keeps(): boolean {
    const { discardLocalChanges, keepLocalChanges } = this.options;
    return !discardLocalChanges && (keepLocalChanges || this.begin.domainUuid === this.#current.domainUuid);
  }

  /** Whether changes of another domain need a decision. */
  get #asks(): boolean {
    return !this.#keeps && !this.options.discardLocalChanges && !this.options.isAutomatic;
  }

  #siteChanges(from: Database): SiteChanges | undefined {
    const { rights } = this;
    if (rights === undefined && from.site === undefined) return undefined;
    return new SiteChanges({
      from,
      rights,
      theirs: this.begin.ruv,
      givenUpMicros: this.context.following.givenUpMicros(from),
    });
  }

  #localChanges(from: Database, into: Database, site: SiteChanges | undefined): LocalChanges {
    const { clock, entryLimits } = this.context;
    const { isAutomatic, localDeletions = isAutomatic ? "keep" : "undo" } = this.options;
    const { changeMicrosMax = Number.POSITIVE_INFINITY } = entryLimits();
    const seenMicros = Math.max(from.state.clockMicros, into.state.clockMicros);
    const ts = nextTimestamp(clock.wallMicros(), Math.min(seenMicros, changeMicrosMax));
    const kept = localDeletions === "keep" ? "everything" : "all but deletions";
    const takes = this.#keeps ? kept : "nothing";
    const changeId = { ts, server: this.#serverUuid };
    return new LocalChanges({ from, into, theirs: this.begin.ruv, takes, changeId, changeMicrosMax, site });
  }

  #refusalNow(): RefreshOutcome | undefined {
    if (this.context.signal.aborted) throw cancelled();
    // A supplier that never had an entry is a new node, and replaces no content.
    const wouldEmpty = this.begin.head === 0 && this.#current.state.totals.liveEntries > 0 && !this.#keeps;
    if (wouldEmpty) return refusedByPartner(this.#origin, "empty");
    const isOtherDomain = this.begin.domainUuid !== this.#current.domainUuid;
    if (isOtherDomain && this.#keeps && (this.rights || this.#current.site)) return siteBringsNothing(this.#origin);
    return this.options.isAutomatic ? refusalToLeave(this.context, this.begin.domainUuid) : undefined;
  }

  #refusalOf({ deletions, leftOut }: LocalSurvey): RefreshOutcome | undefined {
    const { discardLocalChanges, isAutomatic, localDeletions } = this.options;
    if (discardLocalChanges) return undefined;
    if (!isAutomatic && localDeletions === undefined && deletions.entries > 0)
      return { ...this.#wouldDiscard(deletions), deletions: deletions.entries };
    const mayLose = this.context.onDiscard !== undefined || this.context.mayDiscard;
    if (leftOut.entries === 0 || (mayLose && !this.#asks)) return undefined;
    return isAutomatic ? nothingKeeps(this.#origin, leftOut.entries) : this.#wouldDiscard(leftOut);
  }

  #wouldDiscard({ entries, sample }: CountedEntries): Extract<RefreshOutcome, { kind: "would-discard" }> {
    return { kind: "would-discard", origin: this.#origin, entries, sample };
  }

  /** Makes the copy the current database, under a new server uuid. */
  async #swap(
    copy: RefreshCopy,
    { cursor }: End,
    { claims, hasMerged }: LocalChanges,
    site: SiteChanges | undefined,
  ): Promise<void> {
    const { clock, links } = this.context;
    const { rights } = this;
    const { database } = copy;
    const { domainUuid } = this.begin;
    const lowered = !rights && isWithdrawnTwice(this.#current) ? await rowsWithoutWithdrawn(this.#current, claims) : [];
    const rows = new Map([...claims, ...lowered]);
    const operations: Operation[] = [
      ...identityOperations({ domainUuid, serverUuid: this.#serverUuid, refreshFrom: undefined }),
      ...links.pausedRows(),
      ...(await carryRules(this.#current, domainUuid)),
    ];
    if (rights && site)
      operations.push(
        SITE.write({ rights, follows: this.#origin, copiedAtMicros: clock.wallMicros(), dropped: site.dropped }),
      );
    if (hasMerged || lowered.length > 0) {
      // The version vectors may not show what was merged. An own change makes partners pull it.
      const ts = nextTimestamp(0, database.state.clockMicros);
      const first = firstOwnRow(database, this.#serverUuid, { sinceMicros: ts, seen: ts });
      rows.set(this.#serverUuid, first.row);
      operations.push(first.operation);
    }
    // A site goes by its whole node, which may get back the history that it had lost.
    if (!rights) operations.push(...(await keptWithdrawals(this.#current, database, seenIn(rows))));
    if (domainUuid === this.#current.domainUuid) await carryNotes(this.#current.store, database.store);
    await copy.finish({ rows, cursor }, operations);
  }
}

/** Other nodes may share this node's content. */
export const refusalToLeave = (
  { database, partner, remedies }: Pick<ReplacementContext, "database" | "partner" | "remedies">,
  theirs: DomainUuid,
): RefreshOutcome | undefined => {
  const { domainUuid, hasReplicated, state } = database();
  const hasContent = state.totals.liveEntries + state.totals.tombstones > 0;
  return theirs !== domainUuid && hasContent && hasReplicated ? otherDatabase(partner.origin, remedies) : undefined;
};

export const cancelled = (): ProtocolError =>
  new ProtocolError("closed", "the refresh was cancelled", { blame: "caller" });
