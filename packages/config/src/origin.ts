import { formatHostPort, type HostPort, parseHostPort } from "./host-port.js";

/** The address that partners connect to, which also identifies the node. */
export interface Origin extends HostPort {
  /** The normalized `repl://host:port`, or the name of an outbound-only node. Equal origins have equal strings. */
  readonly text: string;
}

/** The result of parsing an origin: the origin, or the reason why it is invalid and a possible correction. */
export type OriginResult =
  | { readonly ok: true; readonly origin: Origin }
  | { readonly ok: false; readonly reason: string; readonly suggestion?: string };

/** Parses `repl://host:port`. The host is a DNS name, an IPv4 address, or an IPv6 address in brackets. */
export const parseOrigin = (text: string): OriginResult => {
  const [, scheme, rest = ""] = /^(?:([A-Za-z][A-Za-z0-9+.-]*):\/\/)?(.*)$/s.exec(text) ?? [];
  const address = rest.replace(/\/$/, "");
  const parsed = parseHostPort(address);
  if (scheme?.toLowerCase() !== "repl") {
    const reason = "it must begin with repl://";
    return parsed.ok ? { ok: false, reason, suggestion: originText(parsed.value) } : { ok: false, reason };
  }
  if (/[/?#@]/.test(address)) return { ok: false, reason: "it must not have a path, query, fragment or user name" };
  if (!parsed.ok) return parsed;
  if (parsed.value.port === 0) return { ok: false, reason: "other nodes cannot connect to port 0" };
  if (parsed.value.host === "0.0.0.0" || parsed.value.host === "::") {
    return { ok: false, reason: `other nodes cannot connect to the wildcard address ${parsed.value.host}` };
  }
  return { ok: true, origin: { text: originText(parsed.value), ...parsed.value } };
};

/**
 * Parses the name of an outbound-only node, which has a name instead of an address. The returned origin has port 0,
 * because other nodes cannot connect to it.
 *
 * @internal
 */
export const parseCallerName = (text: string): OriginResult => {
  const name = text.toLowerCase();
  if (/^[a-z0-9](?:[a-z0-9_-]{0,61}[a-z0-9])?$/.test(name))
    return { ok: true, origin: { text: name, host: name, port: 0 } };
  return {
    ok: false,
    reason: "a name can have up to 63 letters, digits and hyphens, and must begin and end with a letter or digit",
  };
};

/**
 * Parses a reference to another node, which is either an origin or the name of an outbound-only node.
 *
 * @internal
 */
export const parseNodeName = (text: string): OriginResult => {
  const caller = parseCallerName(text);
  return caller.ok ? caller : parseOrigin(text);
};

/**
 * Returns whether the node is outbound-only, which means that it has no open port and connects to the other nodes.
 *
 * @internal
 */
export const isCaller = ({ port }: Pick<Origin, "port">): boolean => port === 0;

const originText = (address: HostPort): string => `repl://${formatHostPort(address)}`;
