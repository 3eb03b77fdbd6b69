import { defineKinds, memoryClientStorage, openClient, rejectedWrites } from "@concordat/client";
import { openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, expectTypeOf, onTestFinished, test } from "vitest";
import { createSync } from "../create-sync.js";

const area = { type: "string", index: true } as const;
const kinds = defineKinds({
  note: { area },
  task: {
    area,
    dueAt: { type: "date" },
    votes: { merge: "counter" },
    reminders: { merge: "set", type: "date" },
    hours: { merge: "map", type: "integer" },
  },
});

test("rejectedWrites returns the writes to one kind, with types that match their values", async () => {
  const server = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => server.close());
  const sync = createSync(server, {
    rightsOf: () => ({ user: "ann", reads: ["north"], writes: [], kinds: ["note", "task"] }),
    onRejection: () => undefined,
  });
  const db = await openClient({
    url: "http://localhost/sync",
    user: "ann",
    kinds,
    storage: memoryClientStorage(),
    autoSync: false,
    fetch: (url, init) => sync(new Request(url, init)),
  });
  onTestFinished(() => db.close());
  const dueAt = new Date("2026-03-01");
  await db.transact(async (tx) => {
    await tx.kinds.note.create({ area: "north" });
    await tx.kinds.task.create({ area: "north", dueAt, votes: 2, reminders: [dueAt], hours: { ann: 3 } });
  });
  await db.sync();

  const changes = db.status().rejected.flatMap((one) => rejectedWrites(db, "task", one).map((write) => write.changes));
  const expected: (typeof changes)[number] = {
    area: "north",
    votes: { increment: 2 },
    reminders: { add: [dueAt.toISOString()], remove: [] },
    hours: { set: { ann: 3 }, remove: [] },
  };
  expect(changes).toEqual([{ ...expected, dueAt }]);
  expectTypeOf(expected.dueAt?.getTime()).toEqualTypeOf<number | undefined>();
  expectTypeOf(expected.hours?.set.ann).toEqualTypeOf<number | undefined>();
});
