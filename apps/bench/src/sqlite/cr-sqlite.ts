import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type BulkWrites, orderAt, spread } from "./orders.js";

/** The functions of wa-sqlite that the benchmark calls. Databases, strings and statements are pointers. */
interface WasmSqlite {
  open_v2(file: string): Promise<number>;
  exec(database: number, text: string, onRow?: (row: readonly unknown[]) => void): Promise<number>;
  str_new(database: number, text: string): number;
  str_value(string: number): number;
  prepare_v2(database: number, text: number): Promise<{ readonly stmt: number }>;
  bind_collection(statement: number, values: readonly unknown[]): number;
  step(statement: number): Promise<number>;
  reset(statement: number): Promise<number>;
}

/**
 * Opens an in-memory database in cr-sqlite's WebAssembly build, which is installed in `folder`.
 *
 * @param isReplicated false for the baseline, which has an ordinary table.
 */
export const ordersInCrSqlite = async (folder: string, isReplicated: boolean): Promise<BulkWrites> => {
  const pathOf = (file: string): string => join(folder, "node_modules/@vlcn.io", file);
  const load = (file: string) => import(pathToFileURL(pathOf(file)).href);
  const wasmBinary = readFileSync(pathOf("crsqlite-wasm/dist/crsqlite.wasm"));
  const wasm: unknown = await (await load("crsqlite-wasm/dist/crsqlite.mjs")).default({ wasmBinary });
  const sqlite: WasmSqlite = (await load("wa-sqlite/src/sqlite-api.js")).Factory(wasm);
  return openOrders(sqlite, isReplicated);
};

const openOrders = async (sqlite: WasmSqlite, isReplicated: boolean): Promise<BulkWrites> => {
  const database = await sqlite.open_v2(":memory:");
  // cr-sqlite rejects unique indexes, and required columns without a default.
  await sqlite.exec(
    database,
    `create table orders (id text primary key not null, number text, status text, quantity int, placedAt text, total real);
     create index byNumber on orders (number);
     create index byStatus on orders (status, placedAt); create index byTime on orders (placedAt)`,
  );
  if (isReplicated) await sqlite.exec(database, "select crsql_as_crr('orders')");
  /** Prepares a statement. Returns a function that runs it for a range of calls, in one transaction. */
  const prepare = async (text: string, valuesAt: (at: number) => readonly unknown[]) => {
    const { stmt } = await sqlite.prepare_v2(database, sqlite.str_value(sqlite.str_new(database, text)));
    return async (from: number, to: number): Promise<void> => {
      await sqlite.exec(database, "begin");
      for (let at = from; at < to; at += 1) {
        sqlite.bind_collection(stmt, valuesAt(at));
        await sqlite.step(stmt);
        await sqlite.reset(stmt);
      }
      await sqlite.exec(database, "commit");
    };
  };
  const ids: string[] = [];
  return {
    create: await prepare("insert into orders values (?, ?, ?, 1, ?, ?)", (at) => {
      const { number, status, placedAt, total } = orderAt(at);
      ids.push(crypto.randomUUID());
      return [ids.at(-1), number, status, placedAt.toISOString(), total];
    }),
    modify: await prepare("update orders set total = ? where id = ?", (at) => [at, spread(ids, at)]),
  };
};
