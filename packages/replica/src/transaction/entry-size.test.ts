import { DEFAULT_LIMITS } from "@concordat/protocol";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type Attributes, defineMergeKind, type Schema } from "../index.js";
import { type TestNode, testNode } from "../testing/test-topology.js";
import { isSurelyOver } from "./entry-size.js";

const ENTRY_BYTES_MAX = 2_000;
const shortest = defineMergeKind<number>({
  name: "a.b/c",
  empty: 0,
  join: Math.max,
  encode: (value) => value,
  decode: Number,
});

const named = (count: number): Attributes => Object.fromEntries(Array.from({ length: count }, (_, n) => [`a${n}`, 1]));

describe.each(["register", shortest] as const)("many small attributes of the merge type %o", (merge) => {
  const attributes: Schema = Object.fromEntries(Object.keys(named(150)).map((name) => [name, { merge }]));
  let node: TestNode;

  beforeEach(async () => {
    node = await testNode("a", { attributes, limits: { ...DEFAULT_LIMITS, entryBytesMax: ENTRY_BYTES_MAX } });
  });

  afterEach(() => node.replica.close());

  test("an entry with many attributes is rejected only if its encoded record exceeds the size limit", async () => {
    const { replica } = node;
    const isRefused = (written: Promise<unknown>): Promise<boolean> =>
      written.then(
        () => false,
        ({ code }) => code === "entry_too_large",
      );
    let counted = 0;
    for (let count = 20; count <= 150; count += 1) {
      if (!isSurelyOver(named(count), attributes, ENTRY_BYTES_MAX)) continue;
      counted += 1;
      expect(await isRefused(replica.create(named(count)))).toBe(true);
      // `modify` bypasses the check on the number of attributes, so the record is encoded and measured.
      const uuid = await replica.create({ a0: 1 });
      expect(await isRefused(replica.modify(uuid, named(count)))).toBe(true);
    }
    expect(counted).toBeGreaterThan(10);
  });
});
