/* A node never commits a record that its partners would reject, and repairs the records that 0.6.0 left behind. */

import type { EntryState, RegisterState, ServerUuid, Uuid } from "@concordat/crdt";
import { encodeEntry } from "@concordat/protocol";
import { expect, test } from "vitest";
import { CommitBuilder } from "../database/commit-builder.js";
import { entryKey } from "../database/key-space.js";
import { FORMAT } from "../database/meta.js";
import { storedEntryOf } from "../database/rows.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { DAY_MS, elapseAndPurge, historyNodes } from "../testing/history-nodes.js";
import { expectConverged, heal, restart, type TestNode } from "../testing/test-topology.js";
import { ownTransaction } from "../transaction/own-transaction.js";

const PAGE = "00000000-0000-4000-8000-000000000001" as Uuid;

const resolveFirst = async ({ replica }: TestNode, action: "keep-winner" | "keep-loser"): Promise<void> => {
  const [conflict] = (await replica.conflicts()).conflicts;
  await replica.resolveConflict(conflict?.id as string, { action });
};

/** Deletes the entry on `a` while `b` modifies it, and then undeletes it. */
const deleteAndUndelete = async (a: TestNode, b: TestNode): Promise<void> => {
  await a.replica.delete(PAGE);
  await b.replica.modify(PAGE, { note: "late" });
  await heal([a, b]);
  await resolveFirst(a, "keep-loser");
  await heal([a, b]);
  await expectConverged([a, b]);
};

const putTitle = ({ clock, replica }: TestNode, title: string, afterMs: number): Promise<unknown> => {
  clock.advance(afterMs);
  return replica.transact((tx) => tx.put(PAGE, { title }));
};

test("an entry that was created twice and has a rewritten value replicates after it is undeleted", async () => {
  const [a, b] = await historyNodes(2);
  await putTitle(a, "of a", 1);
  await putTitle(b, "of b", 2);
  await heal([a, b]);
  // The nodes resolve the conflict differently, so the final resolution has seen changes after the original write.
  await resolveFirst(a, "keep-loser");
  b.clock.advance(1);
  await resolveFirst(b, "keep-winner");
  await heal([a, b]);
  await resolveFirst(b, "keep-winner");
  await heal([a, b]);
  await deleteAndUndelete(a, b);
  expect((await b.replica.get(PAGE))?.attributes.title).toBe("of b");
});

test("a rewritten value still wins over another creation's value after the entry is undeleted", async () => {
  const [a, b, c] = await historyNodes(3);
  await putTitle(a, "of a", 1);
  await putTitle(b, "of b", 2);
  await putTitle(c, "of c", 3);
  await heal([a, b]);
  a.clock.advance(10);
  await resolveFirst(a, "keep-winner");
  await heal([a, b, c]);
  expect((await b.replica.get(PAGE))?.attributes.title).toBe("of b");
  await deleteAndUndelete(a, b);
  expect((await b.replica.get(PAGE))?.attributes.title).toBe("of b");
});

/** Makes the title claim to have seen a change by `server` that is not earlier than the title itself. */
const malformed = (state: EntryState, server: ServerUuid): EntryState => {
  const title = state.attributes.get("title")?.register as RegisterState;
  const register = { ...title, context: new Map([[server, title.changeId.ts]]) };
  return { ...state, attributes: new Map(state.attributes).set("title", { register }) };
};

test("a malformed state is made well-formed before it is committed", async () => {
  const [a, b] = await historyNodes(2, { history: false });
  await a.replica.transact((tx) => tx.put(PAGE, { title: "Tea" }));
  await a.replica.transact((tx) => ownTransaction(tx).rewrite(PAGE, (state) => malformed(state, a.replica.serverUuid)));
  await heal([a, b]);
  await expectConverged([a, b]);
});

/** Damages the live creation as version 0.6.0 did, in a database of its format. `WriteBatch` would repair it. */
const storeMalformed = ({ replica }: TestNode, server: ServerUuid): Promise<unknown> =>
  replica.transact(async (tx) => {
    const { batch, database } = ownTransaction(tx);
    await batch.load([PAGE]);
    const state = malformed(batch.creationsOf(PAGE).find(({ kind }) => kind === "live") as EntryState, server);
    const { kind, uuid } = state;
    const [row] = await database.store.getMany([entryKey(uuid)]);
    const stored = { ...storedEntryOf(row as Uint8Array), kind };
    const builder = new CommitBuilder(database);
    builder.rewriteEntry({ uuid, kind, stored, record: encodeEntry(state, database.table.indexOf) }, stored);
    await builder.commit();
    await database.store.commit({ operations: [FORMAT.write(3)] });
  });

test.each(["a restart", "a purge and a restart", "a restore"])(
  "a stored malformed copy replicates after %s",
  async (way) => {
    const [a, b] = await historyNodes(2, { history: false });
    await b.replica.transact((tx) => tx.put(PAGE, { title: "first" }));
    await b.replica.delete(PAGE);
    await heal([a, b]);
    await a.replica.transact((tx) => tx.put(PAGE, { title: "second" }, { again: true }));
    if (way.includes("purge")) await elapseAndPurge([a, b], 30 * DAY_MS);
    await storeMalformed(a, b.replica.serverUuid);
    await expect(heal([a, b])).rejects.toThrow("a causal context must list only earlier changes");

    if (way === "a restore") {
      const outcome = await a.replica.restore({ backup: inPieces(await backupOf(a)), discardLocalChanges: true });
      expect(outcome.kind).toBe("restored");
    } else await restart(a);
    await heal([a, b]);
    await expectConverged([a, b]);
    expect((await b.replica.get(PAGE))?.attributes).toEqual({ title: "second" });
  },
);
