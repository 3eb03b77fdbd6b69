export { Bandwidth } from "./bandwidth.js";
export { type ConnectTlsOptions, connectTls, meetTls } from "./connect-tls.js";
export { type ListenTlsOptions, listenTls, type TlsListener, type TlsRefusal } from "./listen-tls.js";
export { canExportKeys, type Meeting } from "./meeting.js";
export { MEETING_PROTOCOL, type TlsIdentity } from "./tls-identity.js";
