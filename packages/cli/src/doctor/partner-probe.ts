import type { PartnerConfig } from "@concordat/config";
import { tlsIdentity } from "@concordat/daemon/certificates";
import type { Identity } from "@concordat/identity";
import { DEFAULT_LIMITS, type Hello, openConversation, ProtocolError } from "@concordat/protocol";
import { connectTls } from "@concordat/protocol/tls";
import { type LinkReport, reportOfError } from "@concordat/replica";

/** The partner's `Hello` message, or the reason why none was received. */
export type ProbedPartner =
  { readonly kind: "met"; readonly hello: Hello } | { readonly kind: "failed"; readonly report: LinkReport };

const PROBE_TIMEOUT_MS = 5_000;

/**
 * Checks the partner's host name, port and certificate, and whether the partner accepts this node's certificate. The
 * probe sends no `Hello`, so the partner does not mistake it for a consumer.
 */
export const probePartner = async (
  { origin, certificates }: PartnerConfig,
  identity: Identity,
): Promise<ProbedPartner> => {
  try {
    const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS);
    const channel = await connectTls({
      host: origin.host,
      port: origin.port,
      partner: origin.text,
      identity: tlsIdentity(identity),
      pins: certificates,
      limits: DEFAULT_LIMITS,
      signal,
    });
    const close = (): void => void channel.close();
    signal.addEventListener("abort", close);
    try {
      const hello = await openConversation(channel, { role: "consumer", limits: DEFAULT_LIMITS }).receiveHello();
      if (hello === undefined) throw refused(origin.text);
      return { kind: "met", hello };
    } finally {
      signal.removeEventListener("abort", close);
      await channel.close();
    }
  } catch (error) {
    return { kind: "failed", report: reportOfError(error, origin.text) };
  }
};

const refused = (origin: string): ProtocolError =>
  new ProtocolError("certificate_refused", `${origin} does not accept this node's certificate.`, { blame: "peer" });
