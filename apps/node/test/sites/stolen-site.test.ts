// Follows "Recover from a stolen site" in docs/guides/disaster-recovery.md on two daemons.
// The thief first writes through the unmodified shop, and then sends streams that no hub can recognize as false.

import { createHash } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Entry, lmdbStorage, openReplica, type Replica, type Uuid } from "@concordat/concordat";
import {
  type ChangeId,
  deletedEntry,
  type EntryState,
  ServerTable,
  type ServerUuid,
  writtenRegister,
} from "@concordat/crdt";
import {
  channelPair,
  DEFAULT_LIMITS,
  encodeEntry,
  encodeValue,
  exchangeHello,
  openConversation,
  PackedRecords,
  PROTOCOL_MINOR,
} from "@concordat/protocol";
import { outcomeOf } from "@concordat/replica/internal";
import { expect, it } from "vitest";
import { runCommand } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import { fetchOnce } from "../testing/http.js";
import { converge, type TestNode } from "../testing/node.js";
import { createCaller } from "../testing/nodes.js";
import { startHeadquarters } from "../testing/sites.js";

const GUIDE = new URL("../../../../docs/guides/disaster-recovery.md", import.meta.url);
const RIGHTS = { reads: ["all", "shared"], writes: ["shared"] };

/** Runs the commands of one of the guide's steps in the node's directory, and returns their exit codes. */
const followStep = async (step: number, node: TestNode, reference = node): Promise<unknown[]> => {
  const [, procedure = ""] = (await readFile(GUIDE, "utf8")).split("\n## Recover from a stolen site\n");
  const section = procedure.split(/\n###? /)[step] ?? "";
  const exitCodes: unknown[] = [];
  for (const [, line = ""] of section.matchAll(/^concordat (.*)$/gm)) {
    const [command = "", file] = line.replace("repl://a.example:8444", reference.origin).split(" > ");
    const words = [...command.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word);
    const { exitCode, stderr, stdout } = await runCommand(words, { cwd: node.directory });
    if (file) await writeFile(join(node.directory, file), stdout);
    exitCodes.push(exitCode === 0 || exitCode === 6 ? exitCode : stderr);
  }
  return exitCodes;
};

/** Makes `hub` pull `states` from the stolen shop, in a stream whose version vector covers `claims`. */
const supply = async (
  hub: Replica,
  states: readonly EntryState[],
  claims: readonly [ChangeId, ChangeId],
): Promise<void> => {
  const [{ server, ts }] = claims;
  const connect = (): Promise<never> => new Promise(() => undefined);
  hub.setPartners([
    { origin: "shop-7", type: "mutual-pull", automaticRefresh: false, calls: true, site: RIGHTS, connect },
  ]);
  const [near, far] = channelPair({ partners: ["shop-7", "hub"] });
  const pulling = outcomeOf(hub.pullFrom(near));
  const shop = openConversation(far, { role: "supplier", limits: DEFAULT_LIMITS });
  const { domainUuid } = hub;
  const identity = { domainUuid, serverUuid: server, software: "stolen", features: ["site"] };
  await exchangeHello(shop, {
    type: "hello",
    minor: PROTOCOL_MINOR,
    clockMicros: ts,
    limits: DEFAULT_LIMITS,
    ...identity,
  });
  await shop.receive();
  const table = new ServerTable(claims.map((claim) => claim.server));
  const records = PackedRecords.of(states.map((state) => encodeEntry(state, table.indexOf)));
  const rows = claims.map((claim) => ({ server: claim.server, seen: ts, purged: 0, lineage: { at: ts, hash: 1n } }));
  const cursor = { server, sequence: 1, commit: new Uint8Array(8).fill(1) };
  const estimate = { entries: 1, bytes: 1 };
  await shop.send({ type: "begin", kind: "incremental", domainUuid, servers: table.slice(), rows, head: 1, estimate });
  await shop.send({ type: "chunk", cursor, records });
  await shop.send({
    type: "end",
    cursor,
    count: records.length,
    digest: createHash("sha256").update(records.bytes).digest(),
  });
  await pulling;
};

const startSharingShop = async (hub: TestNode, name: string): Promise<TestNode> => {
  const shop = await createCaller(name);
  const { token } = await hub.json<{ token: string }>(
    "invite",
    "--name",
    name,
    "--reads",
    "all,shared",
    "--writes",
    "shared",
  );
  await shop.json("join", token);
  await shop.addReplicationLines("task_poll_interval = 1\n");
  await shop.start();
  return shop;
};

const expectPrices = async (nodes: readonly TestNode[], prices: Readonly<Record<string, unknown>>): Promise<void> => {
  for (const node of nodes)
    for (const [uuid, price] of Object.entries(prices)) {
      const read = async () => (await node.has(uuid)) && (await node.entry(uuid)).attributes.price;
      await eventually(read, (found) => found === price, 60_000);
    }
};

it.each(["differ silently", "stop replicating"])(
  "the guide repairs hubs that %s",
  { timeout: 240_000 },
  async (effect) => {
    const [a, b] = await startHeadquarters();
    await a.json("history", "on");
    const [stolen, honest] = [await startSharingShop(a, "shop-7"), await startSharingShop(b, "shop-8")];
    const product = (area = "shared") => a.put({ area, price: 5 });
    const [recorded, twoValues, oneSided] = [await product(), await product(), await product()];
    const [unrecorded, deleted, readOnly] = [await product(), await product(), await product("all")];
    await a.json("backup", join(a.directory, "nightly.concordat"));
    await expectPrices([b, stolen], { [readOnly]: 5 });
    await stolen.patch(recorded, { price: 0 });
    const sale = await honest.put({ price: 7 });
    await expectPrices([a, b], { [recorded]: 0, [sale]: 7 });
    const { serverUuid, site } = await stolen.status();
    const { body } = await fetchOnce({ socketPath: (site?.follows === a.origin ? a : b).socketPath, path: "/metrics" });
    expect(body).toMatch(/^concordat_site_received_bytes_total\{.*site="shop-7"\} [1-9]/m);

    for (const node of [stolen, a, b]) await node.stop();
    const ts = Date.now() * 1_000;
    const forgedId = (writer: number): ChangeId => ({
      server: `0000000${writer}${serverUuid.slice(8)}` as ServerUuid,
      ts,
    });
    for (const hub of [a, b]) {
      const replica = await openReplica({ storage: lmdbStorage(join(hub.directory, "data")), rules: "domain" });
      const priced = async (id: string, price: number, changeId = forgedId(1)): Promise<EntryState> => {
        const { createdAt, uuid } = (await replica.get(id as Uuid)) as Entry;
        const attributes = new Map([["price", { register: writtenRegister(undefined, changeId, encodeValue(price)) }]]);
        return { kind: "live", uuid, createdAt, conflictOf: undefined, attributes };
      };
      const doomed = { ...(await priced(deleted, 0)), attributes: new Map() };
      const states = [
        await priced(twoValues, hub === a ? 1 : 2, forgedId(effect === "differ silently" ? 1 : 2)),
        ...(hub === b ? [await priced(oneSided, 3)] : []),
        await priced(unrecorded, 4),
        deletedEntry(doomed, { ...forgedId(1), ts: doomed.createdAt.ts + 1 }),
        await priced(readOnly, 0, forgedId(3)),
      ];
      // If the vector omitted the waiting write, the hubs would adopt none of its rows, and would notice the forgery.
      await supply(replica, states, [forgedId(1), forgedId(3)]);
      await replica.close();
    }
    for (const hub of [a, b]) await hub.start();
    await b.linkIs(a, effect === "differ silently" ? "in-sync" : "duplicate-server-uuid");

    expect(await followStep(1, a)).toEqual([0]);
    for (const hub of [a, b]) {
      await eventually(
        () => hub.status(),
        ({ partners }) => partners.every(({ origin }) => origin !== "shop-7"),
        60_000,
      );
      expect((await hub.run("conflicts", "list")).stdout).toContain("waiting");
      expect(await followStep(2, hub)).toEqual([0]);
      expect((await hub.run("conflicts", "list")).stdout).not.toContain("waiting");
    }
    expect(await followStep(3, b, a)).toEqual([effect === "differ silently" ? 6 : expect.any(Number), 0]);
    expect(await followStep(4, a)).toEqual([0, 0, 0]);
    await expectPrices([a], { [recorded]: 5, [sale]: 7, [unrecorded]: 4, [deleted]: false });
    expect(await followStep(5, a)).toEqual([0, 0, 0, 0, 0]);

    const repaired = [recorded, twoValues, oneSided, unrecorded, deleted, readOnly].map((uuid) => [uuid, 5]);
    await expectPrices([a, b, honest], { ...Object.fromEntries(repaired), [sale]: 7 });
    await converge(a, b);
    expect(await b.run("digest", "--with", a.origin)).toMatchObject({ exitCode: 0 });
  },
);
