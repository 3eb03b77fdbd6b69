// Uses the storage and an application's own lmdb 3 in one process, and prints the sizes of the values that both return.
// Usage: node own-lmdb.mjs DIRECTORY before|after
import { join } from "node:path";
import { lmdbStorage } from "@concordat/storage-lmdb";

const [directory, when] = process.argv.slice(2);
const openOwn = async () => (await import("lmdb-3")).open(join(directory, "own"), { encoding: "binary" });
const [key, value] = [Buffer.from("key"), Buffer.alloc(50_000)];

const storage = lmdbStorage(directory);
let own = when === "before" ? await openOwn() : undefined;
await storage.open();
const store = await storage.openStore("main");
own ??= await openOwn();
await Promise.all([own.put("key", value), store.commit({ operations: [{ key, value }] })]);
await storage.close();
await storage.open();
const [stored] = await (await storage.openStore("main")).getMany([key]);
process.stdout.write(`${stored.length} ${own.get("key").length}`);
await Promise.all([own.close(), storage.close()]);
