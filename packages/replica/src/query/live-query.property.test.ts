import type { Uuid } from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import type { Entry, LiveResult, QueryOptions, Schema } from "../index.js";
import { closeAll, testNode } from "../testing/test-topology.js";

type Cursors = Pick<LiveResult, "next" | "previous">;

const SCHEMA: Schema = { size: { ordered: true }, state: { index: true } };

const attributes = fc.record({ size: fc.integer({ min: 0, max: 9 }), state: fc.constantFrom("open", "done") });
const write = fc.oneof(
  fc.record({ kind: fc.constant("create" as const), at: fc.nat(), attributes }),
  fc.record({ kind: fc.constantFrom("modify" as const, "delete" as const), at: fc.nat(), attributes }),
);
const query = fc.record(
  {
    where: fc.constantFrom<QueryOptions["where"]>(
      { state: "open" },
      { size: { gte: 3 } },
      { size: { lt: 6 }, state: "open" },
    ),
    orderBy: fc.constant("size"),
    reverse: fc.boolean(),
    limit: fc.constantFrom(1, 3),
  },
  { requiredKeys: ["orderBy"] },
);

/** A write that changes no value wakes no live query, although it advances `version` and `modifiedAt`. */
const contentOf = (entries: readonly Entry[]) =>
  entries.map((entry) => ({ ...entry, version: undefined, modifiedAt: undefined }));

test("a live query has the entries and cursors of the equivalent query, and its incremental changes add up to the same result", async () => {
  await fc.assert(
    fc.property(
      query,
      fc.constantFrom("first", "later", "earlier"),
      fc.array(attributes, { maxLength: 8 }),
      fc.array(fc.array(write, { minLength: 1, maxLength: 4 }), { minLength: 1, maxLength: 6 }),
      async (asked, page, entries, batches) => {
        const node = await testNode("a", { attributes: SCHEMA });
        const { replica } = node;
        const uuids: Uuid[] = [];
        for (const one of entries) uuids.push(await replica.create(one));
        const after = page === "first" ? undefined : (await replica.query({ ...asked, limit: 2 })).next;
        const before = page === "earlier" ? (await replica.query({ ...asked, after })).previous : undefined;
        const options = before ? { ...asked, before } : { ...asked, after };
        const followed = new Map<Uuid, Entry>();
        let shown: readonly Entry[] = [];
        let cursors: Cursors = {};
        const following = (async () => {
          for await (const { entries, added, changed, removed, next, previous } of replica.live(options)) {
            for (const { uuid } of removed) expect(followed.delete(uuid)).toBe(true);
            for (const entry of added) expect(followed.has(entry.uuid)).toBe(false);
            for (const entry of changed) expect(followed.has(entry.uuid)).toBe(true);
            for (const entry of [...added, ...changed]) followed.set(entry.uuid, entry);
            shown = entries;
            cursors = { next, previous };
          }
        })();
        const all = { ...options, limit: options.limit ?? 10_000 };
        const onward = before ? "previous" : "next";
        const neighboursOf = async ({ next, previous }: Cursors) => [
          next && (await replica.query({ ...asked, after: next })).entries,
          previous && (await replica.query({ ...asked, before: previous })).entries,
        ];
        const expectShown = async () => {
          const { entries: found, next, previous } = await replica.query(all);
          // Cursors are compared by the pages that they lead to. The cursor of a query may lead to an empty page.
          const hasMore = (await replica.query({ ...all, limit: 10_000 })).entries.length > found.length;
          const expected = await neighboursOf({ next, previous, ...(!hasMore && { [onward]: undefined }) });
          const check = async () =>
            expect([contentOf(shown), await neighboursOf(cursors)]).toEqual([contentOf(found), expected]);
          await vi.waitFor(check, { interval: 1 });
          expect(new Set(contentOf([...followed.values()]))).toEqual(new Set(contentOf(shown)));
        };
        await expectShown();
        for (const batch of batches) {
          await replica.transact(async (tx) => {
            for (const { kind, at, attributes } of batch) {
              const uuid = uuids[at % Math.max(uuids.length, 1)];
              if (kind === "create" || uuid === undefined) uuids.push(await tx.create(attributes));
              else if (kind === "modify") await tx.modify(uuid, attributes);
              else {
                await tx.delete(uuid);
                uuids.splice(uuids.indexOf(uuid), 1);
              }
            }
          });
          await expectShown();
        }
        await closeAll([node]);
        await following;
      },
    ),
    { numRuns: 60 },
  );
});
