import type { InheritedBackups } from "@concordat/cluster/internal";
import { EVERY_MS_MIN, findInvalidRecipient, KEEP_MAX, RECIPIENTS_MAX } from "@concordat/config/internal";
import type { Replica } from "@concordat/replica";
import { internalsOf } from "@concordat/replica/internal";
import * as v from "valibot";

/** The backup settings that a full node has published. */
export interface BackupDuty extends Omit<InheritedBackups, "from"> {
  /** The node's origin, or an empty string if it has none. */
  readonly origin: string;
  /** Whether the node has inherited its keys, instead of getting them from its operator. */
  readonly isInherited?: boolean | undefined;
}

/** A node that may inherit backup settings. */
export interface Heir {
  /** The origin of the node that this node replaces, if it may replace one. */
  readonly replaces: string | undefined;
  /** The origin of the node that has supplied the data. Its keys are preferred. */
  readonly source: string | undefined;
  /** Returns whether the node at an origin still belongs to the cluster. */
  readonly isCurrent: (origin: string) => boolean;
}

const integer = (min: number, max: number) => v.pipe(v.number(), v.safeInteger(), v.minValue(min), v.maxValue(max));

/** The limits are those of `server.toml`, because a replacement writes the settings into that file. */
export const BACKUP_SETTINGS = {
  schedule: v.optional(
    v.object({
      everyMs: integer(EVERY_MS_MIN, Number.MAX_SAFE_INTEGER),
      keepCount: integer(1, KEEP_MAX),
      directory: v.pipe(v.string(), v.regex(/^\P{Cc}*$/u)),
    }),
  ),
  recipients: v.optional(
    v.pipe(
      v.array(v.string()),
      v.minLength(1),
      v.maxLength(RECIPIENTS_MAX),
      v.check((keys) => findInvalidRecipient(keys) === undefined),
    ),
  ),
};

const PUBLISHED = v.object({ ...BACKUP_SETTINGS, isInherited: v.optional(v.boolean()) });

/** Checking a post-quantum key is too slow to repeat for each status. */
const parsed = new WeakMap<object, v.SafeParseResult<typeof PUBLISHED>>();

/** Lists the valid backup settings in the shared rules, newest first. A site has none. */
export const listBackupDuties = (replica: Replica): BackupDuty[] =>
  internalsOf(replica)
    .duties.list("backup")
    .sort((one, other) => other.atMicros - one.atMicros)
    .flatMap(({ holder: origin, settings }) => {
      const { output, success } = parsed.getOrInsertComputed(settings, () => v.safeParse(PUBLISHED, settings));
      return success && (output.schedule || output.recipients) ? { ...output, origin } : [];
    });

/** Returns the predecessor's settings, or else the keys of the cluster. */
export const findInheritance = (duties: readonly BackupDuty[], heir: Heir): InheritedBackups | undefined => {
  const predecessor = duties.find(({ origin, schedule }) => origin === heir.replaces && schedule);
  if (predecessor)
    return { from: predecessor.origin, schedule: predecessor.schedule, recipients: predecessor.recipients };
  const rank = ({ isInherited, origin }: BackupDuty): number =>
    (isInherited ? 2 : 0) + (origin === heir.source ? 0 : 1);
  const [best] = duties
    .filter(({ origin, recipients }) => recipients && (origin === heir.replaces || heir.isCurrent(origin)))
    .sort((one, other) => rank(one) - rank(other));
  return best && { from: best.origin, recipients: best.recipients };
};

/** Returns the settings of a current node whose operator has chosen other keys than `own`. */
export const findOtherKeys = (
  duties: readonly BackupDuty[],
  own: readonly string[] | undefined,
  isCurrent: Heir["isCurrent"],
): BackupDuty | undefined =>
  duties.find(
    ({ isInherited, origin, recipients }) =>
      recipients && !isInherited && new Set(recipients).symmetricDifference(new Set(own)).size > 0 && isCurrent(origin),
  );
