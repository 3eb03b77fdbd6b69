import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openReplica, type Replica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, it, onTestFinished } from "vitest";
import { serve } from "./serve-replica.js";

const open = async (): Promise<Replica> => {
  const replica = await openReplica({ storage: memoryStorage() });
  onTestFinished(() => replica.close());
  return replica;
};

const temporaryOptions = () => {
  const folder = mkdtempSync(join(tmpdir(), "concordat-serve-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return { directory: join(folder, "data"), memberFile: join(folder, "state", "node.member") };
};

/** Serves a replica that has received a write from another replica, and then closes it. */
const serveOnce = async (options: ReturnType<typeof temporaryOptions>): Promise<Replica> => {
  const [source, replica] = [await open(), await open()];
  await source.create({ title: "Tea" });
  const served = await serve(replica, options);
  expect(existsSync(options.memberFile)).toBe(false);
  await replica.restore({ backup: source.backup() });
  await served.close();
  return replica;
};

it.for(["kept", "lost"])("serve rejects a new database in the place of a member's (identity %s)", async (identity) => {
  const options = temporaryOptions();
  const [member, empty] = [await serveOnce(options), await open()];
  if (identity === "lost") rmSync(options.directory, { recursive: true });
  await expect(serve(empty, options)).rejects.toMatchObject({ code: "data_missing" });
  expect(existsSync(options.directory)).toBe(identity === "kept");
  await empty.restore({ backup: member.backup() });
  await (await serve(empty, options)).close();
});

it("serve rejects a member file inside the data directory", async () => {
  const { directory } = temporaryOptions();
  const serving = serve(await open(), { directory, memberFile: join(directory, "node.member") });
  await expect(serving).rejects.toMatchObject({ code: "invalid_argument" });
});
