import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getCACertificates } from "node:tls";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { parseAddress } from "./server-address.js";
import { encryptionsToTry } from "./ssl-mode.js";

afterEach(() => {
  vi.unstubAllEnvs();
});

/** Creates libpq's default directory in a new home directory. Each file contains its own name. */
const withDefaultFiles = (...names: string[]): void => {
  const home = mkdtempSync(join(tmpdir(), "concordat-home-"));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const folder = join(home, process.env.APPDATA ? "postgresql" : ".postgresql");
  vi.stubEnv(process.env.APPDATA ? "APPDATA" : "HOME", home);
  mkdirSync(folder);
  for (const name of names) writeFileSync(join(folder, name), name);
};

const tlsOptionsFor = (query: string) =>
  encryptionsToTry(parseAddress(`postgres://db.example/app?${query}`).parameters);

it.each(["require", "verify-ca", "verify-full"])("sslmode=%s verifies the server against root.crt", (mode) => {
  withDefaultFiles("root.crt");
  const [options] = tlsOptionsFor(`sslmode=${mode}`);
  expect(options).toMatchObject({ ca: "root.crt" });
  expect(options).not.toHaveProperty("rejectUnauthorized");
});

it.for([
  { query: "sslrootcert=system", options: { ca: getCACertificates("system") } },
  { query: "ssl=true", options: {} },
])("$query ignores root.crt", ({ options, query }) => {
  withDefaultFiles("root.crt");
  expect(tlsOptionsFor(query)).toEqual([options]);
});

it("sends the default client certificate, unless sslcertmode forbids that", () => {
  withDefaultFiles("postgresql.crt", "postgresql.key");
  expect(tlsOptionsFor("sslmode=verify-full")).toEqual([{ cert: "postgresql.crt", key: "postgresql.key" }]);
  expect(tlsOptionsFor("sslmode=verify-full&sslcertmode=disable")).toEqual([{}]);
});

it("reads a parameter from its environment variable, unless the URL sets the parameter", () => {
  withDefaultFiles();
  vi.stubEnv("PGSSLMINPROTOCOLVERSION", "TLSv1.3");
  expect(tlsOptionsFor("sslmode=verify-full")).toEqual([{ minVersion: "TLSv1.3" }]);
  expect(tlsOptionsFor("sslmode=verify-full&ssl_min_protocol_version=TLSv1.2")).toEqual([{ minVersion: "TLSv1.2" }]);
});

it.each([
  ["PGSERVICE", "main"],
  ["PGGSSENCMODE", "require"],
  ["PGSSLCRL", "revoked.crl"],
  ["PGTARGETSESSIONATTRS", "standby"],
  ["PGHOSTADDR", "127.0.0.2"],
])("warns that %s=%s has no effect", (name, value) => {
  withDefaultFiles();
  vi.stubEnv(name, value);
  expect(parseAddress("postgres://db.example/app").warnings).toEqual([expect.stringContaining(name)]);
});

it("warns that root.crl has no effect", () => {
  withDefaultFiles("root.crl");
  expect(parseAddress("postgres://db.example/app").warnings).toEqual([expect.stringContaining("root.crl")]);
});
