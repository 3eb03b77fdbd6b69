import type { BackupHeader } from "@concordat/replica";

export interface FoundBackup {
  readonly path: string;
  readonly header: Pick<BackupHeader, "createdAtMicros" | "seen" | "totals">;
}

/**
 * Selects the backups to delete now that `made` has been written and verified, so that `keepCount` remain.
 *
 * The oldest backups go first, except that a backup followed by another within half an interval goes before the rest. A
 * backup is never deleted if it has a change that `made` lacks, or if it has entries and `made` is empty.
 */
export const redundantBackups = (
  former: readonly FoundBackup[],
  made: FoundBackup,
  { keepCount, everyMs }: { readonly keepCount: number; readonly everyMs: number },
): readonly FoundBackup[] => {
  let kept = [...former].sort(inOrder);
  const gone: FoundBackup[] = [];
  while (kept.length >= keepCount) {
    const isReplaced = (one: FoundBackup): boolean => covers(made, one) && (isFilled(made) || !isFilled(one));
    const isFollowedSoon = (one: FoundBackup, at: number): boolean =>
      Math.abs(createdMs(kept[at + 1] ?? made) - createdMs(one)) < everyMs / 2;
    const next = kept.find((one, at) => isReplaced(one) && isFollowedSoon(one, at)) ?? kept.find(isReplaced);
    if (next === undefined) break;
    kept = kept.filter((one) => one !== next);
    gone.push(next);
  }
  return gone;
};

/** Orders backups by their version vectors rather than by time, because a clock may have been wrong. */
export const inOrder = (one: FoundBackup, other: FoundBackup): number =>
  seenSum(one) - seenSum(other) || createdMs(one) - createdMs(other);

const seenSum = ({ header }: FoundBackup): number => [...header.seen.values()].reduce((sum, seen) => sum + seen, 0);

const createdMs = ({ header }: FoundBackup): number => header.createdAtMicros / 1_000;

const isFilled = ({ header }: FoundBackup): boolean => header.totals.liveEntries > 0;

const covers = (later: FoundBackup, earlier: FoundBackup): boolean =>
  [...earlier.header.seen].every(([server, seen]) => (later.header.seen.get(server) ?? 0) >= seen);
