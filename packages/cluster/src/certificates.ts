export { type CertificateSummary, summarizeCertificate } from "./certificates/certificate-summary.js";
export { nodeIdentity } from "./certificates/node-identity.js";
export { tlsIdentity } from "./certificates/tls-identity.js";
export { followChain } from "./renewal/certificate-chain.js";
export type { LearnedCertificates } from "./renewal/learned-certificate.js";
