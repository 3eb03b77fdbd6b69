import { readTls } from "./api-section.js";
import { addressesOverlap, type BindAddress, isLoopbackHost } from "./bind-address.js";
import type { SyncConfig, WindowConfig } from "./config.js";
import { parseLifetime } from "./duration.js";
import { isKeyFile, type LoginFault, loginFaults, ruleFaults } from "./login-settings.js";
import { type PathBase, readPath } from "./path-setting.js";
import { readBindAddress } from "./replication-section.js";
import type { TableReader } from "./table-reader.js";

const KEYS = [
  "bindaddress",
  "tls_cert",
  "tls_key",
  "allow_plain_http",
  "issuer",
  "audience",
  "audience_claim",
  "keys",
  "user_claim",
  "offline_grace",
  "page",
  "deleted_references",
  "rights",
  "windows",
];

const RULE_FIELDS = [
  "claim",
  "match",
  "matchKeys",
  "reads",
  "writes",
  "kinds",
  "readOnlyKinds",
  "where",
  "onDemand",
] as const;

const TOML_KEYS: Partial<Record<LoginFault["key"], string>> = {
  audienceClaim: "audience_claim",
  userClaim: "user_claim",
  offlineGraceMs: "offline_grace",
  matchKeys: "match_keys",
  readOnlyKinds: "read_only_kinds",
  onDemand: "on_demand",
};

const tomlKey = (field: LoginFault["key"]): string => TOML_KEYS[field] ?? field;

/**
 * Reads the `[sync]` table. The result is valid only if no issue was reported.
 *
 * @param taken the addresses of the node's other listeners.
 */
export const readSync = (
  table: TableReader,
  base: PathBase,
  taken: readonly (BindAddress | undefined)[],
): SyncConfig => {
  table.rejectKeysExcept(KEYS);
  const keys = table.string("keys");
  const help = 'write a duration such as offline_grace = "3d"';
  const login = {
    issuer: table.any("issuer"),
    audience: table.any("audience"),
    audienceClaim: table.any("audience_claim"),
    keys: keys !== undefined && isKeyFile(keys) ? readPath(table, "keys", base) : keys,
    userClaim: table.any("user_claim"),
    offlineGraceMs: table.parsed("offline_grace", parseLifetime, "invalid_duration", "not a valid duration", help)?.ms,
  };
  const rules = table.table("rights");
  const rights = Object.fromEntries(rules?.keys.flatMap((name) => readRule(name, rules.table(name))) ?? []);
  for (const { key: field, problem, rule } of [...loginFaults(login), ...ruleFaults(rights)]) {
    const [at, key] = [rule === undefined ? table : rules?.table(rule), tomlKey(field)];
    if (at?.has(key)) at.wrong(key, "invalid_value", `${key} ${problem}`);
    else at?.require(key, key === "rights" ? "add a table such as [sync.rights.staff]" : `${key} ${problem}`);
  }
  return {
    ...readListener(table, base, taken),
    page: readPath(table, "page", base),
    deletedReferences: table.choice("deleted_references", ["accept", "reject"]),
    ...login,
    rights,
    windows: readWindows(table.table("windows")),
  } as SyncConfig;
};

const readWindows = (tables: TableReader | undefined): SyncConfig["windows"] =>
  tables &&
  Object.fromEntries(
    tables.keys.flatMap((kind) => {
      const table = tables.table(kind);
      return table ? [[kind, readWindow(table)]] : [];
    }),
  );

const readWindow = (table: TableReader): WindowConfig => {
  table.rejectKeysExcept(["by", "keep", "always"]);
  const help = 'write a duration such as keep = "7d"';
  table.require("by", 'name the date that gives an entry\'s age, as in by = "placedAt"');
  table.require("keep", help);
  const keepMs = table.parsed("keep", parseLifetime, "invalid_duration", "not a valid duration", help)?.ms;
  const always = table.table("always") && (table.any("always") as WindowConfig["always"]);
  return { by: table.string("by") ?? "", keepMs: keepMs ?? 0, always };
};

const readRule = (name: string, table: TableReader | undefined): [string, Record<string, unknown>][] => {
  if (table === undefined) return [];
  table.rejectKeysExcept(RULE_FIELDS.map(tomlKey));
  const given = RULE_FIELDS.filter((field) => table.has(tomlKey(field)));
  return [[name, Object.fromEntries(given.map((field) => [field, table.any(tomlKey(field))]))]];
};

const readListener = (table: TableReader, base: PathBase, taken: readonly (BindAddress | undefined)[]) => {
  table.require("bindaddress", 'add the address that browsers connect to, as in bindaddress = "0.0.0.0:443"');
  const bindAddress = readBindAddress(table);
  const hasTls = table.has("tls_cert") || table.has("tls_key");
  const allowPlainHttp = table.boolean("allow_plain_http");
  if (bindAddress && !hasTls && !allowPlainHttp && !isLoopbackHost(bindAddress.host))
    table.wrong(
      "bindaddress",
      "tls_required",
      `[sync] needs TLS, because ${bindAddress.host} is not a loopback address`,
      {
        help: "add tls_cert and tls_key to [sync], or set allow_plain_http = true if only a proxy that terminates TLS can reach this address",
      },
    );
  if (bindAddress && taken.some((other) => other && addressesOverlap(bindAddress, other)))
    table.wrong("bindaddress", "address_conflict", "the data API or replication already listens on this address", {
      help: "give [sync] a port of its own",
    });
  return { bindAddress, allowPlainHttp, tls: hasTls ? readTls(table, base) : undefined };
};
