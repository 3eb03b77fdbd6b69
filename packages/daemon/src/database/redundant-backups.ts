import type { BackupHeader } from "@concordat/replica";

export interface FoundBackup {
  readonly path: string;
  readonly header: Pick<BackupHeader, "createdAtMicros" | "seen" | "totals" | "vector">;
}

/**
 * Selects the backups to delete now that the new backup `made` has been written and verified, so that `keepCount`
 * remain.
 *
 * Backups that were followed by another backup within half a backup interval are deleted first. After that, the oldest
 * backups are deleted. A backup is never deleted if it contains a change that `made` lacks, or if it contains entries
 * and `made` is empty.
 *
 * @param isCovered returns whether `made` contains every change in another backup.
 */
export const redundantBackups = (
  former: readonly FoundBackup[],
  made: FoundBackup,
  { keepCount, everyMs }: { readonly keepCount: number; readonly everyMs: number },
  isCovered = (one: FoundBackup): boolean => covers(made, one),
): readonly FoundBackup[] => {
  let kept = [...former].sort(inOrder);
  const gone: FoundBackup[] = [];
  while (kept.length >= keepCount) {
    const isReplaced = (one: FoundBackup): boolean => isCovered(one) && (isFilled(made) || !isFilled(one));
    const isFollowedSoon = (one: FoundBackup, at: number): boolean =>
      Math.abs(createdMs(kept[at + 1] ?? made) - createdMs(one)) < everyMs / 2;
    const next = kept.find((one, at) => isReplaced(one) && isFollowedSoon(one, at)) ?? kept.find(isReplaced);
    if (next === undefined) break;
    kept = kept.filter((one) => one !== next);
    gone.push(next);
  }
  return gone;
};

/**
 * Like `redundantBackups`, but also handles backups whose headers do not list their version vectors. Such a backup is
 * read with `readsAsCovered` once it has been selected for deletion.
 */
export const confirmedRedundantBackups = async (
  former: readonly FoundBackup[],
  made: FoundBackup,
  schedule: Parameters<typeof redundantBackups>[2],
  readsAsCovered: (one: FoundBackup) => Promise<boolean>,
): Promise<readonly FoundBackup[]> => {
  const isKnown = (one: FoundBackup): boolean => one.header.vector === undefined && made.header.vector === undefined;
  const answers = new Map(former.filter(isKnown).map((one) => [one, covers(made, one)]));
  for (;;) {
    const selected = redundantBackups(former, made, schedule, (one) => answers.get(one) ?? true);
    const unread = selected.find((one) => !answers.has(one));
    if (unread === undefined) return selected;
    answers.set(unread, await readsAsCovered(unread));
  }
};

/** Orders backups by their version vectors rather than by time, because a clock may have been wrong. */
export const inOrder = (one: FoundBackup, other: FoundBackup): number =>
  compareSummaries(one.header, other.header) || seenSum(one) - seenSum(other) || createdMs(one) - createdMs(other);

const compareSummaries = ({ vector: one }: FoundBackup["header"], { vector: other }: FoundBackup["header"]): number =>
  (one?.servers ?? 0) - (other?.servers ?? 0) || (one?.newestMicros ?? 0) - (other?.newestMicros ?? 0);

const seenSum = ({ header }: FoundBackup): number => [...header.seen.values()].reduce((sum, seen) => sum + seen, 0);

const createdMs = ({ header }: FoundBackup): number => header.createdAtMicros / 1_000;

const isFilled = ({ header }: FoundBackup): boolean => header.totals.liveEntries > 0;

const covers = (later: FoundBackup, earlier: FoundBackup): boolean =>
  [...earlier.header.seen].every(([server, seen]) => (later.header.seen.get(server) ?? 0) >= seen);
