export { readKeyFile } from "./login/key-source.js";
export { Login } from "./login/login.js";
export { Refusal } from "./login/refusal.js";
export { acceptsGzip } from "./parts/encode-response.js";
export { GzipEncoder } from "./parts/gzip-encoder.js";
export { parseWindows, resolveWindows } from "./parts/window-rules.js";
export { parseRequest } from "./request/parse-request.js";
export { SyncProblem } from "./request/sync-problem.js";
export { deviceIdOf } from "./write/hashed-uuid.js";
