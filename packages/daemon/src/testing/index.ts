export { NodeMembership } from "@concordat/cluster/node";
export { enrolSites } from "@concordat/cluster/testing";
export { importRoutes } from "../admin/import-routes.js";
export { PLACES_OF_FORMER_CONTENT } from "../database/former-content.js";
export { createNodeMetrics } from "../metrics/node-metrics.js";
