import type { PartnerConfig } from "@concordat/config";
import {
  type Certificate,
  certificateValidity,
  fingerprint,
  readCertificate,
  verifySuccessor,
} from "@concordat/identity";
import type { AnnouncedSuccessor } from "@concordat/protocol";
import type { HelloHeard } from "@concordat/replica";
import { knownFingerprint } from "../certificates/known-fingerprint.js";
import { learnedCertificatesPath } from "../files/learned-certificates-path.js";
import type { Logger } from "../log/logger.js";
import { type CertificateChain, followChain } from "./certificate-chain.js";
import type { LearnedCertificate, LearnedCertificates } from "./learned-certificate.js";
import { readLearnedCertificates, writeLearnedCertificates } from "./learned-certificates-file.js";

export interface PartnerCertificatesContext {
  readonly directory: string;
  readonly logger: Logger;
  readonly nowMs: () => number;
}

export interface CertificateEffects {
  /** Sets the certificates that the listener accepts. If this throws, nothing has changed. */
  readonly hold: (pins: ReadonlyMap<string, readonly Uint8Array[]>) => void;
  /** Reconnects, so that the partner learns which of its certificates are accepted. */
  readonly sayHelloAgain: (origin: string) => void;
}

/** The partner origins that are derived from the membership. */
export interface MemberOrigins {
  /** The origins of the partners that have no table in server.toml. */
  readonly current: ReadonlySet<string>;
  /**
   * The origins of removed members, and the old origins of renamed members. Certificates that were announced under
   * these origins are no longer needed.
   */
  readonly former: ReadonlySet<string>;
}

const NO_MEMBERS: MemberOrigins = { current: new Set(), former: new Set() };

/**
 * The maximum number of learned certificates per partner. It is enough for more than a century of renewals, so a
 * partner that announces more is faulty.
 */
const LEARNED_MAX = 64;

/**
 * Tracks the certificates that each partner may present: those pinned in server.toml, and those that the partner
 * announced with a valid signature.
 *
 * The latest announcement wins, because keeping the first would lock out a node that has lost its successor's file. The
 * whole chain is kept, because server.toml may still pin the first certificate.
 */
export class PartnerCertificates {
  readonly #context: PartnerCertificatesContext;
  #effects: CertificateEffects = { hold: () => undefined, sayHelloAgain: () => undefined };
  #partners: readonly PartnerConfig[] = [];
  #byOrigin: ReadonlyMap<string, PartnerConfig> = new Map();
  #learned: LearnedCertificates = new Map();
  #chains: ReadonlyMap<string, CertificateChain> = new Map();
  #members = NO_MEMBERS;
  #last: Promise<unknown> = Promise.resolve();
  /**
   * The last rejected announcement from each partner. The partner repeats the announcement in every `Hello`, but the
   * rejection is logged only once.
   */
  readonly #refused = new Map<string, string>();

  constructor(context: PartnerCertificatesContext) {
    this.#context = context;
  }

  get origins(): readonly string[] {
    return this.#partners.map(({ origin }) => origin.text);
  }

  get path(): string {
    return learnedCertificatesPath(this.#context.directory);
  }

  attach(effects: CertificateEffects): void {
    this.#effects = effects;
    effects.hold(this.listenerPins());
  }

  /**
   * Replaces the pinned certificates and rereads the learned certificates. Throws if `hold` throws or the file cannot
   * be read.
   */
  setPartners(partners: readonly PartnerConfig[], members = this.#members): Promise<void> {
    return this.#serially(async () => {
      const stored = await readLearnedCertificates(this.#context.directory);
      const learned = withoutStale(stored, partners, members);
      if (learned !== stored) await writeLearnedCertificates(this.#context.directory, learned);
      this.#members = members;
      const before = this.#chains;
      this.#take(partners, learned);
      // Close connections whose certificate is no longer accepted.
      for (const origin of this.origins) {
        const ended = [...(before.get(origin)?.accepted.keys() ?? [])].some((one) => !this.accepted(origin).has(one));
        if (ended) this.#effects.sayHelloAgain(origin);
      }
    });
  }

  /** Returns the certificates that the partner may present, as DER by fingerprint. */
  accepted(origin: string): ReadonlyMap<string, Uint8Array> {
    return this.#chains.get(origin)?.accepted ?? new Map();
  }

  /**
   * Returns whether the partner has switched to an announced certificate, so that no certificate in server.toml is
   * accepted any more.
   */
  isOutdated(origin: string): boolean {
    const accepted = this.accepted(origin);
    const pinned = this.#byOrigin.get(origin)?.certificates ?? [];
    return accepted.size > 0 && pinned.every((der) => !accepted.has(knownFingerprint(der)));
  }

  /** Returns the partner's learned certificates, including superseded ones. */
  learned(origin: string): readonly LearnedCertificate[] {
    return this.#chains.get(origin)?.learned ?? [];
  }

  /**
   * Returns the certificates of all partners that may connect. Partners of type `pull` are excluded, because this node
   * only pulls from them.
   */
  listenerPins(): ReadonlyMap<string, readonly Uint8Array[]> {
    return pinsOf(this.#partners, this.#chains);
  }

  /** Processes the certificate fields of a partner's `Hello` in the background. Never throws. */
  hear(heard: HelloHeard): void {
    void this.#serially(() => this.#consider(heard)).catch((error: unknown) => {
      const { logger } = this.#context;
      logger.error(
        { event: "partner_certificate_not_kept", err: error, origin: heard.partner },
        `failed to save the certificates announced by ${heard.partner} to ${this.path}`,
      );
    });
  }

