import type { SiteOptions } from "@concordat/replica";

/** Returns the initial area of the site with this node index. */
export const areaOfSite = (site: number): string => `site-${site}`;

const EMPTY_AREA = "x.concordat/retired";

/** The current rights of each site, as set by its operator, and all the rights that the site had earlier. */
export class SiteRights {
  readonly #current = new Map<number, SiteOptions>();
  readonly #changed = new Set<number>();
  readonly #everRead = new Map<number, ReadonlySet<unknown>>();

  /** @param limitsMoves whether sites are restricted to moving entries into other sites' areas. */
  constructor(
    readonly sites: readonly number[],
    private readonly limitsMoves: boolean,
  ) {
    for (const site of sites) this.grant(site, areaOfSite(site), true);
  }

  of(site: number): SiteOptions {
    return this.#current.get(site) as SiteOptions;
  }

  /** Replaces the areas that a site may read with `area` and the shared area named "all". */
  grant(site: number, area: string, mayWrite: boolean): void {
    this.#set(site, ["all", area], mayWrite ? [area] : []);
  }

  /** Retires a site as `members retire` does, so that the site can read only an empty area and cannot write. */
  retire(site: number): void {
    this.#set(site, [EMPTY_AREA], []);
  }

  isRetired(site: number): boolean {
    return this.of(site).reads.includes(EMPTY_AREA);
  }

  #set(site: number, reads: readonly string[], writes: readonly string[]): void {
    if (this.#current.has(site)) this.#changed.add(site);
    const was = [...new Set([...(this.#current.get(site)?.was ?? []), ...writes])];
    this.#current.set(site, { reads, writes, was, gives: [this.limitsMoves ? "site-*" : "*"] });
    this.#everRead.set(site, new Set([...(this.#everRead.get(site) ?? []), ...reads]));
  }

  /** Returns whether some site has had write access to `area`, and has had its rights changed. */
  hasChangedFor(area: string): boolean {
    return [...this.#changed].some((site) => this.of(site).was?.includes(area));
  }

  hasLostArea(site: number): boolean {
    return (this.#everRead.get(site)?.size ?? 0) > this.of(site).reads.length;
  }

  /** Returns whether a site has lost write access to an area but can still read it. */
  hasBecomeReadOnly(site: number, area: unknown): boolean {
    const { reads, writes, was = [] } = this.of(site);
    const isIn = (areas: readonly unknown[]): boolean => areas.includes(area);
    return isIn(reads) && isIn(was) && !isIn(writes);
  }

  /** Returns whether a move would bring an entry from outside a site's own areas into an area that the site reads. */
  wouldFetch(site: number, from: unknown, to: unknown): boolean {
    const { reads, was = [] } = this.of(site);
    return from !== to && !was.some((area) => area === from) && reads.some((area) => area === to);
  }

  hasEverRead(site: number, area: unknown): boolean {
    return this.#everRead.get(site)?.has(area) === true;
  }
}
