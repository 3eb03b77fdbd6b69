export { type EnrolledSite, enrolSites } from "./membership/enrol-sites.js";
