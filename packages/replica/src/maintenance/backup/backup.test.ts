import * as fc from "fast-check";
import { afterEach, beforeEach, expect, test } from "vitest";
import { checkBackup, readBackupHeader } from "../../index.js";
import { backupOf, inPieces } from "../../testing/backups.js";
import { exposedStorage, rawRows } from "../../testing/raw-rows.js";
import { closeAll, createEntries, type TestNode, testNode } from "../../testing/test-topology.js";
import { decodeHeader, encodeHeader } from "./backup-header.js";

let a: TestNode;

beforeEach(async () => {
  a = await testNode("a");
});

afterEach(() => closeAll([a]));

test("checkBackup returns the same summary regardless of how the stream is chunked", async () => {
  const [gone] = await createEntries(a, 5);
  await a.replica.delete(gone as NonNullable<typeof gone>);
  const { status } = { status: a.replica.status() };
  const bytes = await backupOf(a);
  const summaries = [];
  for (const size of [1, 7, 64, bytes.length]) summaries.push(await checkBackup(inPieces(bytes, size)));
  expect(new Set(summaries.map((summary) => JSON.stringify(summary))).size).toBe(1);
  expect(summaries[0]).toMatchObject({
    domainUuid: a.replica.domainUuid,
    serverUuid: a.replica.serverUuid,
    software: "concordat",
    totals: status.totals,
    sha256: expect.stringMatching(/^[0-9a-f]{64}$/),
  });
});

test("the backup header identifies the source node, and can be read without the rest of the backup", async () => {
  await createEntries(a, 600);
  const origin = "repl://a.example:8444";
  const pieces: Uint8Array[] = [];
  for await (const piece of a.replica.backup({ origin })) pieces.push(piece);
  const header = await readBackupHeader(inPieces(new Uint8Array(Buffer.concat(pieces.slice(0, 2)))));
  expect(header).toMatchObject({ origin, domainUuid: a.replica.domainUuid, totals: { liveEntries: 600 } });
  expect(header.seen.get(a.replica.serverUuid)).toBeGreaterThan(0);
  expect(await checkBackup(inPieces(await backupOf(a)))).not.toHaveProperty("origin");
  await expect(readBackupHeader(inPieces(new Uint8Array(8)))).rejects.toMatchObject({ code: "backup_damaged" });
});

test("a backup excludes writes that are made while it is being read", async () => {
  await createEntries(a, 600);
  const pieces: Uint8Array[] = [];
  for await (const piece of a.replica.backup()) {
    pieces.push(piece);
    await createEntries(a, 1, "late");
  }
  expect(pieces.length).toBeGreaterThan(5);
  const whole = new Uint8Array(Buffer.concat(pieces));
  const progress: number[] = [];
  const summary = await checkBackup(inPieces(whole), { onProgress: ({ entries }) => progress.push(entries) });
  expect(summary.totals.liveEntries).toBe(600);
  expect(progress.at(-1)).toBe(600);
});

test("a backup closes its snapshot when its reader stops early", async () => {
  const storage = exposedStorage();
  const node = await testNode("early", { storage });
  await createEntries(node, 600);
  for await (const _ of node.replica.backup()) break;
  await expect(rawRows(storage.store)).resolves.toBeDefined();
  await node.replica.close();
});

test("a backup fails when the replica closes", async () => {
  await createEntries(a, 600);
  const closing: Promise<void>[] = [];
  const read = async (): Promise<void> => {
    for await (const _ of a.replica.backup()) closing.push(a.replica.close());
  };
  await expect(read()).rejects.toMatchObject({ code: "closed" });
  await Promise.all(closing);
});

test("rejects a backup that is truncated, modified or extended at any point", async () => {
  await createEntries(a, 3);
  const bytes = await backupOf(a);
  const refused = async (damaged: Uint8Array): Promise<void> => {
    await expect(checkBackup(inPieces(damaged))).rejects.toMatchObject({ name: "ReplicaError" });
  };
  await fc.assert(fc.property(fc.nat(bytes.length - 1), async (length) => refused(bytes.subarray(0, length))));
  await fc.assert(
    fc.property(fc.nat(bytes.length * 8 - 1), async (bit) => {
      const flipped = bytes.slice();
      flipped[bit >> 3] = (flipped[bit >> 3] as number) ^ (1 << (bit & 7));
      await refused(flipped);
    }),
  );
  await refused(new Uint8Array([...bytes, 0, 7]));
});

test("accepts a backup with trailing zeros or a trailing newline", async () => {
  const bytes = await backupOf(a);
  for (const padding of [new Uint8Array(100_000), Buffer.from("\r\n")])
    expect(await checkBackup(inPieces(new Uint8Array([...bytes, ...padding])))).toEqual(
      await checkBackup(inPieces(bytes)),
    );
});

test("rejects a backup of another format version as unsupported", async () => {
  const header = {
    createdAtMicros: 1,
    software: "later",
    domainUuid: a.replica.domainUuid,
    serverUuid: a.replica.serverUuid,
  };
  const text = new TextDecoder().decode(
    encodeHeader({ ...header, totals: a.replica.status().totals, seen: new Map() }),
  );
  const decoded = (changed: string) => () => decodeHeader(new TextEncoder().encode(changed));
  for (const newer of [text.replace('"version":1', '"version":3'), text.replace(/Format":\d+/, 'Format":99')])
    expect(decoded(newer)).toThrow(/made by a newer version/);
  expect(decoded(text.replace(/Format":\d+/, 'Format":2'))).toThrow(/older than the first release/);
});

test("rejects a backup with an incomplete header even if its checksums are valid", () => {
  const { domainUuid, serverUuid } = a.replica;
  const { totals } = a.replica.status();
  const seen = new Map([[serverUuid, 5]]);
  const header = { createdAtMicros: 1, software: "other", domainUuid, serverUuid, totals, seen };
  const whole = JSON.parse(new TextDecoder().decode(encodeHeader(header)));
  for (const lacking of Object.keys(whole).filter((name) => !/^(version|databaseFormat)$/.test(name))) {
    for (const instead of [undefined, null, "text", [null]]) {
      const changed = new TextEncoder().encode(JSON.stringify({ ...whole, [lacking]: instead }));
      if (lacking === "software" && instead === "text") continue;
      expect(() => decodeHeader(changed), `${lacking}: ${instead}`).toThrow(/incomplete or damaged/);
    }
  }
});
