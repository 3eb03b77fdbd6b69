// `make-imports.ts` describes the stored node and its files.
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { PAGED_RELEASES } from "../released/releases.js";
import type { StoredImports } from "../released/shown-imports.js";
import { parsedLines } from "../released/shown-node.js";
import { useReleasedNode } from "../testing/released-node.js";

describe.for(PAGED_RELEASES)("a node of release %s with imports", (release) => {
  const stored: StoredImports = JSON.parse(
    readFileSync(new URL(`../released/${release}/imports.json`, import.meta.url), "utf8"),
  );

  it("keeps the imported entries, including those of an interrupted import", async () => {
    const node = await useReleasedNode(release, "imports-node");
    await node.start();
    const readKind = async (kind: string) =>
      parsedLines((await node.run("export", "--filter", `kind eq "${kind}"`)).stdout) as { attributes: object }[];
    const products = stored.products as { uuid: string; attributes: object }[];
    expect(await readKind("product")).toMatchObject(products.map(({ attributes, uuid }) => ({ attributes, uuid })));
    expect(await readKind("subscriber")).toHaveLength(stored.importedSubscriberCount);
    expect((await node.verify()).problems).toEqual([]);
  });
});
