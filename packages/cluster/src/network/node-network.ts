import { isCaller, type ReplicationConfig } from "@concordat/config";
import type { Calls } from "@concordat/protocol";
import { memberLinksOf, type Replica } from "@concordat/replica";
import { tlsIdentity } from "../certificates/tls-identity.js";
import { callPartners } from "../links/call-partners.js";
import { callsOf, dialWith, takeCallsTo } from "../links/dial-partner.js";
import { PartnerListener } from "../links/partner-listener.js";
import { PartnerSet } from "../links/partner-set.js";
import { RefusedConnections } from "../links/refused-connections.js";
import { listenForPartners } from "../links/replication-listener.js";
import { supplyWith } from "../links/supply-partner.js";
import type { Logger } from "../log/logger.js";
import { type MembershipConfig, NodeMembership, type OriginKeeper } from "../membership/node-membership.js";
import type { NodeFindings } from "../membership/own-report.js";
import { NodeCertificates } from "../renewal/node-certificates.js";
import { watchSleep } from "./watch-sleep.js";

/** The options for `NodeNetwork.open`. */
export interface NodeNetworkOptions {
  readonly replication: MembershipConfig & Pick<ReplicationConfig, "bindAddress">;
  /**
   * Whether the node is configured to reject writes. A member with the reader role rejects writes regardless of this
   * setting.
   */
  readonly readOnly: boolean;
  /** The directory that holds the node's key, certificate and membership files. */
  readonly directory: string;
  readonly logger: Logger;
  /** Stores a new origin durably. Omitted if an application controls the node's origin. */
  readonly writeOrigin?: OriginKeeper["write"];
  /** Called with the error code of each refused connection. */
  readonly onRefusal?: (code: string) => void;
}

/**
 * Connects a replica to other nodes. It composes the membership, the certificates, the dialler, the connections of
 * outbound-only partners, the partners' links and the listener, for both `serve()` and the daemon.
 *
 * A node starts in four steps, because the daemon needs the partners and the certificates to open its replica: `open`,
 * `listen`, `start` and `startDialling`. `close` may be called after any of these steps.
 *
 * @internal
 */
export class NodeNetwork {
  readonly membership: NodeMembership;
  readonly certificates: NodeCertificates;
  readonly partners: PartnerSet;
  readonly refused = new RefusedConnections();
  readonly #options: NodeNetworkOptions;
  readonly #calls: Calls = callsOf(() => this.#listening?.replica);
  readonly #canDial = Promise.withResolvers<void>();
  #listening: { readonly replica: Replica; readonly listener: PartnerListener } | undefined;
  #stopWatchingSleep: (() => void) | undefined;
  #closing: Promise<void> | undefined;

  private constructor(options: NodeNetworkOptions, membership: NodeMembership, certificates: NodeCertificates) {
    this.#options = options;
    this.membership = membership;
    this.certificates = certificates;
    const dial = dialWith(certificates, this.#calls, membership.dialling);
    this.partners = new PartnerSet(
      (partner, signal) => this.#canDial.promise.then(() => dial(partner, signal)),
      (origin) => membership.service.formerOriginsOf(origin),
    );
  }

  /** Loads the node's membership and certificates, without opening any connections. */
  static async open(options: NodeNetworkOptions): Promise<NodeNetwork> {
    const { replication, readOnly, directory, logger, writeOrigin } = options;
    const keeper: OriginKeeper | undefined = writeOrigin && {
      listenFor: ({ port }) => network.#started.listener.addPort(port),
      write: writeOrigin,
    };
    const membership = await NodeMembership.open(replication, directory, logger, keeper);
    membership.noteFile({ replication, readOnly });
    const partners = membership.partnersBeside(replication.partners);
    const config = { dbPath: directory, replication: { ...replication, partners } };
    const certificates = await NodeCertificates.open(config, logger, membership.origins);
    const network: NodeNetwork = new NodeNetwork(options, membership, certificates);
    return network;
  }

  /** The address of the listener. An outbound-only node has an empty host. */
  get address(): PartnerListener["address"] {
    return this.#started.listener.address;
  }

  get isClosed(): boolean {
    return this.#closing !== undefined;
  }

  /** Lets partners pull from `replica`. Throws a `CommandError` if the address is unavailable. */
  async listen(replica: Replica): Promise<void> {
    const { membership, certificates, refused } = this;
    const { replication, logger, onRefusal = () => undefined } = this.#options;
    const onChannel = supplyWith(replica, this.partners, membership.service);
    // Both directions use the same certificates, so a site leaves the retries to its link, which backs off.
    const isFutile = (partner: string): boolean =>
      membership.dialling.isSite && memberLinksOf(replica).linkTo(partner)?.state.startsWith("certificate-") === true;
    const listener = await PartnerListener.open(async (port = replication.bindAddress.port) =>
      isCaller(replication.origin)
        ? callPartners(certificates, onChannel, membership.dialling, isFutile)
        : listenForPartners({
            replication,
            port,
            certificates,
            refused,
            metrics: { observeRefusal: onRefusal },
            logger,
            onChannel,
            onCall: takeCallsTo(this.#calls),
            onMeeting: (meeting) => membership.service.accept(meeting),
          }),
    );
    this.#listening = { replica, listener };
  }

  /** Starts the exchange with the other members, certificate renewal and sleep detection. */
  async start(findings?: NodeFindings): Promise<void> {
    const { membership, certificates, partners } = this;
    const { replica, listener } = this.#started;
    await membership.attach({ replica, certificates, partners }, findings);
    if (this.isClosed) return;
    certificates.attach(listener, replica, () => membership.tellOfItself());
    this.#stopWatchingSleep = watchSleep(() => this.#reconnect());
  }

  /** Lets the links dial their partners. The links wait until this method is called. */
  startDialling(): void {
    this.#canDial.resolve();
  }

  /** Closes the listener and stops all background work. The replica and its links stay open. */
  close(): Promise<void> {
    this.#closing ??= this.#stop();
    return this.#closing;
  }

  async #stop(): Promise<void> {
    // A link that is still waiting for permission to dial would prevent the replica from closing.
    this.#canDial.resolve();
    this.#stopWatchingSleep?.();
    await this.membership.close();
    await this.certificates.close();
    await this.#listening?.listener.close();
  }

  /** Replaces all connections, because they may have died silently while the machine was asleep. */
  #reconnect(): void {
    const { replica, listener } = this.#started;
    // Do not interrupt a running refresh, which detects a dead connection on its own.
    if (replica.status().refresh !== undefined) return;
    this.#options.logger.info({ event: "woken_up" }, "the machine woke from sleep, reconnecting all links");
    replica.setPartners(this.partners.renewed());
    listener.update({ identity: tlsIdentity(this.certificates.identity) });
    this.membership.tellOfItself();
  }

  get #started(): { readonly replica: Replica; readonly listener: PartnerListener } {
    if (this.#listening === undefined) throw new Error("The node is not listening yet.");
    return this.#listening;
  }
}
