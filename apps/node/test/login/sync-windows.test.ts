import { expect, it } from "vitest";
import { createNode } from "../testing/nodes.js";
import { applyKinds, configureSync, TILL_KINDS } from "../testing/sync-node.js";

const soldAt = { type: "date", required: true, ordered: true, default: "2020-01-01T00:00:00.000Z" };

const KINDS = {
  ...TILL_KINDS,
  sale: { ...TILL_KINDS.sale, soldAt },
  line: { sale: { reference: "sale", belongs: "cascade" }, soldAt },
};

const WINDOWS = `
[sync.windows.sale]
by = "soldAt"
keep = "7d"
always = { title = "open" }
`;

const UNFIT_WINDOW = `
[sync.windows.line]
by = "sale"
keep = "1d"
`;

it("a reload applies the windows, and rejects a window that would stop the devices", async () => {
  const { node, openTablet } = await configureSync(await createNode());
  await node.start();
  await applyKinds(node, KINDS);
  const tablet = await openTablet();
  for (const title of ["open", "paid"]) await tablet.kinds.sale.create({ area: "shop-7", title });
  await tablet.sync();
  expect(await tablet.kinds.sale.count()).toBe(2);

  await node.editConfig((text) => text + WINDOWS);
  expect((await node.run("reload", "--json")).stdout).toContain("sync.windows.sale.keep");
  await tablet.sync();
  expect((await tablet.kinds.sale.query()).entries).toMatchObject([{ attributes: { title: "open" } }]);

  await node.editConfig((text) => text + UNFIT_WINDOW);
  const unfit = { ok: true, warnings: [{ about: "sync.windows.line" }] };
  expect(await node.json("configtest")).toMatchObject(unfit);
  expect(JSON.stringify(await node.run("reload"))).toContain("does not fit the schema");
  await tablet.sync();

  await node.stop();
  expect(await node.json("configtest")).toMatchObject(unfit);
});
