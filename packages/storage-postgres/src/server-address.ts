import { StorageError } from "@concordat/storage";
import { checkParameters } from "./connection-parameters.js";
import { withEnvironment } from "./libpq-environment.js";

/** A parsed libpq connection string, which specifies where a database is and how to connect to it. */
export interface ServerAddress {
  /**
   * The hosts to try, in order. A host that starts with `/` is a socket directory. An empty list means `PGHOST`, or
   * else this machine. `hostaddr` is the IP address to connect to instead of resolving `host`.
   */
  readonly hosts: readonly { readonly host: string; readonly port: number | undefined; readonly hostaddr?: string }[];
  /** The connection parameters that were given, such as `user`, `password`, `dbname` and `sslmode`. */
  readonly parameters: ReadonlyMap<string, string>;
  /** One message for each parameter, variable or default file that has no effect. */
  readonly warnings: readonly string[];
}

/**
 * Parses a connection string as `psql` does: `postgres://user:password@host/database?sslmode=require`, or `host=…
 * user=…`. In a URL, the password may contain any character, encoded or not. Throws a `StorageError` that never
 * includes the password.
 */
export const parseAddress = (text: string): ServerAddress => {
  const url = /^postgres(?:ql)?:\/\/(.*)$/s.exec(text)?.[1];
  const given = url === undefined ? parseSettings(text) : parseUrl(url);
  const check = checkParameters(given);
  if (check.kind === "rejected") throw unusableAddress(check.reason);
  const { parameters, warnings } = withEnvironment(given);
  return { hosts: hostsIn(parameters), parameters, warnings: [...check.warnings, ...warnings] };
};

const hostsIn = (parameters: ReadonlyMap<string, string>): ServerAddress["hosts"] => {
  const listOf = (name: string): readonly string[] => (parameters.get(name) || undefined)?.split(",") ?? [];
  const [names, addresses, ports] = [listOf("host"), listOf("hostaddr"), listOf("port")];
  if (names.length > 0 && addresses.length > 0 && names.length !== addresses.length)
    throw unusableAddress("host and hostaddr list different numbers of values. Specify one address per host");
  return (names.length > 0 ? names : addresses).map((host, index) => {
    const port = portOf(ports[index] ?? ports[0]);
    const hostaddr = addresses[index];
    if (!hostaddr) return { host, port };
    return host === "" || host.startsWith("/") ? { host: hostaddr, port } : { host, port, hostaddr };
  });
};

const SCHEMA_DEFAULT = "concordat";

/** Returns the node's schema. The `schema` parameter is specific to Concordat, and is not part of libpq. */
export const schemaOf = ({ parameters }: ServerAddress): string => parameters.get("schema") || SCHEMA_DEFAULT;

/** Returns the hosts and database name for error messages. */
export const serverName = ({ hosts, parameters }: ServerAddress): string => {
  const named = hosts.map(({ host, port }) => (port === undefined ? host : `${host}:${port}`)).join(",");
  return `${named || "the local server"}/${parameters.get("dbname") ?? ""}`;
};

export const unusableAddress = (reason: string): StorageError =>
  new StorageError("store_io", `Invalid PostgreSQL URL: ${reason}.`);

const portOf = (text: string | undefined): number | undefined => {
  if (text === undefined || text === "") return undefined;
  const port = Number(text);
  if (Number.isInteger(port) && port > 0 && port < 65_536) return port;
  throw unusableAddress("the port is not a valid number. In a password, write / as %2F and @ as %40");
};

/** Parses the part of a URL after `postgres://`. */
const parseUrl = (body: string): Map<string, string> => {
  // libpq treats the text before the first @ as the user, unless a / comes first. An unencoded password may contain
  // both characters, so try each @ in turn until the remainder is a valid server.
  const ends = [...body.matchAll(/@/g)].map(({ index }) => index);
  const hasUser = /^[^/]*@/.test(body);
  for (const end of hasUser ? ends : [-1, ...ends]) {
    const server = SERVER.exec(body.slice(end + 1));
    if (server !== null) return parametersOf(body.slice(0, Math.max(end, 0)), server);
  }
  throw unusableAddress(
    "expected postgres://user:password@host:port/database. In a password, write / as %2F and @ as %40",
  );
};

const HOST = String.raw`(?:\[[^\]]+\]|[^[\]:/?#@,\s]*)(?::\d*)?`;
/** Matches the hosts with their ports, the database name and the query parameters. */
const SERVER = new RegExp(String.raw`^(${HOST}(?:,${HOST})*)(?:/([^?]*))?(?:\?((?:[^=&]+=[^&]*(?:&|$))*))?$`, "s");

const parametersOf = (
  user: string,
  [, hosts = "", database = "", query = ""]: RegExpExecArray,
): Map<string, string> => {
  const [, name = "", password = ""] = /^([^:]*):?(.*)$/s.exec(user) ?? [];
  const each = hosts.split(",").map((one) => /^\[?(.*?)\]?(?::(\d*))?$/.exec(one) ?? []);
  const parts = {
    user: decoded(name),
    password: decoded(password),
    host: each.map(([, host = ""]) => decoded(host)).join(","),
    port: each.map(([, , port = ""]) => port).join(","),
    dbname: decoded(database),
  };
  const given = Object.entries(parts).filter(([, value]) => value.replaceAll(",", "") !== "");
  const pairs = query.split("&").filter((pair) => pair !== "");
  const asked = pairs.map((pair): [string, string] => {
    const at = pair.indexOf("=");
    const name = decoded(pair.slice(0, at));
    const value = pair.slice(at + 1);
    // Earlier versions read every + as a space, but libpq does not. Keep the old behavior only for `options`, which
    // never needs a literal plus sign.
    return [name, decoded(name === "options" ? value.replaceAll("+", " ") : value)];
  });
  return new Map([...given, ...asked]);
};

/** Decodes percent-encoding. A % that does not start an encoded byte is kept as it is. */
const decoded = (text: string): string =>
  text.replace(/(?:%[0-9a-f]{2})+/gi, (bytes) => Buffer.from(bytes.replaceAll("%", ""), "hex").toString());

/** Parses a keyword/value string such as `host=db.example password='it\'s'`. Spaces around = are allowed. */
const parseSettings = (text: string): Map<string, string> => {
  const setting = /\s*(\w+)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|((?:[^\s'\\]|\\.)*))(?=\s|$)/sy;
  const parameters = new Map<string, string>();
  const end = text.trimEnd().length;
  while (setting.lastIndex < end) {
    const [, name = "", quoted, plain = ""] = setting.exec(text) ?? [];
    if (name === "")
      throw unusableAddress("expected postgres://user:password@host/database, or host=… user=… dbname=…");
    parameters.set(name, (quoted ?? plain).replace(/\\(.)/gs, "$1"));
  }
  return parameters;
};
