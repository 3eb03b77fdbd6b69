import type { ConflictPageJson, EntryJson } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import { createNode } from "../testing/nodes.js";
import { startShop } from "../testing/sites.js";

it("`conflicts resolve --merge` merges a UUID that was created in two areas, in the chosen area", async () => {
  const hq = await createNode();
  await hq.start();
  const shop = await startShop(hq, "shop-1");
  const uuid = "22222222-2222-4222-8222-222222222222";
  const path = `/v1/entries/${uuid}`;
  await hq.ask("PUT", path, { attributes: { area: "office", title: "Report" } });
  await shop.ask("PUT", path, { attributes: { area: "shop-1", pages: 3 } });
  const listed = async () => (await hq.ask<ConflictPageJson>("GET", "/v1/conflicts")).conflicts;
  const [conflict] = await eventually(listed, (conflicts) => conflicts.length > 0);
  const id = conflict?.id as string;

  expect((await hq.run("conflicts", "show", id)).stdout).toContain("--merge --loser 0");
  expect(await hq.run("conflicts", "resolve", "--all", "--merge")).toMatchObject({ exitCode: 2 });
  expect(await hq.run("conflicts", "resolve", id, "--merge", "--loser", "0")).toMatchObject({ exitCode: 0 });
  const { attributes } = await hq.ask<EntryJson>("GET", path);
  expect([attributes, await listed()]).toEqual([{ area: "shop-1", title: "Report", pages: 3 }, []]);
});
