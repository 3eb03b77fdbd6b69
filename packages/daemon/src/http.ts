// This entry point was released, so it keeps working. New code imports from @concordat/http-api/server.

export { listenHttp } from "@concordat/http-api/server";
