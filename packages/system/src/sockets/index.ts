export { connectToAdminSocket, isDaemonListening } from "./admin-connection.js";
export { type AdminPipe, newAdminPipe, pipeServerOptions, readPipeFile, writePipeFile } from "./admin-pipe.js";
