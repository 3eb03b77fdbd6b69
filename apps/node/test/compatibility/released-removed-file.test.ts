import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { useReleasedNode } from "../testing/released-node.js";

it("import restores the entries that version 0.2.0 moved to a file during a rejoin", async () => {
  const node = await useReleasedNode("bba23fc", "rejoined-node");
  const file = join("data", (await readdir(join(node.directory, "data"))).find((name) => /^removed-/.test(name)) ?? "");
  const text = await readFile(join(node.directory, file), "utf8");
  const { uuid, state } = JSON.parse(text);
  expect(state).toEqual(expect.any(String));

  await node.start();
  // The lines have a state, so they count as discarded changes, which restore a deleted entry only with --replace.
  expect((await node.run("import", file)).stderr).toContain("Add --replace");
  expect(await node.has(uuid)).toBe(false);

  expect(await node.json("import", file, "--replace")).toMatchObject({ created: 1 });
  expect((await node.entry(uuid)).attributes).toEqual({ name: "Ann" });
  expect(await node.json("import", file)).toMatchObject({ created: 0, same: 1 });

  await node.remove(uuid);
  expect(await node.json("import", file)).toMatchObject({ created: 0, deleted: 1 });
  expect(await node.json("import", file, "--replace")).toMatchObject({ created: 1 });
  expect((await node.entry(uuid)).attributes).toEqual({ name: "Ann" });
});
