import { randomBytes } from "node:crypto";
import {
  type Config,
  isCaller,
  type Origin,
  type PartnerConfig,
  parseNodeName,
  parseOrigin,
  type ReplicationConfig,
} from "@concordat/config";
import { fingerprint } from "@concordat/identity";
import {
  type MembershipHost,
  MembershipService,
  type NodeBackup,
  type NodeReport,
  type Renaming,
} from "@concordat/membership";
import { DEFAULT_LIMITS } from "@concordat/protocol";
import { type Meeting, meetTls } from "@concordat/protocol/tls";
import type { Replica } from "@concordat/replica";
import { CommandError, EXIT_CODE } from "@concordat/system";
import { summarizeCertificate } from "../certificates/certificate-summary.js";
import { tlsIdentity } from "../certificates/tls-identity.js";
import type { PartnerSet } from "../links/partner-set.js";
import type { Logger } from "../log/logger.js";
import type { NodeCertificates } from "../renewal/node-certificates.js";
import type { MemberOrigins } from "../renewal/partner-certificates.js";
import { VERSION } from "../version.js";
import { leaveIfRetired } from "./leave-if-retired.js";
import { readMembership, writeMembership } from "./membership-file.js";

/** The parts of the configuration that determine the node's partners. */
export type MembershipConfig = Pick<ReplicationConfig, "origin" | "partners" | "certificateRenewBeforeMs">;

/** The components of a running node that are updated when its membership changes. */
export interface MembershipEffects {
  readonly replica: Replica;
  readonly certificates: NodeCertificates;
  readonly partners: PartnerSet;
}

/** Stores what a node knows about its own backups and those of the other members. */
export interface BackupReports {
  /** Returns the backups to report to the other members, given those that they have reported. */
  known(origin: string, reported: readonly NodeBackup[]): readonly NodeBackup[];
  /** Remembers the newest of the reported backups. */
  noteNewest(reported: readonly NodeBackup[]): Promise<void>;
}

/** The state of backups in the whole cluster. */
export interface ClusterBackups {
  /** Whether every member reports its backups. */
  readonly isKnown: boolean;
  /** The newest backup that any member knows of. */
  readonly last: NodeBackup | undefined;
}

/** The information that a daemon reports about itself to the other members. */
export interface NodeFindings {
  /** Returns the code of the node's most severe condition. */
  readonly worst?: () => string | undefined;
  readonly backups?: BackupReports;
}

/** Updates the listener and the configuration file when the node's origin changes. */
export interface OriginKeeper {
  /** Listens on the port of another origin until the returned function is called. */
  readonly listenFor: (origin: Origin) => Promise<() => Promise<void>>;
  /** Stores the new origin, and resolves once it is durable. */
  readonly write: (from: string, to: string) => Promise<void>;
}

const EXCHANGE_INTERVAL_MS = 10_000;
/** The first exchanges are more frequent, because members often start together and may not all be up yet. */
const FIRST_EXCHANGE_INTERVAL_MS = 1_000;

/** These timeouts are short, because an unresponsive member delays contact with the next one. */
const MEETING_LIMITS = { ...DEFAULT_LIMITS, handshakeTimeoutMs: 5_000, frameTimeoutMs: 15_000 };

/** Joins get longer timeouts, because the inviter connects back before it responds and both connections may be slow. */
const JOIN_LIMITS = { ...DEFAULT_LIMITS, handshakeTimeoutMs: 20_000, frameTimeoutMs: 60_000 };

/** Manages the membership of a running node, and adds the members to the partners from `server.toml`. */
export class NodeMembership {
  readonly service: MembershipService;
  readonly #logger: Logger;
  readonly #keeper: OriginKeeper | undefined;
  #origin: Origin;
  #fileConfig: MembershipConfig;
  #effects: MembershipEffects | undefined;
  #findings: NodeFindings = {};
  #timer: NodeJS.Timeout | undefined;
  #isFileReadOnly = false;
  #occasional: ReadonlySet<string> = new Set();
  #memberOrigins: ReadonlySet<string> = new Set();
  #applied = "";
  #told: ReadonlySet<string> = new Set();
  readonly #warnedOf = new Set<string>();
  readonly #stopping = new AbortController();
  #running: Promise<void> = Promise.resolve();

