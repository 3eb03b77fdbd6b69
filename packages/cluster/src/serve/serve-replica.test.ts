import { randomBytes } from "node:crypto";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import os, { tmpdir } from "node:os";
import { join } from "node:path";
import { describeMember, type MembershipState, type Statement, withStatements } from "@concordat/membership";
import { openReplica, type Replica, SILENT_LOG } from "@concordat/replica";
import { RELEASE } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { freePort } from "../../../../apps/node/test/testing/free-port.js";
import { readMembership, writeMembership } from "../membership/membership-file.js";
import { type ServedReplica, serve } from "./serve-replica.js";

let folder: string;
let replicas: Replica[];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "concordat-serve-"));
  replicas = [];
});

afterEach(async () => {
  await Promise.all(replicas.map((replica) => replica.close()));
  rmSync(folder, { recursive: true });
});

const node = async (name: string): Promise<{ replica: Replica; served: ServedReplica; origin: string }> => {
  const replica = await openReplica({ storage: memoryStorage() });
  replicas.push(replica);
  const origin = `repl://127.0.0.1:${await freePort()}`;
  return { replica, origin, served: await serve(replica, { directory: join(folder, name), origin }) };
};

it("replicates between applications that are configured as partners, and stops when the replica closes", async () => {
  const [a, b] = [await node("a"), await node("b")];
  await a.replica.create({ title: "over TLS" });
  await a.served.setPartners([{ origin: b.origin, certificate: b.served.certificate }]);
  await b.served.setPartners([{ origin: a.origin, certificate: a.served.certificate, automaticRefresh: true }]);
  expect(await b.replica.waitFor(a.replica.token())).toEqual({ kind: "seen" });
  const uuid = await b.replica.create({ title: "and back" });
  expect(await a.replica.waitFor(b.replica.token())).toEqual({ kind: "seen" });
  expect((await a.replica.get(uuid))?.attributes).toEqual({ title: "and back" });

  await b.replica.close();
  await vi.waitFor(() => expect(a.replica.status().partners[0]?.state).toBe("unreachable"));
  const again = await openReplica({ storage: memoryStorage() });
  replicas.push(again);
  // The port is free again, and the certificate is still the same.
  const served = await serve(again, { directory: join(folder, "b"), origin: b.origin });
  expect(served.certificate).toBe(b.served.certificate);
});

it("disconnects a node without partners, and lets a third node resolve the resulting conflict", async () => {
  const [a, b, c] = [await node("a"), await node("b"), await node("c")];
  const uuid = await a.replica.create({ title: "bread" });
  const toA = [{ origin: a.origin, certificate: a.served.certificate, automaticRefresh: true }];
  await a.served.setPartners([b, c].map(({ origin, served }) => ({ origin, certificate: served.certificate })));
  for (const { served } of [b, c]) await served.setPartners(toA);
  const readTitles = () => Promise.all(replicas.map(async (replica) => (await replica.get(uuid))?.attributes.title));
  await expect.poll(readTitles).toEqual(["bread", "bread", "bread"]);

  await b.served.setPartners([]);
  await b.replica.modify(uuid, { title: "rye" });
  const writtenAtMs = Date.now();
  await expect.poll(() => Date.now()).toBeGreaterThan(writtenAtMs);
  await a.replica.modify(uuid, { title: "white" });
  await expect.poll(readTitles).toEqual(["white", "rye", "white"]);

  await b.served.setPartners(toA);
  await expect.poll(readTitles).toEqual(["white", "white", "white"]);
  await expect.poll(async () => (await c.replica.conflicts()).conflicts).toHaveLength(1);
  for (const { id } of (await c.replica.conflicts()).conflicts)
    await c.replica.resolveConflict(id, { action: "keep-loser" });
  await expect.poll(readTitles).toEqual(["rye", "rye", "rye"]);
  for (const replica of replicas) expect((await replica.conflicts()).conflicts).toEqual([]);
});

