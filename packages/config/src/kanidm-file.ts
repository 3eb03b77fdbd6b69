/** The top-level keys of Kanidm's `server.toml` that Concordat does not support, each with a remedy. */
export const kanidmKeys: Readonly<Record<string, string>> = {
  version: "remove this key",
  domain: "remove this key, because a Concordat node has no domain name",
  origin: "remove this key, because Concordat has an origin only in [replication]",
  role: "remove this key; to make the node reject writes, set read_only = true",
  tls_chain: "rename it to tls_cert and move it into [api]",
  tls_key: "move it into [api]",
  tls_client_ca: "remove this key, because clients authenticate with tokens instead of certificates",
  migration_path: "remove this key",
  thread_count: "remove this key",
  maximum_request_size_bytes: "remove this key",
  otel_grpc_endpoint: "remove this key; the data API serves metrics at /metrics",
  ldap_client_address_info: "remove this key, because Concordat has no LDAP server",
  ldapbindaddress: "remove this key, because Concordat has no LDAP server",
  online_backup: "replace it with a [backup] table that sets every, directory and keep",
  db_fs_type: "remove this key",
  db_arc_size: "remove this key",
  trust_x_forward_for: "remove this key",
  http_client_address_info: "remove this key",
};

/** Users also put these keys in Concordat files by mistake, so these keys alone do not identify a Kanidm file. */
const commonKeys = ["version", "domain", "origin", "role", "tls_key"];

export const isKanidmFile = (keys: readonly string[]): boolean => {
  const found = keys.filter((key) => Object.hasOwn(kanidmKeys, key));
  return found.length > 1 && found.some((key) => !commonKeys.includes(key));
};

/** Returns the remedy for a Kanidm key. For `online_backup`, the remedy includes the values from the file. */
export const kanidmRemedy = (key: string, value: unknown): string => {
  const remedy = kanidmKeys[key] ?? "";
  if (key !== "online_backup" || !isTable(value)) return remedy;
  const { path, schedule, versions } = value;
  const lines = [
    `every = "${intervalOf(schedule)}"`,
    ...(typeof path === "string" ? [`directory = ${JSON.stringify(path)}`] : []),
    ...(typeof versions === "number" && versions > 0 ? [`keep = ${versions}`] : []),
  ];
  return `replace it with a [backup] table that has ${lines.join(", ")}`;
};

const isTable = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null;

/** Estimates the interval of a cron schedule, whose fields are minute, hour, day of month, month and day of week. */
const intervalOf = (schedule: unknown): string => {
  const text = typeof schedule === "string" ? schedule.trim() : "";
  const [minute = "0", hour = "0", day = "*", month = "*", weekday = "*"] = text.split(/\s+/);
  if (text === "@hourly" || (hour === "*" && /^\d+$/.test(minute))) return "1h";
  if (text === "@weekly" || (day === "*" && month === "*" && /^\w+$/.test(weekday))) return "7d";
  const [, hours] = /^\*\/(\d+)$/.exec(hour) ?? [];
  return hours === undefined ? "1d" : `${hours}h`;
};
