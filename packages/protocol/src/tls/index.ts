export { Bandwidth } from "./bandwidth.js";
export { type ConnectTlsOptions, connectTls, meetTls } from "./connect-tls.js";
export { type ListenTlsOptions, listenTls, type TlsListener, type TlsRefusal } from "./listen-tls.js";
export { canExportKeys, MEETING_FRAME_BYTES_MAX, type Meeting } from "./meeting.js";
export { APPLICATION_PROTOCOL, MEETING_PROTOCOL, SUPPLY_PROTOCOL, type TlsIdentity } from "./tls-identity.js";
