import type { CreationKey } from "../../database/creation-key.js";
import type { HistoryRecord } from "../../database/history-record.js";
import type { EntryDiff } from "../record/entry-diff.js";

/** The change to one entry, as described by one history record. */
export interface LoggedChange extends EntryDiff {
  readonly record: HistoryRecord;
  /**
   * The `creations` in which this change was lost, because those creations were deleted and the recreated entry does
   * not include the change.
   */
  readonly lostIn?: readonly CreationKey[];
  /**
   * Whether a site's record contains an area move that is ignored because there is no evidence that the move happened.
   */
  readonly isMoveOmitted?: boolean;
}
