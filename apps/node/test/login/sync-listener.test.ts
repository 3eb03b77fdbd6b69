import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect } from "node:tls";
import type { Uuid } from "@concordat/client";
import { createIdentity, saveIdentity } from "@concordat/identity";
import { expect, it } from "vitest";
import { signingKey } from "../../../../scripts/testing/test-issuer.js";
import { findingsOf } from "../remedies/follow-remedy.js";
import { fetchOnce, openRequest } from "../testing/http.js";
import type { TestNode } from "../testing/node.js";
import { createCaller, createNode } from "../testing/nodes.js";
import { joinShop } from "../testing/sites.js";
import { applyKinds, configureSync } from "../testing/sync-node.js";

const serving = async () => {
  const served = await configureSync(await createNode());
  await served.node.editConfig((text) => text.replace('log_level = "info"', 'log_level = "trace"'));
  await served.node.start();
  await applyKinds(served.node);
  return served;
};

it("a site serves its tablets once the kinds arrive, and after a restart during an outage", async () => {
  const hub = await createNode();
  await hub.start();
  await hub.json("history", "on");
  const { issuer, node, openTablet, outcomeOf } = await configureSync(
    await joinShop(hub, "shop-7"),
    'offline_grace = "3d"',
  );
  await node.start();
  expect(await outcomeOf()).toBe("server_busy");
  await applyKinds(hub, { product: { area: {} }, sale: { area: {} } });
  await expect.poll(() => outcomeOf()).toBe("ok");
  expect(await outcomeOf(issuer.token({ scope: "shop_7 shop_8" }))).toBe("wrong_site");

  issuer.disconnect();
  await node.restart();
  const tablet = await openTablet(() => issuer.token({ exp: Date.now() / 1_000 - 3_600 }));
  const sale = await tablet.kinds.sale.create({ area: "shop-7" });
  await tablet.kinds.sale.create({ area: "shop-7", title: "Undeclared" });
  await tablet.kinds.product.create({ area: "shop-7" });
  await expect.poll(() => tablet.sync().then(() => hub.has(sale))).toBe(true);
  expect(tablet.status().rejected.map(({ code }) => code)).toEqual(["invalid_change", "not_allowed"]);
  expect((await hub.run("history", "--json")).stdout).toContain("user ann");
});

it("a tablet uploads and replaces a file, which another tablet fetches, and other origins may do the same", async () => {
  const { openTablet, outcomeOf, port } = await serving();
  await expect.poll(() => outcomeOf()).toBe("ok");
  const [first, second, bytes] = [await openTablet(), await openTablet(), randomBytes(4_000_000)];
  const sale = await first.kinds.sale.create({ area: "shop-7" });
  for (const content of ["draft", bytes]) {
    await first.kinds.sale.putFile(sale, "signature", new Blob([content]));
    await first.sync();
  }
  await second.sync();
  const file = (await second.kinds.sale.getFile(sale, "signature")) as Blob;
  expect(bytes.equals(new Uint8Array(await file.arrayBuffer()))).toBe(true);
  const { headers } = await fetch(`http://127.0.0.1:${port}/sync?entry=${sale}&file=signature`, { method: "OPTIONS" });
  expect(Object.fromEntries(headers)).toMatchObject({
    "access-control-allow-methods": expect.stringMatching(/DELETE.*PUT/),
    "access-control-allow-headers": expect.stringContaining("if-match"),
    "access-control-expose-headers": expect.stringContaining("etag"),
  });
});

it("refusals are counted by reason, and no part of a token is logged", async () => {
  const { issuer, metrics, node, outcomeOf } = await serving();
  const tokens = {
    algorithm: issuer.token({}, { alg: "none" }),
    signature: issuer.token({}, {}, signingKey("first")),
    expired: issuer.token({ exp: 1 }),
    audience: issuer.token({ aud: "wiki" }),
  };
  await expect.poll(() => outcomeOf()).toBe("ok");
  for (const [reason, token] of Object.entries(tokens)) {
    expect(await outcomeOf(token)).toBe("unauthorized");
    expect(await metrics()).toContain(`concordat_sync_refusals_total{reason="${reason}"} 1`);
    await node.daemon.logged("sync_refused", (line) => line.reason === reason);
    for (const part of token.split(".")) expect(node.daemon.stderr).not.toContain(part);
  }
});

it("a rejected write is logged without its values, and deleted_references keeps a sale", async () => {
  const { metrics, node, openTablet, outcomeOf } = await serving();
  const product = (await node.put({ kind: "product", area: "all" })) as Uuid;
  await expect.poll(() => outcomeOf()).toBe("ok");
  const tablet = await openTablet();
  await tablet.kinds.sale.create({ area: "shop-7", title: "a private value", product });
  await node.remove(product);
  await tablet.sync();
  expect(await node.daemon.logged("sync_rejected")).toMatchObject({
    user: "ann",
    code: "entry_not_found",
    attribute: "product",
    kinds: ["sale"],
  });
  expect(node.daemon.stderr).not.toContain("a private value");
  expect(await metrics()).toContain('concordat_sync_rejections_total{code="entry_not_found"} 1');

  await node.editConfig((text) => text.replace("[sync]", '[sync]\ndeleted_references = "accept"'));
  await node.reload();
  await tablet.retry(tablet.status().rejected[0]?.id as string);
  await tablet.sync();
  expect([tablet.status().rejected, await tablet.kinds.sale.count()]).toEqual([[], 1]);
});

