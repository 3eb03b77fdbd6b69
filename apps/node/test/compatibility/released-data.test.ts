import { readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Uuid } from "@concordat/crdt";
import type { EntryJson } from "@concordat/http-api/json";
import { openReplica, systemClock } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { joinedEntries } from "../released/one-entry.js";
import { SCHEMA } from "../released/released-schema.js";
import { RELEASES } from "../released/releases.js";
import { shownContent } from "../released/shown-content.js";
import { parsedLines, shownFiles, shownNode } from "../released/shown-node.js";
import { advanceClock } from "../testing/clock-shift.js";
import { fetchOnce } from "../testing/http.js";
import { converge, type TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";
import { openReleasedNode, readShown, type Shown, unpackReleased } from "../testing/released-node.js";

/** Replaces the origin in the recorded data, because the test node uses a different port. */
const withOrigin = <T>(shown: T, { origin }: TestNode): T =>
  JSON.parse(JSON.stringify(shown).replaceAll('"repl://localhost:8444"', `"${origin}"`));

const entriesIn = (ndjson: string): EntryJson[] => parsedLines(ndjson) as EntryJson[];
/**
 * Converts entries to the form that they have on a node without the exporting node's schema. A hidden value becomes
 * visible if there is no other value. Two entries that were created with the same UUID merge into one entry with the
 * newer values.
 */
const contentOf = (entries: readonly EntryJson[]) =>
  joinedEntries(entries).map(({ uuid, attributes, hiddenValues }) => ({
    uuid,
    attributes: { ...hiddenValues, ...attributes },
  }));

/**
 * Drops `modifiedAt` from the one entry whose last change was a removal, because removals no longer update that time.
 */
const withoutRemovalTimes = (entries: readonly object[]): object[] =>
  entries.map((entry) => {
    const { modifiedAt: _, ...rest } = entry as Partial<EntryJson>;
    return rest.attributes?.title === "every kind of value" ? rest : entry;
  });

describe.each(RELEASES)("data stored by release %s", (release) => {
  let shown: Shown;
  let node: TestNode;

  beforeEach(() => {
    shown = readShown(release);
    advanceClock(Date.parse(shown.shownAt) - Date.now());
  });

  afterEach(async () => {
    await node?.destroy();
  });

  const expectWhole = async (): Promise<void> => {
    const get = async (path: string) => (await fetchOnce({ socketPath: node.socketPath, path })).body;
    expect(await shownNode(get, shown.made.deleted)).toMatchObject({
      ...withOrigin(shown.node, node),
      entries: withoutRemovalTimes(shown.node.entries),
    });
    expect((await node.verify()).problems).toEqual([]);
  };

  it("a killed node opens with all its data, accepts writes, and replicates in both directions", async () => {
    ({ node } = await openReleasedNode(release, "killed-node"));
    await node.start();
    await expectWhole();
    const written = await node.put({ class: "note", title: "written by a later version" });
    await node.stop();

    const partner = await createNode();
    await node.addPartner(partner);
    await partner.addPartner(node, { automaticRefresh: true });
    await Promise.all([node.start(), partner.start()]);
    await partner.linkIs(node, "in-sync");
    const returned = await partner.put({ class: "note", title: "written by its partner" });
    await converge(node, partner);
    const uuids = entriesIn(await node.export()).map(({ uuid }) => uuid);
    expect(uuids).toEqual([...shown.node.entries.map(({ uuid }) => uuid), written, returned].sort());
  });

  it("a stopped node opens with all its data, accepts its tokens, and keeps its import", async () => {
    const opened = await openReleasedNode(release, "stopped-node");
    node = opened.node;
    expect(await shownFiles(async (...args) => (await node.run(...args)).stdout)).toMatchObject(shown.files);
    await node.start();
    await expectWhole();

    const headers = { authorization: `Bearer ${await readFile(join(node.directory, "shop.token"), "utf8")}` };
    const { status } = await fetchOnce({ port: opened.apiPort, path: "/v1/entries", headers });
    expect(status).toBe(200);

    if (RELEASES.indexOf(release) >= RELEASES.indexOf("bba23fc")) {
      // The import of these releases is complete. It has no history, so an undo must fail and change nothing.
      expect(await node.run("import", "--undo", "--yes")).toMatchObject({ exitCode: 1 });
      expect(entriesIn(await node.export())).toHaveLength(shown.node.entries.length);
      return;
    }
    const file = join(node.directory, "entries.ndjson");
    // The earlier import failed on the file's last line, so correct that line.
    await writeFile(file, (await readFile(file, "utf8")).replace("not yet", '{"attributes":{"class":"imported"}}'));
    expect(await node.run("import", file, "--no-key")).toMatchObject({ exitCode: 0 });
    expect(entriesIn(await node.export())).toHaveLength(shown.node.entries.length + 1);
  });

  it("a new node can import the older release's exports and discarded entries, and restore its backup", async () => {
    ({ node } = await openReleasedNode(release, "stopped-node"));
    const target = await createNode();
    await target.start();
    const data = join(node.directory, "data");
    const discarded = (await readdir(data)).find((name) => name.startsWith("discarded-")) ?? "";
    for (const file of [join(data, discarded), join(node.directory, "export.ndjson")]) {
      expect(await target.run("import", file, "--apply-edits")).toMatchObject({ exitCode: 0 });
      const imported = contentOf(entriesIn(await target.export()));
      expect(imported).toEqual(expect.arrayContaining(contentOf(entriesIn(await readFile(file, "utf8")))));
    }

    await target.stop();
    const [, schema = ""] = (await node.config()).split(/^(?=\[attributes\.tags\]|\[replication\.)/m);
    await target.editConfig((text) => `${text}\n${schema}`);
    // Prevent purging, which would remove old tombstones and thereby change the digest.
    await target.addReplicationLines('changelog_max_age = "3650d"\n');
    const restored = await target.run("restore", join(node.directory, "node.concordat"), "--discard-local-changes");
    expect(restored).toMatchObject({ exitCode: 0 });
    await target.start();
    expect((await target.verify()).problems).toEqual([]);
    expect(entriesIn(await target.export())).toMatchObject(withoutRemovalTimes(shown.node.entries));
    expect(await target.digest()).toBe(shown.node.digest.sha256);
  });

  it.each(["killed-node", "stopped-node"])(
    "an application with custom merge types reads the %s database and resumes its change feed",
    async (name) => {
      const directory = await unpackReleased(release, name);
      const clock = { ...systemClock, wallMicros: () => Date.now() * 1_000 };
      const storage = lmdbStorage(join(directory, "data"));
      const replica = await openReplica({ storage, clock, attributes: SCHEMA });
      expect(await shownContent(replica)).toMatchObject({
        ...shown.content,
        entries: withoutRemovalTimes(shown.content.entries.map(({ version: _, ...entry }) => entry)),
      });
      // The duplicate's hidden value has become visible. That outdates a version that covers hidden values.
      const duplicate = (await replica.conflicts()).conflicts.find(({ kind }) => kind === "unique")?.uuid;
      await replica.transact(async (transaction) => {
        for (const { uuid, version } of shown.content.entries) {
          if (!version) continue;
          const isOutdated = uuid === duplicate && version.includes(".");
          expect(await transaction.isAt(uuid as Uuid, version), uuid).toBe(!isOutdated);
        }
      });

      const { position, unread, token } = shown.made;
      expect(await replica.waitFor(token, { timeoutMs: 0 })).toEqual({ kind: "seen" });
      // If the newer version cannot rule out a gap in the feed, it tells the application to read everything again.
      const changes = replica.changes({ after: position })[Symbol.asyncIterator]();
      const { value: next } = await changes.next();
      expect(next?.uuid ?? next?.kind).toBeOneOf([unread, "reset"]);
      await replica.close();
      await rm(directory, { recursive: true });
    },
  );

  it("an application purges the stored deletions, and keeps every entry", async () => {
    const directory = await unpackReleased(release, "killed-node");
    let aheadMs = 0;
    const clock = { ...systemClock, wallMicros: () => (Date.now() + aheadMs) * 1_000 };
    const replica = await openReplica({ storage: lmdbStorage(join(directory, "data")), clock, attributes: SCHEMA });
    const readValues = async () => (await replica.list()).entries.map(({ uuid, attributes }) => [uuid, attributes]);
    const values = await readValues();
    const deleted = await replica.create({ class: "note", title: "erased later" });
    await replica.delete(deleted);
    const { tombstones } = replica.status().totals;
    // The second purge removes the commits that the first purge has dated.
    for (const days of [15, 30]) {
      aheadMs = days * 86_400_000;
      await replica.purge();
      expect((await replica.lookup(deleted)).kind).toBe("absent");
    }
    expect([await readValues(), (await replica.verify()).problems]).toEqual([values, []]);
    expect(replica.status().totals.tombstones).toBeLessThan(tombstones - 1);
    await replica.close();
    await rm(directory, { recursive: true });
  });

  it("an interrupted checkpoint loses no acknowledged commit, and the log accepts new commits", async () => {
    const directory = await unpackReleased(release, "rotated-log");
    const count = Number(await readFile(join(directory, "acknowledged"), "utf8"));
    const keys = Array.from({ length: count + 1 }, (_, row) => Buffer.from(`row ${row}`));
    const expectRows = async (rows: number): Promise<void> => {
      const storage = lmdbStorage(directory);
      const store = await storage.openStore((await storage.open()) ?? "");
      const values = await store.getMany(keys.slice(0, rows));
      expect(values.map((value) => value && [value.length, value[0], value.at(-1)])).toEqual(
        keys.slice(0, rows).map((_, row) => [60_000, row, row]),
      );
      await store.commit({ operations: [{ key: keys[count] as Buffer, value: Buffer.alloc(60_000, count) }] });
      await storage.close();
    };
    await expectRows(count);
    await expectRows(count + 1);
    await rm(directory, { recursive: true });
  });
});
