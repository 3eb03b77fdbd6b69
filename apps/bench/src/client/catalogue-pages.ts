import { defineKinds } from "@concordat/replica";

/* A supermarket's catalogue, and one page script for each library. All scripts export the same functions. */

const area = { type: "string", required: true, index: true, fixed: true } as const;

export const kinds = defineKinds({
  product: {
    area,
    barcode: { type: "string", required: true, unique: true },
    name: { type: "string", required: true, ordered: true },
    category: { type: "string", indexWith: ["name"] },
    brand: { type: "string" },
    cents: { type: "integer" },
    vat: { type: "integer" },
    stock: { merge: "counter", default: 0 },
  },
  sale: { area, cents: { type: "integer" }, lines: { type: "json" } },
});

export const GOODS = (
  "Apple Bread Butter Café Cheese Cocoa Flour Honey Juice Lentils Milk Müsli Noodles Olives Pepper Rice Salt Soap " +
  "Tea Tomatoes Vinegar Water Yoghurt"
).split(" ");

const STYLES = "classic organic light family premium mild spicy fresh dried smoked wholegrain".split(" ");

/** The pages run this function too, so it must not refer to anything else. */
export const barcodeAt = (at: number): string => String(4_000_000_000_000 + ((at * 7_919) % 1_000_003));

/** Three products have the word "saffron" in their name. */
export const productAt = (at: number) => ({
  area: "all",
  barcode: barcodeAt(at),
  name: `${GOODS[(at * 7) % 23]} ${at < 3 ? "saffron" : STYLES[at % 11]} ${(at * 7_919) % 1_000_003} ${50 * (1 + (at % 19))} g`,
  category: `Aisle ${at % 101}`,
  brand: `Brand ${at % 997}`,
  cents: 49 + ((at * 37) % 2_000),
  vat: at % 4 ? 7 : 19,
  stock: 100,
});

/** The number of rows in one response to Dexie or SQLite. */
export const BATCH = 2_500;

const concordat = `
  import { openClient } from "/client.js";
  let db, product;
  export const open = async () => {
    db = await openClient({ url: "/sync", user: "till", kinds: ${JSON.stringify(kinds)}, autoSync: false });
    product = db.kinds.product;
  };
  // On a busy machine, a request can time out while the node loads its areas.
  export const load = () => db.sync().catch(() => db.sync()).catch(() => db.sync());
  export const pull = async () => {
    await load();
    if (db.status().rejected.length > 0) throw new Error(db.status().rejected[0].message);
  };
  const find = async (options) => (await product.query({ orderBy: "name", limit: 20, ...options })).entries;
  export const lookUp = async (barcode) => (await product.first({ where: { barcode } })).attributes;
  export const page = (from) => find(from ? { where: { name: { gte: from } } } : {});
  export const search = (search) => find({ search, searchIn: ["name"] });
  export const total = () => product.sum("cents");
  export const sell = (barcodes) => db.transact(async ({ kinds }) => {
    const lines = [];
    for (const barcode of barcodes) {
      const { uuid, attributes } = await kinds.product.first({ where: { barcode } });
      await kinds.product.modify(uuid, { stock: { increment: -1 } });
      lines.push({ product: uuid, cents: attributes.cents });
    }
    await kinds.sale.create({ area: "sales", cents: lines.length, lines });
  });
  export const keepSales = async (count, barcodes) => {
    for (let at = 1; at <= count; at += 1) {
      await sell(barcodes);
      if (at % 200 === 0 || at === count) await pull();
    }
  };`;

