// The tests share one cluster, and each test has its own person. The nodes use LMDB, or PostgreSQL if
// DIRECTORY_POSTGRES_URL names a database in which the tests may create schemas.
import { randomBytes } from "node:crypto";
import type { Storage, Uuid } from "concordat";
import { postgresStorage } from "concordat/postgres";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { Administration } from "../src/administration.js";
import { ATTEMPTS_MAX, Authentication, LOCK_OUT_MS, SESSION_MS, type Session } from "../src/authentication.js";
import type { DirectoryNode } from "../src/directory-node.js";
import { LocalCluster, waitUntil } from "../src/local-cluster.js";
import { StaleNodeError } from "../src/lookup.js";
import { STALENESS_MAX_MS } from "../src/open-directory.js";
import { revokeLocally } from "./revocation.js";

const PASSWORD = "first password";
const PATIENT_MS = 60_000;
const POSTGRES_URL = process.env.DIRECTORY_POSTGRES_URL;

const openPostgres = (name: string): Storage => {
  const url = new URL(POSTGRES_URL ?? "");
  url.searchParams.set("schema", `directory_${name}_${randomBytes(4).toString("hex")}`);
  return postgresStorage(url.href);
};

const cluster = await LocalCluster.start(POSTGRES_URL ? openPostgres : undefined);
const [a, b, c] = cluster.nodes;
// Only C revokes while it is isolated. A and B always have a partner, which a busy machine can delay.
for (const node of [a, b]) Object.assign(node, { admin: new Administration(node.db, PATIENT_MS) });
afterAll(() => cluster.close());

const createPerson = async (name: string): Promise<Uuid> => {
  const person = await a.admin.createPerson(name);
  await a.admin.setPassword(person, PASSWORD);
  await cluster.sync();
  return person;
};

const logIn = async ({ auth }: Pick<DirectoryNode, "auth">, name: string, password = PASSWORD): Promise<Session> => {
  const outcome = await auth.logIn(name, password);
  if (outcome.kind !== "accepted") throw new Error(`The log-in of ${name} was ${outcome.kind}.`);
  return outcome;
};

const read = (node: DirectoryNode, name: string) => node.read(new Request(`http://localhost/people/${name}`));

const rightsOf = async (node: DirectoryNode, name: string) => {
  const body = (await (await read(node, name)).json()) as { groups: { name: string }[]; sshKeys: string[] };
  return [...body.groups.map((group) => group.name), ...body.sshKeys];
};

/** Ends the partition, and expects the same answer from every node. */
const expectEverywhere = async (ask: (node: DirectoryNode) => Promise<unknown>, expected: unknown): Promise<void> => {
  await cluster.sync();
  expect(await Promise.all(cluster.nodes.map(ask))).toEqual([expected, expected, expected]);
};

test("a member, a subgroup, a key and a session are revoked by a node that never saw them", async () => {
  const [admins, team] = [await a.admin.createGroup("admins"), await a.admin.createGroup("team")];
  const ann = await createPerson("ann");
  await cluster.isolate(c);
  await a.admin.addMember(team, ann);
  await a.admin.addMember(admins, ann);
  await a.admin.addSubgroup(admins, team);
  await a.admin.setSshKey(ann, "laptop", "ssh-ed25519 AAAA");
  const { token, sessionId } = await logIn(a, "ann");
  expect([await rightsOf(a, "ann"), await a.auth.verify(token)]).toEqual([["admins", "team", "ssh-ed25519 AAAA"], ann]);

  await revokeLocally(c.admin.removeMember(admins, ann));
  await revokeLocally(c.admin.removeSubgroup(admins, team));
  await revokeLocally(c.admin.removeSshKey(ann, "laptop"));
  await revokeLocally(c.admin.endSession(ann, sessionId));
  await expectEverywhere((node) => rightsOf(node, "ann"), ["team"]);
  await expectEverywhere((node) => node.auth.verify(token), undefined);
});

test("disabling an account ends a session that the node has not seen, even if the account is enabled again", async () => {
  const bob = await createPerson("bob");
  await cluster.isolate(c);
  const { token } = await logIn(c, "bob");
  await a.admin.disable(bob);
  expect(await c.auth.verify(token)).toBe(bob);
  await expectEverywhere((node) => node.auth.logIn("bob", PASSWORD), { kind: "rejected" });
  expect((await read(c, "bob")).status).toBe(404);

  await b.admin.enable(bob);
  await expectEverywhere((node) => node.auth.verify(token), undefined);
  const later = await logIn(c, "bob");
  await expectEverywhere((node) => node.auth.verify(later.token), bob);
});

