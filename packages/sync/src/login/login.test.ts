import { createHmac, generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import { signingKey } from "../../../../scripts/testing/test-issuer.js";
import { CLERK, HOUR_MS, loginWorld, requestWith } from "../testing/login-world.js";

test("only a current access token of the issuer for this audience is accepted", async () => {
  const { clock, issuer, judge } = await loginWorld();
  const now = clock.trueMs / 1_000;
  const cases: readonly (readonly [outcome: string, claims: object, header?: object])[] = [
    ["ok", { aud: ["wiki", "till"], typ: "Bearer" }, { typ: "JWT" }],
    ["ok", { iat: undefined }, { typ: undefined }],
    ["ok", {}, { typ: "Application/AT+JWT" }],
    ["ok", { exp: now - 59, iat: now + 60, nbf: now + 60 }],
    ["401 expired", { exp: now - 60 }],
    ["503 clock", { iat: now + 61 }],
    ["503 clock", { nbf: now + 61 }],
    ...[undefined, null, `${now + 900}`, 1e300].map((exp) => ["401 malformed", { exp }] as const),
    ["401 malformed", { nbf: "tomorrow" }],
    ["401 malformed", {}, { crit: ["b64"], b64: true }],
    ...[undefined, `${issuer.url}/`, [issuer.url]].map((iss) => ["401 issuer", { iss }] as const),
    ...[undefined, "Till", "tills", [["till"]]].map((aud) => ["401 audience", { aud }] as const),
    ...["logout+jwt", ["JWT"], null].map((typ) => ["401 token_type", {}, { typ }] as const),
    ...[{ typ: "ID" }, { events: {} }, { cnf: {} }].map((claims) => ["401 token_type", claims] as const),
    ...[{ nonce: "n", scope: undefined }, { at_hash: "h" }, { c_hash: "h" }, { token_use: "id" }].map(
      (claims) => ["401 token_type", claims, { typ: "JWT" }] as const,
    ),
    ["ok", { nonce: "n" }, { typ: "JWT" }],
    ["ok", { at_hash: "h" }, { typ: "at+jwt" }],
    ...[{ typ: "Bearer" }, { token_use: "access" }].map(
      (mark) => ["ok", { at_hash: "h", ...mark }, { typ: "JWT" }] as const,
    ),
    ...[undefined, 7, " ", "a\nb"].map((sub) => ["401 no_user", { sub }] as const),
    ["401 no_rule", { scope: "openid shop_" }],
  ];
  for (const [outcome, claims, header] of cases)
    expect(await judge(issuer.token(claims, header)), JSON.stringify([claims, header])).toBe(outcome);
});

test("another claim can carry the audience, but admits no ID token and no token for somebody else", async () => {
  const { issuer, judge, login, settings } = await loginWorld({
    audience: ["till", "pos"],
    audienceClaim: "client_id",
  });
  const cases: readonly (readonly [outcome: string, claims: object, typ?: string])[] = [
    ["ok", { client_id: "till", token_use: "access" }],
    ["ok", { client_id: "pos" }],
    ["ok", { client_id: "till", aud: "pos", token_use: "access" }],
    ["ok", { client_id: "till", aud: "pos" }, "at+jwt"],
    ["401 audience", {}],
    ["401 audience", { client_id: "wiki" }],
    ["401 audience", { client_id: "wiki", aud: "till" }, "at+jwt"],
    ["401 audience", { client_id: "till", aud: "wiki", token_use: "access" }],
    ["401 token_type", { aud: "till", token_use: "id" }],
    ["401 token_type", { client_id: "till", token_use: "id" }],
    ["401 token_type", { client_id: "till", aud: "till" }, "JWT"],
  ];
  for (const [outcome, claims, typ] of cases)
    expect(await judge(issuer.token({ aud: undefined, ...claims }, { typ })), JSON.stringify(claims)).toBe(outcome);

  const waiting = requestWith(issuer.token({ aud: undefined, client_id: "till" }));
  expect(await judge(waiting)).toBe("ok");
  login.configure({ ...settings, audienceClaim: undefined });
  expect([await judge(waiting), await judge(issuer.token({ aud: "pos" }))]).toEqual(["401 audience", "ok"]);
});

test("a claim that is withheld or unreadable is named, even if another rule matches", async () => {
  const rights = { CLERK, group: { ...CLERK, claim: "groups" }, nested: { ...CLERK, claim: ["realm", "roles"] } };
  const { issuer, judge, login } = await loginWorld({ rights });
  for (const [name, claims] of [
    ["groups", { _claim_names: { groups: "source" } }],
    ["groups", { hasgroups: true }],
    ["groups", { groups: { shop_8: {} } }],
    ["groups", { groups: 2 ** 60 }],
    ["realm", { _claim_names: { realm: "source" } }],
    ["realm", { realm: '{"roles":["shop_8"]}' }],
  ] as const)
    await expect(login.rightsOf(requestWith(issuer.token(claims)))).rejects.toMatchObject({
      reason: "unreadable_claim",
      message: expect.stringContaining(`"${name}"`),
    });
  for (const claims of [{ _claim_names: { address: "source" } }, { realm: null }, { realm: [] }, { realm: {} }])
    expect(await judge(issuer.token(claims))).toBe("ok");
});

test("a key that is published for signing and verifying is used", async () => {
  const { issuer, judge, pass } = await loginWorld();
  issuer.keys = [signingKey("second")];
  const keys = issuer.keySet.keys.map((key) => ({ ...key, key_ops: ["sign", "verify"] }));
  issuer.fault = (response) => response.end(JSON.stringify({ issuer: issuer.url, jwks_uri: issuer.url, keys }));
  await pass(600_000);
  expect(await judge(issuer.token())).toBe("ok");
});

test("unsigned, wrongly signed and misplaced tokens are rejected", async () => {
  const { issuer, judge } = await loginWorld();
  const unsigned = (alg: string): string => issuer.token({}, { alg }).replace(/\.[^.]*$/, "");
  const publicKey = issuer.keys[0]?.publicKey.export({ type: "spki", format: "pem" }) ?? "";
  const mac = createHmac("sha256", publicKey).update(unsigned("HS256")).digest("base64url");
  const [token, foreign] = [issuer.token(), signingKey(undefined)];
  expect(await judge(`${unsigned("none")}.`)).toBe("401 algorithm");
  expect(await judge(`${unsigned("HS256")}.${mac}`)).toBe("401 algorithm");
  expect(await judge(`${unsigned("ES256")}.`)).toBe("401 signature");
  expect(await judge(issuer.token({}, {}, signingKey("first")))).toBe("401 signature");
  expect(await judge(issuer.token({}, { jwk: foreign.publicKey.export({ format: "jwk" }) }, foreign))).toBe(
    "401 unknown_key",
  );
  for (const malformed of ["opaque", `${token}==`]) expect(await judge(malformed)).toBe("401 malformed");
  expect(await judge(requestWith(token, "bearer"))).toBe("ok");
  expect(await judge(requestWith(token, "DPoP"))).toBe("401 no_token");
  expect(await judge(new Request(`http://localhost/?access_token=${token}`, { headers: { cookie: token } }))).toBe(
    "401 no_token",
  );
});

test("no signature is checked for a client that has disconnected", async () => {
  const { issuer, login } = await loginWorld();
  const request = new Request(requestWith(issuer.token()), { signal: AbortSignal.abort() });
  await expect(login.rightsOf(request)).rejects.toMatchObject({ name: "AbortError" });
});

test("a token without a key ID is tried with every key, except for weak keys", async () => {
  const { issuer, judge, pass } = await loginWorld();
  const rsa = (modulusLength: number) =>
    signingKey(`${modulusLength}`, "RS256", generateKeyPairSync("rsa", { modulusLength }));
  issuer.keys = [
    rsa(1_024),
    rsa(2_048),
    signingKey("a"),
    signingKey("b"),
    signingKey("c", "EdDSA", generateKeyPairSync("ed25519")),
  ];
  await pass(10_000);
  const outcomes = await Promise.all(issuer.keys.map((key) => judge(issuer.token({}, { kid: undefined }, key))));
  expect(outcomes).toEqual(["401 unknown_key", "ok", "ok", "ok", "ok"]);
});

test("a refusal has a challenge, and reveals the settings only after the signature has been verified", async () => {
  const { issuer, login } = await loginWorld();
  const refuse = (token: string): Promise<Response> =>
    login.rightsOf(requestWith(token)).catch((error) => error.toResponse());
  const signed = await refuse(issuer.token({ aud: "account" }));
  expect(signed.headers.get("www-authenticate")).toBe('Bearer error="invalid_token"');
  expect(await signed.text()).toMatch(/account.*till/);
  expect(await (await refuse(issuer.token({ aud: "a", iss: "b" }, {}, signingKey("first")))).text()).not.toMatch(
    /till|realm|eyJ/,
  );
  expect((await refuse("")).headers.get("www-authenticate")).toBe("Bearer");
});

test("a request's token is judged once, but new settings apply to the request", async () => {
  const { issuer, judge, login, pass, settings } = await loginWorld();
  const token = issuer.token();
  const request = requestWith(token);
  await judge(request);
  await pass(HOUR_MS);
  expect([await judge(request), await judge(token)]).toEqual(["ok", "401 expired"]);
  login.configure({ ...settings, rights: { CLERK: { ...CLERK, match: "store_*" } } });
  expect(await judge(request)).toBe("401 no_rule");
  login.configure({ ...settings, audience: "wiki" });
  expect(await judge(request)).toBe("401 audience");
});

test.for([
  [HOUR_MS, "401 clock"],
  [-HOUR_MS, "503 clock"],
] as const)("a clock that is off by %i ms is named as the cause until it is set", async ([errorMs, outcome]) => {
  const { clock, issuer, judge, login, pass } = await loginWorld();
  clock.errorMs = errorMs;
  await pass(600_000);
  expect([await judge(issuer.token()), login.clockAheadMs]).toEqual([outcome, errorMs]);
  await expect(login.rightsOf(requestWith(issuer.token()))).rejects.toThrow(
    new Date(clock.trueMs + errorMs).toISOString(),
  );
  clock.errorMs = 0;
  await pass(10_000);
  expect([await judge(issuer.token()), login.clockAheadMs]).toEqual(["ok", undefined]);
});

test("neither a token nor the issuer's Date header sets the time", async () => {
  const { clock, issuer, judge, pass } = await loginWorld();
  const [old, thenMs] = [issuer.token(), clock.trueMs];
  await judge(issuer.token({ iat: thenMs / 1_000 + 86_400 }));
  expect(await judge(old)).toBe("ok");
  issuer.nowMs = () => thenMs;
  await pass(HOUR_MS);
  expect(await judge(old)).toMatch(/^401/);
});
