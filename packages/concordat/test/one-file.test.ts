import { execFile } from "node:child_process";
import { cp, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { build, type Format } from "esbuild";
import { afterAll, beforeAll, expect, it } from "vitest";

const run = promisify(execFile);

const PROGRAM = `
import { connect, lmdbStorage, memoryStorage, openReplica, serve } from "./library/index.js";
import { createApi } from "./library/http.js";

const run = async () => {
  const replica = await openReplica({ storage: memoryStorage() });
  const served = await serve(replica, { directory: "./keys", origin: "repl://localhost:8444", bindAddress: "127.0.0.1:0" });
  const id = await replica.create({ title: "hello" });
  const answer = await createApi({ access: "unchecked", replica, version: "1" }).fetch(new Request("http://localhost/v1/entries/" + id));
  console.log((await answer.json()).attributes.title);
  await replica.close();
  await openReplica({ storage: lmdbStorage("./data") }).catch((error) => console.log(error.code, error.message));
};
void run();
`;

let folder = "";

beforeAll(async () => {
  // Use a directory in which neither the bundler nor the program can resolve LMDB.
  folder = await mkdtemp(join(tmpdir(), "concordat-one-file-"));
  await cp(fileURLToPath(new URL("../dist", import.meta.url)), join(folder, "library"), { recursive: true });
  await writeFile(join(folder, "program.js"), PROGRAM);
});
afterAll(() => rm(folder, { recursive: true, force: true }));

it.each<Format>(["esm", "cjs"])(
  "an application can be bundled into one %s file, and reports that disk storage needs the lmdb package",
  async (format) => {
    const outfile = join(folder, format === "esm" ? "one.mjs" : "one.cjs");
    const options = { bundle: true, platform: "node", format, outfile, logLevel: "silent" } as const;
    const { errors } = await build({ ...options, entryPoints: [join(folder, "program.js")] });
    expect(errors).toEqual([]);
    const { stdout } = await run(process.execPath, [outfile], { cwd: folder });
    expect(stdout).toMatch(/^hello\nstorage_unavailable .*Cannot load LMDB.*Install the npm package lmdb/);
  },
);
