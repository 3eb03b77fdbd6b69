// Two databases get the same writes to the data that Ann may access, and different writes to all other data. Ann, whose
// client may have been tampered with, sends the same requests to both, and must get the same responses.

import { bucketSums, partialTag, type SyncResponse } from "@concordat/client/protocol";
import { defineKinds, type Uuid } from "@concordat/replica";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { KINDS } from "../testing/board-kinds.js";
import { SyncWorld, type TestNode } from "../testing/sync-world.js";
import { entryUuidOf, hashedUuid } from "../write/hashed-uuid.js";

const remark = { type: "string" } as const;

/** The board's schema, with an attribute that `writeSecret` can modify in every kind that it creates. */
const kinds = defineKinds({
  ...KINDS,
  task: { ...KINDS.task, remark },
  comment: { ...KINDS.comment, remark },
  review: { ...KINDS.review, remark },
  salary: { ...KINDS.salary, remark },
});

const own = (at: number): Uuid => entryUuidOf("ann", `${at}`);
const shared = (at: number): Uuid => hashedUuid("shared", at);
const foreign = (at: number): Uuid => hashedUuid("foreign", at);

const index = fc.nat(2);
const anyUuid = fc.oneof(index.map(own), index.map(shared), index.map(foreign));
const area = fc.constantFrom("north", "north", "south", "all", "secret");
const code = fc.constantFrom("a", "b");
const to = (value: unknown, seen?: unknown) => ({ merge: "register", value, seen });

const operation = fc.oneof(
  fc.tuple(index, area, code).map(([at, one, value]) => {
    const changes = { area: to(one), title: to("x"), code: to(value) };
    return { op: "create", kind: "task", uuid: own(at), salt: `${at}`, changes };
  }),
  fc.tuple(index, anyUuid).map(([at, task]) => {
    return { op: "create", kind: "comment", uuid: own(at + 3), salt: `${at + 3}`, changes: { task: to(task) } };
  }),
  fc.record({
    op: fc.constantFrom("create", "modify", "modify", "delete"),
    kind: fc.constantFrom("task", "task", "project", "salary"),
    uuid: anyUuid,
    changes: fc.oneof(
      fc.constant({}),
      code.map((value) => ({ code: to(value) })),
      anyUuid.map((uuid) => ({ blockedBy: to(uuid) })),
      fc.tuple(area, area).map(([value, seen]) => ({ area: to(value, seen) })),
    ),
  }),
);

/** A write to an area or a kind that Ann may not access. It goes to only one of the databases. */
const secretWrite = fc.record({
  side: fc.nat(1),
  at: index,
  what: fc.constantFrom("task", "salary", "review", "comment", "delete"),
  code,
});

/** Asks for a page, with arbitrary cursors and bucket sums, even for parts that Ann may not read. */
const comparison = fc
  .tuple(
    fc.constantFrom(0, 1, 3_000, 100_000),
    fc.array(
      fc.tuple(
        area,
        fc.constantFrom("task", "task", "salary"),
        fc.option(anyUuid, { nil: "", freq: 2 }),
        fc.integer({ min: 1, max: 5 }),
      ),
      { minLength: 1, maxLength: 4 },
    ),
  )
  .map(([pageBytes, parts]) => ({
    pageBytes,
    tags: parts.map(([one, kind, cursor]) => [one, kind, partialTag(cursor)]),
    sums: parts.map(([one, kind, , count]) => [one, kind, bucketSums([], count)]),
  }));

const steps = fc.array(
  fc.oneof(
    fc.record({ secret: secretWrite }),
    fc.record({
      operations: fc.array(operation, { minLength: 1, maxLength: 2 }),
      paging: fc.option(comparison, { nil: undefined, freq: 2 }),
    }),
  ),
  { minLength: 20, maxLength: 40 },
);

const writeSecret = async ({ db }: TestNode, write: typeof secretWrite extends fc.Arbitrary<infer T> ? T : never) => {
  const [uuid, { task, salary, review, comment }] = [foreign(write.at), db.kinds];
  const existing = await db.get(uuid);
  const options = { uuid, again: true };
  if (existing) await (write.what === "delete" ? db.delete(uuid) : db.modify(uuid, { remark: write.code }));
  else if (write.what === "salary") await salary.create({ area: "north" }, options);
  else if (write.what === "review") await review.create({ project: shared(2) }, options);
  else if (write.what === "comment") await comment.create({ task: hashedUuid("secret task") }, options);
  else if (!(await task.first({ where: { area: "secret", code: write.code } })))
    await task.create({ area: "secret", title: "x", code: write.code, blockedBy: shared(0) }, options);
};

const openSide = async () => {
  const world = new SyncWorld({ replica: { kinds } });
  const node = await world.addNode();
  world.grant("ann", ["north", "south", "all"], { writes: ["north", "south"] });
  const { task, project } = node.db.kinds;
  await task.create({ area: "north", title: "x" }, { uuid: shared(0) });
  await task.create({ area: "all", title: "x" }, { uuid: shared(1) });
  // A small part is sent whole instead of being compared.
  for (const at of [3, 4, 5]) await task.create({ area: "north", title: "x".repeat(1_000) }, { uuid: shared(at) });
  await project.create({ area: "north" }, { uuid: shared(2) });
  // A documented exception to isolation: a parent can be deleted only if it has no children that Ann may not read.
  await node.db.kinds.review.create({ project: shared(2) }, { uuid: hashedUuid("review") });
  await task.create({ area: "secret", title: "x" }, { uuid: hashedUuid("secret task") });
  return { world, node };
};

test("a user gets the same responses from two databases that differ only in data that the user cannot access", async () => {
  const responses: SyncResponse[] = [];
  const property = fc.property(steps, async (all) => {
    const sides = [await openSide(), await openSide()] as const;
    const tags = new Map<string, readonly string[]>();
    let last = 0;
    try {
      for (const step of all) {
        // Larger steps would add up to a jump of the clock, which gives only one side a new writer UUID.
        for (const { world } of sides) world.nowMs += 10;
        if ("secret" in step) {
          await writeSecret(sides[step.secret.side as 0 | 1].node, step.secret);
          continue;
        }
        const { operations, paging } = step;
        const writes = [{ number: last + 1, nonce: 1, operations }];
        const request = { ...paging, last, tags: [...tags.values(), ...(paging?.tags ?? [])], writes };
        const answerOf = async ({ node }: (typeof sides)[number]) => {
          const response = await node.post("ann", request);
          // A documented exception to isolation: the token reveals when the cluster was last written to, but not what
          // was written or where.
          return { ...((await response.json()) as SyncResponse), token: "", status: response.status };
        };
        const [one, other] = [await answerOf(sides[0]), await answerOf(sides[1])];
        expect([one, one.status]).toEqual([other, 200]);
        for (const part of one.parts) tags.set(`${part.area} ${part.kind}`, [part.area, part.kind, part.tag]);
        responses.push(one);
        ({ last } = one);
      }
    } finally {
      for (const { world } of sides) await world.close();
    }
  });
  await fc.assert(property, { numRuns: Math.ceil((fc.readConfigureGlobal().numRuns ?? 100) / 5) });
  expect(responses.some(({ more, parts }) => more && parts.some(({ replaces }) => replaces?.until))).toBe(true);
});
