// Headquarters and the shops are applications, which run in the test's process.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { memoryClientStorage, openClient } from "@concordat/client";
import { lmdbStorage, sharedReplica } from "@concordat/concordat";
import { createMonitoring, createSync, jwtRights } from "@concordat/concordat/http";
import { listenHttp } from "@concordat/http-api/server";
import { faultyStorage } from "@concordat/storage";
import { expect, it, onTestFinished } from "vitest";
import { TestIssuer } from "../../../../scripts/testing/test-issuer.js";
import { campaignTimeoutMs } from "../../../../vitest.defaults.js";
import { advanceChainClock, installChainClock } from "../remedies/site-situation.js";
import { problemsOf, startApplication, startEmbeddedShop } from "../testing/application-node.js";
import { eventually } from "../testing/eventually.js";
import { freePort } from "../testing/free-port.js";
import { installedProgram } from "../testing/installed-program.js";
import type { TestNode } from "../testing/node.js";
import { createCaller, createNode } from "../testing/nodes.js";
import { shopToken, siteIs } from "../testing/sites.js";
import { TILL_KINDS } from "../testing/sync-node.js";

const prometheus = installedProgram("prometheus", "prometheus", "the alerts of an embedded headquarters");
const RULES = new URL("../../../../packaging/prometheus/concordat.rules.yml", import.meta.url);
/** Set this variable to keep the rules' waiting times of five minutes. */
const { CONCORDAT_ALERT_DELAYS: delays } = process.env;

type Route = (request: Request) => Promise<Response>;

const openTill = async (route: Route, accessToken = (): string => "none") => {
  const till = await openClient({
    url: "http://localhost/sync",
    user: "ann",
    kinds: TILL_KINDS,
    storage: memoryClientStorage(),
    autoSync: false,
    accessToken,
    fetch: (url, init) => route(new Request(url, init)),
  });
  onTestFinished(() => till.close());
  return till;
};

const reports = (hub: TestNode, ...codes: string[]) =>
  siteIs(hub, "shop-1", ({ health }) =>
    codes.every((code) => health?.conditions.some((one) => one.code === code && one.severity !== "note")),
  );

const unwritableBackups = ({ directory }: TestNode) => ({ directory: join(directory, "data/CURRENT/backups") });

it("a site reports its backups, its issuer and its disk to headquarters", async () => {
  const { node: hub } = await startApplication(await createNode());
  let isFull = false;
  const { db, getDb, members, warnings } = await startApplication(await createCaller("shop-1"), {
    storage: (directory) =>
      faultyStorage(lmdbStorage(directory), ({ operation }) =>
        isFull && operation === "commit" ? { kind: "error", code: "store_full" } : undefined,
      ),
    backup: unwritableBackups(hub),
  });
  // A backup that becomes due during the join is postponed for a minute.
  await expect.poll(() => warnings).toContain("backup_failed");
  await members.join(await shopToken(hub, "shop-1"));
  const issuer = await TestIssuer.start();
  issuer.disconnect();
  const onWarning = (): void => undefined;
  const verify = jwtRights({ issuer: issuer.url, audience: "till", rights: () => undefined, onWarning });
  const till = await openTill(createSync(getDb, { rightsOf: (request) => verify(request) }), () => issuer.token());
  await expect(till.sync()).rejects.toMatchObject({ code: "server_busy" });
  isFull = true;
  // The condition also ends when another process frees disk space, so writes must keep failing.
  const selling = setInterval(() => db.kinds.sale.create({ title: "tea" }).catch(() => undefined), 100);
  onTestFinished(() => clearInterval(selling));
  const { health } = await reports(hub, "backup-late", "issuer-unreachable", "disk-full");
  expect(health?.warnings.map(({ event }) => event)).toContain("backup_failed");
  expect(JSON.stringify(health)).not.toMatch(/server\.toml|daemon|concordat reload/);
});

it("a site that lacks an area warns once, headquarters sees it, and the printed command corrects it", async () => {
  const { node: hub } = await startApplication(await createNode());
  const { getDb, node } = await startEmbeddedShop(hub, "shop-1");
  const warnings: string[] = [];
  const till = await openTill(
    createSync(getDb, {
      rightsOf: () => ({ user: "ann", reads: ["offers"], writes: ["shop-1", "customers"], kinds: ["sale"] }),
      onWarning: (message) => warnings.push(message),
    }),
  );
  const sale = await till.kinds.sale.create({ area: "shop-1" });
  for (let attempt = 0; attempt < 3; attempt += 1)
    await expect(till.sync()).rejects.toMatchObject({ code: "wrong_site" });
  expect(warnings).toHaveLength(1);
  await reports(hub, "sync-refused");

  await hub.json(
    ...String(warnings)
      .replace(/.*: concordat /, "")
      .split(" "),
    "-c",
    "data",
  );
  await expect.poll(() => problemsOf(node)).toEqual([]);
  await till.sync();
  await eventually(() => hub.has(sale), Boolean);
});

