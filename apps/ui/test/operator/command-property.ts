import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runCommand } from "@concordat/cli/testing";
import { createApi } from "@concordat/http-api";
import { listenHttp } from "@concordat/http-api/server";
import type { Uuid } from "@concordat/replica";
import { expectSame } from "../../../../packages/concordat/test/same-call/difference.js";
import { filterValues } from "../../../../packages/concordat/test/same-call/model/values.js";
import type { Shop } from "./shop.js";

/** Prints an entry in every form, perhaps changes the entry, and passes the output to `entry put`. */
export const printedEntryCanBePutBack = async (shop: Shop): Promise<void> => {
  const run = await serveCommands(shop);
  const { uuid } = await shop.pickItem();
  const list = ["entry", "list", "--filter", `@uuid eq "${uuid}"`];
  const past = ["entry", "get", uuid, "--at"];
  const entries = [
    ["entry", "get", uuid],
    ["entry", "get", uuid, "--json"],
    ["entry", "patch", uuid, "{}"],
    [...list, "--json"],
  ];
  for (const words of shop.hasHistory ? [past, past, shop.dice.pick(entries)] : entries) {
    const { modifiedAt } = (await shop.api.entry(uuid)).entry;
    const { stdout } = await run(...words, ...(words === past ? [modifiedAt] : []));
    const printed = (await shop.takeSnapshot())[uuid] ?? {};
    if (shop.dice.chance(0.7)) await shop.changeItem(uuid);
    const before = await shop.takeSnapshot();
    const current = before[uuid] ?? {};
    const { exitCode, stderr } = await run("entry", "put", uuid, stdout);

    const isPrinted = (name: string) => words !== past || shop.schema.kinds?.item?.[name]?.history !== false;
    const restored = {
      ...filterValues(current, (_, name) => !isPrinted(name)),
      ...filterValues(printed, (_, name) => isPrinted(name)),
    };
    const expected = exitCode === 0 ? { ...before, [uuid]: restored } : before;
    await shop.expectEntries("entry put", expected, () => `an entry after ${words.join(" ")}`);
    expectSame("needless rejection", stderr, "", () => "the error");
  }

  const histories = [
    ["history", "--json", "--limit", "1"],
    ["history", "--deleted", "--json"],
  ];
  for (const line of (await shop.list("line")).slice(0, 1)) await shop.replica.delete(line.uuid as Uuid);
  const before = await shop.takeSnapshot();
  for (const words of shop.hasHistory ? histories : [list]) {
    const { exitCode, stdout, stderr } = await run(...words);
    expectSame("command", exitCode, 0, () => stderr);
    await run("entry", shop.dice.pick(["put", "patch"]), uuid, stdout);
    await shop.expectEntries("other output", before, () => `an entry after ${words.join(" ")}`);
  }
};

/** Serves the node's API on an admin socket. Returns a function that runs a command against it in this process. */
const serveCommands = async ({ replica, world }: Shop) => {
  const directory = mkdtempSync(join(tmpdir(), "concordat-operator-"));
  world.onClose(() => rmSync(directory, { recursive: true }));
  const api = createApi({ access: "unchecked", replica, version: "1.2.0" });
  const server = await listenHttp(
    (request) => api.fetch(request),
    { path: join(directory, "concordat.sock") },
    "socket",
  );
  world.onClose(() => server.close());
  return async (...words: string[]) => {
    world.trace(() => `concordat ${words.join(" ")}`);
    const output = { stdout: "", stderr: "" };
    const writes = [process.stdout.write, process.stderr.write] as const;
    for (const name of ["stdout", "stderr"] as const)
      process[name].write = (data) => {
        output[name] += Buffer.from(data).toString();
        return true;
      };
    try {
      await runCommand([...words, "-c", directory], { uiDirectory: "" });
      return { ...output, exitCode: process.exitCode };
    } finally {
      [process.stdout.write, process.stderr.write] = writes;
      process.exitCode = undefined;
    }
  };
};