test("an account is disabled by a node that missed that it had been enabled", async () => {
  const cy = await createPerson("cy");
  await a.admin.disable(cy);
  await cluster.sync();
  await cluster.isolate(c);
  await a.admin.enable(cy);
  await logIn(a, "cy");
  await revokeLocally(c.admin.disable(cy));
  await expectEverywhere((node) => node.auth.logIn("cy", PASSWORD), { kind: "rejected" });
});

test("a new password replaces the old one, and ends the sessions of other nodes", async () => {
  const dee = await createPerson("dee");
  await cluster.isolate(c);
  await a.admin.setPassword(dee, "second password");
  const { token } = await logIn(c, "dee");
  await expectEverywhere((node) => node.auth.verify(token), undefined);
  expect(await c.auth.logIn("dee", PASSWORD)).toEqual({ kind: "rejected" });
  expect(await c.auth.verify((await logIn(c, "dee", "second password")).token)).toBe(dee);
});

test("failed attempts on all nodes lock an account, until time passes or the password is set", async () => {
  const eve = await createPerson("eve");
  await cluster.isolate(c);
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) await (attempt % 2 ? a : c).auth.logIn("eve", "wrong");
  await expectEverywhere((node) => node.auth.logIn("eve", PASSWORD), { kind: "locked" });
  await logIn({ auth: new Authentication(b.db, () => Date.now() + LOCK_OUT_MS) }, "eve");

  const guesses = await Promise.all(Array.from({ length: ATTEMPTS_MAX + 2 }, () => b.auth.logIn("eve", "wrong")));
  expect(guesses.filter(({ kind }) => kind === "rejected")).toHaveLength(ATTEMPTS_MAX);
  await b.admin.setPassword(eve, "second password");
  await logIn(b, "eve", "second password");
});

test("a session expires, and an invalid token is rejected", async () => {
  const fay = await createPerson("fay");
  const { token, sessionId } = await logIn(a, "Fay");
  const auth = new Authentication(a.db, () => Date.now() + SESSION_MS);
  expect(await auth.verify(token)).toBeUndefined();
  for (const invalid of ["", "fay", `${fay}.guess`, `${sessionId}.guess.${a.db.token()}`, `${sessionId}..x`])
    expect(await a.auth.verify(invalid)).toBeUndefined();
  expect(await a.auth.verify(token)).toBe(fay);
});

test("a new session works at once on the other nodes, even if the password is new too", async () => {
  const jo = await createPerson("jo");
  const patient = new Authentication(c.db, Date.now, PATIENT_MS);
  await cluster.isolate(c);
  await a.admin.setPassword(jo, "second password");
  const { token } = await logIn(a, "jo", "second password");
  expect(await c.auth.verify(token)).toBeUndefined();
  const [person] = await Promise.all([patient.verify(token), cluster.sync()]);
  expect(person).toBe(jo);
  expect(await patient.verify((await logIn(b, "jo", "second password")).token)).toBe(jo);
});

test("a revocation says whether another node has stored it", async () => {
  const kim = await createPerson("kim");
  await cluster.isolate(c);
  await expect(c.admin.disable(kim)).rejects.toMatchObject({ code: "not_sent_yet" });
  await new Administration(a.db, PATIENT_MS).disable(kim);
  expect((await read(b, "kim")).status).toBe(404);
});

test("retention deletes the old records of log-ins, and the history has only the changes of rights", async () => {
  const lee = await createPerson("lee");
  const earlier = new Authentication(a.db, () => Date.now() - 2 * 86_400_000);
  await logIn({ auth: earlier }, "lee");
  await earlier.logIn("lee", "wrong");
  const { token, sessionId } = await logIn(a, "lee");
  await a.admin.endSession(lee, sessionId);
  await a.admin.disable(lee);
  await cluster.sync();
  await a.db.runRetention({ includeRecent: true });
  const countRecords = ({ db: { kinds } }: DirectoryNode) =>
    Promise.all([kinds.session, kinds.logOut, kinds.attempt].map((kind) => kind.count({ person: lee })));
  await expectEverywhere(countRecords, [1, 1, 0]);

  const { transactions } = await a.db.history({ limit: 1 });
  expect(JSON.stringify(transactions)).toMatch(/disabled/);
  expect(JSON.stringify(await a.db.history())).not.toMatch(/scrypt|secretHash|expiresAt/);
  await a.admin.enable(lee);
  expect(await a.auth.verify(token)).toBeUndefined();
});

