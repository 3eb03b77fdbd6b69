// Checks that the bridge's deletion of one row never takes the row of another entry with it.
import { connect, defineKinds, openReplica, REMOVE, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { type PostgresBridgeOptions, postgresBridge } from "../src/index.js";
import { Company } from "./databases/company.js";
import { KEEP_MS } from "./databases/company-node.js";
import { intercept, startOrderServer } from "./databases/order-database.js";

const server = await startOrderServer();
afterAll(() => server?.stop());

const [name, placedAt] = [{ type: "string" }, { type: "date", ordered: true }] as const;

const kinds = defineKinds({
  crate: { name, placedAt },
  box: { name, crate: { reference: "crate", belongs: "cascade" } },
  item: { name, box: { reference: "box", belongs: "cascade" } },
  label: { name, box: { reference: "box" }, boxName: name },
  sticker: { box: { reference: "box" } },
});

const tables: PostgresBridgeOptions["tables"] = {
  crate: { name: "crates", toColumns: ({ name }) => ({ name }) },
  box: { name: "boxes", toColumns: ({ crate, name }) => ({ name, crate }) },
  item: { name: "items", toColumns: ({ box, name }) => ({ name, box }) },
  label: { name: "labels", toColumns: ({ box, boxName, name }) => ({ name, box, box_name: boxName }) },
};

const KEYS = `alter table boxes add foreign key (crate) references crates (uuid) on delete cascade;
  alter table items add foreign key (box) references boxes (uuid) on delete cascade;
  alter table labels add foreign key (box) references boxes (uuid) on delete cascade,
    add foreign key (box_name) references boxes (name) on delete cascade`;

const TRIGGERS = `create function clear() returns trigger language plpgsql as 'begin
    delete from items where box = old.uuid; delete from labels where box = old.uuid;
    delete from boxes where crate = old.uuid; return null; end';
  create trigger clear after delete on crates for each row execute function clear();
  create trigger clear after delete on boxes for each row execute function clear()`;

const MECHANISMS = { "a foreign key": KEYS, "a trigger": TRIGGERS };

/** Stores a crate with a box, which a partner also has. */
const start = async (mechanism: string, published: readonly string[] = []) => {
  const company = await Company.start(server as NonNullable<typeof server>);
  await company.query(`create table crates (uuid uuid unique, name text);
    create table boxes (uuid uuid unique, name text unique, crate uuid);
    create table items (uuid uuid unique, name text, box uuid);
    create table labels (uuid uuid unique, name text, box uuid, box_name text) partition by hash (uuid);
    create table all_labels partition of labels for values with (modulus 1, remainder 0);
    delete from customers; grant all on crates, boxes, items, labels to bridge; ${mechanism}`);
  // The bridge is created for each call, as after a restart.
  const bridge = () => postgresBridge({ pool: company.pool, published, tables });
  const retention = { crate: { by: "placedAt", keepMs: KEEP_MS, archive: bridge().archive } } as const;
  const db = await openReplica({ storage: memoryStorage(), kinds, history: true, retention });
  const partner = await openReplica({ storage: memoryStorage(), kinds, history: true });
  onTestFinished(async () => void (await Promise.all([db.close(), partner.close()])));
  const meet = async (): Promise<void> => {
    const connection = connect(db, partner);
    await partner.waitFor(db.token());
    await db.waitFor(partner.token());
    connection.disconnect();
  };
  const column = async (text: string): Promise<unknown[]> => (await company.query(text)).flatMap(Object.values);
  const copy = async () => {
    await bridge().catchUp(db);
    const names = Object.values(tables).map((table) => `select name from ${table.name}`);
    return {
      rows: await column(`${names.join(" union all ")} order by 1`),
      reasons: await column("select distinct substring(error from '\\w+') from bridge_rejected order by 1"),
    };
  };
  const crate = await db.kinds.crate.create({ name: "crate", placedAt: new Date() });
  const box = await db.kinds.box.create({ name: "box", crate });
  await meet();
  await copy();
  return { box, column, company, copy, crate, db, meet, partner };
};

describe.skipIf(!server).for(["a foreign key", "a trigger"] as const)("a deletion that cascades through %s", (by) => {
  const ALL = ["box", "crate", "late"];

  /** Stores a late entry, and then receives the concurrent deletion of its box or crate. */
  const race = async (kind: "item" | "label", deleted: "box" | "crate") => {
    const world = await start(MECHANISMS[by]);
    const late: Uuid = await world.db.kinds[kind].create({ name: "late", box: world.box });
    await world.copy();
    await world.partner.delete(world[deleted]);
    await world.meet();
    expect(await world.copy()).toMatchObject({ rows: ALL, reasons: expect.arrayContaining(["Cascade"]) });
    return { ...world, late };
  };

  it.for([
    ["item", "box"],
    ["item", "crate"],
    ["label", "box"],
    ["label", "crate"],
  ] as const)("keeps the row of a late %s until the %s is brought back", async ([kind, deleted]) => {
    const { copy, crate, db, late } = await race(kind, deleted);
    // The box returns first, and its crate in a later turn.
    for (const reasons of deleted === "box" ? [[]] : [["Cascade", "Waiting"], []]) {
      for (const { id } of (await db.conflicts()).conflicts) await db.resolveConflict(id, { action: "bring-back" });
      expect(await copy()).toEqual({ rows: ALL, reasons });
    }
    if (kind === "label") await db.kinds.label.modify(late, { box: REMOVE });
    await db.kinds.crate.modify(crate, { placedAt: new Date("2020-01-01") });
    await db.runRetention({ includeRecent: true });
    expect([await copy(), await db.kinds.crate.count()]).toEqual([{ rows: ALL, reasons: [] }, 0]);
  });

  it.for(["item", "label"] as const)("proceeds once the late %s has moved", async (kind) => {
    const { copy, crate, db, late } = await race(kind, "box");
    await db.kinds[kind].modify(late, { box: await db.kinds.box.create({ name: "other", crate }) });
    expect(await copy()).toEqual({ rows: ["crate", "late", "other"], reasons: [] });
  });

  it.for(["item", "label"] as const)("proceeds once the late %s is deleted", async (kind) => {
    const { copy, db, late } = await race(kind, "crate");
    await db.delete(late);
    expect(await copy()).toEqual({ rows: [], reasons: [] });
  });

  it("removes the application's own rows, and passes over a row that the application has deleted", async () => {
    const { box, company, copy, crate, db, meet, partner } = await start(MECHANISMS[by]);
    await db.kinds.item.create({ name: "late", box });
    await copy();
    await company.query(`delete from items; insert into items values (gen_random_uuid(), 'own', '${box}')`);
    await partner.delete(crate);
    await meet();
    expect(await copy()).toEqual({ rows: [], reasons: [] });
  });

  it("removes a row of the application that is published with a reference to the deleted entry", async () => {
    const view = `create or replace view bridge.published as
      select uuid, 'sticker' as kind, jsonb_build_object('box', box) as attributes from labels;
      call bridge_watch('public.labels')`;
    const { box, company, copy, db } = await start(`${MECHANISMS[by]}; ${view}`, ["sticker"]);
    await company.query(`insert into labels values (gen_random_uuid(), 'own', '${box}')`);
    await copy();
    expect(await db.kinds.sticker.count()).toBe(1);
    await db.delete(box);
    expect(await copy()).toEqual({ rows: ["crate"], reasons: [] });
  });

  it("checks each deletion of a batch only against the rows that it can reach", async () => {
    const { column, company, copy, db } = await start(MECHANISMS[by]);
    const { result: boxes } = await db.transact(async ({ kinds }) => {
      const created: Uuid[] = [];
      for (let at = 0; at < 30; at += 1) created.push(await kinds.box.create({ name: `box ${at}` }));
      for (const box of created) for (let at = 0; at < 10; at += 1) await kinds.label.create({ box });
      return created;
    });
    await copy();
    for (const box of boxes) await db.delete(box);
    const lengths: number[] = [];
    const pool = intercept(company.pool, (run, _, values) => {
      lengths.push(String(values).length);
      return run();
    });
    await postgresBridge({ pool, published: [], tables }).catchUp(db);
    expect(await column("select count(*)::int from bridge_rejected where error like 'Cascade:%'")).toEqual([30]);
    // All 300 labels in each of the 30 attempts would add more than 800 kB.
    expect(Math.max(...lengths)).toBeLessThan(600_000);
  });
});

describe.skipIf(!server)("a foreign key that cascades", () => {
  it.for(["box", "own"])("keeps a row that refers by name to the row '%s'", async (boxName) => {
    const { column, company, copy, crate, db } = await start(KEYS);
    await company.query(`insert into boxes values (gen_random_uuid(), 'own', '${crate}')`);
    const label = await db.kinds.label.create({ name: "label", boxName });
    await copy();
    await db.delete(crate);
    expect(await copy()).toEqual({ rows: ["box", "crate", "label", "own"], reasons: ["Cascade", "Waiting"] });
    expect(await column("select error from bridge_rejected where kind = 'crate'")).toEqual([
      expect.stringContaining(label),
    ]);
    await db.delete(label);
    expect(await copy()).toEqual({ rows: [], reasons: [] });
  });

  it("keeps a row that moves away in the same turn", async () => {
    const { box, copy, crate, db } = await start(KEYS);
    const label = await db.kinds.label.create({ name: "label", box });
    await copy();
    await db.kinds.label.modify(label, { box: await db.kinds.box.create({ name: "other", crate }) });
    await db.delete(box);
    expect(await copy()).toEqual({ rows: ["crate", "label", "other"], reasons: [] });
  });
});
