export { readMembership } from "./membership/membership-file.js";
export { readLearnedCertificates } from "./renewal/learned-certificates-file.js";
