import { addressesOverlap, type BindAddress, parseBindAddress } from "./bind-address.js";
import type { LogLevel } from "./config.js";
import { ConfigError } from "./config-error.js";
import { formatHostPort } from "./host-port.js";
import { type Origin, parseCallerName, parseOrigin } from "./origin.js";

/** The options for `renderConfig`. Either `origin` or `name` is required. */
export interface RenderConfigOptions {
  /** The `repl://host:port` that other nodes connect to. The replication listener uses the same port. */
  readonly origin?: string;
  /** The name of an outbound-only node, which has no open port. It replaces `origin`. */
  readonly name?: string;
  /** The TCP address of the data API. By default, only the admin socket serves the API. */
  readonly bindAddress?: string;
  /** The database directory. Defaults to `./data`. */
  readonly dbPath?: string;
  /** The log level. Defaults to `info`. */
  readonly logLevel?: LogLevel;
}

/**
 * Returns the text of a commented `server.toml` for a new node. If the origin is a loopback address, replication
 * listens only on loopback. Otherwise it listens on all addresses.
 *
 * @throws ConfigError `invalid_option` if `origin`, `name` or `bindAddress` is invalid, or if the addresses conflict.
 *
 * @example
 * ```ts
 * import { renderConfig } from "@concordat/config";
 *
 * const toml = renderConfig({ origin: "repl://node-a.example.com:8444" });
 * ```
 */
export const renderConfig = (options: RenderConfigOptions): string => {
  const address = options.bindAddress === undefined ? undefined : parseBindAddress(options.bindAddress);
  if (address?.ok === false) throw invalidOption("bind address", options.bindAddress, address.reason, "host:port");
  const replication = options.name === undefined ? addressLines(options, address) : callerLines(options.name);
  const api =
    options.bindAddress === undefined
      ? '# bindaddress = "127.0.0.1:8443"'
      : setting("bindaddress", options.bindAddress);
  return `# server.toml

# The database directory. Relative paths are resolved from this file's directory.
${setting("db_path", options.dbPath ?? "./data")}
# Serve the data API over TCP to clients that have a token (concordat token create).
# Without this setting, the API is available only on the Unix socket.
${api}
# The log level: trace, debug, info, warn, error or fatal.
${setting("log_level", options.logLevel ?? "info")}
# Reject local writes. Replication continues.
# read_only = true

[replication]
${replication}

# Add a table for each partner, with its origin and certificate. To get the certificate,
# run \`concordat show-replication-certificate\` on the partner and copy the quoted value.
#
# [replication."repl://origin_of_B:port"]
# type = "mutual-pull"
# partner_cert = "MII... <as output from B show-replication-certificate>"
# Set this only on the secondary, never on the primary:
# automatic_refresh = true
`;
};

const addressLines = (
  { origin = "", bindAddress }: RenderConfigOptions,
  api: ReturnType<typeof parseBindAddress> | undefined,
): string => {
  const parsed = parseOrigin(origin);
  if (!parsed.ok) throw invalidOption("origin", origin, parsed.reason, "repl://host:port");
  const address = bindAddressFor(parsed.origin);
  if (api?.ok && addressesOverlap(api.address, address))
    throw invalidOption("bind address", bindAddress, "replication already uses that address", "a different port");
  return `# The hostname and port of the server that other nodes will connect to.
${setting("origin", parsed.origin.text)}
# The bind address of the replication port.
${setting("bindaddress", formatHostPort(address))}`;
};

const callerLines = (name: string): string => {
  const parsed = parseCallerName(name);
  if (!parsed.ok) throw invalidOption("name", name, parsed.reason, 'a name such as "anna-laptop"');
  return `# This node is outbound-only: it has no open port, and other nodes know it by this name.
${setting("name", parsed.origin.text)}`;
};

/** Returns the address to listen on for an origin. An IPv6 origin needs an IPv6 listener. */
const bindAddressFor = ({ host, port }: Origin): BindAddress => {
  if (host === "localhost" || host.startsWith("127.")) return { host: "127.0.0.1", port };
  if (host === "::1") return { host, port };
  return { host: host.includes(":") ? "::" : "0.0.0.0", port };
};

/** Formats a TOML setting. JSON string escapes are valid in TOML, but TOML also requires DEL to be escaped. */
const setting = (key: string, value: string): string =>
  `${key} = ${JSON.stringify(value).replaceAll("\u007f", "\\u007f")}`;

const invalidOption = (what: string, value: string | undefined, reason: string, form: string): ConfigError =>
  new ConfigError("invalid_option", `${JSON.stringify(value)} is not a valid ${what}: ${reason}. Use ${form}.`);
