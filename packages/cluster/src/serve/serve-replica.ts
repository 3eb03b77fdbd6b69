import { mkdir } from "node:fs/promises";
import { type BindAddress, isCaller, isLoopbackHost, type Origin, parseBindAddress } from "@concordat/config";
import { isCaller as isCallerName, profileOf } from "@concordat/membership";
import { Calls, DEFAULT_LIMITS } from "@concordat/protocol";
import { listenTls, type TlsListener } from "@concordat/protocol/tls";
import { type Log, type Replica, ReplicaError, SILENT_LOG } from "@concordat/replica";
import { cannotListen, formatAddress } from "@concordat/system";
import { tlsIdentity } from "../certificates/tls-identity.js";
import { hostName } from "../files/host-name.js";
import { callPartners } from "../links/call-partners.js";
import { dialWith, takeCallsTo } from "../links/dial-partner.js";
import { PartnerSet } from "../links/partner-set.js";
import { supplyWith } from "../links/supply-partner.js";
import { loggerOfPort } from "../log/log-of-port.js";
import { readMembership } from "../membership/membership-file.js";
import { NodeMembership } from "../membership/node-membership.js";
import { NodeCertificates } from "../renewal/node-certificates.js";
import { expectRuntime } from "./expect-runtime.js";
import { membersOf, type ReplicaMembers } from "./replica-members.js";
import { callerOrigin, originOf, partnerConfigs, type ServedPartner } from "./served-partner.js";

export type { InviteOptions, SeenMember } from "@concordat/membership";
export type { JoinOutcome, JoinProgress } from "../membership/join-topology.js";
export type { JoinMembersOptions, ReplicaMembers } from "./replica-members.js";
export type { ServedPartner } from "./served-partner.js";

export interface ServeOptions {
  /** For the key and the certificate, which are created at the first start. */
  readonly directory: string;
  /**
   * The address at which partners reach this node: `repl://host:port`. Without one, this node needs no open port: it
   * joins with a token, connects to the others for both directions, and goes by the name of its invitation.
   */
  readonly origin?: string | undefined;
  readonly partners?: readonly ServedPartner[] | undefined;
  /**
   * The address to listen on, `host:port`. By default the origin's port, only on this machine if the origin names it,
   * otherwise on all addresses.
   */
  readonly bindAddress?: string | undefined;
  readonly log?: Log | undefined;
}

/** A replica's listener and links. Both close with the replica. */
export interface ServedReplica {
  /** This node's certificate, for the `partners` of other nodes. */
  readonly certificate: string;
  readonly address: BindAddress;
  /**
   * Replaces the partners. Links to unchanged partners stay open. Throws `invalid_argument` without changing anything.
   */
  setPartners(partners: readonly ServedPartner[]): Promise<void>;
  /** The nodes that joined with a token, both programs and daemons. */
  readonly members: ReplicaMembers;
  /** Closes all connections and the listener. The replica stays open. */
  close(): Promise<void>;
}

/** 30 days, as in the daemon. */
const RENEW_BEFORE_MS = 30 * 24 * 3_600_000;

/**
 * Connects `replica` to its partners as the daemon does: over TLS 1.3, with self-made certificates that partners pin
 * and that are renewed before they expire.
 *
 * @throws ReplicaError `invalid_argument`, also if it cannot listen; IdentityError
 */
export const serve = async (replica: Replica, options: ServeOptions): Promise<ServedReplica> => {
  expectRuntime(process.versions);
  const origin = await ownOrigin(options);
  const partners = partnerConfigs(options.partners ?? [], origin);
  const bindAddress = bindAddressOf(options, origin);
  const logger = loggerOfPort(options.log ?? SILENT_LOG);
  await mkdir(options.directory, { recursive: true, mode: 0o700 });
  const replication = { origin, bindAddress, partners, certificateRenewBeforeMs: RENEW_BEFORE_MS };
  const membership = await NodeMembership.open(replication, options.directory, logger);
  const all = { ...replication, partners: membership.partnersBeside(partners) };
  const certificates = await NodeCertificates.open(
    { dbPath: options.directory, replication: all },
    logger,
    membership.origins,
  );
  const calls = new Calls();
  const links = new PartnerSet(dialWith(certificates, calls), (one) => membership.service.formerOriginsOf(one));
  const onChannel = supplyWith(replica, links, membership.service);
  const listen = (): Promise<TlsListener> =>
    listenTls({
      ...bindAddress,
      identity: tlsIdentity(certificates.identity),
      partners: certificates.partners.listenerPins(),
      limits: DEFAULT_LIMITS,
      onChannel: (channel) => void onChannel(channel),
      onCall: takeCallsTo(calls),
      onMeeting: (meeting) => void membership.service.accept(meeting),
      onRefusal: ({ error, remoteAddress: from, partner }) =>
        logger.warn({ event: "connection_refused", code: error.code, from, partner }, error.message),
    });
  const listener = await (isCaller(origin) ? Promise.resolve(callPartners(certificates, onChannel)) : listen()).catch(
    (cause: unknown) => {
      const { message } = cannotListen(formatAddress(bindAddress), "bindAddress", cause);
      throw new ReplicaError("invalid_argument", `${message}: choose another bindAddress`, { cause });
    },
  );
  let closing: Promise<void> | undefined;
  const stop = async (): Promise<void> => {
    await membership.close();
    await certificates.close();
    await listener.close();
  };
  const close = (): Promise<void> => {
    closing ??= stop();
    return closing;
  };
  // The program's own setting. A member that is a reader is read-only in addition.
  const { readOnly } = replica.status();
  try {
    replica.attach({ certificates: certificates.exchange, close });
    replica.setPartners(links.replace(all.partners));
    membership.noteFile({ replication, readOnly });
    await membership.attach({ replica, certificates, partners: links });
    if (closing === undefined) certificates.attach(listener, replica, () => membership.tellOfItself());
  } catch (error) {
    await close();
    throw error;
  }
  return {
    get certificate() {
      return certificates.identity.certificate.base64;
    },
    address: listener.address,
    setPartners: async (given) => {
      const tables = partnerConfigs(given, origin);
      const next = membership.partnersBeside(tables);
      await certificates.takeOver(next, RENEW_BEFORE_MS);
      replica.setPartners(links.replace(next));
      // It may have joined under another name meanwhile.
      const own = isCaller(origin) ? callerOrigin(membership.origin) : origin;
      membership.noteFile({ replication: { ...replication, origin: own, partners: tables }, readOnly });
    },
    members: membersOf(membership, replica),
    close: async () => {
      replica.setPartners([]);
      await close();
    },
  };
};

/** Of a caller: the name by which the members know it, before it joins that of the machine. */
const ownOrigin = async ({ origin, directory }: ServeOptions): Promise<Origin> => {
  if (origin !== undefined) return originOf(origin, "origin");
  const { membership, secret } = (await readMembership(directory)) ?? {};
  const known = membership && secret && profileOf(membership, secret.key)?.content.origin;
  return callerOrigin(known && isCallerName(known) ? known : hostName());
};

const bindAddressOf = ({ bindAddress }: ServeOptions, { host, port }: BindAddress): BindAddress => {
  if (bindAddress === undefined) return { host: isLoopbackHost(host) ? host : "::", port };
  const parsed = parseBindAddress(bindAddress);
  if (parsed.ok) return parsed.address;
  throw new ReplicaError("invalid_argument", `bindAddress is ${JSON.stringify(bindAddress)}, and ${parsed.reason}`);
};
