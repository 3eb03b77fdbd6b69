import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { createNode } from "../testing/nodes.js";
import { joinShop } from "../testing/sites.js";

it("the commands declare a fixed area, obey it, and name the kinds that lose it", async () => {
  const node = await createNode();
  await node.start();
  const run = (command: string) => node.run(...command.split(" "));
  const importFile = async (text: string) => {
    const file = join(node.directory, "orders.csv");
    await writeFile(file, text);
    return node.run("import", file, "--replace");
  };
  for (const name of ["order.note", "area"])
    expect((await run(`schema set ${name} fixed`)).stderr).toContain("only be declared for the area attribute");
  for (const settings of ["order.area fixed", "line.order reference=order belongs", "note.text type=string"])
    expect(await run(`schema set ${settings}`)).toMatchObject({ exitCode: 0 });

  const order = await node.put({ kind: "order", area: "north" });
  await expect(node.patch(order, { area: "south" })).rejects.toThrow(/invalid_change/);
  const imported = await importFile(`uuid,kind,area\n${order},order,south\n`);
  expect(imported.exitCode).not.toBe(0);
  expect(imported.stderr).toContain("create a new entry");
  expect((await node.entry(order)).attributes.area).toBe("north");

  expect(await node.json("schema", "unset", "order.area")).toMatchObject({ unfixedKinds: ["line", "order"] });
  await node.patch(order, { area: "south" });
});

it("an entry moves only with fixed=false while the cluster has a site", async () => {
  const node = await createNode();
  await node.start();
  await node.json("schema", "set", "order.area", "type=string");
  const order = await node.put({ kind: "order", area: "north" });
  await joinShop(node, "north");
  await expect(node.patch(order, { area: "south" })).rejects.toThrow(/invalid_change/);
  await node.json("schema", "set", "order.area", "fixed=false");
  await node.patch(order, { area: "south" });
  await node.json("schema", "set", "order.area", "no-fixed");
  await expect(node.patch(order, { area: "east" })).rejects.toThrow(/invalid_change/);
  await node.json("members", "remove", "north");
  await node.patch(order, { area: "east" });
});

it.each([["--no-key"], ["--key", "number"]])(
  "an import with %s can be undone, and repeated with the right area",
  async (...key) => {
    const node = await createNode();
    await node.start();
    await node.json("schema", "set", "order.area", "fixed");
    const file = join(node.directory, "orders.csv");
    await writeFile(file, "number,text\n1,Tea\n");
    const into = (area: string): string[] => [file, "--kind", "order", "--area", area, ...key];
    for (const options of [into("nroth"), ["--undo"], into("north")]) {
      const { exitCode, stderr } = await node.run("import", ...options, "--yes");
      expect(exitCode, stderr).toBe(0);
    }
    expect(JSON.parse(await node.export()).attributes).toMatchObject({ area: "north", text: "Tea" });
  },
);
