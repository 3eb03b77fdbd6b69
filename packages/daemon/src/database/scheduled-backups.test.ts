import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { generateX25519Identity, identityToRecipient } from "age-encryption";
import { pino } from "pino";
import { expect, it, onTestFinished } from "vitest";
import { BackupRecord } from "./backup-record.js";
import { ScheduledBackups } from "./scheduled-backups.js";

/** Opens a node that keeps one encrypted backup, and whose `faults` a test can set. */
const openNode = async () => {
  const root = await mkdtemp(join(tmpdir(), "concordat-backups-"));
  const replica = await openReplica({ storage: memoryStorage() });
  await replica.create({ title: "precious" });
  const faults: { isTruncated?: boolean; filesLost?: string } = {};
  async function* backup(): AsyncGenerator<Uint8Array> {
    const pieces: Uint8Array[] = [];
    for await (const bytes of replica.backup()) pieces.push(bytes);
    yield Buffer.concat(pieces).subarray(0, faults.isTruncated ? -1 : undefined);
  }
  const logger = pino({ enabled: false });
  const directory = join(root, "backups");
  const backups = new ScheduledBackups(
    {
      replica: Object.create(replica, {
        backup: { value: backup },
        status: { value: () => ({ ...replica.status(), ...faults }) },
      }),
      membership: () => undefined,
      record: await BackupRecord.open(root, join(root, "server.toml"), logger),
      logger,
      origin: () => undefined,
      identityBackup: async () => ({}),
      holdsEverything: () => true,
    },
    {
      directory,
      everyMs: 60_000,
      keepCount: 1,
      recipients: [await identityToRecipient(await generateX25519Identity())],
    },
  );
  onTestFinished(async () => {
    await backups.close();
    await replica.close();
    await rm(root, { recursive: true });
  });
  return { backups, directory, faults };
};

it("a node that has lost its files keeps its earlier backups, and limits the later ones", async () => {
  const { backups, faults } = await openNode();
  await backups.backUpNow();
  const [earlier] = await backups.list();
  faults.filesLost = "CURRENT was deleted.";
  for (let count = 0; count < 3; count += 1) await backups.backUpNow();
  expect((await backups.list()).map(({ path }) => path)).toEqual([expect.any(String), earlier?.path]);
});

it("an encrypted backup that fails verification is not kept, and replaces no older backup", async () => {
  const { backups, directory, faults } = await openNode();
  await backups.backUpNow();
  const before = await readdir(directory);
  expect(before.filter((name) => name.endsWith(".age"))).toHaveLength(1);
  faults.isTruncated = true;
  await expect(backups.backUpNow()).rejects.toMatchObject({ code: "backup_damaged" });
  expect(await readdir(directory)).toEqual(before);
});
