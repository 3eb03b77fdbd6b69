import assert from "node:assert/strict";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { concordat, readAdminRoute, startServer, stopServer, until } from "./make-commands.js";
import { type StoredImports, SUBSCRIBER_COUNT } from "./shown-imports.js";
import { parsedLines } from "./shown-node.js";

const JANUARY = "sku,name,price,stock\nT1,Tea,480,10\nC1,Coffee,650,20\nM1,Mate,700,30\n";
const FEBRUARY = "sku,name,price,stock\nT1,Tea,495,10\nC1,Coffee,650,20\nM1,Mate,700,30\nK1,Cocoa,520,40\n";
const SUBSCRIBERS = `email,number\n${Array.from({ length: SUBSCRIBER_COUNT }, (_, at) => `${at}@example.com,${at}\n`).join("")}`;

/**
 * Creates a daemon's node in `directory`, next to the files that it has imported and exported.
 *
 * 1. It has imported `january.csv` and `february.csv`, with `--kind product --key sku`. In between, somebody has
 *    corrected the price of Coffee to 600, and has deleted Mate.
 * 2. It has exported `sheet.csv` and `export.ndjson`. It has imported `edited.csv`, in which Cocoa is "Chocolate".
 *    Afterwards, it has sold 1 item of Tea.
 * 3. It was killed during the import of `subscribers.csv`, with `--kind subscriber --key email`.
 */
export const makeImports = async (directory: string): Promise<StoredImports> => {
  const run = (...args: string[]): Promise<string> => concordat(directory, args);
  const save = (name: string, text: string): Promise<void> => writeFile(join(directory, name), text);
  const readEntries = async (...flags: string[]) => parsedLines(await run("export", ...flags)) as { uuid: string }[];
  const find = async (sku: string) => (await readEntries("--filter", `sku eq "${sku}"`))[0]?.uuid ?? assert.fail(sku);
  const importList = async (name: string, text: string): Promise<void> => {
    await save(name, text);
    await run("import", name, "--kind", "product", "--key", "sku", "--yes");
  };

  await mkdir(directory, { recursive: true });
  await run("init", "--origin", "repl://localhost:8444");
  let server = await startServer(directory);
  await run("schema", "set", "product.stock", "merge=counter");
  await importList("january.csv", JANUARY);
  await run("entry", "patch", await find("C1"), '{"price": 600}');
  await run("entry", "delete", await find("M1"));
  await importList("february.csv", FEBRUARY);

  const sheet = await run("export", "--csv");
  await save("sheet.csv", sheet);
  await save("export.ndjson", await run("export"));
  await save("edited.csv", sheet.replace("Cocoa", "Chocolate"));
  await run("import", "edited.csv", "--yes");
  await run("entry", "patch", await find("T1"), '{"stock": {"increment": -1}}');

  await save("subscribers.csv", SUBSCRIBERS);
  const flags = ["--kind", "subscriber", "--key", "email", "--yes"];
  const interrupted = concordat(directory, ["import", "subscribers.csv", ...flags]).then(
    () => assert.fail("The import has finished."),
    () => undefined,
  );
  await until("the first batch is written", async () => ((await countEntries(directory)) > 3 ? true : undefined));
  server.kill("SIGKILL");
  await interrupted;

  server = await startServer(directory);
  const products = await readEntries("--filter", 'kind eq "product"');
  const importedSubscriberCount = (await countEntries(directory)) - products.length;
  assert(importedSubscriberCount < SUBSCRIBER_COUNT);
  await stopServer(server);
  return { shownAt: new Date().toISOString(), products, importedSubscriberCount };
};

/** Asks the admin socket directly, because a command would start too slowly to interrupt the import. */
const countEntries = async (directory: string): Promise<number> =>
  JSON.parse(await readAdminRoute(directory, "/v1/status")).totals.liveEntries;
