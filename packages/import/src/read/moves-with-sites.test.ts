import { internalsOf } from "@concordat/replica/internal";
import { expect, test } from "vitest";
import { openImporting } from "./testing/importing-replica.js";

/** Opens a hub with one order, and returns a function that edits the area in an export, and imports that export. */
const openHub = async (format: "CSV" | "NDJSON", area: { readonly fixed?: false }) => {
  const hub = await openImporting({ order: { area: { type: "string", ...area }, text: { type: "string" } } });
  internalsOf(hub.replica).sites.observe("area");
  await hub.replica.create({ kind: "order", area: "payroll", text: "secret" });
  const edited = (await hub.exported(format)).replace("payroll", "all");
  return { hub, load: (replace: boolean) => hub.load(edited, { replace }, `orders.${format.toLowerCase()}`) };
};

test.for([
  ["CSV", false],
  ["CSV", true],
  ["NDJSON", false],
  ["NDJSON", true],
] as const)("an edited %s export moves no entry in a cluster with sites (replace: %s)", async ([format, replace]) => {
  const { hub, load } = await openHub(format, {});
  await expect(load(replace)).rejects.toThrow("fixed: false");
  expect(await hub.values("area")).toEqual(["payroll"]);
});

test("an edited export moves an entry whose kind allows moves", async () => {
  const { hub, load } = await openHub("CSV", { fixed: false });
  await load(false);
  expect(await hub.values("area")).toEqual(["all"]);
});