test("a short password, an SSH key with a line break or options, and too many keys are rejected", async () => {
  const max = await a.admin.createPerson("max@example.com");
  for (const password of ["", "1234567"]) await expect(a.admin.setPassword(max, password)).rejects.toThrow(RangeError);
  for (const key of [
    "ssh-ed25519 AAAA a\nssh-rsa BBBB",
    'command="id" ssh-ed25519 AAAA',
    `ssh-rsa ${"A".repeat(5_000)}`,
  ])
    await expect(a.admin.setSshKey(max, "laptop", key)).rejects.toThrow("SSH key");
  await a.admin.setSshKey(max, "laptop", "ssh-ed25519 AAAA my laptop\n");
  expect(await rightsOf(a, "max%40example.com")).toEqual(["ssh-ed25519 AAAA my laptop"]);

  const set = Object.fromEntries(Array.from({ length: 99 }, (_, at) => [at, "ssh-ed25519 AAAA"]));
  await a.db.kinds.person.modify(max, { sshKeys: { set } });
  await a.admin.setSshKey(max, "laptop", "ssh-ed25519 BBBB");
  await expect(a.admin.setSshKey(max, "phone", "ssh-ed25519 BBBB")).rejects.toThrow(RangeError);
});

test("nested groups may form a cycle, and a deleted group grants nothing", async () => {
  const [north, south] = [await a.admin.createGroup("north"), await a.admin.createGroup("south")];
  const gus = await createPerson("gus");
  await cluster.isolate(c);
  await a.admin.addMember(north, gus);
  await a.admin.addSubgroup(south, north);
  await c.admin.addSubgroup(north, south);
  await expectEverywhere((node) => rightsOf(node, "gus"), ["north", "south"]);
  await b.admin.deleteGroup(north);
  await expectEverywhere((node) => rightsOf(node, "gus"), []);
});

test("a name that two nodes gave to different people identifies nobody until one of them is deleted", async () => {
  await cluster.isolate(c);
  const [first, second] = [await a.admin.createPerson("jsmith"), await c.admin.createPerson("jsmith")];
  await expectEverywhere(async (node) => (await read(node, "jsmith")).status, 404);
  await b.admin.deletePerson(first);
  await expectEverywhere(
    async (node) => (await read(node, "jsmith")).json(),
    expect.objectContaining({ uuid: second }),
  );
});

test("a reader receives no hash and no session", async () => {
  const uuid = await createPerson("hal");
  await logIn(a, "hal");
  expect(await (await read(a, "hal")).json()).toEqual({ uuid, name: "hal", groups: [], sshKeys: [] });
  expect((await read(a, "No%20Name")).status).toBe(404);
});

test("a stale node decides nothing, but accepts a revocation, and its purge waits for its partners", async () => {
  const ivy = await createPerson("ivy");
  const { token } = await logIn(c, "ivy");
  await cluster.isolate(c);
  c.db.adjust({ stalenessMaxMs: 100 });
  onTestFinished(() => c.db.adjust({ stalenessMaxMs: STALENESS_MAX_MS }));
  await waitUntil(() => c.db.status().isStale);
  await expect(c.auth.logIn("ivy", PASSWORD)).rejects.toThrow(StaleNodeError);
  await expect(c.auth.verify(token)).rejects.toThrow(StaleNodeError);
  expect((await read(c, "ivy")).status).toBe(503);
  const readiness = async ({ monitor }: DirectoryNode) =>
    (await monitor(new Request("http://localhost/readyz"))).status;
  expect([await readiness(a), await readiness(c)]).toEqual([200, 503]);

  await revokeLocally(c.admin.disable(ivy));
  c.db.adjust({ stalenessMaxMs: STALENESS_MAX_MS });
  await expectEverywhere((node) => node.auth.logIn("ivy", PASSWORD), { kind: "rejected" });
});
