export { connectToAdminSocket, isDaemonListening } from "./admin-connection.js";
export { newAdminPipe, pipeServerOptions, readPipeFile, writePipeFile } from "./admin-pipe.js";
