// `make-imports.ts` describes the stored node and its files.
import { readFileSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { PAGED_RELEASES } from "../released/releases.js";
import { type StoredImports, SUBSCRIBER_COUNT } from "../released/shown-imports.js";
import { parsedLines } from "../released/shown-node.js";
import { ImportingNode } from "../testing/importing-node.js";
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

  const startNode = async () => {
    const node = await useReleasedNode(release, "imports-node");
    await node.start();
    const products = async () =>
      (await new ImportingNode(node).content()).flatMap(({ name, price, stock }) =>
        name ? `${name} ${price} ${stock}` : [],
      );
    const read = (name: string) => readFile(join(node.directory, name), "utf8");
    const load = async (name: string, text: string, ...flags: string[]) => {
      await writeFile(join(node.directory, name), text);
      return node.run("import", name, ...flags);
    };
    return { load, node, products, read };
  };

  it("continues the monthly list with --previous and --keep-changes", async () => {
    const { load, products, read } = await startNode();
    const march = [
      "march.csv",
      (await read("february.csv")).replace("495", "510"),
      "--kind",
      "product",
      "--key",
      "sku",
    ] as const;
    expect(await load(...march)).toMatchObject({ exitCode: 1, stderr: expect.stringContaining("--previous FILE") });
    expect(await load(...march, "--previous", "february.csv", "--keep-changes")).toMatchObject({ exitCode: 0 });
    expect(await products()).toEqual(["Chocolate 520 40", "Coffee 600 20", "Tea 510 9"]);
  });

  it("imports the exports, and their edits", async () => {
    const { load, node, products, read } = await startNode();
    expect(await node.run("import", "edited.csv")).toMatchObject({ exitCode: 0 });
    expect(await load("sheet.csv", (await read("edited.csv")).replace(",10,", ",30,"))).toMatchObject({ exitCode: 0 });
    const lines = (await read("export.ndjson")).replace('"price":600', '"price":610');
    expect(await load("export.ndjson", lines, "--keep-changes")).toMatchObject({ exitCode: 0 });
    expect(await products()).toEqual(["Chocolate 520 40", "Coffee 610 20", "Tea 495 29"]);
  });

  it("finishes the interrupted import with --no-update", { timeout: 120_000 }, async () => {
    const { node } = await startNode();
    const imported = await node.json(
      "import",
      "subscribers.csv",
      "--kind",
      "subscriber",
      "--key",
      "email",
      "--no-update",
    );
    expect(imported).toMatchObject({
      same: stored.importedSubscriberCount,
      created: SUBSCRIBER_COUNT - stored.importedSubscriberCount,
    });
  });
});