  /** Resolves when everything received so far has been processed. */
  async settled(): Promise<void> {
    await this.#last;
  }

  async #consider({ partner: origin, peerCertificate, certificates, dialled }: HelloHeard): Promise<void> {
    const config = this.#byOrigin.get(origin);
    if (config === undefined || peerCertificate === undefined) return;
    const shown = fingerprint(peerCertificate);
    const isNews = this.learned(origin).some(
      (one) => one.fingerprintSha256 === shown && one.inUseSinceMs === undefined,
    );
    if (isNews) await this.#noteInUse(origin, shown, dialled);
    const announced = certificates?.successor;
    if (announced && config.acceptRenewedCertificates)
      await this.#considerSuccessor(origin, peerCertificate, announced);
  }

  async #noteInUse(origin: string, shown: string, dialled: boolean): Promise<void> {
    const inUseSinceMs = this.#context.nowMs();
    await this.#keep(origin, (all) =>
      all.map((one) => (one.fingerprintSha256 === shown ? { ...one, inUseSinceMs } : one)),
    );
    const when = this.#members.current.has(origin) ? "once its membership no longer lists them" : "from now on";
    this.#context.logger.info(
      { event: "partner_certificate_in_use", origin, fingerprintSha256: shown },
      `${origin} switched to the certificate ${shown}, so its earlier certificates are rejected ${when}`,
    );
    // A connection that this node opened may still use the partner's old certificate.
    if (!dialled) this.#effects.sayHelloAgain(origin);
  }

  async #considerSuccessor(origin: string, peerCertificate: Uint8Array, announced: AnnouncedSuccessor): Promise<void> {
    const announcedFingerprint = fingerprint(announced.certificate);
    if (this.accepted(origin).has(announcedFingerprint)) return;
    try {
      await this.#learn(origin, readCertificate(peerCertificate), announced);
      this.#refused.delete(origin);
    } catch (error) {
      if (this.#refused.get(origin) === announcedFingerprint) return;
      this.#refused.set(origin, announcedFingerprint);
      const reason = error instanceof Error ? error.message : String(error);
      this.#context.logger.warn(
        { event: "partner_certificate_refused", origin, fingerprintSha256: announcedFingerprint },
        `rejected the new certificate that ${origin} announced: ${reason}`,
      );
    }
  }

  async #learn(origin: string, shown: Certificate, announced: AnnouncedSuccessor): Promise<void> {
    const { logger, nowMs } = this.#context;
    if (!this.accepted(origin).has(shown.fingerprintSha256))
      throw new Error(`its signer ${shown.fingerprintSha256} is no longer accepted`);
    const successor = verifySuccessor(shown, announced);
    const { fingerprintSha256, base64 } = successor;
    const validity = certificateValidity(successor, nowMs()).kind;
    if (validity !== "valid")
      throw new Error(`it is ${validity} according to this node's clock, so compare the two nodes' clocks`);
    if (this.#isTaken(origin)(fingerprintSha256)) throw new Error("it belongs to another partner");
    const one: LearnedCertificate = {
      ...announced,
      fingerprintSha256,
      signedBy: shown.fingerprintSha256,
      learnedAtMs: nowMs(),
      inUseSinceMs: undefined,
    };
    const replaced = this.learned(origin).filter(
      ({ signedBy, inUseSinceMs }) => signedBy === one.signedBy && inUseSinceMs === undefined,
    );
    await this.#keep(origin, (all) => {
      const others = all.filter(
        (earlier) => !replaced.includes(earlier) && earlier.fingerprintSha256 !== fingerprintSha256,
      );
      if (others.length >= LEARNED_MAX)
        throw new Error(
          `the partner has already announced ${LEARNED_MAX} certificates; pin its current one in server.toml, and empty ${this.path}`,
        );
      return [...others, one];
    });
    logger.warn(
      {
        event: "partner_certificate_learned",
        origin,
        fingerprintSha256,
        signedBy: one.signedBy,
        replaced: replaced.map((earlier) => earlier.fingerprintSha256),
        path: this.path,
      },
      `${origin} announced the certificate ${fingerprintSha256}, signed by its current one. It is now accepted and saved in ${this.path}. To pin it in server.toml, use "${base64}"`,
    );
    this.#effects.sayHelloAgain(origin);
  }

  /** Applies the change to the listener and then saves it. If either step fails, the change is rolled back. */
  async #keep(
    origin: string,
    change: (all: readonly LearnedCertificate[]) => readonly LearnedCertificate[],
  ): Promise<void> {
    const before = this.#learned;
    const after = new Map(before).set(origin, change(before.get(origin) ?? []));
    this.#take(this.#partners, after);
    try {
      await writeLearnedCertificates(this.#context.directory, after);
    } catch (error) {
      this.#take(this.#partners, before);
      throw error;
    }
  }

  #take(partners: readonly PartnerConfig[], learned: LearnedCertificates): void {
    const isTaken = takenBy(partners, learned);
    const chains = new Map(
      partners.map(({ origin: { text }, certificates, acceptRenewedCertificates }) => [
        text,
        followChain(
          certificates,
          acceptRenewedCertificates ? (learned.get(text) ?? []) : [],
          isTaken(text),
          this.#members.current.has(text),
        ),
      ]),
    );
    this.#effects.hold(pinsOf(partners, chains));
    this.#partners = partners;
    this.#byOrigin = new Map(partners.map((one) => [one.origin.text, one]));
    this.#learned = learned;
    this.#chains = chains;
  }

  #isTaken(origin: string): (fingerprintSha256: string) => boolean {
    return takenBy(this.#partners, this.#learned)(origin);
  }

  #serially<T>(work: () => Promise<T>): Promise<T> {
    const next = this.#last.then(work);
    this.#last = next.catch(() => undefined);
    return next;
  }
}

