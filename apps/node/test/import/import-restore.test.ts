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
  await desk.import(FEBRUARY, "--replace");
  expect(await desk.node.run("restore", "backup", "--discard-local-changes")).toMatchObject({ exitCode: 0 });
  return desk;
};

it.each([false, true])(
  "a file can be imported again after a restore has discarded the earlier import (reboot: %s)",
  async (reboots) => {
    const desk = await restored({ reboots });
    expect(await desk.import(FEBRUARY.replace("300", "30"), "--replace")).toContain("1 created, 1 updated");
    expect(await desk.content()).toEqual([
      { name: "Ann", town: "Zug", stock: 30 },
      { name: "Bob", town: "Chur", stock: 1 },
    ]);
  },
);

it("an import cannot be undone if a restore has already discarded the import", async () => {
  const desk = await restored();
  expect(await desk.node.run("import", "--undo")).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining("no record"),
  });
  expect(await desk.content()).toEqual([{ name: "Ann", town: "Bern", stock: 10 }]);
});

it("the discarded entries bring an import back, and their own import cannot be undone", async () => {
  const desk = await restored();
  const discarded = (await readdir(join(desk.node.directory, "data"))).find((name) => name.startsWith("discarded-"));
  expect((await desk.node.run("import", `data/${discarded}`)).stderr).not.toContain("--undo");
  expect((await desk.node.run("import", "--undo")).stderr).toContain("cannot be undone");
  expect(await desk.content()).toMatchObject([{ town: "Zug", stock: 300 }, { name: "Bob" }]);
});
