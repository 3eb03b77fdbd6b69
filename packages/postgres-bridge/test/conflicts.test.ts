// PostgreSQL owns the published attributes, so their conflicts need no decision from an operator.
import { connect, type Uuid } from "@concordat/replica";
import { afterAll, describe, expect, it } from "vitest";
import { openNode } from "./databases/company-node.js";
import { startOrderServer } from "./databases/order-database.js";
import { sell, startSingleHub } from "./databases/single-hub.js";

const server = await startOrderServer();
afterAll(() => server?.stop());

/** Starts a hub and its partner, which both have a product for 100 cents. They replicate only during `meet`. */
const startPair = async () => {
  const hub = await startSingleHub(server);
  const { bridge, column, company, db } = hub;
  const partner = await openNode();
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

describe.skipIf(!server)("the bridge", () => {
  it.for([
    ["a new price", "update products set cents = 300", 300],
    ["a deletion", "delete from products", undefined],
  ] as const)("leaves no conflict if a lost price returns after %s", async ([, statement, cents]) => {
    const { backUp, meet, publish, settle } = await startPair();
    const restore = await backUp();
    await publish("update products set cents = 200");
    await meet();
    await restore();
    await publish(statement);
    expect(await settle()).toEqual({ cents, conflicts: [] });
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

  it("keeps the conflict of a deletion on another node that has also deleted orders", async () => {
    const { column, db, meet, partner, settle } = await startPair();
    const customer = (await column("select uuid from customers where area = 'office'"))[0] as Uuid;
    await sell(db, 0, { customer });
    await meet();
    await db.modify(customer, { name: "Ann" });
    await partner.delete(customer);
    expect((await settle()).conflicts).toContain("deletion");
  });

  it("keeps the conflicts of an attribute and of a kind that the view lacks", async () => {
    const { db, meet, partner, publish, settle, tea } = await startPair();
    await publish(`create or replace view bridge.published as
      select uuid, 'product' as kind, jsonb_build_object('area', 'all', 'cents', cents) as attributes from products`);
    const order = await sell(db, 0);
    await meet();
    await db.kinds.product.modify(tea, { sku: "green" });
    await partner.kinds.product.modify(tea, { sku: "black" });
    await db.delete(order);
    await partner.kinds.order.modify(order, { note: 1 });
    expect((await settle()).conflicts.sort()).toEqual(["deletion", "overwrite"]);
  });
});
