import type { Uuid } from "@concordat/crdt";
import { memoryStorage } from "@concordat/storage";
import { afterEach, describe, expect, test } from "vitest";
import { z } from "zod";
import { type Conflict, connect, defineKinds, openReplica, type Replica } from "../index.js";

type AnyReplica = Pick<Replica, "waitFor" | "token" | "verify" | "close" | "conflicts" | "resolveConflict">;

const opened: AnyReplica[] = [];

const track = async <R extends AnyReplica>(opening: Promise<R>): Promise<R> => {
  const replica = await opening;
  opened.push(replica);
  return replica;
};

afterEach(async () => {
  for (const replica of opened.splice(0)) {
    expect((await replica.verify()).problems).toEqual([]);
    await replica.close();
  }
});

const exchange = async (one: AnyReplica, other: AnyReplica): Promise<void> => {
  const link = connect(one as Replica, other as Replica);
  await other.waitFor(one.token());
  await one.waitFor(other.token());
  link.disconnect();
};

describe.each([{}, { index: true }, { ordered: true }])("a placeholder for a missing value, with %o,", (index) => {
  /**
   * The office node requires two attributes that the point-of-sale node does not write, because it runs an older
   * version.
   */
  const officeWithOldVoucher = async () => {
    const amount = { type: "integer", required: true } as const;
    const kinds = defineKinds({
      voucher: {
        amount,
        expiresAt: { type: "date", required: true, ...index },
        uses: { type: "integer", required: true, ...index },
        channel: { type: "string", default: "shop", ...index },
      },
    });
    const till = await track(openReplica({ storage: memoryStorage(), kinds: { voucher: { amount } } }));
    const office = await track(openReplica({ storage: memoryStorage(), kinds }));
    const expired = await office.kinds.voucher.create({ amount: 10, expiresAt: new Date("2020-01-01"), uses: 3 });
    await exchange(office, till);
    const old = await till.kinds.voucher.create({ amount: 50 });
    await exchange(office, till);
    return { voucher: office.kinds.voucher, expired, old };
  };

  test("a placeholder for a missing value is returned by reads, but matches no condition in a bulk write", async () => {
    const { voucher, old } = await officeWithOldVoucher();
    expect(await voucher.modifyAll({ uses: 0 }, { amount: 0 })).toBe(0);
    expect(await voucher.deleteAll({ expiresAt: { lt: new Date("2021-01-01") } })).toBe(1);
    expect((await voucher.get(old))?.attributes).toMatchObject({ amount: 50, uses: 0, expiresAt: new Date(0) });
  });

  test("a placeholder for a missing value is not matched, counted or summed, unlike a declared default", async () => {
    const { voucher, expired } = await officeWithOldVoucher();
    expect((await voucher.query({ where: { uses: { lt: 5 } } })).entries.map(({ uuid }) => uuid)).toEqual([expired]);
    expect((await voucher.query({ search: "1970" })).entries).toEqual([]);
    expect(await voucher.count({ uses: 0 })).toBe(0);
    expect(await voucher.count({ uses: { lt: 5 } })).toBe(1);
    expect(await voucher.min("uses")).toBe(3);
    expect(Object.fromEntries(await voucher.countBy("uses"))).toEqual({ 3: 1, undefined: 1 });
    expect(await voucher.count({ channel: "shop" })).toBe(2);
  });
});

