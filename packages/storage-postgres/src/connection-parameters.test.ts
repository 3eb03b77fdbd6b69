import { once } from "node:events";
import { expect, it, onTestFinished } from "vitest";
import { postgresStorage } from "./postgres-storage.js";

/** Creates a storage without opening it, and returns its warnings. */
const warningsOf = (query: string): string[] => {
  const warnings: string[] = [];
  postgresStorage(`postgres://shop@127.0.0.1/shop?${query}`, { onWarning: (message) => warnings.push(message) });
  return warnings;
};

it.each([
  ["sslMode=verify-full", "Write sslmode"],
  ["SSLMODE=require", "Write sslmode"],
  ["ssl-mode=require", "Write sslmode"],
  ["channelBinding=require", "Write channel_binding"],
  ["Target_Session_Attrs=read-write", "Write target_session_attrs"],
  ["Schema=node_a", "Write schema"],
  ["HOST=127.0.0.2", "Write host"],
  ["Service=shop", "host, user and dbname"],
  ["sslmod=require", "sslmod is not supported"],
  ["sslaccept=strict", "sslaccept is not supported"],
  ["useSSL=true", "useSSL is not supported"],
  ["sslcrl=revoked.pem", "sslcrl is not supported"],
  ["oauth_client_secret=hunter2", "oauth_client_secret is not supported"],
  ["gssencmode=require", "disable or prefer"],
  ["sslcertmode=require", "allow or disable"],
  ["target_session_attrs=standby", "any or primary or read-write"],
  ["load_balance_hosts=random", "set it to disable"],
  ["ssl_min_protocol_version=TLSv9", "TLSv1.3"],
  ["channel_binding=REQUIRE", "require, prefer or disable"],
  ["require_auth=scram", "require_auth=scram is not valid"],
  ["require_auth=md5,!password", "either allowed methods"],
  ["connect_timeout=2s", "whole number of seconds"],
  ["hostaddr=127.0.0.1,127.0.0.2", "one address per host"],
])("rejects %s instead of ignoring it", (query, advice) => {
  expect(() => warningsOf(query)).toThrow(advice);
  expect(() => warningsOf(query)).not.toThrow("hunter2");
});

it("also validates the parameters of a keyword/value connection string", () => {
  expect(() => postgresStorage("host=127.0.0.1 sslMode=require")).toThrow("Write sslmode");
});

it("warns about each ignored parameter, without showing its value", () => {
  const warnings = warningsOf("application_name=shop&pasword=hunter2&constructor=1&sslmode=require");
  expect(warnings).toEqual(["application_name", "pasword", "constructor"].map((name) => expect.stringContaining(name)));
  expect(warnings.join()).not.toContain("hunter2");
});

it("emits a process warning for an ignored parameter by default", async () => {
  // The default listener would print the warning.
  const listeners = process.listeners("warning");
  process.removeAllListeners("warning");
  onTestFinished(() => {
    for (const listener of listeners) process.on("warning", listener);
  });
  const warned = once(process, "warning");
  postgresStorage("postgres://127.0.0.1/shop?pool_size=5");
  expect(String(await warned)).toContain("pool_size");
});

it("accepts empty values and the parameters that hosting providers include in their URLs", () => {
  const query = "sslmode=require&channel_binding=require&gssencmode=disable&target_session_attrs=read-write&service=";
  expect(warningsOf(query)).toEqual([]);
});
