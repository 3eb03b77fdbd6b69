import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { memoryStorage, openReplica, serve, sharedReplica } from "../src/index.js";

const makeDirectory = async (): Promise<string> => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-disposal-"));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  return directory;
};

test("the end of a block stops serving, even if the replica has been closed first", async () => {
  const options = { directory: await makeDirectory(), origin: "repl://127.0.0.1:1", bindAddress: "127.0.0.1:0" };
  await using db = await openReplica({ storage: memoryStorage() });
  const use = async () => {
    await using served = await serve(db, options);
    return served;
  };
  await expect((await use()).setPartners([])).rejects.toMatchObject({ code: "closed" });
  await using _served = await serve(db, options);
  await db.close();
});

test("the end of a block closes a shared replica", async () => {
  const use = async () => {
    await using getDb = sharedReplica({ directory: await makeDirectory() });
    return await getDb();
  };
  await expect((await use()).create({})).rejects.toMatchObject({ code: "closed" });
});
