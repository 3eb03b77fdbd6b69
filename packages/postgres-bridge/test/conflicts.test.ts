// PostgreSQL owns the published attributes, so their conflicts need no decision from an operator.
import { connect, openReplica, REMOVE, type Uuid } from "@concordat/replica";
import { afterAll, describe, expect, it, vi } from "vitest";
import { postgresBridge } from "../src/index.js";
import { KINDS, OWN_LIBRARY, openNode } from "./databases/company-node.js";
import { startOrderServer } from "./databases/order-database.js";
import { sell, startSingleHub } from "./databases/single-hub.js";

const server = await startOrderServer();
afterAll(() => server?.stop());

/** Starts a hub and its partner, which both have a product for 100 cents. They replicate only during `meet`. */
const startPair = async (library = OWN_LIBRARY) => {
  const hub = await startSingleHub(server, undefined, library);
  const { bridge, column, company, db } = hub;
  const partner = await openNode(undefined, undefined, library);
  const meet = async (): Promise<void> => {
    const connection = connect(db, partner);
    await partner.waitFor(db.token());
    await db.waitFor(partner.token());
    connection.disconnect();
  };
  const publish = async (statement: string): Promise<void> => {
    await company.query(statement);
    await bridge.catchUp(db);
  };
  await publish("insert into products values ('tea', 100)");
  await meet();
  const tea = (await column("select uuid from products"))[0] as Uuid;
  /** Lets the bridge see the partner's writes, and returns what the partner has afterwards. */
  const settle = async () => {
    await meet();
    await bridge.catchUp(db);
    await meet();
    const conflicts = (await partner.conflicts()).conflicts.map(({ kind }) => kind);
    return { cents: (await partner.kinds.product.get(tea))?.attributes.cents, conflicts };
  };
  return { ...hub, meet, partner, publish, settle, tea };
};

/** Leaves the attribute `sku` to the shops. */
const VIEW_WITHOUT_SKU = `create or replace view bridge.published as
  select uuid, 'product' as kind, jsonb_build_object('area', 'all', 'cents', cents) as attributes from products;
  update bridge.bridge_position set view_checks = view_checks #- '{publishedKeys,product}'`;

describe.skipIf(!server)("the bridge", () => {
  it("leaves no conflict if a lost price returns after a new price", async () => {
    const { backUp, meet, publish, settle } = await startPair();
    const restore = await backUp();
    await publish("update products set cents = 200");
    await meet();
    await restore();
    await publish("update products set cents = 300");
    expect(await settle()).toEqual({ cents: 300, conflicts: [] });
  });

  it.for([
    ["an earlier edit", true, false],
    ["a later edit", false, false],
    ["a deletion", false, true],
  ] as const)("leaves no conflict between a new price and %s on another node", async ([, isEarlier, isDeletion]) => {
    const { partner, publish, settle, tea } = await startPair();
    const write = () => (isDeletion ? partner.delete(tea) : partner.kinds.product.modify(tea, { cents: 1 }));
    if (isEarlier) await write();
    await publish("update products set cents = 300");
    if (!isEarlier) await write();
    expect(await settle()).toEqual({ cents: 300, conflicts: [] });
  });

  it.for(["in SQL", "on another node"])("keeps a shop's value that has lost to a deletion %s", async (place) => {
    const { db, partner, publish, settle, tea } = await startPair();
    await publish(VIEW_WITHOUT_SKU);
    await partner.kinds.product.modify(tea, { sku: "green" });
    await (place === "in SQL" ? publish("delete from products") : db.delete(tea));
    await settle();
    const { conflicts } = await partner.conflicts();
    if (place === "in SQL")
      expect(conflicts).toMatchObject([{ kind: "deletion", losers: [{ attributes: { sku: "green" } }] }]);
    else expect([(await partner.get(tea))?.attributes.sku, conflicts]).toEqual(["green", []]);
  });

  it("keeps a shop's value that arrives while the bridge decides on a deletion's conflict", async () => {
    const { bridge, db, meet, partner, publish, tea } = await startPair();
    await publish(VIEW_WITHOUT_SKU);
    await db.kinds.product.modify(tea, { sku: REMOVE });
    await meet();
    const shop = await openNode();
    const meetShop = async (): Promise<void> => {
      const connection = connect(db, shop);
      await shop.waitFor(db.token());
      await db.waitFor(shop.token());
      connection.disconnect();
    };
    await meetShop();
    await shop.kinds.product.modify(tea, { sku: "green" });
    await partner.delete(tea);
    await publish("update products set cents = 300");
    await meet();

    const { resolveConflict } = db;
    vi.spyOn(db, "resolveConflict").mockImplementation(async (...given) => {
      await meetShop();
      return resolveConflict(...given);
    });
    await bridge.catchUp(db);
    await meetShop();
    expect((await db.get(tea))?.attributes).toMatchObject({ cents: 300, sku: "green" });
  });

  it.for([true, false])("keeps a deletion's conflict if it has deleted orders (mapped: %s)", async (isMapped) => {
    const kinds = { ...KINDS, customer: { ...KINDS.customer, name: { type: "string" } } } as const;
    const { column, db, meet, partner, publish, settle } = await startPair({
      ...OWN_LIBRARY,
      openReplica: ((options) => openReplica({ ...options, kinds })) as typeof openReplica,
      postgresBridge: (options) => postgresBridge(isMapped ? options : { ...options, tables: {} }),
    });
    // The view has all of the customer's attributes, so only the orders are a reason to keep the conflict.
    await publish(`create or replace view bridge.published as
      select uuid, 'customer' as kind, jsonb_build_object('area', area, 'name', 'Ann') as attributes from customers`);
    const customer = (await column("select uuid from customers where area = 'office'"))[0] as Uuid;
    await sell(db, 0, { customer });
    await meet();
    await db.modify(customer, { name: "Bea" });
    await partner.delete(customer);
    expect((await settle()).conflicts).toContain("deletion");
  });

  it("keeps the conflicts of an attribute and of a kind that the view lacks", async () => {
    const { db, meet, partner, publish, settle, tea } = await startPair();
    await publish(VIEW_WITHOUT_SKU);
    const order = await sell(db, 0);
    await meet();
    await db.kinds.product.modify(tea, { sku: "green" });
    await partner.kinds.product.modify(tea, { sku: "black" });
    await db.delete(order);
    await partner.kinds.order.modify(order, { note: 1 });
    expect((await settle()).conflicts.sort()).toEqual(["deletion", "overwrite"]);
  });
});
