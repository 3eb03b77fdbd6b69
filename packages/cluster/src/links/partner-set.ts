import { isCaller, type PartnerConfig } from "@concordat/config";
import type { Channel } from "@concordat/protocol";
import { Bandwidth } from "@concordat/protocol/tls";
import type { PartnerOptions } from "@concordat/replica";

export type Dial = (partner: PartnerConfig, signal: AbortSignal) => Promise<Channel>;

/** An unchanged partner keeps its object and thus its link. */
export class PartnerSet {
  readonly #dial: Dial;
  #known = new Map<string, PartnerOptions>();
  #partners: readonly PartnerConfig[] = [];
  readonly #bandwidths = new Map<string, Bandwidth>();

  /** @param formerOrigins the earlier origins of a partner, so that it stays paused when it moves */
  constructor(
    dial: Dial,
    private readonly formerOrigins: (origin: string) => readonly string[],
  ) {
    this.#dial = dial;
  }

  replace(partners: readonly PartnerConfig[]): readonly PartnerOptions[] {
    this.#partners = partners;
    const next = new Map(partners.map((partner) => [keyOf(partner), partner]));
    this.#known = new Map([...next].map(([key, partner]) => [key, this.#known.get(key) ?? this.#optionsOf(partner)]));
    for (const partner of partners) this.#setBandwidth(partner);
    return [...this.#known.values()];
  }

  /** The same partners with new links: after a sleep, connections may be dead that have not ended. */
  renewed(): readonly PartnerOptions[] {
    this.#known = new Map();
    return this.replace(this.#partners);
  }

  /** Holds a connection of a partner to the bandwidth that it shares with all others of this partner. */
  limited(channel: Channel): Channel {
    return this.#bandwidths.get(channel.partner)?.limit(channel) ?? channel;
  }

  /** Open connections follow a change of an existing limit. */
  #setBandwidth({ origin, bandwidthMax }: PartnerConfig): void {
    const bandwidth = this.#bandwidths.get(origin.text);
    if (bandwidth) bandwidth.bytesPerSecond = bandwidthMax ?? Number.POSITIVE_INFINITY;
    else if (bandwidthMax !== undefined) this.#bandwidths.set(origin.text, new Bandwidth(bandwidthMax));
  }

  #optionsOf(partner: PartnerConfig): PartnerOptions {
    return {
      origin: partner.origin.text,
      formerOrigins: this.formerOrigins(partner.origin.text),
      type: partner.type,
      automaticRefresh: partner.type !== "allow-pull" && partner.automaticRefresh,
      calls: isCaller(partner.origin),
      site: partner.site,
      connect: async (signal) => this.limited(await this.#dial(partner, signal)),
    };
  }
}

/** All settings whose change needs a new link. */
const keyOf = ({ certificates, ...settings }: PartnerConfig): string =>
  JSON.stringify([settings, certificates.map((der) => Buffer.from(der).toString("base64"))]);
