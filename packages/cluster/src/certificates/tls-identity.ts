import type { Identity } from "@concordat/identity";
import type { TlsIdentity } from "@concordat/protocol/tls";

export const tlsIdentity = ({ certificate, privateKeyPem }: Identity): TlsIdentity => ({
  certificatePem: certificate.pem,
  privateKeyPem,
});
