import { openReplica, type Replica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { expect, it } from "vitest";
import { useReleasedFolder } from "../testing/released-node.js";

const NUMBERS = ["4072", "४०७२", "٤٠٧٢", "۴۰۷۲"];

const titlesFound = async (replica: Replica, search: string) =>
  (await replica.query({ search })).entries.map(({ attributes }) => attributes.title).sort();

/** Searches until the replica uses its text index. */
const buildIndex = (replica: Replica): Promise<void> =>
  expect
    .poll(async () => {
      await titlesFound(replica, "nowhere");
      return (await replica.explain({ search: "4072" })).index;
    })
    .toBe("search");

// Version 1.0.0 did not fold digits, so its index would miss these entries if any of it outlived the process.
it("after 1.0.0 has built a text index, a search finds the same entries with an index as with a scan", async () => {
  const folder = await useReleasedFolder("efee69a", "searched-node");
  for (const searchIndexBytesMax of [0, undefined]) {
    const replica: Replica = await openReplica({ storage: lmdbStorage(folder), searchIndexBytesMax });
    if (searchIndexBytesMax !== 0) await buildIndex(replica);
    for (const search of NUMBERS) expect(await titlesFound(replica, search)).toEqual(NUMBERS.toSorted());
    await replica.close();
  }
});
