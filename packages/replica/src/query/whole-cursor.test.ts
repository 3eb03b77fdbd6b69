import { memoryStorage } from "@concordat/storage";
import { describe, expect, onTestFinished, test } from "vitest";
import { listEntries, openReplica, type QueryPage } from "../index.js";

type Files = readonly { readonly attributes: { readonly path?: unknown } }[];

// The zero is escaped in a sort value, at the position where a cursor abbreviates that value.
const PREFIXES = ["p".repeat(20_000), `${"p".repeat(1_022)}\0${"q".repeat(3_000)}`];
const CASES = PREFIXES.flatMap((prefix, at) =>
  [true, false].flatMap((ordered) => [true, false].map((reverse) => ({ at, ordered, prefix, reverse }))),
);

describe.each(CASES)("long prefix $at, ordered: $ordered, reverse: $reverse", ({ ordered, prefix, reverse }) => {
  const options = { orderBy: "path", reverse, limit: 2 } as const;
  const sorted = reverse ? "zgfedcba0" : "0abcdefgz";
  const endsOf = (entries: Files): string => entries.map(({ attributes }) => String(attributes.path).at(-1)).join("");

  const open = async () => {
    const db = await openReplica({ storage: memoryStorage(), kinds: { file: { path: { type: "string", ordered } } } });
    onTestFinished(() => db.close());
    for (const path of ["z", "0", ...[..."dagcfbe"].map((end) => prefix + end)]) await db.kinds.file.create({ path });
    return db;
  };

  test("pages follow the whole string, and their cursors fit in a URL", async () => {
    const db = await open();
    const { file } = db.kinds;
    const orderBy = [{ attribute: "path", direction: reverse ? "desc" : "asc" }] as const;
    let [ends, after]: [string, string | undefined] = ["", undefined];
    do {
      const page: Pick<QueryPage, "next" | "previous"> & { readonly entries: Files } = await file.query({
        ...options,
        after,
      });
      const listed = await listEntries(db, { kind: "file", orderBy, limit: 2, after });
      expect(endsOf(listed.entries)).toBe(endsOf(page.entries));
      for await (const live of file.live({ ...options, after })) {
        expect(endsOf(live.entries)).toBe(endsOf(page.entries));
        break;
      }
      if (after) expect(endsOf((await file.query({ ...options, before: page.previous })).entries)).toBe(ends.slice(-2));
      expect(page.next?.length ?? 0).toBeLessThan(1_500);
      [ends, after] = [ends + endsOf(page.entries), page.next];
    } while (after !== undefined && ends.length < 20);
    expect(ends).toBe(sorted);
  });

  test("no entry is skipped if the last entry of a page changes", async () => {
    const { file } = (await open()).kinds;
    const { entries, next } = await file.query(options);
    for (const { uuid } of entries.slice(1)) await file.modify(uuid, { path: `${prefix}d5` });
    const rest = await file.query({ ...options, limit: 20, after: next });
    expect(endsOf(rest.entries).replace("5", "")).toBe(sorted.slice(2));
  });
});