it("a served replica reconnects to its partners after the machine has been asleep", async () => {
  const a = await node("a");
  const replica = await openReplica({ storage: memoryStorage() });
  replicas.push(replica);
  const info = vi.fn();
  const served = await serve(replica, { directory: join(folder, "laptop"), log: { ...SILENT_LOG, info } });
  await served.members.join(await a.served.members.invite());
  const setPartners = vi.spyOn(replica, "setPartners");

  // During a sleep, the uptime advances while the monotonic clock stands still.
  const { uptime } = os;
  const asleep = vi.spyOn(os, "uptime").mockImplementation(() => uptime() + 3_600);
  syncBuiltinESMExports();
  onTestFinished(() => {
    asleep.mockRestore();
    syncBuiltinESMExports();
  });
  await vi.waitFor(() => expect(info.mock.calls.map(([event]) => event)).toContain("woken_up"), 10_000);
  expect(setPartners).toHaveBeenCalled();

  await a.replica.create({ title: "to the laptop" });
  await replica.create({ title: "from the laptop" });
  expect(await replica.waitFor(a.replica.token())).toEqual({ kind: "seen" });
  expect(await a.replica.waitFor(replica.token())).toEqual({ kind: "seen" });
});

it("limits the bandwidth of connections with a partner", async () => {
  const [a, b] = [await node("a"), await node("b")];
  const bytes = 400_000;
  await a.replica.create({ photo: randomBytes(bytes) });
  await a.replica.create({ photo: randomBytes(bytes) });
  await a.served.setPartners([{ origin: b.origin, certificate: b.served.certificate }]);
  const limited = { origin: a.origin, certificate: a.served.certificate, bandwidthMax: 500_000 };
  const startedAtMs = performance.now();
  await b.served.setPartners([{ ...limited, automaticRefresh: true }]);
  expect(await b.replica.waitFor(a.replica.token())).toEqual({ kind: "seen" });
  expect(performance.now() - startedAtMs).toBeGreaterThan((bytes * 1_000) / limited.bandwidthMax);
  await expect(b.served.setPartners([{ ...limited, bandwidthMax: 10 }])).rejects.toMatchObject({
    code: "invalid_argument",
  });
});

it("lets applications join with a token from any member", async () => {
  const [a, b, c] = [await node("a"), await node("b"), await node("c")];
  await a.replica.create({ title: "before anybody joined" });
  for (const { served } of [b, c]) {
    expect(await served.members.join(await a.served.members.invite())).toMatchObject({ kind: "joined", entries: 1 });
  }
  const uuid = await c.replica.create({ title: "from the last one" });
  expect(await b.replica.waitFor(c.replica.token())).toEqual({ kind: "seen" });
  expect((await b.replica.get(uuid))?.attributes).toEqual({ title: "from the last one" });
  expect(b.served.members.list().map(({ origin }) => origin)).toEqual([a, b, c].map(({ origin }) => origin));
  await a.served.members.remove(b.origin);
  await vi.waitFor(() => expect(b.served.members.list().some(({ isSelf }) => isSelf)).toBe(false));
  expect(c.replica.status().partners.map(({ origin }) => origin)).toEqual([a.origin]);
  await expect(b.served.members.join("hello")).rejects.toMatchObject({ code: "not_a_token" });
});

it("reports the version of Concordat to the other members, and not the version of this package", async () => {
  const [a, b] = [await node("a"), await node("b")];
  await b.served.members.join(await a.served.members.invite());
  const reported = () => a.served.members.list().find(({ isSelf }) => !isSelf)?.report?.version;
  await expect.poll(reported, { timeout: 10_000 }).toBe(RELEASE);
});

it("throws when a join fails, with a message that refers to library calls instead of CLI commands", async () => {
  const [a, b] = [await node("a"), await node("b")];
  await a.replica.create({ title: "what the others have" });
  await b.replica.create({ title: "its own" });
  const token = await a.served.members.invite();
  await expect(b.served.members.join(token)).rejects.toMatchObject({
    code: "join_refused",
    message: expect.stringContaining("{ keepLocalChanges: true }"),
  });
  expect(b.served.members.list()).toEqual([]);
  expect(await b.served.members.join(token, { keepLocalChanges: true })).toMatchObject({ kind: "joined", entries: 2 });
  const c = await node("c");
  const refused = c.served.members.join(token);
  await expect(refused).rejects.toThrow(/Create a new token with `members.invite\(\)`\.$/);
  await expect(c.served.members.join("hello")).rejects.not.toThrow(/concordat /);
});

