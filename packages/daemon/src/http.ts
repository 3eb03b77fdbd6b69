// This entry point is kept for backward compatibility. New code should import from @concordat/http-api/server.

export { listenHttp } from "@concordat/http-api/server";
