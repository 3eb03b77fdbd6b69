import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { startPostgres } from "@concordat/storage-postgres/testing";
import { afterAll, expect, it } from "vitest";
import type { StoredPostgresNode } from "../released/make-postgres.js";
import { RELEASES } from "../released/releases.js";
import { parsedLines } from "../released/shown-node.js";
import { psql } from "../testing/psql.js";
import { useReleasedNode } from "../testing/released-node.js";

const server = await startPostgres({ fsync: false });
afterAll(() => server?.stop());

it.for(RELEASES)("opens PostgreSQL data from release %s, and exposes it to SQL", async (release, { skip }) => {
  if (!server) return skip("PostgreSQL is not installed.");
  const node = await useReleasedNode(release, "postgres-node");
  const read = (name: string) => readFile(join(node.directory, name), "utf8");
  const { exported, url }: StoredPostgresNode = JSON.parse(await read("shown.json"));
  await psql(server.url, `drop schema if exists node cascade;\n${await read("dump.sql")}`);
  await node.editConfig((text) => text.replace(url, server.url));

  await node.start();
  expect(parsedLines(await node.export())).toMatchObject(parsedLines(exported));
  expect((await node.status()).totals).toMatchObject({ liveEntries: 1, tombstones: 1 });
  expect((await node.verify()).problems).toEqual([]);
  await node.put({ title: "by this version" });
  const rows = await server.query("select attributes->>'title' as title from node.entries order by 1");
  expect(rows.map(({ title }) => title)).toEqual(["by the released version", "by this version"]);
});
