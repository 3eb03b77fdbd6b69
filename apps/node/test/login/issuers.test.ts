// Each row of the guide's table of issuers is applied to a daemon, which then gets a token of that issuer's shape.
import { generateKeyPairSync } from "node:crypto";
import { expect, it } from "vitest";
import { signingKey } from "../../../../scripts/testing/test-issuer.js";
import { createNode } from "../testing/nodes.js";
import { textOfFile } from "../testing/repository-files.js";
import { applyKinds, configureSync } from "../testing/sync-node.js";

const SHOPS = ["shop_7", "shop_9"];
const ZITADEL_ROLES = Object.fromEntries(SHOPS.map((shop) => [shop, { 204: "shops.example.com" }]));

/** The claims of an access token for the user "ann", and the type in the token's header. */
const SAMPLES: Readonly<Record<string, readonly [claims: object, typ?: string]>> = {
  Kanidm: [
    {
      iss: "https://HOST/oauth2/openid/CLIENT",
      aud: "CLIENT",
      client_id: "CLIENT",
      scope: "openid shop_7 shop_9",
      nbf: 1,
      session_id: "s",
    },
    "at+jwt",
  ],
  Keycloak: [
    {
      iss: "https://HOST/realms/REALM",
      aud: ["API", "account"],
      typ: "Bearer",
      azp: "CLIENT",
      scope: "openid shop_8",
      realm_access: { roles: ["offline_access", ...SHOPS] },
      resource_access: { account: { roles: ["view-profile"] } },
    },
    "JWT",
  ],
  "Microsoft Entra ID": [
    {
      iss: "https://login.microsoftonline.com/TENANT/v2.0",
      aud: "API",
      azp: "CLIENT",
      sub: "pairwise",
      oid: "ann",
      tid: "TENANT",
      ver: "2.0",
      scp: "access_as_user shop_8",
      roles: SHOPS,
      _claim_names: { groups: "src1" },
      _claim_sources: { src1: { endpoint: "https://HOST/groups" } },
    },
    "JWT",
  ],
  Okta: [
    {
      iss: "https://HOST/oauth2/default",
      aud: "api://default",
      ver: 1,
      cid: "CLIENT",
      sub: "ann@example.com",
      uid: "ann",
      scp: ["openid"],
      groups: ["Everyone", ...SHOPS],
    },
  ],
  "Amazon Cognito": [
    {
      iss: "https://cognito-idp.REGION.amazonaws.com/POOL",
      client_id: "CLIENT",
      token_use: "access",
      scope: "openid",
      event_id: "e",
      "cognito:groups": SHOPS,
    },
  ],
  Auth0: [
    { iss: "https://HOST/", aud: ["API", "https://HOST/userinfo"], azp: "CLIENT", scope: "openid", permissions: SHOPS },
    "JWT",
  ],
  Zitadel: [
    {
      iss: "https://HOST",
      aud: ["CLIENT", "PROJECT"],
      client_id: "CLIENT",
      "urn:zitadel:iam:org:project:roles": ZITADEL_ROLES,
      "urn:zitadel:iam:org:project:PROJECT:roles": ZITADEL_ROLES,
    },
    "JWT",
  ],
  Supabase: [
    {
      iss: "https://HOST/auth/v1",
      aud: "authenticated",
      role: "authenticated",
      amr: [{ method: "password", timestamp: 1 }],
      app_metadata: { provider: "email", shops: SHOPS },
      user_metadata: { shops: ["shop_8"] },
    },
    "JWT",
  ],
};

const readRows = () => {
  const [, section = ""] = /^## Issuers$(.*?)^## /ms.exec(textOfFile("docs/reference/login.md")) ?? [];
  const toToml = (cell = ""): string => cell.slice(1, -1).replaceAll("`, `", "\n");
  return section
    .split("\n")
    .filter((line) => line.includes("`issuer = "))
    .map((line) => line.split("|").map((cell) => cell.trim()))
    .map(([, name = "", sync, rule]) => ({ name, sync: toToml(sync), rule: toToml(rule) }));
};

it("with each issuer's settings from the reference, a tablet syncs exactly the granted areas", async () => {
  const { issuer, node, openTablet, outcomeOf } = await configureSync(await createNode());
  issuer.keys = [signingKey("rsa", "RS256", generateKeyPairSync("rsa", { modulusLength: 2_048 }))];
  await node.start();
  await applyKinds(node);
  const areas = ["all", "shop-7", "shop-8", "shop-9"];
  for (const area of areas) await node.put({ kind: "product", area });
  const [original, rows] = [await node.config(), readRows()];
  expect(rows.map(({ name }) => name)).toEqual(Object.keys(SAMPLES));

  for (const { name, rule, sync } of rows) {
    // With `keys`, the node never contacts the host in `issuer`.
    const settings = `${sync}\nkeys = "${issuer.url}/keys"`;
    await node.writeConfig(original.replace(/^issuer = .*\naudience = .*/m, settings).replace('claim = "scope"', rule));
    await node.reload();
    const [claims, typ] = SAMPLES[name] ?? [];
    const sign = (changes = {}) => issuer.token({ aud: undefined, scope: undefined, ...claims, ...changes }, { typ });
    await expect.poll(() => outcomeOf(sign()), { message: name }).toBe("ok");
    const tablet = await openTablet(sign);
    for (const area of areas) await tablet.kinds.sale.create({ area });
    await tablet.sync();
    const { entries } = await tablet.kinds.product.query();
    expect(entries.map(({ attributes }) => attributes.area).sort(), name).toEqual(["all", "shop-7", "shop-9"]);
    expect(tablet.status(), name).toMatchObject({ unsent: 0, rejected: { length: 2 } });
    expect(await outcomeOf(sign({ aud: "wiki" })), name).toBe("unauthorized");
  }
});

it("a list of audiences is accepted, and an ID from the wrong claim is explained", async () => {
  const { issuer, node, openTablet, outcomeOf } = await configureSync(await createNode());
  await node.editConfig((text) => text.replace('"till"', '["till", "pos"]'));
  await node.start();
  await applyKinds(node);
  for (const aud of ["till", "pos"]) await expect.poll(() => outcomeOf(issuer.token({ aud }))).toBe("ok");
  const tablet = await openTablet(() => issuer.token({ sub: "pairwise" }));
  await expect(tablet.sync()).rejects.toMatchObject({
    code: "wrong_user",
    message: expect.stringMatching(/"pairwise".*"ann".*user_claim/),
  });
});
