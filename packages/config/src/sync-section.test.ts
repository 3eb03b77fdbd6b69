import { resolve } from "node:path";
import { expect, test } from "vitest";
import { parseConfig } from "./parse-config.js";

const SYNC = { bindaddress: "127.0.0.1:8080", issuer: "https://idm.example.com", audience: "till" };
const RULE = { claim: "scope", match: "shop_*", writes: ["shop-{match}"], kinds: ["sale"] };

const parse = (sync: object, rule: object) => {
  const lines = (table: object): string[] =>
    Object.entries(table).flatMap(([key, value]) => (value === undefined ? [] : `${key} = ${JSON.stringify(value)}`));
  const all = [
    'bindaddress = "127.0.0.1:8443"',
    "[sync]",
    ...lines({ ...SYNC, ...sync }),
    "[sync.rights.clerk]",
    ...lines({ ...RULE, ...rule }),
  ];
  return parseConfig(all.join("\n"), { file: "server.toml", directory: resolve("/etc") });
};

test("[sync] resolves its paths and durations", () => {
  const keys = "http://[::1]:9000/keys";
  expect(
    parse({ keys, page: "www", offline_grace: "1h", user_claim: ["a", "b"] }, { read_only_kinds: ["product"] }),
  ).toMatchObject({
    config: {
      sync: {
        keys,
        page: resolve("/etc/www"),
        offlineGraceMs: 3_600_000,
        userClaim: ["a", "b"],
        rights: { clerk: { ...RULE, readOnlyKinds: ["product"] } },
      },
    },
  });
  expect(parse({ issuer: "shop", keys: "keys.json" }, {})).toMatchObject({
    config: { sync: { keys: resolve("/etc/keys.json") } },
  });
});

test("[sync] accepts several audiences, and plain HTTP on any address if that is allowed", () => {
  const sync = { bindaddress: "0.0.0.0:80", allow_plain_http: true, audience: ["till", "pos"], audience_claim: "cid" };
  expect(parse(sync, { match_keys: true })).toMatchObject({
    config: {
      sync: {
        audience: ["till", "pos"],
        audienceClaim: "cid",
        rights: { clerk: { matchKeys: true } },
      },
    },
  });
});

test("a rule has conditions with placeholders", () => {
  const parseWhere = (value: string) => parse({}, { on_demand: true, "where.sale.seller": value });
  const clerk = { onDemand: true, where: { sale: { seller: "{user}" } } };
  expect(parseWhere("{user}")).toMatchObject({ config: { sync: { rights: { clerk } } } });
  expect(parseWhere("{usr}")).toMatchObject({ errors: [{ code: "invalid_value" }] });
});

const parseWindow = (...lines: string[]) => {
  const sync = Object.entries(SYNC).map(([key, value]) => `${key} = "${value}"`);
  const rule = ["[sync.rights.all]", 'reads = ["all"]', 'kinds = ["order"]'];
  const all = ['bindaddress = "127.0.0.1:8443"', "[sync]", ...sync, ...rule, "[sync.windows.order]", ...lines];
  return parseConfig(all.join("\n"), { file: "server.toml", directory: resolve("/etc") });
};

test("[sync.windows.KIND] has a date, a duration and a condition", () => {
  expect(parseWindow('by = "placedAt"', 'keep = "1h"', 'always = { status = { in = ["open"] } }')).toMatchObject({
    config: {
      sync: { windows: { order: { by: "placedAt", keepMs: 3_600_000, always: { status: { in: ["open"] } } } } },
    },
  });
});

test.for([
  [['keep = "7d"'], "missing_key"],
  [['by = "placedAt"'], "missing_key"],
  [['by = "placedAt"', 'keep = "a week"'], "invalid_duration"],
  [['by = "placedAt"', 'keep = "7d"', 'always = "open"'], "wrong_type"],
  [['by = "placedAt"', 'keep = "7d"', 'filter = "open"'], "unknown_key"],
] as const)("a window with %j is rejected with %s", ([lines, code]) => {
  expect(parseWindow(...lines)).toMatchObject({ errors: [{ code }] });
});

test.for<readonly [object, object, string]>([
  [{ bindaddress: undefined }, {}, "missing_key"],
  [{ bindaddress: "0.0.0.0:443" }, {}, "tls_required"],
  [{ bindaddress: "127.0.0.1:8443" }, {}, "address_conflict"],
  [{ tls_cert: "cert.pem" }, {}, "missing_key"],
  [{ audience: undefined }, {}, "missing_key"],
  ...["", [], ["till", ""]].map((audience) => [{ audience }, {}, "invalid_value"] as const),
  [{ audience_claim: "aud" }, {}, "invalid_value"],
  [{ bindaddress: "0.0.0.0:80", allow_plain_http: false }, {}, "tls_required"],
  [{ allow_plain_http: true, issuer: "http://idm.example.com" }, {}, "invalid_value"],
  [{ allow_plain_http: true, keys: "http://idm.example.com/keys" }, {}, "invalid_value"],
  [{}, { match_keys: "yes" }, "invalid_value"],
  [{ issuer: "http://idm.example.com" }, {}, "invalid_value"],
  [{ issuer: "https://idm.example.com?realm=1" }, {}, "invalid_value"],
  [{ keys: "http://127.0.0.1.example.com/keys" }, {}, "invalid_value"],
  [{ offline_grace: "6m" }, {}, "invalid_duration"],
  [{ keys: "keys.json", offline_grace: "3d" }, {}, "invalid_value"],
  [{ user_claim: [] }, {}, "invalid_value"],
  [{ cors: "*" }, {}, "unknown_key"],
  [{}, { readOnlyKinds: ["product"] }, "unknown_key"],
  [{}, { claim: undefined }, "missing_key"],
  [{}, { match: undefined, writes: ["all"] }, "missing_key"],
  [{}, { match: "*_*" }, "invalid_value"],
  [{}, { match: "shop_7" }, "invalid_value"],
  [{}, { writes: "all" }, "invalid_value"],
  [{}, { writes: [] }, "missing_key"],
  [{}, { kinds: [] }, "invalid_value"],
  [{}, { read_only_kinds: ["sale"] }, "invalid_value"],
  ...["{match}", "{user}", "shop-*", "a-{match}-b", "a-{group}", "shop-office-{match}", "shop{user}"].map(
    (area) => [{}, { reads: [area] }, "invalid_value"] as const,
  ),
])("[sync] with %j and the rule %j is rejected with %s", ([sync, rule, code]) => {
  expect(parse(sync, rule)).toMatchObject({ errors: [{ code }] });
});
