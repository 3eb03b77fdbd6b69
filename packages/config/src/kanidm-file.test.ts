import { resolve } from "node:path";
import { expect, test } from "vitest";
import { parseConfig } from "./parse-config.js";

const kanidm = `# Kanidm
version = "2"
bindaddress = "127.0.0.1:8443"
ldapbindaddress = "[::]:3636"
db_path = "/data/kanidm.db"
tls_chain = "/data/chain.pem"
tls_key = "/data/key.pem"
domain = "idm.example.com"
origin = "https://idm.example.com"
[online_backup]
path = "/data/backups/"
`;

const errorsOf = (text: string) => {
  const result = parseConfig(text, { file: "server.toml", directory: "/srv/a" });
  return result.ok ? [] : result.errors;
};

test("recognizes a Kanidm configuration file and lists each unsupported key", () => {
  const errors = errorsOf(kanidm);
  expect(errors[0]).toMatchObject({
    line: 1,
    message: expect.stringMatching(/Kanidm configuration file.*\[replication\]/),
  });
  expect(errors.slice(1).map(({ line }) => line)).toEqual([2, 4, 5, 6, 7, 8, 9, 10]);
  expect(errors.slice(1).every(({ help }) => help !== undefined)).toBe(true);
});

test("does not mistake a file with two misplaced keys for a Kanidm configuration", () => {
  expect(errorsOf('origin = "repl://a:1"\ntls_key = "a"')).toMatchObject([
    { help: expect.stringContaining("[replication]") },
    { help: expect.stringContaining("[api]") },
  ]);
});

test("accepts a complete Kanidm configuration after every suggested fix is applied", () => {
  const whole = `version = "2"
domain = "idm.example.com"
origin = "https://idm.example.com"
db_path = "/data/kanidm.db"
db_fs_type = "zfs"
db_arc_size = 2048
tls_chain = "/data/chain.pem"
tls_key = "/data/key.pem"
tls_client_ca = "/data/clients"
migration_path = "/data/migrations"
bindaddress = "127.0.0.1:8443"
ldapbindaddress = "[::]:636"
role = "WriteReplica"
log_level = "info"
http_client_address_info.x-forward-for = ["127.0.0.1"]
ldap_client_address_info.proxy-v2 = ["127.0.0.1"]
adminbindpath = "/data/kanidmd.sock"
thread_count = 4
maximum_request_size_bytes = 262144
otel_grpc_endpoint = "http://127.0.0.1:4317"
[replication]
origin = "repl://localhost:8444"
bindaddress = "127.0.0.1:8444"
`;
  const lines = whole.split("\n");
  for (const { line, help = "" } of errorsOf(whole).slice(1)) {
    const [, setting] = /^name a directory[^:]*: (.*)$/.exec(help) ?? [];
    if (setting !== undefined) lines[line - 1] = setting;
    else if (/^(?:remove this key|rename it to tls_cert|move it into \[api\])/.test(help)) lines[line - 1] = "";
  }
  lines.push('[api]\ntls_cert = "/data/chain.pem"\ntls_key = "/data/key.pem"');
  expect(errorsOf(lines.join("\n"))).toEqual([]);
});

test.each([
  ["00 22 * * *", "1d"],
  ["15 * * * *", "1h"],
  ["0 */6 * * *", "6h"],
  ["0 3 * * 0", "7d"],
  ["@weekly", "7d"],
])("suggests an equivalent [backup] table for the Kanidm backup schedule %s", (schedule, every) => {
  const table = `[online_backup]\npath = "/data/backups/"\nschedule = "${schedule}"\nversions = 5\n`;
  for (const before of ["", 'domain = "idm.example.com"\n']) {
    const help = errorsOf(before + table).at(-1)?.help ?? "";
    const [, settings = ""] = /^replace it with a \[backup\] table that has (.*)$/.exec(help) ?? [];
    const read = parseConfig(`[backup]\n${settings.replaceAll(", ", "\n")}\n`, { file: "", directory: "/srv/a" });
    expect(read).toMatchObject({
      config: {
        backup: {
          everyMs: HOURS[every as keyof typeof HOURS] * 3_600_000,
          directory: resolve("/data/backups"),
          keepCount: 5,
        },
      },
    });
  }
});

const HOURS = { "1h": 1, "6h": 6, "1d": 24, "7d": 168 };
