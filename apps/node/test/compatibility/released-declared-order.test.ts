import { rm } from "node:fs/promises";
import { join } from "node:path";
import { memoryStorage, openReplica, serve } from "@concordat/concordat";
import type { RuleJson } from "@concordat/daemon";
import type { SchemaJson } from "@concordat/http-api/json";
import { expect, it, onTestFinished } from "vitest";
import type { TestNode } from "../testing/node.js";
import { createLine } from "../testing/nodes.js";
import { commandLineOf, unpackProgram } from "../testing/released-program.js";

it("the declared attribute order replicates through a 0.5.0 node, although that node does not expose it", async () => {
  const [[first, released, last], program] = await Promise.all([createLine(), unpackProgram("8500a0a")]);
  onTestFinished(() => rm(program, { recursive: true }));
  released.program = commandLineOf(program);
  const tables = ["zone", "mail", "age"].map((name) => `[attributes.${name}]\nindex = true\n`);
  await first.editConfig((text) => `${text}\n${tables.join("")}`);
  await first.addPartner(released);
  await released.addPartner(first, { automaticRefresh: true });
  await released.addPartner(last);
  await last.addPartner(released, { automaticRefresh: true });
  await first.start();

  const text = { type: "string" } as const;
  const directory = join(first.directory, "application");
  const kinds = { product: { sku: text, name: text, colour: text } };
  const application = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => application.close());
  const { token } = await first.json<{ token: string }>("invite", "--name", "application");
  await (await serve(application, { directory })).members.join(token);
  for (const name of ["order.total", "order.number", "order.customer", "product.brand"])
    await first.json("schema", "set", name, "type=string");
  await first.json("schema", "set", "order.total", "index");
  await released.start();
  await released.linkIs(first, "in-sync");
  await last.start();

  for (const node of [first, last]) {
    const order = async () => {
      const { attributes, kinds } = await node.ask<SchemaJson>("GET", "/v1/schema");
      return [attributes, kinds?.product, kinds?.order].map((own) => Object.keys(own ?? {}).join(" "));
    };
    await expect.poll(order).toEqual(["zone mail age", "sku name colour brand", "total number customer"]);
  }
  const rulesOn = async (node: TestNode) => new Set(await node.ask<RuleJson[]>("GET", "/v1/admin/rules"));
  expect(await rulesOn(released)).toEqual(await rulesOn(first));
  expect((await released.verify()).problems).toEqual([]);
});
