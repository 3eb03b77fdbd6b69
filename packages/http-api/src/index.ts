export {
  PROBLEMS,
  Problem,
  type ProblemCode,
  type ProblemOptions,
  problemOfError,
  problemResponse,
} from "@concordat/json";
export { actorInHeader, setActor } from "./actor/request-actor.js";
export { createApi } from "./api.js";
export { type ApiGuard, guardApi, isLoopbackName, type KnownHost, refuseWebPages } from "./guard/guard-api.js";
export type { ObserveRequest, TimedRequest } from "./request/request-timing.js";
export type { ApiMetrics, ApiOptions } from "./routes/api-context.js";
