export { readMembership } from "./membership/membership-file.js";
export { readClusterTokens } from "./membership/settings-file.js";
export { readLearnedCertificates } from "./renewal/learned-certificates-file.js";
