import { lmdbStorage } from "@concordat/storage-lmdb";
import { expect } from "vitest";
import { dataOf } from "../testing/damaged-files.js";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import type { Situation } from "./follow-remedy.js";
import { synced } from "./link-situations.js";

/** Replaces a string in the rows of a stopped node. The rows keep valid checksums, as they do after a lost write. */
const replaceInRows = async (node: TestNode, from: string, to: string): Promise<void> => {
  const storage = lmdbStorage(dataOf(node));
  const store = await storage.openStore(String(await storage.open()));
  const snapshot = await store.snapshot();
  const { rows } = await snapshot.scan({ from: new Uint8Array(0) }, { rowsMax: 10_000, bytesMax: 1 << 24 });
  await snapshot.close();
  const operations = rows.flatMap(({ key, value }) => {
    const text = Buffer.from(value).toString("latin1");
    return text.includes(from) ? { key, value: Buffer.from(text.replace(from, to), "latin1") } : [];
  });
  await store.commit({ operations });
  await store.close();
  await storage.close();
};

/** One of two nodes stores another value for an entry, although both have received the same changes. */
const differing = (wrong: "this node" | "the partner") => async (): Promise<Situation> => {
  const situation = await synced();
  const { node, others } = situation;
  const faulty = wrong === "this node" ? node : others[0];
  await faulty.stop();
  await replaceInRows(faulty, "precious", "obsolete");
  await faulty.start();
  await node.addReplicationLines('comparison_interval = "1s"\n');
  await node.reload();
  await eventually(
    () => node.status(),
    ({ conditions = [] }) => conditions.some(({ code }) => code === "data-differs"),
  );
  expect(await node.status()).toMatchObject({ lastComparison: { origin: others[0].origin } });
  return { ...situation, acts: { decide: async () => undefined } };
};

export const DIFFERENCE_SITUATIONS = { "data-differs": [differing("this node"), differing("the partner")] } as const;