/**
 * Drops the learned certificates that are no longer needed. Members publish their current certificates, so an announced
 * certificate is needed only until the member has published it. Returns `learned` itself if nothing is stale.
 */
const withoutStale = (
  learned: LearnedCertificates,
  partners: readonly PartnerConfig[],
  { current, former }: MemberOrigins,
): LearnedCertificates => {
  const pinned = new Map(partners.map(({ origin, certificates }) => [origin.text, certificates.map(knownFingerprint)]));
  const left = [...learned].flatMap(([origin, all]) => {
    const known = pinned.get(origin);
    if (known === undefined) return former.has(origin) ? [] : [[origin, all] as const];
    if (!current.has(origin)) return [[origin, all] as const];
    const needed = all.filter((one) => !known.includes(one.fingerprintSha256) && known.includes(one.signedBy));
    return needed.length === 0 ? [] : [[origin, needed] as const];
  });
  const count = (map: Iterable<readonly [string, readonly unknown[]]>): number =>
    [...map].reduce((sum, [, all]) => sum + all.length, 0);
  return count(left) === count(learned) ? learned : new Map(left);
};

const pinsOf = (
  partners: readonly PartnerConfig[],
  chains: ReadonlyMap<string, CertificateChain>,
): ReadonlyMap<string, readonly Uint8Array[]> =>
  new Map(
    partners
      .filter(({ type }) => type !== "pull")
      .map(({ origin: { text } }) => [text, [...(chains.get(text)?.accepted.values() ?? [])]] as const),
  );

/**
 * Assigns each certificate to one partner. A pinned certificate belongs to the partner that it is pinned for in
 * server.toml. Any other certificate belongs to the first partner that announced it.
 */
const takenBy = (partners: readonly PartnerConfig[], learned: LearnedCertificates) => {
  const holders = new Map<string, string>();
  for (const [origin, all] of learned) {
    for (const { fingerprintSha256 } of all)
      if (!holders.has(fingerprintSha256)) holders.set(fingerprintSha256, origin);
  }
  for (const { origin, certificates } of partners) {
    for (const der of certificates) holders.set(knownFingerprint(der), origin.text);
  }
  return (origin: string) => (fingerprintSha256: string) => (holders.get(fingerprintSha256) ?? origin) !== origin;
};
