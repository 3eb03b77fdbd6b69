import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { connect } from "node:tls";
import { createIdentity, fingerprint, saveIdentity } from "@concordat/identity";
import type { Page } from "playwright-core";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { hasChromium } from "../testing/chromium.js";
import { MovableClock } from "../testing/clock-shift.js";
import { expectLinks, ofPartners, readMetrics, readReadiness } from "../testing/link-reading.js";
import { checkStatusShape, converge, type TestNode } from "../testing/node.js";
import { createNode, createNodes } from "../testing/nodes.js";
import { openPage } from "../testing/page.js";
import { startPoorLink } from "../testing/poor-link.js";

beforeAll(checkStatusShape);

const ENTRIES = 1_000;
const FIVE_YEARS_MS = 5 * 365 * 86_400_000;

const identityOf = (origin: string, nowMs = Date.now()) =>
  createIdentity({ origin, nowMs, randomBytes: (length) => randomBytes(length) });

/** Returns a certificate that no node uses. */
const oneOfItsOwn = (origin: string): string => identityOf(origin).certificate.base64;

const shownBy = async (node: TestNode): Promise<string> =>
  (await node.status()).certificate?.fingerprintSha256 ?? "no certificate";

const NOBODY = "repl://localhost:1";
const SUPPLIED = "repl://localhost:2";

/** Returns the address of a server that accepts connections and never responds. */
const silentOrigin = async (): Promise<string> => {
  const server = createServer(() => undefined).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  return `repl://localhost:${(server.address() as AddressInfo).port}`;
};

const importEntries = async (node: TestNode): Promise<void> => {
  const lines = Array.from({ length: ENTRIES }, (_, index) =>
    JSON.stringify({ attributes: { title: `entry ${index}`, text: "x".repeat(1_800) } }),
  );
  await writeFile(join(node.directory, "entries.ndjson"), lines.join("\n"));
  expect((await node.run("import", "entries.ndjson", "--no-key")).exitCode).toBe(0);
};

