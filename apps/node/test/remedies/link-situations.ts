import { randomBytes } from "node:crypto";
import { cp, readFile, rename, rm } from "node:fs/promises";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { createServer as createTlsServer } from "node:tls";
import type { CONDITION_KINDS, Step, Trouble } from "@concordat/http-api/json";
import { createIdentity, saveIdentity } from "@concordat/identity";
import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { expect, onTestFinished } from "vitest";
import { smallDisk } from "../chaos/small-disk.js";
import { exchangeBootMarker } from "../testing/boot-marker.js";
import { MovableClock } from "../testing/clock-shift.js";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import { createNodes, createPair, createSyncedPair } from "../testing/nodes.js";
import type { Situation } from "./follow-remedy.js";
import type { Plants } from "./plant.js";

export const QUICK = "task_poll_interval = 1\n";
/** With the `QUICK` poll interval, a change is late if it has not arrived after five seconds. */
export const LATE_MS = 6_000;

export const YEAR_MS = 365 * 86_400_000;

export const identityOf = (origin: string, nowMs = Date.now()) =>
  createIdentity({ origin, nowMs, randomBytes: (length) => randomBytes(length) });

/** Sets up two nodes that are in sync and share one entry. */
export const synced = async (
  replication = QUICK,
  settings = "",
): Promise<Situation & { readonly others: [TestNode] }> => {
  const [a, b] = await createSyncedPair(replication, settings);
  const precious = [await a.put({ title: "precious" })];
  await eventually(() => b.has(precious[0] as string), Boolean);
  return { node: a, others: [b], precious };
};

/** Makes `node` pin a certificate that differs from the certificate that `partner` presents. */
const mispin = async (node: TestNode, partner: TestNode): Promise<void> => {
  const other = identityOf(partner.origin).certificate.base64;
  const own = await partner.certificate();
  await node.editConfig((text) => text.replace(own, other));
  await node.reload();
};

const dropPartner = (node: TestNode, { origin }: TestNode): Promise<void> =>
  node.editConfig((text) => text.replace(new RegExp(`\\[replication\\."${origin}"\\]\\n(.+\\n)+`), ""));

/** Sets up two partners that were filled independently, and are therefore in different domains. */
export const strangers = async (): Promise<Situation & { readonly others: [TestNode] }> => {
  const [a, b] = await createPair();
  for (const node of [a, b]) await node.addReplicationLines(QUICK);
  await a.addPartner(b);
  await b.addPartner(a);
  await Promise.all([a.start(), b.start()]);
  const precious = await Promise.all([a.put({ title: "of A" }), b.put({ title: "of B" })]);
  return { node: a, others: [b], precious };
};

/** Sets up a partner that lost its database and has accepted writes since then. */
const lostPrimary = async (): Promise<Situation> => {
  const [a, b] = await createSyncedPair(QUICK);
  const precious = [await a.put({ title: "precious" })];
  await eventually(() => b.has(precious[0] as string), Boolean);
  await a.stop();
  await a.loseDatabase();
  await a.start();
  return { node: b, others: [a], precious: [...precious, await a.put({ title: "after the loss" })] };
};

/** Sets up two unrelated databases that have the same domain UUID. */
const namesakes = async (): Promise<Situation> => {
  const [a, b] = await createPair();
  const domains = await Promise.all([a, b].map(createNamesake));
  expect(new Set(domains).size).toBe(1);
  await a.addPartner(b);
  await b.addPartner(a);
  await Promise.all([a.start(), b.start()]);
  return { node: a, others: [b], precious: [await a.put({ title: "of A" }), await b.put({ title: "of B" })] };
};

/**
 * Creates a database with a fixed domain UUID. The first two calls to the random source return fixed bytes for the
 * domain UUID. The third call returns a random server UUID.
 */
const createNamesake = async ({ directory }: TestNode): Promise<string> => {
  let drawn = 0;
  const bytes = (length: number): Uint8Array => {
    drawn += 1;
    return drawn < 3 ? new Uint8Array(length).fill(7) : randomBytes(length);
  };
  const random = { bytes, fraction: Math.random };
  const replica = await openReplica({ storage: lmdbStorage(join(directory, "data")), random });
  await replica.close();
  return replica.domainUuid;
};

