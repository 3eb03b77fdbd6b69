export { hostName } from "./files/host-name.js";
export { learnedCertificatesPath } from "./files/learned-certificates-path.js";
export { clusterSettingsPath, membershipPath, sitesPath } from "./files/membership-path.js";
export { replicationOf } from "./files/replication-of.js";
