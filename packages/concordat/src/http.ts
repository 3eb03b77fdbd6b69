export * from "@concordat/http-api";
export * from "@concordat/http-api/tokens";
export * from "@concordat/sync";
export { createMonitoring } from "./shared/create-monitoring.js";
