import type { ReplicationConfig } from "@concordat/config";
import { fingerprint } from "@concordat/identity";
import { type Channel, DEFAULT_LIMITS } from "@concordat/protocol";
import { listenTls, type Meeting, type TlsListener } from "@concordat/protocol/tls";
import { isError } from "@concordat/storage/internal";
import { CommandError, cannotListen, EXIT_CODE, formatAddress } from "@concordat/system";
import { takeReservedPort } from "@concordat/system/internal";
import { tlsIdentity } from "../certificates/tls-identity.js";
import type { Logger } from "../log/logger.js";
import type { NodeCertificates } from "../renewal/node-certificates.js";
import type { RefusedConnections } from "./refused-connections.js";

export interface ReplicationListenerOptions {
  readonly replication: Pick<ReplicationConfig, "bindAddress">;
  readonly port: number;
  readonly certificates: NodeCertificates;
  readonly refused: RefusedConnections;
  readonly metrics: { readonly observeRefusal: (code: string) => void };
  readonly logger: Logger;
  readonly onChannel: (channel: Channel) => Promise<void>;
  /** Receives the connections that outbound-only nodes open so that this node can pull from them. */
  readonly onCall: (channel: Channel) => void;
  readonly onMeeting: (meeting: Meeting) => Promise<void>;
}

/**
 * Starts the replication listener. Refused connections are logged, and recorded for `status`.
 *
 * @internal
 */
export const listenForPartners = ({
  replication: { bindAddress },
  port,
  certificates,
  refused,
  metrics,
  logger,
  onChannel,
  onCall,
  onMeeting,
}: ReplicationListenerOptions): Promise<TlsListener> =>
  listenTls({
    host: bindAddress.host,
    port,
    takeBound: takeReservedPort,
    identity: tlsIdentity(certificates.identity),
    partners: certificates.partners.listenerPins(),
    limits: DEFAULT_LIMITS,
    onChannel: (channel) => {
      refused.forget(channel.partner, channel.peerCertificate && fingerprint(channel.peerCertificate));
      void onChannel(channel);
    },
    onCall,
    onMeeting: (meeting) => void onMeeting(meeting),
    onRefusal: (refusal) => {
      metrics.observeRefusal(refusal.error.code);
      if (!refused.note(refusal, Date.now())) return;
      const { error, remoteAddress: from, partner } = refusal;
      // Lost connections are routine. They are caused by port scans, and by partner processes that are killed.
      logger[error.code === "connection_lost" ? "debug" : "warn"](
        { event: "connection_refused", code: error.code, from, partner },
        error.message,
      );
    },
  }).catch((cause: unknown) => {
    if (isError(cause) && ["TypeError", "RangeError"].includes(cause.name)) throw badPins(cause);
    throw cannotListen(formatAddress({ ...bindAddress, port }), "[replication] bindaddress", cause);
  });

const badPins = (cause: Error): CommandError =>
  new CommandError(cause.message, {
    exitCode: EXIT_CODE.badConfiguration,
    code: "bad_configuration",
    remedy: "Correct the partners' certificates in server.toml.",
    cause,
  });
