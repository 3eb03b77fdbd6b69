import type { PartnerConfig } from "@concordat/config";
import type { Identity } from "@concordat/identity";
import type { HelloCertificates } from "@concordat/protocol";
import type { TlsListener } from "@concordat/protocol/tls";
import type { CertificateExchange, Replica } from "@concordat/replica";
import { type CertificateSummary, summarizeCertificate } from "../certificates/certificate-summary.js";
import { closeKeyFiles } from "../certificates/key-file-rights.js";
import { type CertificateConfig, nodeIdentity } from "../certificates/node-identity.js";
import { tlsIdentity } from "../certificates/tls-identity.js";
import type { Logger } from "../log/logger.js";
import { type MemberOrigins, PartnerCertificates } from "./partner-certificates.js";
import { Renewal, type RenewalEffects } from "./renewal.js";

/**
 * Manages the certificates of a running node and its partners, and exchanges them in `Hello` messages.
 *
 * @internal
 */
export class NodeCertificates {
  readonly partners: PartnerCertificates;
  readonly renewal: Renewal;

  /** Produces and consumes the certificate fields of `Hello` messages. */
  readonly exchange: CertificateExchange = {
    tell: (origin) => this.#tell(origin),
    hear: (heard) => {
      this.partners.hear(heard);
      if (heard.certificates) this.renewal.noteAccepted(heard.partner, heard.certificates.accepted);
    },
  };

  private constructor(partners: PartnerCertificates, renewal: Renewal) {
    this.partners = partners;
    this.renewal = renewal;
  }

  /** Loads the certificates from the node's directory. They take effect when `attach` is called. */
  static async open(config: CertificateConfig, logger: Logger, members?: MemberOrigins): Promise<NodeCertificates> {
    const { dbPath: directory } = config;
    const shared = { directory, logger, nowMs: Date.now };
    const partners = new PartnerCertificates(shared);
    await closeKeyFiles(directory, logger);
    const identity = await nodeIdentity(config);
    await partners.setPartners(config.replication?.partners ?? [], members);
    const renewal = await Renewal.open({ ...shared, partners: () => partners.origins }, identity);
    renewal.renewBeforeMs = config.replication?.certificateRenewBeforeMs;
    return new NodeCertificates(partners, renewal);
  }

  get identity(): Identity {
    return this.renewal.identity;
  }

  /** Connects to the listener and the replica, so that later certificate changes are applied to both. */
  attach(listener: TlsListener, replica: Replica, onRenewed: () => void): void {
    const sayHelloAgain: RenewalEffects["sayHelloAgain"] = (origin, options) =>
      replica.reconnectPartner(origin, options);
    this.partners.attach({ hold: (partners) => listener.update({ partners }), sayHelloAgain });
    const show: RenewalEffects["show"] = (identity) => {
      listener.update({ identity: tlsIdentity(identity) });
      onRenewed();
    };
    this.renewal.start({ show, sayHelloAgain });
  }

  /** Applies a new configuration. If this throws, nothing has changed. */
  async takeOver(
    partners: readonly PartnerConfig[],
    renewBeforeMs: number | undefined,
    members?: MemberOrigins,
  ): Promise<void> {
    await this.partners.setPartners(partners, members);
    this.renewal.renewBeforeMs = renewBeforeMs;
  }

  pinsOf(origin: string): readonly CertificateSummary[] {
    return [...this.partners.accepted(origin).values()].map(summarizeCertificate);
  }

  get hasLearned(): boolean {
    return this.partners.origins.some((origin) => this.partners.learned(origin).length > 0);
  }

  close(): Promise<void> {
    return this.renewal.stop();
  }

  #tell(origin: string): HelloCertificates {
    const accepted = [...this.partners.accepted(origin).keys()];
    return { successor: this.renewal.announcement, accepted: accepted.map(digestOfFingerprint) };
  }
}

const digestOfFingerprint = (fingerprintSha256: string): Uint8Array =>
  new Uint8Array(Buffer.from(fingerprintSha256.replaceAll(":", ""), "hex"));
