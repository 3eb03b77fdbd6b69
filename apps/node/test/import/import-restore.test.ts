import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { exchangeBootMarker } from "../testing/boot-marker.js";
import { ImportingNode } from "../testing/importing-node.js";

const JANUARY = "name,town,stock\nAnn,Bern,10\n";
const FEBRUARY = "name,town,stock\nAnn,Zug,300\nBob,Chur,1\n";

/** Returns a node that imported both files and was then restored to its January backup. */
const restored = async ({ reboots = false } = {}): Promise<ImportingNode> => {
  const desk = await ImportingNode.start("name unique", "stock merge=counter");
  await desk.import(JANUARY);
  await desk.node.run("backup", "backup");
  if (reboots) {
    await desk.node.stop();
    await exchangeBootMarker(join(desk.node.directory, "data"), "");
    await desk.node.start();
  }
  await desk.import(FEBRUARY);
  expect(await desk.node.run("restore", "backup", "--discard-local-changes")).toMatchObject({ exitCode: 0 });
  return desk;
};

it.each([false, true])(
  "a file can be imported again after a restore has discarded the earlier import (reboot: %s)",
  async (reboots) => {
    const desk = await restored({ reboots });
    expect(await desk.import(FEBRUARY.replace("300", "30"))).toContain("1 created, 1 updated");
    expect(await desk.content()).toEqual([
      { name: "Ann", town: "Zug", stock: 30 },
      { name: "Bob", town: "Chur", stock: 1 },
    ]);
  },
);

it("undoing an import has no effect if a restore has already discarded the import", async () => {
  const desk = await restored();
  await desk.undo();
  expect(await desk.content()).toEqual([{ name: "Ann", town: "Bern", stock: 10 }]);
});

const recovered = async (): Promise<ImportingNode> => {
  const desk = await restored();
  const discarded = (await readdir(join(desk.node.directory, "data"))).find((name) => name.startsWith("discarded-"));
  await desk.node.run("import", `data/${discarded}`);
  expect(await desk.content()).toMatchObject([{ town: "Zug" }, { name: "Bob" }]);
  return desk;
};

it("an import that is recovered from discarded changes is the baseline for the next import", async () => {
  const desk = await recovered();
  await desk.import(FEBRUARY.replace("300", "30"));
  expect(await desk.content()).toMatchObject([{ stock: 30 }, { stock: 1 }]);
});

it("an import that is recovered from discarded changes can be undone", async () => {
  const desk = await recovered();
  await desk.undo();
  expect(await desk.content()).toEqual([{ name: "Ann", town: "Bern", stock: 10 }]);
});

it.each([false, true])(
  "an undo names an entry that a recovered deletion has deleted (new entry: %s)",
  async (hasNew) => {
    const { node } = await ImportingNode.start();
    const [tea, coffee] = ["11111111-1111-4111-8111-111111111111", "22222222-2222-4222-8222-222222222222"];
    await node.run("entry", "put", tea, '{"name":"Tea"}');
    await node.run("backup", "backup");
    await node.run("entry", "delete", tea);
    if (hasNew) await node.run("entry", "put", coffee, '{"name":"Coffee"}');
    await node.run("restore", "backup", "--discard-local-changes");
    const discarded = (await readdir(join(node.directory, "data"))).find((name) => name.startsWith("discarded-"));

    expect(await node.run("import", `data/${discarded}`)).toMatchObject({ exitCode: 0 });
    const { stdout } = await node.run("import", "--undo", "--yes", "--json");
    expect(JSON.parse(stdout)).toMatchObject({ removed: hasNew ? 1 : 0, left: 1, examples: [tea] });
  },
);
