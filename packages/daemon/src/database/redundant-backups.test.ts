import type { ServerUuid } from "@concordat/replica";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { confirmedRedundantBackups, type FoundBackup, redundantBackups } from "./redundant-backups.js";
import { isBackupDue } from "./scheduled-backups.js";

const DAY_MS = 86_400_000;
const A = "a" as ServerUuid;
const B = "b" as ServerUuid;

/** Creates a backup. `seen` is its version vector, with timestamps in days. */
const backup = (day: number, seen: Readonly<Record<string, number>>, liveEntries = 5): FoundBackup => ({
  path: `day ${day}`,
  header: {
    createdAtMicros: day * DAY_MS * 1_000,
    seen: new Map(Object.entries(seen) as [ServerUuid, number][]),
    totals: { liveEntries, tombstones: 0, recordBytes: 0 },
  },
});

const gone = (former: readonly FoundBackup[], made: FoundBackup, keepCount: number): string[] =>
  redundantBackups(former, made, { keepCount, everyMs: DAY_MS }).map(({ path }) => path);

test("deletes the backup with the oldest content, regardless of its timestamp", () => {
  const former = [backup(1, { [A]: 1 }), backup(2, { [A]: 2 }), backup(400, { [A]: 3 }), backup(4, { [A]: 4 })];
  expect(gone(former, backup(5, { [A]: 5 }), 4)).toEqual(["day 1"]);
  expect(gone(former.slice(1), backup(5, { [A]: 5 }), 3)).toEqual(["day 2"]);
  expect(gone(former.slice(2), backup(5, { [A]: 5 }), 2)).toEqual(["day 400"]);
});

test("reads a backup whose header contains only a digest, and deletes it only if the new backup supersedes it", async () => {
  const summarized = (day: number): FoundBackup => {
    const { header, path } = backup(day, {});
    return { path, header: { ...header, vector: { servers: 200_000 + day, newestMicros: day, digest: "" } } };
  };
  const read: string[] = [];
  const readsAsCovered = async ({ path }: FoundBackup): Promise<boolean> => read.push(path) > 1;
  const schedule = { keepCount: 3, everyMs: DAY_MS };
  const selected = await confirmedRedundantBackups([3, 2, 1].map(summarized), summarized(4), schedule, readsAsCovered);
  expect([read, selected.map(({ path }) => path)]).toEqual([["day 1", "day 2"], ["day 2"]]);
});

test("a second backup on the same day replaces that day's first backup, not a backup from another day", () => {
  const former = [1, 2, 3].map((day) => backup(day, { [A]: day }));
  expect(gone(former, backup(3.1, { [A]: 3.1 }), 3)).toEqual(["day 3"]);
});

test("keeps an old backup if the new backup lacks one of its changes, or if only the new backup is empty", () => {
  expect(gone([backup(1, { [A]: 1, [B]: 1 })], backup(2, { [A]: 2 }), 1)).toEqual([]);
  expect(gone([backup(1, { [A]: 1 })], backup(2, { [A]: 2 }, 0), 1)).toEqual([]);
  expect(gone([backup(1, { [A]: 1 }), backup(2, { [A]: 2 }, 0)], backup(3, { [A]: 3 }, 0), 1)).toEqual(["day 2"]);
});

test("retention always keeps a non-empty backup, and never loses a change", async () => {
  const found = fc.record({ day: fc.nat(20), a: fc.nat(9), b: fc.nat(9), entries: fc.nat(1) });
  await fc.assert(
    fc.property(fc.array(found, { maxLength: 9 }), found, fc.integer({ min: 1, max: 5 }), (all, last, keep) => {
      const [made = backup(0, {}), ...former] = [last, ...all].map(({ day, a, b, entries }, at) => ({
        ...backup(day, { [A]: a, [B]: b }, entries),
        path: String(at),
      }));
      const paths = gone(former, made, keep);
      const left = [made, ...former.filter(({ path }) => !paths.includes(path))];
      const isFilled = ({ header }: FoundBackup): boolean => header.totals.liveEntries > 0;
      expect(left.some(isFilled)).toBe([made, ...former].some(isFilled));
      for (const server of [A, B]) {
        const most = (some: readonly FoundBackup[]) =>
          Math.max(...some.map(({ header }) => header.seen.get(server) ?? 0));
        expect(most(left)).toBe(most([made, ...former]));
      }
      if (former.length >= keep) expect(left.length).toBeGreaterThanOrEqual(keep);
      else expect(paths).toEqual([]);
    }),
  );
});

test.each([
  ["no backup has been made", undefined, true],
  ["the last one is a day old", { atMs: 9 * DAY_MS, entries: 5 }, true],
  ["the last one is dated next year", { atMs: 400 * DAY_MS, entries: 5 }, true],
  ["the last one was empty and entries now exist", { atMs: 9.5 * DAY_MS, entries: 0 }, true],
])("a backup is due if %s", (_, last, isDue) => expect(isBackupDue(last, DAY_MS, 10 * DAY_MS, 7)).toBe(isDue));

test("no backup is due after the clock is set back by one second", () => {
  expect(isBackupDue({ atMs: 10 * DAY_MS + 1_000, entries: 5 }, DAY_MS, 10 * DAY_MS, 7)).toBe(false);
});
