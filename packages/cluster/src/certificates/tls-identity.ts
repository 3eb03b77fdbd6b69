import type { Identity } from "@concordat/identity";
import type { TlsIdentity } from "@concordat/protocol/tls";

/** Converts a node's identity to the form that the TLS transport expects. */
export const tlsIdentity = ({ certificate, privateKeyPem }: Identity): TlsIdentity => ({
  certificatePem: certificate.pem,
  privateKeyPem,
});
