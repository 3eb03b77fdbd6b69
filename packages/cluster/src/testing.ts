export { enrolSites } from "./membership/enrol-sites.js";
