// Exports for sibling packages. They may change in any release.

export {
  holdInput,
  isHeldInput,
  provideInput,
  readInput,
  releaseReadableInputs,
  statInput,
  streamInput,
} from "./files/input-files.js";
export { isPausedRequest } from "./sockets/paused-request.js";
export { reservePort, takeReservedPort } from "./sockets/reserved-ports.js";
export { socketAddress } from "./sockets/socket-address.js";
export { formatNames } from "./text/name-list.js";
