import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { expect, it, onTestFinished } from "vitest";
import { CLI } from "../testing/command.js";
import { dataOf } from "../testing/damaged-files.js";
import { eventually } from "../testing/eventually.js";
import { createNode } from "../testing/nodes.js";
import { commandLineOf, unpackProgram } from "../testing/released-program.js";
import { startShop } from "../testing/sites.js";

it("an upgraded node is protected from its first start, and version 0.8.0 still starts with its files", async () => {
  const released = await unpackProgram("d8bd058");
  onTestFinished(() => rm(released, { recursive: true }));
  const hub = await createNode();
  const startWith = (program: string): Promise<void> => Object.assign(hub, { program }).start();
  await startWith(commandLineOf(released));
  const shop = await startShop(hub, "shop-7");
  await hub.stop();
  await startWith(CLI);
  expect(existsSync(`${hub.configFile}.member`)).toBe(true);
  await hub.stop();

  await startWith(commandLineOf(released));
  const sale = await shop.put({ title: "after the downgrade" });
  await eventually(() => hub.has(sale), Boolean);
  await hub.stop();

  // Version 0.8.0 ignores the member file, and creates a new database.
  await rm(dataOf(hub), { recursive: true });
  await startWith(commandLineOf(released));
  await hub.stop();
  await expect(startWith(CLI)).rejects.toMatchObject({ code: "data_missing" });
});
