import { IdentityError } from "./identity-error.js";

/**
 * A host that can appear in a certificate. It is either a lower-case DNS name or an IP address. An IP address is stored
 * both as a canonical string and as 4 or 16 bytes.
 */
export type Host =
  | { readonly kind: "dns"; readonly text: string }
  | { readonly kind: "address"; readonly text: string; readonly octets: Uint8Array };

/**
 * Parses the host from `repl://host:port` or from a bare host. The port is ignored. Throws `origin_invalid` for invalid
 * input.
 *
 * Internationalized names are converted to ASCII, and IPv6 addresses to the form of RFC 5952. An IPv6 address needs
 * brackets only inside an origin.
 */
export const parseHost = (origin: string): Host => {
  const text = /^repl:\/\/(\[[^\]]*\]|[^:]+)(?::\d{1,5})?\/?$/i.exec(origin)?.[1] ?? origin;
  const host = text.includes(":") ? parseAddress6(text) : parseNameOrAddress4(text);
  if (host === undefined) {
    throw new IdentityError(
      "origin_invalid",
      `Invalid origin ${JSON.stringify(origin)}. Use repl://host:port, where host is a DNS name, an IPv4 address, or an IPv6 address in brackets and without a zone.`,
    );
  }
  return host;
};

/** Formats an IP address of 4 or 16 bytes. Returns `undefined` for any other length. */
export const formatAddress = (octets: Uint8Array): string | undefined => {
  if (octets.length === 4) return octets.join(".");
  if (octets.length !== 16) return undefined;
  const groups = Array.from({ length: 8 }, (_, group) =>
    (((octets[2 * group] ?? 0) << 8) | (octets[2 * group + 1] ?? 0)).toString(16),
  );
  return canonicalHostname(`[${groups.join(":")}]`)?.slice(1, -1);
};

const parseAddress6 = (host: string): Host | undefined => {
  const address = /^(?:\[([0-9a-f:.]+)\]|([0-9a-f:.]+))$/i.exec(host);
  const text = canonicalHostname(`[${address?.[1] ?? address?.[2] ?? ""}]`)?.slice(1, -1);
  return text === undefined ? undefined : { kind: "address", text, octets: address6Octets(text) };
};

const parseNameOrAddress4 = (host: string): Host | undefined => {
  if (/[\s/\\?#@%[\]]/.test(host)) return undefined;
  const text = canonicalHostname(host)?.replace(/\.$/, "");
  if (text === undefined) return undefined;
  if (!/^[0-9.]+$/.test(text)) return isDnsName(text) ? { kind: "dns", text } : undefined;
  // Require the canonical form. The URL standard also accepts addresses such as "1" and "127.1", but those are probably
  // typos.
  return text === host ? { kind: "address", text, octets: Uint8Array.from(text.split("."), Number) } : undefined;
};

/** Normalizes `host` according to the URL standard. */
const canonicalHostname = (host: string): string | undefined =>
  URL.canParse(`http://${host}/`) ? new URL(`http://${host}/`).hostname : undefined;

/**
 * Checks a DNS name against RFC 1123, section 2.1. Underscores are also allowed, because container networks use them.
 */
const isDnsName = (name: string): boolean =>
  name.length <= 253 && name.split(".").every((label) => /^(?!-)[a-z0-9_-]{1,63}(?<!-)$/.test(label));

/** Converts a canonical IPv6 address, which has hexadecimal groups and at most one "::", to its 16 bytes. */
const address6Octets = (text: string): Uint8Array => {
  const [before = [], after = []] = text.split("::").map((half) => (half === "" ? [] : half.split(":")));
  const zeros = Array.from({ length: 8 - before.length - after.length }, () => "0");
  const groups = [...before, ...zeros, ...after].map((group) => Number.parseInt(group, 16));
  return Uint8Array.from(groups.flatMap((group) => [group >> 8, group & 0xff]));
};
