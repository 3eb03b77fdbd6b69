// A restored hub gets a customer back from a site, so the customer's tombstone is never purged. This version erases the
// tombstone's values, and 1.0.0 keeps them. The nodes must still agree on everything that a reader can see.

import { Readable } from "node:stream";
import * as protocol from "@concordat/protocol";
import * as replica from "@concordat/replica";
import * as storage from "@concordat/storage";
import { expect, it, onTestFinished } from "vitest";
import { loadRelease } from "../released/released-bundle.js";
import { dialBetween } from "../testing/dial-between.js";
import type { ReleasedLibrary } from "../testing/released-program.js";

const CURRENT: ReleasedLibrary = { protocol, replica, storage };
const SECRET = "Mustermann";
const DAY_MICROS = 86_400_000_000;
const RIGHTS = { reads: ["all", "north"], writes: ["north"] };

interface Node {
  readonly name: string;
  readonly library: ReleasedLibrary;
  readonly replica: replica.Replica;
}

const never = () => new Promise<never>(() => undefined);

/** Runs `work` while `supplier` is a partner of `consumer`. The link itself never connects. */
const withPartner = async <T>(consumer: Node, supplier: Node, work: (origin: string) => Promise<T>) => {
  const origin = `repl://${supplier.name}`;
  let calls = 0;
  const connect = async () => (calls++ === 0 ? never() : dialBetween(consumer, supplier));
  const remove = consumer.replica.addPartner({ origin, type: "pull", automaticRefresh: false, connect });
  await expect.poll(() => calls).toBe(1);
  return work(origin).finally(remove);
};

const refresh = (consumer: Node, supplier: Node) =>
  withPartner(consumer, supplier, (from) => consumer.replica.refresh({ from, localDeletions: "keep" }));

const pull = async (consumer: Node, supplier: Node) => {
  const connect = async () => dialBetween(consumer, supplier);
  const { kind } = await consumer.replica.pullFrom(await connect(), { connect });
  if (kind === "refresh-required") await refresh(consumer, supplier);
  return kind;
};

const backupOf = async (node: Node) => {
  const pieces: Uint8Array[] = [];
  for await (const piece of node.replica.backup()) pieces.push(piece);
  return Buffer.concat(pieces);
};

const restore = (node: Node, backup: Uint8Array) =>
  node.replica.restore({ backup: Readable.from([backup]), discardLocalChanges: true });

it.each(["hub", "second", "site"])("an erased entry stays deleted if the %s runs 1.0.0", async (older) => {
  const released = await loadRelease<ReleasedLibrary>("efee69a");
  let nowMicros = Date.parse("2026-01-01") * 1_000;
  const clock = { ...replica.systemClock, wallMicros: () => nowMicros++ };
  const open = async (name: string): Promise<Node> => {
    const library = name === older ? released : CURRENT;
    const options = { storage: library.storage.memoryStorage(), clock, area: "area", mayDiscard: true };
    const opened = await library.replica.openReplica(options);
    onTestFinished(() => opened.close());
    return { name, library, replica: opened };
  };
  const [hub, second, site] = [await open("hub"), await open("second"), await open("site")];
  const nodes = [hub, second, site];
  const pullAll = async (...others: Node[]) => {
    const outcomes = [];
    for (const other of others) outcomes.push(await pull(other, hub), await pull(hub, other));
    return outcomes;
  };
  const passWeeks = async (weeks: number) => {
    for (let week = 0; week < weeks; week += 1) {
      for (const node of nodes) await node.replica.delete(await node.replica.create({ area: "north" }));
      for (const _ of nodes) await pullAll(second, site);
      nowMicros += 7.5 * DAY_MICROS;
      await pullAll(second, site);
      for (const node of nodes) await node.replica.purge();
    }
  };
  await hub.replica.create({ area: "north" });
  const link = { type: "mutual-pull", automaticRefresh: false, calls: true, connect: never } as const;
  hub.replica.setPartners([{ ...link, origin: "repl://site", site: RIGHTS }]);
  await refresh(site, hub);
  const early = await backupOf(hub);
  const customer = await hub.replica.create({ area: "north", name: SECRET });
  await pullAll(site);
  await restore(hub, early);
  for (const _ of nodes) await pullAll(site);
  await refresh(second, hub);
  const withCustomer = [await backupOf(second), await backupOf(site)] as const;
  expect(withCustomer.map((backup) => backup.includes(SECRET))).toEqual([true, true]);

  await hub.replica.delete(customer);
  await passWeeks(3);
  const expectAgreement = async () => {
    expect(new Set(await pullAll(second, site))).toEqual(new Set(["up-to-date"]));
    const { entries } = await hub.replica.list();
    expect(entries).toHaveLength(1);
    for (const node of nodes) {
      expect((await node.replica.list()).entries, node.name).toEqual(entries);
      expect((await node.replica.conflicts()).conflicts, node.name).toEqual([]);
      if (node.name !== older) expect((await backupOf(node)).includes(SECRET), node.name).toBe(false);
    }
    for (const [here, there] of [
      [hub, second],
      [second, hub],
    ] as const)
      expect(await withPartner(here, there, (origin) => here.replica.compareWith(origin))).toMatchObject({
        differences: [],
      });
  };
  await expectAgreement();

  await restore(second, withCustomer[0]);
  await restore(site, withCustomer[1]);
  for (const _ of nodes) await pullAll(second, site);
  await passWeeks(3);
  await expectAgreement();
});
