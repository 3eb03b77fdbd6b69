import { mkdir, rm, writeFile } from "node:fs/promises";
import type { ServerResponse } from "node:http";
import { join } from "node:path";
import { expect, test } from "vitest";
import { signingKey } from "../../../../scripts/testing/test-issuer.js";
import { HOUR_MS, loginWorld } from "../testing/login-world.js";

const GRACE = { offlineGraceMs: 3 * HOUR_MS };

test("keys are fetched for an unknown key or an expired token at most every ten seconds, and every ten minutes", async () => {
  const { issuer, judge, pass } = await loginWorld();
  const first = issuer.token();
  issuer.keys = [signingKey("second")];
  const second = issuer.token();
  await pass(9_999);
  expect([await judge(second), issuer.attempts]).toEqual(["401 unknown_key", 1]);
  await pass(1);
  expect([await judge(second), await judge(first), issuer.attempts]).toEqual(["ok", "401 unknown_key", 2]);
  await pass(10_000);
  expect([await judge(issuer.token({ exp: 1 })), issuer.attempts]).toEqual(["401 expired", 3]);
  issuer.keys = [signingKey("third")];
  await pass(599_999);
  expect(await judge(second)).toBe("ok");
  await pass(1);
  expect([issuer.attempts, await judge(second)]).toEqual([4, "401 unknown_key"]);
});

const json = (body: unknown) => (response: ServerResponse) => response.end(JSON.stringify(body));
const { privateKey, publicKey } = signingKey("unusable");
const UNUSABLE = [
  null,
  { kty: "oct", k: "c2VjcmV0" },
  { kty: "EC", crv: "P-256" },
  privateKey.export({ format: "jwk" }),
  { ...publicKey.export({ format: "jwk" }), use: "enc" },
];

test.for<readonly [string, boolean, (response: ServerResponse) => void]>([
  ["a closed connection", true, (response) => response.destroy()],
  ["a truncated body", true, (response) => response.write("{", () => response.destroy())],
  ["status 503", true, (response) => response.writeHead(503).end()],
  ["a captive portal", true, (response) => response.end("<html>")],
  ["status 404", false, (response) => response.writeHead(404).end()],
  ["status 429", false, (response) => response.writeHead(429).end()],
  ["a redirect", false, (response) => response.writeHead(302, { location: "/moved" }).end()],
  ["more than 1 MiB", false, json({ keys: [publicKey.export({ format: "jwk" })], padding: " ".repeat(2 ** 20) })],
  ["JSON without keys", false, json(null)],
  ["unusable keys", false, json({ keys: UNUSABLE })],
])("the old keys are kept after %s (outage: %s)", async ([, isOutage, fault]) => {
  const { issuer, judge, pass, restart, warnings } = await loginWorld(GRACE);
  const expired = issuer.token();
  const keys = `${issuer.url}/keys`;
  restart({ keys });
  await pass(HOUR_MS);
  issuer.fault = fault;
  restart({ keys });
  expect(await judge(expired)).toBe(isOutage ? "ok" : "401 expired");
  await pass(600_000);
  expect(await judge(issuer.token())).toBe("ok");
  expect(await judge(issuer.token({}, {}, signingKey("new")))).toBe("503 keys_unavailable");
  expect(warnings).toHaveLength(1);
});

test("the discovery document must name the issuer and a secure URL", async () => {
  const { issuer, login, pass, settings } = await loginWorld();
  const inline = `data:application/json,${JSON.stringify(issuer.keySet)}`;
  for (const discovery of [{ jwks_uri: inline }, { jwks_uri: undefined }, { issuer: `${issuer.url}/` }]) {
    issuer.discovery = discovery;
    await pass(600_000);
    expect(login.failure).toMatchObject({ isOutage: false });
  }
  login.configure({ ...settings, issuer: `${issuer.url}/` });
  await pass(0);
  expect(login.failure).toBeUndefined();
  login.configure({ ...settings, issuer: issuer.url.replace("http", "https") });
  await pass(0);
  expect(login.failure, "a TLS error").toMatchObject({ isOutage: true });
});

test("100 requests wait three seconds for a silent issuer, and none waits once the attempt has timed out", async () => {
  const { clock, issuer, judge, pass, restart } = await loginWorld(GRACE);
  const expired = issuer.token();
  await pass(HOUR_MS);
  issuer.fault = () => undefined;
  restart();
  expect(await judge(issuer.token())).toBe("ok");
  const waiting = Array.from({ length: 100 }, () => judge(expired));
  await expect.poll(() => clock.countSleeps(3_000)).toBe(100);
  expect(await judge(expired)).toBe("503 keys_unavailable");
  clock.advance(3_000);
  expect(new Set(await Promise.all(waiting))).toEqual(new Set(["503 keys_unavailable"]));
  await pass(12_000);
  clock.advance(10_000);
  expect([await judge(expired), clock.countSleeps(15_000)]).toEqual(["ok", 1]);
});

test("the grace is opt-in, is limited, and ends within ten seconds of the outage", async () => {
  const { clock, issuer, judge, login, pass, settings } = await loginWorld();
  const expired = issuer.token();
  issuer.disconnect();
  await pass(HOUR_MS);
  expect(await judge(expired)).toBe("401 expired");
  login.configure({ ...settings, ...GRACE });
  expect(await judge(expired)).toBe("ok");
  expect(await judge(issuer.token({ exp: (clock.trueMs - GRACE.offlineGraceMs) / 1_000 }))).toBe("401 expired");
  issuer.fault = undefined;
  await pass(10_000);
  expect(await judge(expired)).toBe("401 expired");
});

test("turning the clock back during an outage revives no token, even after a restart", async () => {
  const { clock, issuer, judge, pass, restart } = await loginWorld();
  const old = issuer.token();
  await pass(HOUR_MS);
  const fresh = issuer.token();
  issuer.disconnect();
  clock.errorMs = -2 * HOUR_MS;
  restart();
  expect([await judge(old), await judge(fresh)]).toEqual(["401 expired", "ok"]);
  await pass(HOUR_MS);
  expect(await judge(fresh)).toBe("401 expired");
});

test("saved keys never expire, and belong to one issuer and one URL", async () => {
  const { issuer, judge, pass, restart } = await loginWorld();
  issuer.disconnect();
  await pass(10_000 * HOUR_MS);
  restart();
  expect(await judge(issuer.token())).toBe("ok");
  restart({ keys: `${issuer.url}/keys` });
  expect(await judge(issuer.token())).toBe("503 keys_unavailable");
  restart({ issuer: `${issuer.url}2` });
  expect(await judge(issuer.token({ iss: `${issuer.url}2` }))).toBe("503 keys_unavailable");
});

test("keys that can be neither read from the disk nor saved only cause warnings", async () => {
  const { directory, issuer, judge, pass, restart, warnings } = await loginWorld();
  await rm(join(directory, "issuer-keys.json"));
  await mkdir(join(directory, "issuer-keys.json"));
  restart();
  await pass(0);
  expect([await judge(issuer.token()), warnings.length]).toEqual(["ok", 2]);
});

test("a key file is read again for an unknown key, and may start with a byte order mark", async () => {
  const { directory, issuer, judge, pass, restart } = await loginWorld();
  const keys = join(directory, "keys.json");
  restart({ keys });
  expect(await judge(issuer.token())).toBe("503 keys_unavailable");
  await writeFile(keys, `\ufeff${JSON.stringify(issuer.keySet)}`);
  await pass(10_000);
  expect([await judge(issuer.token()), issuer.attempts]).toEqual(["ok", 1]);
});
