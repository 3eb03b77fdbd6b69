import { isCaller, type Origin, parseCallerName } from "@concordat/config";
import { Calls, type Channel, DEFAULT_LIMITS } from "@concordat/protocol";
import { connectTls } from "@concordat/protocol/tls";
import { memberLinksOf, type Replica } from "@concordat/replica";
import { tlsIdentity } from "../certificates/tls-identity.js";
import type { NodeCertificates } from "../renewal/node-certificates.js";
import type { Dial } from "./partner-set.js";
import type { SpreadDialling } from "./spread-dialling.js";

/**
 * Returns a dialler that uses the current certificates for each connection. For an outbound-only partner, the dialler
 * waits for an incoming connection from `calls` instead.
 *
 * @internal
 */
export const dialWith =
  (certificates: NodeCertificates, calls: Calls, dialling: SpreadDialling): Dial =>
  ({ origin }, signal) => {
    if (isCaller(origin))
      return calls.next(origin.text, signal, AbortSignal.timeout(DEFAULT_LIMITS.handshakeTimeoutMs));
    return dialling.dial(origin.text, signal, (queueTimeoutMs) => {
      const pins = [...certificates.partners.accepted(origin.text).values()];
      return connectTo(origin, { certificates, pins, queueTimeoutMs, signal, supplies: false });
    });
  };

/**
 * Creates the object that holds incoming connections from outbound-only partners. `replica` returns the replica once it
 * is open.
 *
 * @internal
 */
export const callsOf = (replica: () => Replica | undefined): Calls =>
  new Calls((partner) => {
    const open = replica();
    return (open && memberLinksOf(open).linkTo(partner)?.keepsSpare) ?? true;
  });

/**
 * Accepts reverse connections only from outbound-only nodes. Any other node can be dialled directly.
 *
 * @internal
 */
export const takeCallsTo =
  (calls: Calls) =>
  (channel: Channel): void => {
    if (parseCallerName(channel.partner).ok) calls.arrived(channel);
    else void channel.close();
  };

export interface ConnectToOptions {
  readonly certificates: NodeCertificates;
  readonly pins: readonly Uint8Array[];
  readonly queueTimeoutMs?: number | undefined;
  readonly signal: AbortSignal;
  /** Whether the partner pulls over this connection. Otherwise this node pulls. */
  readonly supplies: boolean;
}

export const connectTo = (
  { host, port, text: partner }: Origin,
  { certificates, supplies, ...options }: ConnectToOptions,
): Promise<Channel> =>
  connectTls({
    ...options,
    host,
    port,
    partner,
    identity: tlsIdentity(certificates.identity),
    limits: DEFAULT_LIMITS,
    supplies,
  });
