import { type AttributeConfig, type Config, formatIssue, parseConfig } from "@concordat/config";
import { expect, it } from "vitest";
import { changedNames, configDifference } from "./config-difference.js";

const configOf = (text: string): Config => {
  const result = parseConfig(text, { file: "server.toml", directory: "/srv" });
  if (!result.ok) throw new Error(result.errors.map(formatIssue).join("\n"));
  return result.config;
};

const CHANGES: Record<keyof AttributeConfig, readonly [from: string | boolean, to: string | boolean]> = {
  merge: ["register", "set"],
  index: [false, true],
  ordered: [false, true],
  unique: [false, true],
  reference: [false, true],
  required: [false, true],
  history: [true, false],
};

it.each(Object.entries(CHANGES))("reports a change to the attribute option %s", (key, [from, to]) => {
  const changed = configOf(`[attributes.price]\n${key} = ${JSON.stringify(to)}`);
  expect(configDifference(configOf("[attributes.price]"), changed)).toEqual([
    { kind: "attribute-changed", name: "price", settings: [{ key, from, to }] },
  ]);
});

const TLS = 'tls_cert = "tls.crt"\ntls_key = "tls.key"\n';
const TLS_KEYS = ["api.tls_cert", "api.tls_key"];

it.each([
  ["stays off", "", "", []],
  ["stays on", TLS, TLS, []],
  ["is turned on", "", TLS, TLS_KEYS],
  ["is turned off", TLS, "", TLS_KEYS],
])("applies proxy_host without a restart while TLS %s", (_, before, after, restart) => {
  const config = (tls: string, host: string): Config =>
    configOf(`bindaddress = "127.0.0.1:8443"\n[api]\n${tls}proxy_host = "${host}"`);
  const changes = configDifference(config(before, "old.example"), config(after, "new.example"));
  expect(changedNames(changes)).toEqual({ now: ["api.proxy_host"], restart });
});
