import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { EntryJson } from "@concordat/http-api/json";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { HISTORY_RELEASES, PAGED_RELEASES } from "../released/releases.js";
import { HISTORY_PORT, type StoredHistory, shownHistory } from "../released/shown-history.js";
import { withApiPort } from "../testing/api-port.js";
import { advanceClock } from "../testing/clock-shift.js";
import { eventually } from "../testing/eventually.js";
import { isFree } from "../testing/free-port.js";
import { TestNode } from "../testing/node.js";
import { unpackReleased } from "../testing/released-node.js";

describe.each(HISTORY_RELEASES)("a node with history stored by version %s", (release) => {
  const stored: StoredHistory = JSON.parse(
    readFileSync(new URL(`../released/${release}/history.json`, import.meta.url), "utf8"),
  );
  const { tea, order, line } = stored.uuids;
  let directory: string;
  let node: TestNode;

  beforeEach(async () => {
    // Wait for the port in the stored configuration, because another test run on this machine may be using it.
    await eventually(() => isFree(HISTORY_PORT), Boolean);
    advanceClock(Date.parse(stored.shownAt) - Date.now());
    directory = await unpackReleased(release, "history-node");
    node = TestNode.inDirectory(directory, HISTORY_PORT);
  });

  afterEach(async () => {
    await node.destroy();
    await rm(directory, { recursive: true, force: true });
  });

  /**
   * Releases before 2.0 returned the time of the revert as the `createdAt` of a restored entry. The first release with
   * a history did not store which entry it had restored, so that time is all that its data has.
   */
  const withOriginalCreation = (entry: EntryJson): object =>
    release !== HISTORY_RELEASES[0] &&
    !PAGED_RELEASES.includes(release) &&
    (entry.uuid === order || entry.uuid === line)
      ? { ...entry, createdAt: expect.toSatisfy((time: string) => time < entry.createdAt) }
      : entry;

  const startAndExpectContent = async (): Promise<void> => {
    const scrape = await withApiPort(node);
    await node.start();
    const shown = await shownHistory(async (...args) => (await node.run(...args)).stdout);
    expect(shown).toMatchObject({ ...stored.shown, entries: stored.shown.entries.map(withOriginalCreation) });
    expect((await node.verify()).problems).toEqual([]);
    expect([await scrape(stored.token), await scrape(stored.token, "/v1/entries")]).toEqual([200, 403]);
  };

  it("opens with its entries, history, cluster token and every writer's changes intact", async () => {
    await startAndExpectContent();
    expect((await node.entry(tea)).attributes).toMatchObject({ price: 480, stock: 10 });
    expect(Object.keys((await node.status()).ruv).length).toBeGreaterThanOrEqual(3);
  });

  it("can be rebuilt from a backup that includes the node's identity", async () => {
    const certificate = await node.certificate();
    await rm(join(directory, "data"), { recursive: true });
    await node.json("restore", join(directory, "identity.concordat"), "--with-identity");
    await startAndExpectContent();
    expect(await node.certificate()).toBe(certificate);
  });

  it("enforces the compound key, and deletes a child with its parent", async () => {
    await node.start();
    await expect(node.put({ kind: "order", shop: "bern", number: 1001 })).rejects.toThrow(/number/);
    await node.put({ kind: "order", shop: "chur", number: 1001 });
    await node.remove(order);
    expect(await node.has(line)).toBe(false);
  });

  it("can undo and redo a revert that was recorded by the older release", async () => {
    await node.start();
    const { attributes } = await node.entry(order);
    const undone = await node.json<{ revert: { id: string } }>("revert", stored.restoringRevert, "--yes");
    expect([await node.has(order), await node.has(line)]).toEqual([false, false]);
    await node.json("revert", undone.revert.id, "--yes");
    expect([(await node.entry(order)).attributes, await node.has(line)]).toEqual([attributes, true]);
  });
});