it("rejects invalid serve() options and explains why", async () => {
  const { replica, origin, served } = await node("a");
  const directory = join(folder, "other");
  const { certificate } = served;
  const wrong: [Parameters<typeof serve>[1], RegExp][] = [
    [{ directory, origin: "127.0.0.1:8444" }, /Did you mean repl:\/\/127.0.0.1:8444/],
    [{ directory, origin, partners: [{ origin, certificate }] }, /is this node/],
    [{ directory, origin, partners: [{ origin: "repl://b:1", certificate: "abc" }] }, /certificate of repl:\/\/b:1/],
    [{ directory, origin }, /Cannot listen on .*already in use/],
  ];
  for (const [options, message] of wrong)
    await expect(serve(replica, options)).rejects.toMatchObject({
      code: "invalid_argument",
      message: expect.stringMatching(message),
    });
});

it("rejects serve() arguments of the wrong type before it creates the directory", async () => {
  const replica = await openReplica({ storage: memoryStorage() });
  replicas.push(replica);
  const directory = join(folder, "other");
  const partner = { origin: "repl://127.0.0.1:1", certificate: (await node("a")).served.certificate };
  const wrong: [unknown, string][] = [
    [undefined, "The options of serve() must be an object, but got undefined."],
    [directory, "The options of serve() must be an object"],
    [{}, "The option directory must be the path of a directory, but got undefined."],
    [{ directory: "" }, 'The option directory must be the path of a directory, but got "".'],
    [{ directory, partners: partner }, "The option partners must be an array, but got an object."],
    [{ directory, partners: [partner.origin] }, `A partner must be an object, but got "${partner.origin}".`],
    [{ directory, partners: [{ ...partner, type: "push" }] }, 'The option type must be one of "mutual-pull"'],
    [{ directory, partners: [{ ...partner, automaticRefresh: "false" }] }, "must be true or false"],
    [{ directory, log: () => {} }, "The option log must be an object with the methods"],
  ];
  for (const [options, message] of wrong)
    await expect(serve(replica, options as never), message).rejects.toMatchObject({
      code: "invalid_argument",
      message: expect.stringContaining(message),
    });
  await expect(serve(Promise.resolve(replica) as never, { directory })).rejects.toThrow("await openReplica");
  expect(existsSync(directory)).toBe(false);
});

it("rejects an unknown option of serve()", async () => {
  const replica = await openReplica({ storage: memoryStorage() });
  replicas.push(replica);
  const options = { directory: folder, origin: new URL(`repl://127.0.0.1:${await freePort()}`), partners: null };
  await expect(serve(replica, { ...options, partner: [] } as never)).rejects.toThrow('Did you mean "partners"?');
  await serve(replica, { ...options, unset: undefined } as never);
});

it("starts even if a site's profile contains an invalid certificate", async () => {
  const hq = await node("hq");
  const [shop, again] = [
    await openReplica({ storage: memoryStorage() }),
    await openReplica({ storage: memoryStorage() }),
  ];
  replicas.push(shop, again);
  const { members } = await serve(shop, { directory: join(folder, "shop") });
  await members.join(await hq.served.members.invite({ name: "shop", reads: ["all"] }));
  await Promise.all([shop.close(), hq.replica.close()]);

  const directory = join(folder, "hq");
  const { secret } = (await readMembership(join(folder, "shop"))) as MembershipState;
  const state = (await readMembership(directory)) as MembershipState;
  const whereabouts = { origin: "shop", certificates: [Uint8Array.of(1, 2, 3)] };
  const profile = describeMember(state.membership, secret, whereabouts, Date.now()) as Statement;
  await writeMembership(directory, { ...state, membership: withStatements(state.membership, [profile]) });
  const served = await serve(again, { directory, origin: hq.origin });
  expect(served.members.list().map(({ origin }) => origin)).toEqual([hq.origin, "shop"]);
  expect(again.status().partners).toEqual([]);
});

it("a site invitation uses the replica's area attribute, and is rejected if it specifies a different attribute", async () => {
  const [hq, shop] = [
    await openReplica({ storage: memoryStorage(), area: "branch" }),
    await openReplica({ storage: memoryStorage() }),
  ];
  replicas.push(hq, shop);
  const { members } = await serve(hq, {
    directory: join(folder, "hq"),
    origin: `repl://127.0.0.1:${await freePort()}`,
  });
  const rights = { name: "north", reads: ["north"], writes: ["north"] };
  await expect(members.invite({ ...rights, attribute: "area" })).rejects.toThrow('area attribute "branch"');
  await (await serve(shop, { directory: join(folder, "shop") })).members.join(await members.invite(rights));
  expect(shop.status().site?.attribute).toBe("branch");
});
