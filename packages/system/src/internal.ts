// Exports for sibling packages. They may change in any release.

export { socketAddress } from "./sockets/socket-address.js";
