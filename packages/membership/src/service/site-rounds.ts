import { sameBytes } from "@concordat/crdt";
import { hubsOf } from "../hub-order.js";
import type { MemberKey } from "../member-key.js";
import type { Member } from "../members.js";
import { HealthNews } from "./health-news.js";
import type { KeptMembership } from "./kept-membership.js";
import type { MemberMeetings } from "./member-meetings.js";
import type { MembershipHost } from "./membership-host.js";
import { siteDigest } from "./site-digests.js";
import type { SupplierChoice } from "./supplier-choice.js";

interface SiteRoundParts {
  readonly host: MembershipHost;
  readonly kept: KeptMembership;
  readonly meetings: MemberMeetings;
  readonly suppliers: SupplierChoice;
}

/**
 * The average number of rounds between two visits, which is ten minutes. A visit is how a site learns that its own hub
 * was removed, if that hub does not know or does not tell.
 */
export const ROUNDS_PER_VISIT = 60;

/**
 * Decides whom a site meets. While its link works, a site meets its hub only if the digest from that hub shows a
 * reason, or if its conditions have changed. Now and then it visits another full node, and moves there if that is the
 * better hub.
 */
export class SiteRounds {
  readonly #parts: SiteRoundParts;
  /** The last digest on the current connection. Each one that arrives is a new object, even if it is equal. */
  #heard: { readonly origin: string; readonly digest: Uint8Array } | undefined;
  /** The value of `#heard` at the last meeting. One digest causes one meeting at most, even if it never matches. */
  #metAfter: object | undefined;
  readonly #news = new HealthNews();
  #roundsToVisit: number | undefined;
  #visits = 0;
  #isMoving = false;

  constructor(parts: SiteRoundParts) {
    this.#parts = parts;
  }

  hear(origin: string, digest: Uint8Array | undefined): void {
    if (digest !== undefined) this.#heard = { origin, digest };
    else if (this.#heard?.origin === origin) this.#heard = undefined;
  }

  /** Runs the meetings of one round. Never rejects. */
  async run(site: MemberKey): Promise<void> {
    const { host, meetings, suppliers } = this.#parts;
    const hub = suppliers.followed();
    const isResting = hub !== undefined && this.#isResting(site, hub);
    if (!isResting) this.#metAfter = this.#heard;
    const visited = hub && this.#nextVisit(site, hub);
    const health = host.health?.();
    const regular = isResting ? (this.#news.isDue(health) ? [hub] : []) : suppliers.met();
    await meetings.meetAll([...new Set([...regular, ...(visited ? [visited] : [])])]);
    // A visited node may be cut off from the others, so only a regular meeting counts.
    if (regular.some(({ key }) => meetings.hasAnswered(key))) this.#news.noteTold(health);
    if (hub && visited && this.#isBetter(site, visited, hub)) this.#moveTo(visited);
  }

  #isResting(site: MemberKey, hub: Member): boolean {
    const { kept, meetings } = this.#parts;
    const heard = this.#heard;
    if (heard === undefined || heard.origin !== hub.origin || !this.#isWell(hub) || kept.state === undefined)
      return false;
    const own = siteDigest(kept.state.membership, site, meetings.processOf(site));
    return heard === this.#metAfter || sameBytes(heard.digest, own);
  }

  #isWell(hub: Member): boolean {
    const { host, meetings, suppliers } = this.#parts;
    const { key, origin = "" } = hub;
    if (suppliers.isAvoided(hub)) return false;
    return host.isLinked?.(origin) === true && meetings.hasAnswered(key) === true && !meetings.isCopied;
  }

  /**
   * Returns the full node to visit in this round, if a visit is due. The site's own hub is visited if it is the only
   * one.
   */
  #nextVisit(site: MemberKey, hub: Member): Member | undefined {
    const { host, kept } = this.#parts;
    // The interval is random, so that sites which have started together do not visit or move together.
    this.#roundsToVisit ??= Math.ceil(ROUNDS_PER_VISIT * (0.5 + (host.randomBytes(1)[0] ?? 0) / 256));
    this.#roundsToVisit -= 1;
    if (this.#roundsToVisit > 0) return undefined;
    this.#roundsToVisit = undefined;
    const others = hubsOf(kept.members.members, site).filter(({ key }) => key !== hub.key);
    this.#visits += 1;
    return others[(this.#visits - 1) % others.length] ?? hub;
  }

  /** Returns whether to leave `hub` for the full node that has just been visited. A move costs a new copy. */
  #isBetter(site: MemberKey, visited: Member, hub: Member): boolean {
    const { host, kept, meetings } = this.#parts;
    const [terms, report] = [meetings.hubTermsOf(visited.key), meetings.reportOf(visited.key)];
    if (visited === hub || !this.#isWell(hub) || !meetings.hasAnswered(visited.key) || !terms?.letsSitesRest)
      return false;
    // A node that is cut off from the others, or that has lost its database, would serve old data or none.
    const isCurrent = report?.domainUuid === host.report().domainUuid && report?.links.some(isInSync) === true;
    if (!isCurrent) return false;
    if (!meetings.hubTermsOf(hub.key)?.letsSitesRest) return true;
    const order = hubsOf(kept.members.members, site).map(({ key }) => key);
    return terms.spreadMs !== undefined && order.indexOf(visited.key) < order.indexOf(hub.key);
  }

  /** Starts a move in the background, because the copy may take longer than a round. */
  #moveTo(target: Member): void {
    const { host, suppliers } = this.#parts;
    const { origin = "" } = target;
    if (this.#isMoving || host.switchTo === undefined) return;
    const move = async (): Promise<void> => {
      try {
        suppliers.noteMove(target.key);
        await host.onChange();
        await host.switchTo?.(origin);
      } finally {
        suppliers.noteMove(undefined);
        this.#isMoving = false;
        await host.onChange();
      }
    };
    this.#isMoving = true;
    move().catch((error: unknown) => host.onFailure(origin, error));
  }
}

const isInSync = ({ state }: { readonly state: string }): boolean => state === "in-sync";
