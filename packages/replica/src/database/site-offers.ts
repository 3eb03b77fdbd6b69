import type { Ruv, ServerUuid } from "@concordat/crdt";
import type { Cursor } from "@concordat/protocol";
import type { Database } from "./database.js";

/**
 * The end position of a site's stream. The full node has received the stream, but its version vector does not cover it,
 * because some of the writes are waiting.
 */
export interface SiteOffer {
  readonly cursor: Cursor | undefined;
  /** The rows for the site's own servers in the site's version vector. */
  readonly rows: Ruv;
  /** The servers that made the waiting changes. */
  readonly uncovered: ReadonlySet<ServerUuid>;
  /** When the site last offered all its waiting writes. */
  readonly sinceMicros: number;
}

/**
 * After this time a site offers its waiting writes again, because a move or new rights may have made them acceptable.
 */
const OFFER_AGAIN_MICROS = 60_000_000;

const OFFERS = new WeakMap<Database, SiteOffers>();

/**
 * Remembers what sites have offered. A full node's version vector does not cover waiting writes, so the node would
 * otherwise pull them again in a tight loop. It is kept in memory only: forgetting an offer merely makes the site
 * repeat it.
 */
export class SiteOffers {
  readonly #byTag = new Map<string, SiteOffer>();

  static of(database: Database): SiteOffers {
    const offers = OFFERS.get(database) ?? new SiteOffers();
    OFFERS.set(database, offers);
    return offers;
  }

  /**
   * Makes all sites offer their waiting writes again. A stream that is still running cannot bring back the forgotten
   * offers.
   */
  static forget(database: Database): void {
    OFFERS.delete(database);
  }

  /**
   * Returns the last offer of a site; `undefined` if no writes are waiting, or if it is time to request all of them
   * again.
   */
  recent(tag: string, nowMicros: number): SiteOffer | undefined {
    const offer = this.#byTag.get(tag);
    return offer && Math.abs(nowMicros - offer.sinceMicros) < OFFER_AGAIN_MICROS ? offer : undefined;
  }

  /** Returns whether a site has waiting writes, regardless of how long ago it offered them. */
  has(tag: string): boolean {
    return this.#byTag.has(tag);
  }

  set(tag: string, offer: SiteOffer | undefined): void {
    if (offer) this.#byTag.set(tag, offer);
    else this.#byTag.delete(tag);
  }
}
