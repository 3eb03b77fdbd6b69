import { isCaller, type PartnerConfig } from "@concordat/config";
import type { Channel } from "@concordat/protocol";
import { Bandwidth } from "@concordat/protocol/tls";
import type { PartnerOptions } from "@concordat/replica";
import { knownFingerprint } from "../certificates/known-fingerprint.js";

/**
 * Opens a connection on which this node can pull from a partner.
 *
 * @internal
 */
export type Dial = (partner: PartnerConfig, signal: AbortSignal) => Promise<Channel>;

/**
 * Converts partner configurations to replica options. The options object of an unchanged partner is reused, so that its
 * link stays open.
 *
 * @internal
 */
export class PartnerSet {
  readonly #dial: Dial;
  #known = new Map<string, PartnerOptions>();
  #partners: readonly PartnerConfig[] = [];
  readonly #bandwidths = new Map<string, Bandwidth>();

  /** @param formerOrigins returns a partner's previous origins, so that a paused partner stays paused after a rename */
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

  /**
   * Returns the same partners with new options objects, which forces new links. After the machine has slept,
   * connections may be dead even though they still appear open.
   */
  renewed(): readonly PartnerOptions[] {
    this.#known = new Map();
    return this.replace(this.#partners);
  }

  /** Applies the partner's bandwidth limit to a connection. All connections of one partner share the limit. */
  limited(channel: Channel): Channel {
    return this.#bandwidths.get(channel.partner)?.limit(channel) ?? channel;
  }

  /** Updates a partner's bandwidth limit. A change to an existing limit also applies to open connections. */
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
      automaticRepair: partner.automaticRepair,
      calls: isCaller(partner.origin),
      site: partner.site,
      connect: async (signal) => this.limited(await this.#dial(partner, signal)),
    };
  }
}

/** Returns a key built from the partner settings that require a new link when they change. */
const keyOf = ({ certificates, ...settings }: PartnerConfig): string =>
  JSON.stringify([settings, certificates.map(knownFingerprint)]);
