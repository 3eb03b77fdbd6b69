import type { Uuid } from "@concordat/crdt";
import { ReplicaError } from "../../api/replica-error.js";
import { type FeedPosition, feedPositionText, parseFeedPosition } from "../../database/feed-position.js";
import { isRecordUuid } from "../../database/record-uuid.js";

/** Everything that a follower of the history needs to continue. */
export interface HistoryPosition {
  /** The transactions that arrive after this position are read from the change feed, in the order of their arrival. */
  readonly feed: FeedPosition;
  /** The time of the newest transaction so far. The follower resumes from this time if the feed has been replaced. */
  readonly reachedMicros: number;
  /** The value of `HISTORY_GAP` at the last read. */
  readonly gapSequence: number;
  /** Present until the transactions that arrived up to `feed` have been read, in the order of their times. */
  readonly backlog?: Backlog | undefined;
}

export interface Backlog {
  readonly sinceMicros: number;
  /** The ID of the last transaction that has been read. */
  readonly after?: Uuid | undefined;
  /** The history's floor when that transaction was read. A higher floor may mean that unread records are gone. */
  readonly floorMicros?: number | undefined;
}

const POSITION = /^([^_]+)_(\d{1,16})_(\d{1,15})(?:_(\d{1,16})_([0-9a-f-]*)_(\d{0,16}))?$/;

/** Formats a position. Readers must treat the string as opaque. */
export const historyPositionText = ({ backlog, feed, gapSequence, reachedMicros }: HistoryPosition): string => {
  const rest = backlog ? [backlog.sinceMicros, backlog.after, backlog.floorMicros] : [];
  return [feedPositionText(feed), reachedMicros, gapSequence, ...rest].join("_");
};

/** @throws ReplicaError `invalid_argument`. */
export const parseHistoryPosition = (text: unknown): HistoryPosition => {
  const [, feedText = "", reached, gap, since, after, floor] = POSITION.exec(String(text)) ?? [];
  const feed = parseFeedPosition(feedText);
  if (feed === undefined || (after && !isRecordUuid(after)))
    throw new ReplicaError(
      "invalid_argument",
      `Invalid position: ${JSON.stringify(String(text).slice(0, 60))}. Pass the position of an event of the followed history as "after".`,
    );
  const backlog = since && {
    sinceMicros: Number(since),
    after: (after || undefined) as Uuid | undefined,
    floorMicros: floor ? Number(floor) : undefined,
  };
  return { feed, reachedMicros: Number(reached), gapSequence: Number(gap), backlog: backlog || undefined };
};
