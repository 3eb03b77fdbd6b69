export { type HttpServer, listenHttp, type ServerTls } from "./server/http-server.js";