it.for([
  { cause: "another audience", settings: { audience: "other" }, warningCount: 1 },
  { cause: "a missing user claim", settings: { userClaim: "missing" }, warningCount: 1 },
  { cause: "the wrong user claim", settings: { userClaim: "iss" }, warningCount: 1 },
  { cause: "no rule", settings: { rights: () => undefined }, warningCount: 1 },
  {
    cause: "an unknown kind",
    settings: { rights: () => ({ reads: ["a"], writes: [], kinds: ["x"] }) },
    warningCount: 0,
  },
])("a node reports that it refuses devices because of $cause", async ({ settings, warningCount }) => {
  const [{ getDb, node }, issuer] = [await startApplication(await createNode()), await TestIssuer.start()];
  const correct = {
    issuer: issuer.url,
    audience: "till",
    rights: () => ({ reads: ["a"], writes: [], kinds: ["sale"] }),
  };
  let verify = jwtRights({ ...correct, ...settings });
  const warnings: string[] = [];
  const route = createSync(getDb, {
    rightsOf: (request) => verify(request),
    onWarning: (message) => warnings.push(message),
    onError: () => undefined,
  });
  await expect((await openTill(route)).sync()).rejects.toMatchObject({ code: "unauthorized" });
  expect([warnings, await problemsOf(node)]).toEqual([[], []]);
  const till = await openTill(route, () => issuer.token());
  for (let attempt = 0; attempt < 2; attempt += 1) await expect(till.sync()).rejects.toThrow();
  expect([warnings.length, await problemsOf(node)]).toEqual([warningCount, ["sync-refused"]]);
  verify = jwtRights(correct);
  await till.sync();
  expect(await problemsOf(node)).toEqual([]);
});

it("serves only the health checks and the metrics, which count commits and rejected writes", async () => {
  const { getDb } = await startApplication(await createNode());
  const get = (path: string) =>
    createMonitoring(getDb, { access: "unchecked" })(new Request(`http://localhost${path}`));
  const paths = ["/livez", "/internal/readyz", "/metrics", "/v1/entries", "/v1/admin/members?/metrics"];
  expect((await Promise.all(paths.map(get))).map(({ status }) => status)).toEqual([200, 200, 200, 404, 404]);
  const till = await openTill(
    createSync(getDb, {
      rightsOf: () => ({ user: "ann", reads: [], writes: ["a"], kinds: ["sale"], allows: () => false }),
      onRejection: () => undefined,
    }),
  );
  await till.kinds.sale.create({ area: "a" });
  await till.sync();
  const metrics = await (await get("/metrics")).text();
  expect(metrics).toContain('concordat_sync_rejections_total{code="not_allowed"} 1');
  expect(metrics).toMatch(/^concordat_commit_duration_seconds_count [1-9]/m);
});

it("serves the metrics only to the requests that access admits", async () => {
  const { getDb } = await startApplication(await createNode());
  const statusOf = async (path: string, options?: Parameters<typeof createMonitoring>[1]) =>
    (await createMonitoring(getDb, options)(new Request(`http://localhost${path}`))).status;
  expect([await statusOf("/readyz"), await statusOf("/metrics")]).toEqual([200, 401]);
  for (const access of [() => false, () => "yes" as never, () => Promise.reject(new Error("failed"))])
    expect(await statusOf("/metrics", { access })).toBe(401);
  expect(await statusOf("/metrics", { access: async ({ method }) => method === "GET" })).toBe(200);
});

it("is not ready if the replica cannot be opened", async () => {
  const { directory } = await createNode();
  const monitor = createMonitoring(sharedReplica({ directory, onOpen: () => Promise.reject(new Error("failed")) }));
  expect((await monitor(new Request("http://localhost/readyz"))).status).toBe(503);
});

/** Starts Prometheus with the bundled rules, and returns a function that lists the firing alerts about sites. */
const startPrometheus = async (cwd: string, target: string): Promise<() => Promise<string[]>> => {
  const rules = readFileSync(RULES, "utf8");
  writeFileSync(join(cwd, "rules.yml"), delays ? rules : rules.replace(/\bfor: \w+/g, "for: 1s"));
  const config = {
    global: { scrape_interval: "2s", evaluation_interval: "2s" },
    rule_files: ["rules.yml"],
    scrape_configs: [{ job_name: "concordat", static_configs: [{ targets: [target] }] }],
  };
  writeFileSync(join(cwd, "prometheus.yml"), JSON.stringify(config));
  const address = `127.0.0.1:${await freePort()}`;
  const args = ["--config.file=prometheus.yml", "--storage.tsdb.path=series", `--web.listen-address=${address}`];
  const child = spawn(prometheus ?? "", args, { cwd, stdio: "ignore" });
  const exited = once(child, "exit");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await exited;
  });
  return async () => {
    const response = await fetch(`http://${address}/api/v1/query?query=ALERTS{alertstate="firing",site!=""}`);
    const { data } = (await response.json()) as { data: { result: { metric: Record<string, string> }[] } };
    return data.result
      .map(({ metric: { alertname, code = "", site } }) => `${alertname} ${site} ${code}`.trim())
      .sort();
  };
};

it.runIf(prometheus !== undefined)(
  "Prometheus fires the bundled alerts for a silent shop, and for a shop whose backups fail",
  { timeout: campaignTimeoutMs(delays) },
  async () => {
    installChainClock();
    const { getDb, members, node: hub } = await startApplication(await createNode());
    const server = await listenHttp(
      createMonitoring(getDb, { access: "unchecked" }),
      { host: "127.0.0.1", port: await freePort() },
      "port",
    );
    onTestFinished(() => server.close());
    const listAlerts = await startPrometheus(hub.directory, server.address.replace("http://", ""));
    const silent = await startEmbeddedShop(hub, "shop-2");
    await members.expectEvery("shop-2", 60_000);
    await silent.getDb.close();
    await siteIs(hub, "shop-2", ({ isOverdue }) => {
      advanceChainClock(10_000);
      return isOverdue;
    });
    await startEmbeddedShop(hub, "shop-1", { backup: unwritableBackups(hub) });
    await expect
      .poll(listAlerts, { interval: 1_000, timeout: delays ? 900_000 : 200_000 })
      .toEqual(["ConcordatSiteNeedsAttention shop-1 backup-late", "ConcordatSiteSilent shop-2"]);
    // A later scrape would reopen the replica while its directory is being removed.
    await server.close();
  },
);