  private constructor(
    replication: MembershipConfig,
    logger: Logger,
    directory: string,
    state: Awaited<ReturnType<typeof readMembership>>,
    keeper: OriginKeeper | undefined,
  ) {
    this.#keeper = keeper;
    this.#origin = replication.origin;
    this.#fileConfig = replication;
    this.#logger = logger;
    this.service = new MembershipService(this.#host(directory), state);
  }

  /**
   * Loads the membership from `directory`.
   *
   * @param keeper omitted if an application controls the node's origin
   */
  static async open(
    replication: MembershipConfig,
    directory: string,
    logger: Logger,
    keeper?: OriginKeeper,
  ): Promise<NodeMembership> {
    const membership = new NodeMembership(replication, logger, directory, await readMembership(directory), keeper);
    if (membership.service.site === undefined || isCaller(replication.origin)) return membership;
    throw new CommandError(
      `This node is a site, so it is outbound-only and cannot have the origin ${replication.origin.text}.`,
      {
        exitCode: EXIT_CODE.badConfiguration,
        code: "bad_configuration",
        remedy: "Remove origin and bindaddress. In server.toml, set name instead.",
      },
    );
  }

  get origin(): string {
    return this.#origin.text;
  }

  get occasionalPartners(): ReadonlySet<string> {
    return this.#occasional;
  }

  /** The origins of the partners that come from the membership rather than from the configuration file. */
  get memberOrigins(): ReadonlySet<string> {
    return this.#memberOrigins;
  }

  get origins(): MemberOrigins {
    return { current: this.#memberOrigins, former: this.service.abandonedOrigins };
  }

  /** The cluster's backup state. It is available only after startup, and only if the cluster has other members. */
  get topologyBackups(): ClusterBackups | undefined {
    const { backups: record } = this.#findings;
    const { isMember, backups, hasOthers } = this.service;
    if (record === undefined || !isMember || !hasOthers) return undefined;
    return { isKnown: backups.isKnown, last: record.known(this.origin, backups.last)[0] };
  }

  /**
   * Returns the configured partners with the certificates that they report, followed by all members that are not
   * configured.
   */
  partnersBeside(partners: readonly PartnerConfig[]): readonly PartnerConfig[] {
    const { tables, members } = this.service.partners(
      partners.map(({ origin, certificates, type }) => ({ origin: origin.text, certificates, type })),
    );
    const named = partners.flatMap((partner) => {
      const certificates = tables.get(partner.origin.text);
      this.#warnOfTable(partner, certificates === undefined);
      return certificates ? [{ ...partner, certificates }] : [];
    });
    this.#occasional = new Set(members.flatMap(({ isOccasional, origin }) => (isOccasional ? [origin] : [])));
    const others = members.flatMap(
      ({ origin: text, certificates: claimed, type, automaticRefresh, site }): PartnerConfig[] => {
        const parsed = parseNodeName(text);
        const certificates = claimed.filter(isCertificate);
        if (!parsed.ok || text === this.origin || certificates.length === 0) return [];
        const identity = {
          origin: parsed.origin,
          certificates,
          acceptRenewedCertificates: true,
          ...(site && { site }),
        };
        return [type === "allow-pull" ? { ...identity, type } : { ...identity, type, automaticRefresh }];
      },
    );
    this.#memberOrigins = new Set(others.map(({ origin }) => origin.text));
    return [...named, ...others];
  }

  /** Returns the configuration with the partners and the read-only setting adjusted for the membership. */
  configBeside(config: Config): Config {
    const { replication } = config;
    if (replication === undefined) return config;
    const partners = this.partnersBeside(replication.partners);
    return { ...config, readOnly: this.readOnlyBeside(config.readOnly), replication: { ...replication, partners } };
  }

  /**
   * Returns whether to reject local writes. No partner pulls from a reader, so its writes would never replicate. A site
   * instead rejects writes by area.
   */
  readOnlyBeside(readOnly: boolean): boolean {
    return readOnly || (this.service.role === "reader" && this.service.site === undefined);
  }

  /** Connects the membership to the running node, and starts the periodic exchange with other members. */
  async attach(effects: MembershipEffects, findings: NodeFindings = {}): Promise<void> {
    this.#effects = effects;
    this.#told = originsOf(this.service);
    // Apply the membership now, because the replica must know the area attribute before any write, and only the replica
    // knows which full node a site follows.
    if (this.service.areaAttribute !== undefined) await this.#apply();
    this.#findings = findings;
    if (!this.#stopping.signal.aborted) this.#timer = setTimeout(() => this.#exchange(), 0);
  }

  /** Records the current settings from the configuration file. */
  noteFile({
    replication,
    readOnly,
  }: {
    readonly replication: MembershipConfig | undefined;
    readonly readOnly: boolean;
  }): void {
    this.#fileConfig = replication ?? { ...this.#fileConfig, partners: [] };
    this.#isFileReadOnly = readOnly;
    this.#applied = "";
    const { origin } = this.#fileConfig;
    if (origin.text === this.origin) return;
    this.#origin = origin;
    this.tellOfItself();
  }

  /**
   * Starts an exchange immediately, so that the other members learn this node's new origin or certificate without
   * delay.
   */
  tellOfItself(): void {
    if (this.#effects !== undefined) this.#running = this.#running.then(() => this.#exchangeOnce());
  }

  async close(): Promise<void> {
    this.#stopping.abort();
    clearTimeout(this.#timer);
    await this.#running;
  }

  #exchange(intervalMs = FIRST_EXCHANGE_INTERVAL_MS): void {
    this.#running = this.#exchangeOnce().then(() => {
      const next = Math.min(2 * intervalMs, EXCHANGE_INTERVAL_MS);
      if (!this.#stopping.signal.aborted) this.#timer = setTimeout(() => this.#exchange(next), intervalMs);
    });
  }

  async #exchangeOnce(): Promise<void> {
    try {
      await this.service.exchange();
      await this.#findings.backups?.noteNewest(this.service.backups.last);
    } catch (err) {
      const message = "failed to store membership updates from other members";
      this.#logger.error({ event: "membership_not_kept", err }, message);
    }
    await this.#leaveIfRetired();
  }

  async #leaveIfRetired(): Promise<void> {
    try {
      if (!(await leaveIfRetired(this.service, this.#node.replica, this.origin))) return;
      const message = "This site has handed in its writes, erased its data and left the cluster.";
      this.#logger.info({ event: "site_retired" }, message);
    } catch (err) {
      if (this.#stopping.signal.aborted) return;
      this.#logger.error({ event: "retirement_failed", err }, "This site could not retire yet, and will try again.");
    }
  }

  #host(directory: string): MembershipHost {
    const replica = (): Replica | undefined => this.#effects?.replica;
    return {
      get follows() {
        return replica() && (() => replica()?.status().site?.follows);
      },
      nowMs: Date.now,
      randomBytes,
      whereabouts: () => ({ origin: this.origin, certificates: this.#ownCertificates() }),
      connect: (text, signal, isPatient) => this.#connect(text, signal, isPatient),
      keep: (state) => writeMembership(directory, state),
      onChange: () => this.#apply(),
      report: () => this.#report(),
      announce: () => this.#node.replica.announce(),
      renewCertificate: () => this.#node.certificates.renewal.renew({ now: true, isAnother: true }),
      ...((this.#keeper || isCaller(this.#origin)) && { rename: (text: string) => this.#rename(text) }),
      onFailure: (origin, error) =>
        this.#logger.debug({ event: "member_not_met", origin, err: error }, `${origin} did not respond`),
    };
  }

  async #connect(text: string, signal = this.#stopping.signal, isPatient = false): Promise<Meeting> {
    const parsed = parseOrigin(text);
    if (!parsed.ok) throw new TypeError(`${text} is not a valid origin: ${parsed.reason}.`);
    return meetTls({
      host: parsed.origin.host,
      port: parsed.origin.port,
      partner: text,
      identity: tlsIdentity(this.#node.certificates.identity),
      limits: isPatient ? JOIN_LIMITS : MEETING_LIMITS,
      signal: AbortSignal.any([signal, this.#stopping.signal]),
    });
  }

  async #rename(text: string): Promise<Renaming> {
    const parsed = parseNodeName(text);
    if (!parsed.ok) throw new TypeError(`${text} is not a valid origin: ${parsed.reason}.`);
    const stopListening = isCaller(parsed.origin) ? undefined : await this.#keeper?.listenFor(parsed.origin);
    return {
      keep: async () => {
        await this.#keeper?.write(this.origin, parsed.origin.text);
        this.#origin = parsed.origin;
        this.#fileConfig = { ...this.#fileConfig, origin: parsed.origin };
      },
      undo: async () => stopListening?.(),
    };
  }

  #ownCertificates(): readonly Uint8Array[] {
    const { identity, renewal } = this.#node.certificates;
    const next = renewal.announcement?.certificate;
    return next === undefined ? [identity.certificate.der] : [identity.certificate.der, next];
  }

  /** Warns once about a partner table that the operator has to remove from the configuration file. */
  #warnOfTable({ origin: { text: origin }, certificates }: PartnerConfig, isVoid: boolean): void {
    const isPinned = (der: Uint8Array): boolean => certificates.some((one) => Buffer.compare(one, der) === 0);
    const site = this.service.sites.find((member) => member.certificates.some(isPinned));
    if (this.#warnedOf.has(origin) || !(site || isVoid)) return;
    this.#warnedOf.add(origin);
    const remedy = "remove its table from server.toml";
    if (site)
      this.#logger.warn(
        { event: "site_configured", origin },
        `${origin} is configured with the certificate of the site ${site.origin}, which locks both out; ${remedy}`,
      );
    else
      this.#logger.warn(
        { event: "removed_partner_configured", origin },
        `${origin} was removed from the cluster and is no longer a partner; ${remedy}`,
      );
  }

  #tellOfMembers(): void {
    const before = this.#told;
    const after = originsOf(this.service);
    this.#told = after;
    const renamed = new Set([...before].map((origin) => this.service.currentOrigin(origin)));
    for (const origin of after) {
      if (before.has(origin) || renamed.has(origin)) continue;
      this.#logger.info({ event: "member_joined", origin }, `${origin} joined the cluster`);
    }
    for (const origin of before) {
      const now = this.service.currentOrigin(origin);
      if (after.has(now) && now !== origin) {
        this.#logger.info({ event: "member_renamed", origin: now, from: origin }, `${origin} was renamed to ${now}`);
      } else if (!after.has(origin))
        this.#logger.info({ event: "member_left", origin }, `${origin} is no longer a member`);
    }
  }

  async #apply(): Promise<void> {
    if (this.#effects === undefined) return;
    this.#tellOfMembers();
    const { certificates, partners, replica } = this.#effects;
    const all = this.partnersBeside(this.#fileConfig.partners);
    // A removed site becomes read-only, because its writes could never replicate.
    const isCutOff = this.service.removal !== undefined && replica.status().site !== undefined;
    const readOnly = this.readOnlyBeside(this.#isFileReadOnly) || isCutOff;
    const partnersText = all.map((partner) => ({ ...partner, certificates: partner.certificates.map(fingerprint) }));
    const { areaAttribute: area } = this.service;
    const text = JSON.stringify([readOnly, area, partnersText]);
    if (text === this.#applied) return;
    await certificates.takeOver(all, this.#fileConfig.certificateRenewBeforeMs, this.origins);
    replica.setPartners(partners.replace(all));
    replica.adjust({ readOnly, area });
    this.#applied = text;
  }

  #report(): Omit<NodeReport, "key" | "atMs"> {
    const { certificates, replica } = this.#node;
    const { backups } = this.#findings;
    return {
      version: VERSION,
      domainUuid: replica.domainUuid,
      worst: this.#findings.worst?.(),
      ...(backups && { backups: { last: backups.known(this.origin, this.service.backups.last) } }),
      certificateEndsMs: certificates.identity.certificate.notAfterMs,
      links: replica
        .status()
        .partners.filter(({ type }) => type !== "allow-pull")
        .map(({ origin, state, lag }) => ({ origin, state, lagSeconds: lag?.seconds })),
    };
  }

  get #node(): MembershipEffects {
    if (this.#effects === undefined) throw new Error("The node has not started yet.");
    return this.#effects;
  }
}

/**
 * Returns whether the bytes are a valid certificate. A member can sign arbitrary bytes, and one invalid pin would make
 * the listener reject all pins.
 */
const isCertificate = (der: Uint8Array): boolean => {
  try {
    const { notBeforeMs, notAfterMs } = summarizeCertificate(der);
    return !Number.isNaN(notBeforeMs + notAfterMs);
  } catch {
    return false;
  }
};

const originsOf = ({ members }: MembershipService): ReadonlySet<string> =>
  new Set(members.flatMap(({ origin }) => origin ?? []));
