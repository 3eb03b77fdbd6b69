import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { sharedReplica } from "@concordat/concordat";
import { SILENT_LOG } from "@concordat/replica";
import { expect, it } from "vitest";
import { z } from "zod";
import { applications, createNode } from "../testing/nodes.js";

it("entry put and import restore the stored values of an outdated copy", async () => {
  const node = await createNode();
  const kinds = { product: { cents: { type: z.number().transform(Math.round) } } };
  const getDb = sharedReplica({ directory: join(node.directory, "data"), kinds, log: SILENT_LOG });
  applications.push(getDb);
  await getDb();
  const uuid = await node.put({ kind: "product", cents: 480.2 });
  const { stdout: printed } = await node.run("entry", "get", uuid);
  await node.patch(uuid, { cents: 5 });
  await node.runWith(printed, "entry", "put");
  expect((await node.entry(uuid)).attributes).toEqual({ kind: "product", cents: 480 });
  await node.patch(uuid, { cents: 5 });
  await writeFile(join(node.directory, "saved.json"), printed);
  const { exitCode, stderr } = await node.run("import", "--replace", "saved.json");
  expect(exitCode, stderr).toBe(0);
  expect((await node.entry(uuid)).attributes).toEqual({ kind: "product", cents: 480 });
});
