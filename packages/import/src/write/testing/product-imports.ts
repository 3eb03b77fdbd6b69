import { randomUUID } from "node:crypto";
import { openReplica, type Replica, systemClock, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { uuidOfText } from "../derived-uuid.js";
import { importRows } from "../import-rows.js";
import { RowSearch } from "../row-search.js";

const KINDS = {
  product: { sku: { type: "string", unique: true }, price: { type: "integer" }, stock: { merge: "counter" } },
} as const;

export interface Values {
  readonly price: number;
  readonly stock: number;
}

/** The values of some products, by SKU. */
export type File = Readonly<Record<string, Values>>;

export const openShop = async (clock = systemClock): Promise<Replica> =>
  (await openReplica({ storage: memoryStorage(), kinds: KINDS, clock })) as unknown as Replica;

export const productsOf = async (replica: Replica): Promise<File> => {
  const { entries } = await replica.list();
  return Object.fromEntries(entries.map(({ attributes: { price, sku, stock } }) => [sku, { price, stock }]));
};

/** Imports each row in its own transaction, and returns the ID of the import. */
export const importProducts = async (replica: Replica, file: File): Promise<Uuid> => {
  const request = { id: randomUUID() as Uuid, file: "products.csv", line: 1, key: "sku", kind: "product" };
  const search = await RowSearch.open(replica, request);
  for (const [sku, own] of Object.entries(file)) {
    const row = {
      uuid: uuidOfText(JSON.stringify([sku, own])),
      attributes: { sku, ...own },
      isDerived: true,
      isPart: true,
    };
    await importRows(replica, { ...request, rows: [row] }, search);
  }
  return request.id;
};

/** Removes all history records that are older than the replica's clock. */
export const expireHistory = async (replica: Replica): Promise<void> => {
  await replica.setHistory({ bytesMax: 1 });
  await replica.purge();
  await replica.setHistory({ bytesMax: 2 ** 30 });
};
