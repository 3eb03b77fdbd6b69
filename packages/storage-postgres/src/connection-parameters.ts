/** The result of checking the parameters of a connection string. */
export type ParameterCheck =
  | { readonly kind: "usable"; readonly warnings: readonly string[] }
  | { readonly kind: "rejected"; readonly reason: string };

const ANY_VALUE = undefined;
const TLS_VERSIONS = ["TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"];

/** The parameters that the storage supports. If a parameter has a list of values, only those values are supported. */
const HONOURED = new Map<string, readonly string[] | typeof ANY_VALUE>([
  ["host", ANY_VALUE],
  ["hostaddr", ANY_VALUE],
  ["port", ANY_VALUE],
  ["dbname", ANY_VALUE],
  ["schema", ANY_VALUE],
  ["options", ANY_VALUE],
  ["connect_timeout", ANY_VALUE],
  ["target_session_attrs", ["any", "primary", "read-write"]],
  ["load_balance_hosts", ["disable"]],
  ["replication", ["0", "false", "no", "off"]],
  ["user", ANY_VALUE],
  ["password", ANY_VALUE],
  ["require_auth", ANY_VALUE],
  ["channel_binding", ANY_VALUE],
  ["gssencmode", ["disable", "prefer"]],
  ["ssl", ANY_VALUE],
  ["requiressl", ["0", "1"]],
  ["sslmode", ANY_VALUE],
  ["sslrootcert", ANY_VALUE],
  ["sslcert", ANY_VALUE],
  ["sslcertmode", ["allow", "disable"]],
  ["sslkey", ANY_VALUE],
  ["sslpassword", ANY_VALUE],
  ["sslnegotiation", ["postgres", "direct"]],
  ["sslsni", ["1"]],
  ["sslcompression", ["0"]],
  ["ssl_min_protocol_version", TLS_VERSIONS],
  ["ssl_max_protocol_version", TLS_VERSIONS],
]);

/** The unsupported parameters that affect security or the choice of server, each with a remedy. */
const UNSUPPORTED = new Map([
  ["service", "Specify host, user and dbname instead"],
  ["passfile", "Set the PGPASSFILE environment variable instead"],
  ["requirepeer", "Remove it, or connect with sslmode=verify-full"],
  ["targetServerType", "Remove it, because a node always connects to the primary"],
]);

/**
 * Matches other parameter names that look security-related, such as `sslcrl`, another driver's `sslaccept`, or the typo
 * `sslmod`.
 */
const ABOUT_SECURITY = /ssl|tls|^(gssenc|oauth|scram|require|channelbind)/;

/**
 * Checks that no parameter that affects security or the choice of server would be ignored. Any other unknown parameter
 * causes a warning. The messages never contain the value of a parameter that may be a secret.
 *
 * A name in the wrong case is rejected instead of corrected. Released versions ignored such a name, so honouring
 * `Schema=a` would move an existing node to an empty schema.
 */
export const checkParameters = (parameters: ReadonlyMap<string, string>): ParameterCheck => {
  // As in libpq, an empty value is the same as no value.
  const given = [...parameters].filter(([, value]) => value !== "");
  const [reason] = given.flatMap(([name, value]) => rejectionOf(name, value) ?? []);
  if (reason !== undefined) return { kind: "rejected", reason };
  const warnings = given
    .filter(([name]) => !HONOURED.has(name))
    .map(([name]) => `The parameter ${name} in the PostgreSQL URL has no effect. Check its spelling, or remove it.`);
  return { kind: "usable", warnings };
};

const rejectionOf = (name: string, value: string): string | undefined => {
  if (HONOURED.has(name)) {
    const values = HONOURED.get(name);
    if (values === ANY_VALUE || values.includes(value)) return undefined;
    return `${name}=${value} is not supported. Remove the parameter, or set it to ${values.join(" or ")}`;
  }
  const isMeant = (known: string): boolean => folded(known) === folded(name);
  const meant = [...HONOURED.keys()].find(isMeant);
  if (meant !== undefined) return `the parameter ${name} is misspelled. Write ${meant}, or remove the parameter`;
  const remedy =
    [...UNSUPPORTED].find(([known]) => isMeant(known))?.[1] ??
    (ABOUT_SECURITY.test(folded(name)) ? "Check its spelling, or remove it" : undefined);
  return remedy && `the parameter ${name} is not supported. ${remedy}`;
};

/** Removes case and separators, so that `sslMode`, `ssl-mode` and `SSL_MODE` are the same name. */
const folded = (name: string): string => name.toLowerCase().replace(/[^a-z0-9]/g, "");
