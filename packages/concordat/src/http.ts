export {
  type ApiGuard,
  type ApiMetrics,
  type ApiOptions,
  createApi,
  guardApi,
  isLoopbackName,
  type KnownHost,
  type ObserveRequest,
  Problem,
  type ProblemCode,
  type ProblemOptions,
  problemOfError,
  problemResponse,
  setActor,
  type TimedRequest,
} from "@concordat/http-api";
export {
  createToken,
  TokenCheck,
  type TokenRecord,
  type TokenScope,
  type TokenStore,
  type TokenVerdict,
  tokenSha256,
} from "@concordat/http-api/tokens";
export * from "@concordat/sync";
export { createMonitoring } from "./shared/create-monitoring.js";
