import { type HostPort, parseHostPort } from "./host-port.js";

/**
 * The address that a listener binds to. `host` is a host name or an IP address (IPv6 without brackets). If `port` is 0,
 * the operating system chooses a free port.
 */
export type BindAddress = HostPort;

export type BindAddressResult =
  { readonly ok: true; readonly address: BindAddress } | { readonly ok: false; readonly reason: string };

/**
 * Parses a bind address such as `127.0.0.1:8443`, `[::1]:8443` or `localhost:8443`.
 *
 * @internal
 */
export const parseBindAddress = (text: string): BindAddressResult => {
  const parsed = parseHostPort(text);
  return parsed.ok ? { ok: true, address: parsed.value } : parsed;
};

/**
 * Returns whether two listeners conflict. They conflict if they use the same nonzero port, and either their hosts are
 * equal or one host is a wildcard.
 */
export const addressesOverlap = (one: BindAddress, other: BindAddress): boolean =>
  one.port !== 0 && one.port === other.port && (one.host === other.host || isEveryHost(one) || isEveryHost(other));

/**
 * Returns whether `host` is a loopback address, which only processes on this machine can connect to.
 *
 * @internal
 */
export const isLoopbackHost = (host: string): boolean =>
  host === "localhost" || host === "::1" || /^127(\.\d{1,3}){3}$/.test(host);

const isEveryHost = ({ host }: BindAddress): boolean => host === "0.0.0.0" || host === "::";