describe("a value that is written back unchanged", () => {
  test("the values of a validator that converts units stay readable, and can be written back", async () => {
    const cents = z.number().transform((euros) => Math.round(euros * 100));
    const kinds = defineKinds({
      product: {
        name: { type: "string" },
        price: { type: cents },
        offers: { type: cents, merge: "set" },
        byShop: { type: cents, merge: "map" },
      },
    });
    const db = await track(openReplica({ storage: memoryStorage(), kinds }));
    const { product } = db.kinds;
    const stored = { price: 480, offers: [400], byShop: { north: 500 } };
    const uuid = await db.create({ kind: "product", name: "Tea", ...stored }, { transform: "none" });
    const read = async () => (await product.get(uuid))?.attributes;
    await product.put(uuid, { ...(await read()), name: "Green tea" });
    await product.modify(uuid, { ...(await read()) });
    expect(await read()).toEqual({ name: "Green tea", ...stored });

    for (const edit of [{ price: 5 }, { offers: [400, 3] }, { byShop: { north: 500, south: 500 } }])
      await expect(product.modify(uuid, edit)).rejects.toMatchObject({ code: "invalid_change" });
    await expect(product.create(stored)).rejects.toMatchObject({ code: "invalid_change" });
  });

  test.each([[["office@", "ada@"]], [{ add: ["office@", "ada@"] }]])(
    "writing back a contested unique value preserves it, even after the attribute has become a set: %j",
    async (mail) => {
      const open = () => track(openReplica({ storage: memoryStorage(), attributes: { mail: { unique: true } } }));
      const [left, right] = [(await open()) as Replica, (await open()) as Replica];
      const people = [await left.create({ name: "Ada" }), await left.create({ name: "Ben" })];
      await exchange(left, right);
      await left.modify(people[0] as Uuid, { mail: "office@" });
      await right.modify(people[1] as Uuid, { mail: "office@" });
      await exchange(left, right);
      for (const replica of [left, right]) await replica.setSchema({ mail: { merge: "set", unique: true } });
      const owner = (await left.getMany(people)).find((entry) => entry?.attributes.mail)?.uuid as Uuid;
      await left.modify(owner, { mail });
      await exchange(left, right);
      expect((await right.get(owner))?.attributes.mail).toEqual(["ada@", "office@"]);
    },
  );
});

describe.each(["an existing entry", "an entry that both create"])("setting the counter of %s", (situation) => {
  const kinds = defineKinds({ item: { number: { type: "string", unique: true }, stock: { merge: "counter" } } });

  const twoNodes = async () => {
    const open = () => track(openReplica({ storage: memoryStorage(), kinds }));
    const [a, b] = [await open(), await open()];
    await a.kinds.item.save({ number: situation === "an existing entry" ? "tea" : "other" });
    await exchange(a, b);
    const set = (node: typeof a, stock: number) => node.kinds.item.save({ number: "tea", stock });
    /** Replicates, and returns the state that both nodes converge on. */
    const merged = async (): Promise<{ stock: number | undefined; conflicts: readonly Conflict[] }> => {
      await exchange(a, b);
      const [onA, onB] = await Promise.all(
        [a, b].map(async (node) => ({
          stock: (await node.kinds.item.first({ where: { number: "tea" } }))?.attributes.stock,
          conflicts: (await node.conflicts()).conflicts,
        })),
      );
      expect(onA).toEqual(onB);
      return onA as NonNullable<typeof onA>;
    };
    return { a, b, set, merged };
  };

  const valuesOf = ([conflict]: readonly Conflict[]) =>
    [conflict?.winner, ...(conflict?.losers ?? [])].map((side) => side?.value).sort();

  test("setting a counter on two nodes concurrently creates a conflict, which both nodes can resolve concurrently", async () => {
    const { a, b, set, merged } = await twoNodes();
    await set(a, 10);
    await set(b, 10);
    const { stock, conflicts } = await merged();
    expect(stock).toBe(20);
    expect(conflicts).toMatchObject([{ kind: "overwrite", attribute: "stock" }]);
    expect(valuesOf(conflicts)).toEqual([10, 10]);
    for (const node of [a, b]) await node.resolveConflict(conflicts[0]?.id as string, { action: "keep-winner" });
    expect(await merged()).toEqual({ stock: 10, conflicts: [] });
  });

  test("resolving concurrent counter assignments keeps the increments", async () => {
    const { a, b, set, merged } = await twoNodes();
    await set(a, 10);
    const uuid = await set(a, 12);
    await set(b, 30);
    await b.kinds.item.modify(uuid, { stock: { increment: -1 } });
    const { stock, conflicts } = await merged();
    expect([stock, valuesOf(conflicts)]).toEqual([41, [11, 29]]);
    await a.resolveConflict(conflicts[0]?.id as string, { action: "keep-loser" });
    await b.kinds.item.modify(uuid, { stock: { increment: -2 } });
    const after = await merged();
    expect(after.conflicts).toEqual([]);
    expect(after.stock).toBe((conflicts[0]?.losers[0]?.value as number) - 2);
  });

  test("setting a counter again resolves the conflict, and sequential assignments do not conflict", async () => {
    const { a, b, set, merged } = await twoNodes();
    await set(a, 10);
    await set(b, 10);
    await merged();
    await set(b, 12);
    expect(await merged()).toEqual({ stock: 12, conflicts: [] });
    const uuid = await set(a, 7);
    await b.kinds.item.modify(uuid, { stock: { increment: 1 } });
    expect(await merged()).toEqual({ stock: 8, conflicts: [] });
  });
});