const skewedBy = async (seconds: number): Promise<Situation> => {
  const [a, b] = await createPair();
  for (const node of [a, b]) await node.addReplicationLines(QUICK);
  await a.addPartner(b);
  await b.addPartner(a, { automaticRefresh: true });
  const clock = new MovableClock(seconds);
  b.clock = clock;
  await a.start();
  await b.start();
  await b.linkIs(a, Math.abs(seconds) > 300 ? "clock-skew" : "in-sync");
  const set = async () => {
    clock.secondsAhead = 0;
    // Reconnect now, instead of waiting for the next heartbeat to reveal the corrected clock.
    await a.pause(b);
    await a.resume(b);
  };
  return { node: a, others: [b], acts: { "set-clock": set } };
};

/** Sets up an unrelated server that listens on the partner's port. */
const impostor = async (kind: "tls" | "plain"): Promise<Situation> => {
  const situation = await synced();
  return { ...situation, acts: { "replace-program": await impersonate(situation.others[0], kind) } };
};

/** Replaces a node with an unrelated server on the same port. Returns a function that brings the node back. */
export const impersonate = async (partner: TestNode, kind: "tls" | "plain"): Promise<() => Promise<void>> => {
  const pem = await readFile(join(partner.directory, "data/identity.pem"), "utf8");
  await partner.stop();
  const answer = (socket: Socket) =>
    void socket
      .on("error", () => undefined)
      .resume()
      .end("HTTP/1.1 400\r\n\r\n");
  const server = kind === "tls" ? createTlsServer({ key: pem, cert: pem }, answer) : createServer(answer);
  await new Promise<void>((done) => server.listen(partner.port, "127.0.0.1", done));
  const close = () => new Promise((done) => server.close(done));
  onTestFinished(() => void close());
  return async () => {
    await close();
    await partner.start();
  };
};

/** Sets up a node that pins a partner certificate created `yearsAgo` years ago. */
export const certificateMade = async (
  yearsAgo: number,
  type: "mutual-pull" | "allow-pull" = "mutual-pull",
): Promise<Situation & { readonly others: [TestNode] }> => {
  const [a, b] = await createPair();
  await saveIdentity(join(b.directory, "data"), identityOf(b.origin, Date.now() - yearsAgo * YEAR_MS));
  for (const node of [a, b]) await node.addReplicationLines(`${QUICK}certificate_renew_before = "never"\n`);
  await a.addPartner(b, { type });
  await b.addPartner(a, { automaticRefresh: true, type: type === "allow-pull" ? "pull" : type });
  await Promise.all([a.start(), b.start()]);
  return { node: a, others: [b], precious: [await a.put({ title: "precious" })] };
};

/** Sets up a node whose disk and memory were rolled back. Only a read-only partner still has the lost changes. */
const forkedBeforeReaders = async (): Promise<Situation> => {
  const [a, b] = await createPair();
  for (const node of [a, b]) await node.addReplicationLines(QUICK);
  await a.addPartner(b, { type: "allow-pull" });
  await b.addPartner(a, { type: "pull", automaticRefresh: true });
  await a.start();
  const precious = [await a.put({ title: "before the copy" })];
  await b.start();
  await b.linkIs(a, "in-sync");
  await a.stop();
  const data = join(a.directory, "data");
  const copy = join(a.directory, "data-copy");
  await cp(data, copy, { recursive: true });
  const memory = await exchangeBootMarker(data);
  await a.start();
  precious.push(await a.put({ title: "forgotten" }));
  await eventually(() => b.has(precious[1] as string), Boolean);
  await a.stop();
  await rm(data, { recursive: true });
  await rename(copy, data);
  await exchangeBootMarker(data, memory);
  await a.start();
  precious.push(await a.put({ title: "written after it went back" }));
  const bothWays = async ({ on }: Step) => {
    const node = on === b.origin ? b : a;
    await node.editConfig((text) =>
      text.replace(/type = "(allow-)?pull"\n(consumer|supplier)_cert/, 'type = "mutual-pull"\npartner_cert'),
    );
  };
  return { node: a, others: [b], precious, acts: { "edit-configuration": bothWays } };
};

/**
 * Sets up a node whose disk was rolled back, and a partner that has pulled its later writes. A third node then reveals
 * the fork, so the first node announces those writes again under a new server UUID.
 */
