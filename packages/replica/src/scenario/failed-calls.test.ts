// A call that has not done its job rejects, so that a program which drops the result cannot continue.
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { connect, openReplica, type Replica, restoreStorage } from "../index.js";

const open = async (storage = memoryStorage()): Promise<Replica> => {
  const replica = await openReplica({ storage });
  onTestFinished(() => replica.close());
  return replica;
};

const backupOf = async (replica: Replica): Promise<() => AsyncIterable<Uint8Array>> => {
  const chunks = await Array.fromAsync(replica.backup());
  return () => ReadableStream.from(chunks);
};

const failure = (code: string, kind: string, message: RegExp): object => ({
  code,
  outcome: { kind },
  message: expect.stringMatching(message),
});

const ENDINGS = [{ timeoutMs: 0 }, { signal: AbortSignal.abort() }];

test.for(ENDINGS)("the waits reject until the write has arrived, and the checks do not: %j", async (ending) => {
  const [a, b] = [await open(), await open()];
  await a.create({ cents: 1 });
  const token = a.token();
  await expect(a.waitUntilSent(ending)).rejects.toMatchObject(failure("not_sent_yet", "timeout", /no partner/));
  await expect(b.waitFor(token, ending)).rejects.toMatchObject(failure("not_seen_yet", "timeout", /no partner/));
  expect([a.isSent(), a.isSent(token), b.hasSeen(token)]).toEqual([false, false, false]);

  connect(a, b);
  expect([await b.waitFor(token), await a.waitUntilSent()]).toEqual([{ kind: "seen" }, { kind: "sent" }]);
  await a.pausePartner(a.status().partners[0]?.origin ?? "");
  await a.create({ cents: 2 });
  await expect(a.waitUntilSent(ending)).rejects.toMatchObject(
    failure("not_sent_yet", "timeout", /not repeat.*will be sent/),
  );
  await expect(b.waitFor(a.token(), ending)).rejects.toMatchObject({ outcome: { missing: { length: 1 } } });
  expect([a.isSent(), a.isSent(token), b.hasSeen(token), b.hasSeen(a.token())]).toEqual([false, true, true, false]);
});

test("waitUntilSent does not call a write stored after a restore has discarded it", async () => {
  const node = await open();
  const backup = await backupOf(node);
  await node.create({ cents: 1 });
  const token = node.token();
  await node.restore({ backup: backup(), discardLocalChanges: true });
  await expect(node.waitUntilSent({ token, timeoutMs: 0 })).rejects.toMatchObject(
    failure("not_sent_yet", "timeout", /lacks a write/),
  );
});

test("a restore that would discard a change rejects, whether or not the storage is open", async () => {
  const storage = memoryStorage();
  const node = await open(storage);
  const backup = await backupOf(node);
  await node.create({ cents: 1 });
  const discards = failure("would_discard", "would-discard", /1 entry.*discardLocalChanges/);
  await expect(node.restore({ backup: backup() })).rejects.toMatchObject(discards);
  await node.close();
  await expect(restoreStorage({ storage, backup: backup() })).rejects.toMatchObject(discards);
});

test("a refresh rejects if it would discard a change, or if the database is being replaced", async () => {
  const [a, b] = [await open(), await open()];
  await Promise.all([a.create({ cents: 1 }), b.create({ cents: 2 })]);
  connect(a, b);
  await expect(b.refresh()).rejects.toMatchObject(failure("would_discard", "would-discard", /keepLocalChanges/));

  const [isReading, mayEnd] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const backup = await backupOf(b);
  async function* slowly(): AsyncIterable<Uint8Array> {
    isReading.resolve();
    await mayEnd.promise;
    yield* backup();
  }
  const restoring = b.restore({ backup: slowly() });
  await isReading.promise;
  for (const call of [() => b.refresh(), () => b.compact(), () => b.restore({ backup: backup() })])
    await expect(call()).rejects.toMatchObject({ code: "replacement_refused", outcome: { kind: "refused" } });
  mayEnd.resolve();
  await restoring;
});
