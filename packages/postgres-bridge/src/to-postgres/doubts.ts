import type { Uuid } from "@concordat/crdt";
import type { Progress } from "../turn/progress.js";
import type { Doubt } from "./plan-row.js";

interface Explanation {
  /** The first word is documented, because operators select rows by it. */
  readonly cause: string;
  readonly keep?: string;
  readonly follow?: string;
}

const OF_EXPIRY = { keep: "To keep the row", follow: "If somebody has deleted the entry" };

const EXPLANATIONS: Readonly<Record<Doubt, Explanation>> = {
  outdated: {
    cause:
      "Outdated: this node's entry may be older than the table's data, as after a restore. If this remains after every device and site has synced, it needs your decision. Compare the row with the entry first, because either may have the newer values.",
    keep: "To leave the table as it is",
    follow: "To make the table follow this node",
  },
  missing: {
    cause:
      "Missing: this node lacks the row's entry, as after a restore. This ends when the entry returns. If it remains after every device and site has synced, it needs your decision.",
    keep: "To keep the row",
    follow: "To delete the row",
  },
  expired: {
    cause:
      "Expired: retention may have deleted the entry, but its row is not marked as archived. Check that the rule has bridge.archive.",
    ...OF_EXPIRY,
  },
  "expired-elsewhere": {
    cause:
      "Expired: another member's retention rule may have deleted the entry. Move that rule to the bridge's node, and give it bridge.archive.",
    ...OF_EXPIRY,
  },
  incomplete: {
    cause:
      "Incomplete: the transaction that deleted the entry may have arrived only in part. This ends when the node has caught up with its partners, unless the deleting node has been restored or lost since.",
    ...OF_EXPIRY,
  },
  purged: {
    cause:
      "Purged: the entry's deletion was purged before the bridge saw it, so the bridge cannot tell whether another node's retention rule has deleted the entry.",
    ...OF_EXPIRY,
  },
  deleted: {
    cause:
      "Deleted: the row has been deleted in SQL, but its entry still exists. Delete the entry too, or decide about the row. If your application routinely deletes rows, set allowDeletedRows for the table, so that unchanged entries can expire.",
    keep: "To leave the row deleted",
    follow: "To insert the row again",
  },
  unlinked: {
    cause:
      "Unlinked: the table's column uuid has been replaced, and no row has this UUID any more. Restore the column's values from a backup.",
    keep: "To leave the table as it is",
    follow: "If the row itself is gone",
  },
};

/** Returns the text for `bridge_rejected`, with the statements that end the doubt. */
export const describeDoubt = (progress: Progress, uuid: Uuid, doubt: Doubt): string =>
  describe(progress, uuid, EXPLANATIONS[doubt]);

export const describeBlockedDeletion = (progress: Progress, uuid: Uuid, error: string): string =>
  describe(progress, uuid, {
    cause: `${error.replace(/\.?$/, ".")} Remove whatever blocks the deletion.`,
    keep: "To keep the row instead",
  });

export const describeSkippedUpdate = (progress: Progress, uuid: Uuid, error: string): string =>
  describe(progress, uuid, { cause: `${error} Correct the entry or the trigger.`, keep: "To leave the row as it is" });

export const offersDecision = (error: string): boolean => error.includes(".bridge_decide(");

const describe = ({ home }: Progress, uuid: Uuid, explanation: Explanation): string => {
  const choices = (["keep", "follow"] as const).flatMap((decision) =>
    explanation[decision]
      ? `${explanation[decision]}, run: select ${home}.bridge_decide('${uuid}', '${decision}');`
      : [],
  );
  return [explanation.cause, ...choices].join(" ");
};
