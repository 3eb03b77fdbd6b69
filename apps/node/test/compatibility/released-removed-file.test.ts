import { readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { CLI } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import { converge } from "../testing/node.js";
import { createPair } from "../testing/nodes.js";
import { commandLineOf, unpackProgram } from "../testing/released-program.js";

it("import restores the entries that version 0.2.0 moved to a file during a rejoin", async () => {
  const directory = await unpackProgram("bba23fc");
  onTestFinished(() => rm(directory, { recursive: true }));
  const [a, b] = await createPair();
  for (const node of [a, b]) node.program = commandLineOf(directory);
  await a.addReplicationLines('changelog_max_age = "1s"\n');
  await a.addPartner(b);
  await b.addPartner(a, { automaticRefresh: true });
  await Promise.all([a.start(), b.start()]);
  await b.linkIs(a, "in-sync");
  const uuid = await a.put({ name: "Ann" });
  await converge(a, b);

  // B is offline while A deletes an entry and purges the tombstone, so B has to rejoin.
  await b.stop();
  await a.remove(uuid);
  await eventually(
    () => a.status(),
    ({ totals }) => totals.tombstones === 0,
  );
  await b.start();
  await eventually(
    () => b.has(uuid),
    (has) => !has,
  );
  await Promise.all([a.stop(), b.stop()]);
  const file = join("data", (await readdir(join(b.directory, "data"))).find((name) => /^removed-/.test(name)) ?? "");
  const text = await readFile(join(b.directory, file), "utf8");
  expect(JSON.parse(text)).toMatchObject({ uuid, state: expect.any(String) });

  b.program = CLI;
  await b.start();
  // When `import` reads from stdin, it cannot see the file name, so it treats the lines as discarded changes. Importing
  // discarded changes restores a deleted entry only with --replace.
  expect((await b.runWith(text, "import", "-")).stderr).toContain("Add --replace");
  expect(await b.has(uuid)).toBe(false);

  expect(await b.json("import", file)).toMatchObject({ created: 1 });
  expect((await b.entry(uuid)).attributes).toEqual({ name: "Ann" });
  expect(await b.json("import", file)).toMatchObject({ created: 0, same: 1 });

  await b.remove(uuid);
  expect(await b.json("import", file)).toMatchObject({ created: 0, deleted: 1 });
  expect(await b.json("import", file, "--replace")).toMatchObject({ created: 1 });
  expect((await b.entry(uuid)).attributes).toEqual({ name: "Ann" });
});
