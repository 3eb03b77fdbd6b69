// `make-restored.ts` describes the stored nodes.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { describe, expect, it, onTestFinished } from "vitest";
import { PAGED_RELEASES } from "../released/releases.js";
import { RESTORED_KINDS, type RestoredNode, readRestored, type StoredRestores } from "../released/shown-restored.js";
import { useReleasedFolder } from "../testing/released-node.js";

describe.for(PAGED_RELEASES)("the restored entries of release %s", (release) => {
  const stored: StoredRestores = JSON.parse(
    readFileSync(new URL(`../released/${release}/restored.json`, import.meta.url), "utf8"),
  );
  const openNodes = async (): Promise<Record<"first" | "second", RestoredNode>> => {
    const directory = await useReleasedFolder(release, "restored-nodes");
    const open = async (name: string): Promise<RestoredNode> => {
      const storage = lmdbStorage(join(directory, name));
      const node = await openReplica({ storage, kinds: RESTORED_KINDS, history: true });
      onTestFinished(() => node.close());
      return node;
    };
    return { first: await open("first"), second: await open("second") };
  };

  it("keep their values, versions and times", async () => {
    const { first, second } = await openNodes();
    expect({ first: await readRestored(first), second: await readRestored(second) }).toEqual(stored.shown);
    for (const node of [first, second]) expect((await node.verify()).problems).toEqual([]);
  });
});
