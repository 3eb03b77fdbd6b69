export type { LearnedCertificates } from "@concordat/cluster/certificates";
export { followChain, nodeIdentity, summarizeCertificate, tlsIdentity } from "@concordat/cluster/certificates";
export { learnedCertificatesPath } from "@concordat/cluster/files";
export { readLearnedCertificates } from "@concordat/cluster/stored";
export { renewStopped } from "./compose/renew-stopped.js";