const dexie = `
  import Dexie from "dexie";
  const db = new Dexie("shop", { chromeTransactionDurability: "strict" });
  export const open = async () => {
    db.version(1).stores({ product: "id,&barcode,name,[category+name]", sale: "++id" });
    await db.open();
  };
  const put = async (path) => db.product.bulkPut(await (await fetch(path)).json());
  export const load = async (count) => {
    for (let from = 0; from < count; from += ${BATCH}) await put("/rows?" + from);
  };
  export const pull = () => put("/changes");
  export const lookUp = (barcode) => db.product.get({ barcode });
  export const page = (from = "") => db.product.where("name").aboveOrEqual(from).limit(20).toArray();
  // Batches are several times faster than Dexie's filter, which uses a cursor.
  const scan = async (visit) => {
    const after = (id) => db.product.where("id").above(id).limit(5000).toArray();
    for (let rows = await after(-1); rows.length > 0; rows = await after(rows.at(-1).id)) rows.forEach(visit);
  };
  export const search = async (word) => {
    const matches = ({ name }) => name.toLowerCase().includes(word);
    const found = (await db.product.orderBy("name").limit(400).toArray()).filter(matches);
    if (found.length >= 20) return found.slice(0, 20);
    found.length = 0;
    await scan((row) => matches(row) && found.push(row));
    return found.sort((one, other) => (one.name < other.name ? -1 : 1)).slice(0, 20);
  };
  export const total = async () => {
    let sum = 0;
    await scan(({ cents }) => (sum += cents));
    return sum;
  };
  export const sell = (barcodes) => db.transaction("rw", db.product, db.sale, async () => {
    const lines = [];
    for (const barcode of barcodes) {
      const row = await db.product.get({ barcode });
      await db.product.put({ ...row, stock: row.stock - 1 });
      lines.push({ product: row.id, cents: row.cents });
    }
    await db.sale.add({ cents: lines.length, lines });
  });
  export const keepSales = (count, lines) => db.sale.bulkAdd(Array.from({ length: count }, () => ({ cents: 3, lines })));`;

const sqlite = `
  import factory from "@journeyapps/wa-sqlite/dist/wa-sqlite-async.mjs";
  import { Factory, SQLITE_ROW } from "@journeyapps/wa-sqlite";
  import { IDBBatchAtomicVFS } from "@journeyapps/wa-sqlite/src/examples/IDBBatchAtomicVFS.js";
  let api, db, module;
  const all = async (sql, ...values) => {
    const rows = [];
    for await (const statement of api.statements(db, sql)) {
      if (values.length) api.bind_collection(statement, values);
      const names = api.column_names(statement);
      while ((await api.step(statement)) === SQLITE_ROW)
        rows.push(Object.fromEntries(api.row(statement).map((one, at) => [names[at], one])));
    }
    return rows;
  };
  export const open = async () => {
    module = await factory({ locateFile: () => "/sqlite.wasm" });
    api = Factory(module);
    api.vfs_register(await IDBBatchAtomicVFS.create("shop", module), true);
    db = await api.open_v2("shop");
    await all("PRAGMA cache_size = -50000");
  };
  export const extraBytes = () => module.HEAPU8.length;
  const NAMES = ["id", "area", "barcode", "name", "category", "brand", "cents", "vat", "stock"];
  const PUT = "INSERT OR REPLACE INTO product SELECT " + NAMES.map((name) => "value ->> '" + name + "'") + " FROM json_each(?)";
  const put = async (path) => all(PUT, await (await fetch(path)).text());
  export const load = async (count) => {
    await all("CREATE TABLE product (id INTEGER PRIMARY KEY, " + NAMES.slice(1) + ")");
    await all("CREATE TABLE sale (id INTEGER PRIMARY KEY, cents, lines); BEGIN");
    for (let from = 0; from < count; from += ${BATCH}) await put("/rows?" + from);
    await all("CREATE UNIQUE INDEX a ON product (barcode); CREATE INDEX b ON product (name)");
    await all("CREATE INDEX c ON product (category, name); COMMIT");
  };
  export const pull = () => put("/changes");
  export const lookUp = async (barcode) => (await all("SELECT * FROM product WHERE barcode = ?", barcode))[0];
  export const page = (from = "") => all("SELECT * FROM product WHERE name >= ? ORDER BY name LIMIT 20", from);
  export const search = (word) => all("SELECT * FROM product WHERE name LIKE ? ORDER BY name LIMIT 20", "%" + word + "%");
  export const total = async () => (await all("SELECT sum(cents) AS sum FROM product"))[0].sum;
  export const sell = async (barcodes) => {
    await all("BEGIN IMMEDIATE");
    const lines = [];
    for (const barcode of barcodes) {
      const row = await lookUp(barcode);
      await all("UPDATE product SET stock = stock - 1 WHERE id = ?", row.id);
      lines.push({ product: row.id, cents: row.cents });
    }
    await all("INSERT INTO sale (cents, lines) VALUES (?, ?)", lines.length, JSON.stringify(lines));
    await all("COMMIT");
  };
  export const keepSales = (count, lines) =>
    all("INSERT INTO sale (cents, lines) SELECT 3, value FROM json_each(?)", JSON.stringify(Array(count).fill(lines)));`;

/** Dexie and SQLite fetch plain rows and keep no outbox, which is less work than a sync. All three commit durably. */
export const PAGE_SCRIPTS = { concordat, dexie, sqlite };

export type Library = keyof typeof PAGE_SCRIPTS;