it("/sync allows every origin even in errors, and answers before it has read the body", async () => {
  const { issuer, port } = await serving();
  const json = { "content-type": "application/json", "content-length": "9000000" };
  const cases = [
    [204, "OPTIONS", {}],
    [405, "PATCH", { "content-length": "0" }],
    [401, "POST", json],
    [413, "POST", { ...json, authorization: `Bearer ${issuer.token()}` }],
    [431, "POST", { authorization: "x".repeat(33_000) }],
    [400, "POST", { host: "a b" }],
  ] as const;
  for (const [status, method, headers] of cases) {
    const { answer, request } = openRequest({ port, method, path: "/sync", headers });
    request.flushHeaders();
    expect(await answer).toMatchObject({ status, headers: { "access-control-allow-origin": "*" } });
    expect((await answer).headers).not.toHaveProperty("access-control-allow-credentials");
    request.destroy();
  }
  for (const path of ["/v1/status", "/v1/admin/export", "/metrics"])
    expect((await fetchOnce({ port, path })).status).toBe(404);
});

it("a reload applies all of [sync] except the address, or nothing", async () => {
  const { issuer, node, openTablet, outcomeOf, port } = await serving();
  await node.put({ kind: "product", area: "all" });
  await node.editConfig((text) => text.replace('read_only_kinds = ["product"]', ""));
  await node.reload();
  await expect.poll(() => outcomeOf()).toBe("ok");
  await node.editConfig(
    (text) =>
      `${text.replace('"till"', '"shop"').replace('"www"', '"."').replace(`:${port}"`, ':0"')}read_only_kinds = ["product"]\n`,
  );
  await expect(node.reload()).rejects.toThrow();
  expect(await outcomeOf()).toBe("ok");
  await node.editConfig((text) => text.replace('page = "."', ""));
  expect(await node.ask("POST", "/v1/admin/reload")).toMatchObject({
    changed: ["sync.audience", "sync.page", "sync.rights.clerk.read_only_kinds"],
    restartNeeded: ["sync.bindaddress"],
  });
  const tablet = await openTablet(() => issuer.token({ aud: "shop" }));
  await tablet.sync();
  expect([
    await outcomeOf(),
    await tablet.kinds.product.count(),
    (await fetchOnce({ port, path: "/" })).status,
  ]).toEqual(["unauthorized", 1, 404]);
});

it("an expired certificate is reported, and its renewal needs no reload", async () => {
  const { node, port } = await configureSync(await createNode(), 'tls_cert = "identity.pem"\ntls_key = "identity.pem"');
  const issue = (nowMs: number) =>
    saveIdentity(node.directory, createIdentity({ origin: "repl://localhost:1", nowMs, randomBytes }));
  await issue(1e12);
  await node.start();
  expect((await findingsOf(node)).map(({ code }) => code)).toContain("api-certificate-expired");
  await issue(Date.now());
  const { fingerprintSha256 } = await node.daemon.logged("sync_certificate_renewed");
  const socket = connect({ host: "127.0.0.1", port, rejectUnauthorized: false });
  await once(socket, "secureConnect");
  expect(socket.getPeerCertificate().fingerprint256).toBe(fingerprintSha256);
  socket.destroy();
});

it("the area attribute defaults to area, unless the cluster's sites use another attribute", async () => {
  const withDefault = async (node: TestNode, name: string) =>
    (await node.run("schema", "set", `sale.${name}`, "default=all")).exitCode;
  expect(await withDefault((await serving()).node, "area")).not.toBe(0);

  const hub = await createNode();
  await hub.start();
  const { token } = await hub.json<{ token: string }>(
    "invite",
    "--name",
    "shop-7",
    "--reads",
    "all",
    "--attribute",
    "title",
  );
  expect(await (await createCaller("shop-7")).run("join", token)).toMatchObject({ exitCode: 0 });
  const { openTablet } = await configureSync(hub);
  await hub.restart();
  await applyKinds(hub);
  await hub.put({ kind: "product", title: "all" });
  const tablet = await openTablet();
  await expect.poll(() => tablet.sync().then(() => tablet.kinds.product.count())).toBe(1);
});

it("configtest cautions against risky settings, and rejects an unusable key file", async () => {
  const cautionsOf = async (node: TestNode) =>
    (await node.json<{ warnings: { about: string }[] }>("configtest")).warnings.map(({ about }) => about);
  const { node: hub } = await serving();
  const { node: shop } = await configureSync(await joinShop(hub, "shop-7"));
  expect([await cautionsOf(hub), await cautionsOf(shop)]).toEqual([[], ["sync.offline_grace"]]);
  for (const node of [hub, shop])
    await node.editConfig((text) => text.replace("[sync]", '[sync]\noffline_grace = "3d"'));
  await hub.editConfig(
    (text) =>
      `${text.replace('"scope"', '["user_metadata", "shop"]')}[sync.rights.any]\nreads = ["all"]\nkinds = ["sale"]\n`,
  );
  expect([await cautionsOf(hub), await cautionsOf(shop)]).toEqual([
    ["sync.offline_grace", "sync.rights.any", "sync.rights.clerk"],
    [],
  ]);
  await shop.editConfig((text) => text.replace('offline_grace = "3d"', 'keys = "www/index.html"'));
  expect((await shop.run("configtest")).exitCode).not.toBe(0);
  expect((await findingsOf(shop)).map(({ code }) => code)).toContain("config-invalid");
});