const withWithdrawnChanges = async (): Promise<Situation> => {
  const [a, b, c] = (await createNodes(3)) as [TestNode, TestNode, TestNode];
  for (const node of [a, b, c]) await node.addReplicationLines(QUICK);
  for (const partner of [b, c]) await a.addPartner(partner);
  for (const node of [b, c]) await node.addPartner(a, { automaticRefresh: true });
  await a.start();
  const precious = [await a.put({ title: "before the copy" })];
  await Promise.all([b.start(), c.start()]);
  for (const node of [b, c]) await node.linkIs(a, "in-sync");
  for (const node of [b, c]) {
    await node.editConfig((text) => text.replace(/^automatic_refresh = true/m, "automatic_refresh = false"));
    await node.reload();
  }
  await Promise.all([a.stop(), b.stop(), c.stop()]);
  const data = join(a.directory, "data");
  const copy = join(a.directory, "data-copy");
  await cp(data, copy, { recursive: true });
  const memory = await exchangeBootMarker(data);
  await Promise.all([a.start(), b.start()]);
  precious.push(await a.put({ title: "forgotten" }));
  await eventually(() => b.has(precious[1] as string), Boolean);
  await Promise.all([a.stop(), b.stop()]);
  await rm(data, { recursive: true });
  await rename(copy, data);
  // Restore the boot marker too, because only a snapshot that includes the machine's memory forks the node's history.
  await exchangeBootMarker(data, memory);
  await Promise.all([a.start(), c.start()]);
  precious.push(await a.put({ title: "written after it went back" }));
  await eventually(() => c.has(precious[2] as string), Boolean);
  await b.start();
  await a.daemon.logged("fork_healed");
  return { node: c, others: [a, b], precious };
};

type Reported = keyof typeof CONDITION_KINDS;

type LinkCode = (Trouble & Reported) | "partner-database-replaced";

export const LINK_SITUATIONS: Readonly<Record<LinkCode, Plants>> = {
  paused: [
    async () => {
      const situation = await synced();
      await situation.node.pause(situation.others[0]);
      return situation;
    },
  ],
  unreachable: [
    async () => {
      const situation = await synced();
      const [partner] = situation.others;
      await partner.stop();
      return { ...situation, acts: { "make-reachable": () => partner.start() } };
    },
  ],
  "name-not-resolved": [
    async () => {
      const situation = await synced();
      const { node, others } = situation;
      const wrong = `repl://concordat.invalid:${others[0].port}`;
      await node.editConfig((text) => text.replace(others[0].origin, wrong));
      await node.reload();
      const correct = () => node.editConfig((text) => text.replace(wrong, others[0].origin));
      return { ...situation, acts: { "edit-configuration": correct } };
    },
  ],
  "certificate-refused": [
    async () => {
      const situation = await synced();
      await mispin(situation.others[0], situation.node);
      return situation;
    },
    async () => {
      const situation = await synced();
      const { node, others } = situation;
      await dropPartner(others[0], node);
      await others[0].reload();
      return { ...situation, acts: { "edit-configuration": () => dropPartner(node, others[0]) } };
    },
  ],
  "certificate-not-pinned": [
    async () => {
      const situation = await synced();
      await mispin(situation.node, situation.others[0]);
      return situation;
    },
  ],
  "certificate-expired": [() => certificateMade(5)],
  "certificate-missing": [() => impostor("plain")],
  "domain-mismatch": [strangers, strangers],
  "partner-database-replaced": [lostPrimary, lostPrimary],
  "refresh-required": [withWithdrawnChanges],
  unwilling: [
    async () => {
      const situation = await synced();
      await situation.others[0].pause(situation.node);
      return situation;
    },
  ],
  "no-overlap": [namesakes, namesakes],
  "clock-skew": [() => skewedBy(600)],
  "duplicate-server-uuid": [forkedBeforeReaders],
  "storage-full": [
    async () => {
      const situation = await synced();
      const { node, others } = situation;
      const precious = [...(situation.precious ?? [])];
      await node.stop();
      const disk = await smallDisk(join(node.directory, "data"), 6);
      node.launcher = disk.launcher;
      node.isProcess = true;
      await node.start();
      for (let count = 0; count < 40; count += 1) precious.push(await others[0].put({ text: "x".repeat(200_000) }));
      const make = () => disk.freeSpace(node.process.pid ?? 0);
      return { ...situation, precious, acts: { "make-room": make }, release: disk.remove };
    },
  ],
  "protocol-error": [() => impostor("tls")],
};

/**
 * The codes that are not about links. This type lets the compiler check that every code has a test setup in some file.
 */
export type OtherCode = Exclude<Reported, LinkCode>;

export { skewedBy };