it("reports each link state in status --json, /readyz, /metrics, the web UI and the log", async () => {
  const [a, synced, pausing, other, closed, expired, skewed] = (await createNodes(7)) as [
    TestNode,
    TestNode,
    TestNode,
    TestNode,
    TestNode,
    TestNode,
    TestNode,
  ];
  await saveIdentity(join(expired.directory, "data"), identityOf(expired.origin, Date.now() - FIVE_YEARS_MS));
  const throttle = await startPoorLink(0, synced.port);
  const throttled = { origin: `repl://localhost:${throttle.port}` };
  const silent = await silentOrigin();
  const nowhere = "repl://concordat.invalid:8444";
  const falsely = `repl://127.0.0.1:${other.port}`;
  const pinned = oneOfItsOwn(falsely);
  await a.addPartner(synced, throttled);
  for (const partner of [pausing, other, closed, expired, skewed]) await a.addPartner(partner);
  for (const origin of [NOBODY, nowhere]) await a.addPartner(closed, { origin, certificate: oneOfItsOwn(origin) });
  await a.addPartner(other, { origin: falsely, certificate: pinned });
  await a.addPartner(closed, { origin: SUPPLIED, type: "allow-pull", certificate: oneOfItsOwn(SUPPLIED) });
  for (const node of [other, expired]) await node.addPartner(a);
  for (const node of [synced, pausing, skewed]) await node.addPartner(a, { automaticRefresh: true });

  skewed.clock = new MovableClock(600);
  await Promise.all([a, synced, pausing, other, closed, expired, skewed].map((node) => node.start()));
  const page: Page | undefined = hasChromium ? await openPage(a) : undefined;
  await pausing.linkIs(a, "in-sync");
  await pausing.pause(a);
  const alwaysThere = {
    [closed.origin]: { state: "certificate-refused", mends: "show-replication-certificate" },
    [expired.origin]: { state: "certificate-expired", says: [expired.origin, /20\d\d-\d\d-\d\d/], mends: "renew" },
    [skewed.origin]: {
      state: "clock-skew",
      says: ["10 minutes behind", /the clock of \S+ is wrong\.$/],
      mends: "correct the clock",
    },
    [NOBODY]: { state: "unreachable", says: ["localhost:1 "], mends: "check that" },
    [nowhere]: { state: "name-not-resolved", says: ["concordat.invalid"], mends: "correct" },
    [falsely]: {
      state: "certificate-not-pinned",
      says: [fingerprint(Buffer.from(pinned, "base64")), await shownBy(other), falsely],
      mends: "show-replication-certificate",
    },
    [SUPPLIED]: { state: "supply-only" },
  } as const;
  await expectLinks(a, page, {
    ...alwaysThere,
    [throttled.origin]: { state: "in-sync" },
    [pausing.origin]: { state: "unwilling", says: ["has paused replication"], mends: "concordat resume" },
    [other.origin]: { state: "domain-mismatch", mends: "refresh-replication-consumer" },
  });

  await Promise.all([a.pause(other), a.pause(throttled), pausing.resume(a)]);
  await importEntries(synced);
  throttle.allow(1_000_000);
  await a.resume(throttled);
  const beforeSilent = await a.config();
  /**
   * Adds a partner that never responds. This is repeated before each check, because a partner stays in the
   * never-connected state for only a few seconds.
   */
  const addSilent = async (): Promise<void> => {
    await a.writeConfig(beforeSilent);
    await a.reload();
    await a.addPartner(closed, { origin: silent, certificate: oneOfItsOwn(silent) });
    await a.reload();
  };
  const { partners } = await expectLinks(
    a,
    page,
    {
      ...alwaysThere,
      [throttled.origin]: { state: "catching-up" },
      [pausing.origin]: { state: "in-sync" },
      [other.origin]: { state: "paused", says: ["Paused since"], mends: `concordat resume ${other.origin}` },
      [silent]: { state: "never-connected", says: ["No connection has been attempted"] },
    },
    addSilent,
  );

  // The progress includes the expected number of entries and the remaining time.
  const { catchingUp, lag } = partners.find(({ origin }) => origin === throttled.origin) ?? {};
  expect(catchingUp?.entriesEstimate).toBe(ENTRIES);
  expect(catchingUp?.entries).toBeGreaterThan(0);
  expect(catchingUp?.entries).toBeLessThan(ENTRIES);
  expect(catchingUp?.bytes).toBeGreaterThan(100_000);
  expect(catchingUp?.secondsLeft).toBeGreaterThan(0);
  expect(lag?.changes).toBe(ENTRIES - (catchingUp?.entries ?? 0));
  expect(lag?.seconds).toBeGreaterThan(0);
  const metrics = await readMetrics(a);
  const metric = (name: string) => ofPartners(metrics, `concordat_partner_${name}`)[throttled.origin];
  expect(metric("catching_up_entries")).toBe(catchingUp?.entries);
  expect(metric("catching_up_estimated_entries")).toBe(ENTRIES);
  expect(metric("catching_up_remaining_seconds")).toBeGreaterThan(0);
  expect(metric("lag_changes")).toBe(lag?.changes);
  expect((await a.run("status")).stdout).toMatch(/of about 1,000 entries, .* left\)$/m);
  await page?.getByText(/of about 1,000 entries .* left$/).waitFor();

  throttle.allow(Number.POSITIVE_INFINITY);
  await a.linkIs(throttled, "in-sync");
  expect(await readReadiness(a)).toEqual({ status: 200, reasons: [] });
  await converge(a, synced);
  await expired.linkIs(a, "certificate-expired");

  // The partner also reports the refused connection, but its status does not become degraded.
  const got = await shownBy(a);
  const refused = await closed.daemon.logged("connection_refused");
  expect(refused).toMatchObject({ level: "warn", code: "certificate_not_pinned", msg: expect.stringContaining(got) });
  expect(await closed.run("status")).toMatchObject({ exitCode: 0, stdout: expect.stringContaining(got) });
  expect((await closed.status()).refusedConnections[0]).toMatchObject({ code: "certificate_not_pinned" });
});

it("a node is not ready before its first pull, and gives the reason for each partner", async () => {
  const a = await createNode();
  const silent = await silentOrigin();
  for (const origin of [silent, NOBODY]) await a.addPartner(a, { origin, certificate: oneOfItsOwn(origin) });
  await a.start();
  await a.linkIs({ origin: NOBODY }, "unreachable");
  const { status, reasons } = await readReadiness(a);
  expect(status).toBe(503);
  expect(reasons[0]).toBe("This node has not pulled any data yet.");
  expect(reasons[1]).toBe(`${silent} is never-connected: No connection has been attempted yet.`);
  expect(reasons[2]).toContain(`${NOBODY} is unreachable: `);
});

it("sends nothing to a client without a certificate, and reports the attempt to the operator", async () => {
  const a = await createNode();
  await a.start();
  const socket = connect({
    host: "127.0.0.1",
    port: a.port,
    rejectUnauthorized: false,
    ALPNProtocols: ["concordat/1"],
  });
  let received = 0;
  socket.on("data", (bytes) => {
    received += bytes.length;
  });
  socket.on("error", () => undefined);
  await once(socket, "close");
  expect(received).toBe(0);
  expect(await a.daemon.logged("connection_refused")).toMatchObject({ level: "warn", code: "certificate_missing" });
  expect((await a.run("status")).stdout).toContain("certificate");
  expect((await a.status()).refusedConnections[0]).toMatchObject({ code: "certificate_missing" });
});
