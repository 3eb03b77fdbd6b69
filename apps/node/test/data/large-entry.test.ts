import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { converge } from "../testing/node.js";
import { createPair, createSyncedPair } from "../testing/nodes.js";

const MIB = 2 ** 20;

it("writes, refreshes, changes and pulls an entry of 1 MiB with the default limits", async () => {
  const [a, b] = await createPair();
  await a.addPartner(b);
  await b.addPartner(a);
  await Promise.all([a.start(), b.start()]);
  const file = join(a.directory, "large.ndjson");
  const text = (): string => randomBytes((MIB / 4) * 3).toString("base64");
  await writeFile(file, `${JSON.stringify({ attributes: { title: "large", text: text() } })}\n`);
  expect((await a.run("import", file)).exitCode).toBe(0);
  await b.linkIs(a, "domain-mismatch");
  expect((await b.run("refresh-replication-consumer")).exitCode).toBe(0);
  await converge(a, b);

  await writeFile(file, `${JSON.stringify({ attributes: { title: "another", text: text() } })}\n`);
  expect((await b.run("import", file, "--no-key")).exitCode).toBe(0);
  await converge(a, b);
  const { totals } = await a.status();
  expect(totals.recordBytes).toBeGreaterThan(2 * MIB);
});

it("replicates an entry that exceeds the size limit after writes from two disconnected nodes are merged", async () => {
  const [a, b] = await createSyncedPair();
  const uuid = await a.put({ title: "album" });
  await converge(a, b);
  await a.pause(b);
  await a.patch(uuid, { left: "l".repeat(2.5 * MIB) });
  await b.patch(uuid, { right: "r".repeat(2.5 * MIB) });
  await a.resume(b);
  await converge(a, b);

  const [late, elsewhere] = await createPair();
  await late.addPartner(a, { automaticRefresh: true });
  await a.addPartner(late);
  await a.reload();
  await Promise.all([late.start(), elsewhere.start()]);
  await late.linkIs(a, "in-sync");
  await converge(a, b, late);

  const file = join(a.directory, "exported.ndjson");
  await writeFile(file, await a.export());
  expect(await elsewhere.run("import", file)).toMatchObject({ exitCode: 0 });
  expect((await elsewhere.entry(uuid)).attributes).toEqual((await a.entry(uuid)).attributes);

  await late.patch(uuid, { title: "changed" });
  await converge(a, b, late);
  expect((await b.entry(uuid)).attributes).toMatchObject({ title: "changed" });
  await b.remove(uuid);
  await converge(a, b, late);
  expect(await late.has(uuid)).toBe(false);
  for (const node of [a, b, late, elsewhere]) expect((await node.verify()).problems).toEqual([]);
});
