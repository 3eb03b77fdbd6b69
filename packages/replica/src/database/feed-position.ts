import { parseUuid, type ServerUuid, sameBytes } from "@concordat/crdt";
import type { Snapshot } from "@concordat/storage";
import { hexadecimal, hexadecimalBytes } from "../runtime/hexadecimal.js";
import type { Database } from "./database.js";
import { commitKey } from "./key-space.js";
import { PURGED_SEQUENCE } from "./meta.js";
import type { Head } from "./rows.js";

export interface FeedPosition {
  readonly server: ServerUuid;
  readonly sequence: number;
  /**
   * The newest commit at the time the position was issued. If the database lacks this commit, it has been rolled back.
   * Positions from version 0.1 do not have this field.
   */
  readonly newest: Head | undefined;
}

export const newestPosition = ({ serverUuid, state }: Database): FeedPosition => ({
  server: serverUuid,
  sequence: state.head.sequence,
  newest: state.head,
});

/** Formats a position as `SERVER.SEQUENCE.NEWEST.COMMIT`. Readers must treat the string as opaque. */
export const feedPositionText = ({ server, sequence, newest }: FeedPosition): string =>
  newest ? `${server}.${sequence}.${newest.sequence}.${hexadecimal(newest.commit)}` : `${server}.${sequence}`;

export const parseFeedPosition = (text: string): FeedPosition | undefined => {
  const [, serverText = "", sequence, newest, commit] = POSITION.exec(text) ?? [];
  const server = parseUuid<ServerUuid>(serverText);
  if (server === undefined) return undefined;
  const head = commit === undefined ? undefined : { sequence: Number(newest), commit: hexadecimalBytes(commit) };
  return { server, sequence: Number(sequence), newest: head };
};

const POSITION = /^([^.]+)\.(\d{1,15})(?:\.(\d{1,15})\.([0-9a-f]{16}))?$/;

/**
 * Returns whether the feed still has every change since `position`. Returns `false` if the database was replaced, if
 * the disk was rolled back to before `position` was issued, or if a deletion after `position` was purged.
 */
export const canResumeFrom = async (database: Database, snapshot: Snapshot, position: FeedPosition): Promise<boolean> =>
  position.sequence >= ((await PURGED_SEQUENCE.read(snapshot)) ?? database.state.purgedSequence) &&
  isInFeed(database, snapshot, position);

/** Returns false if the database was replaced, or if the disk was rolled back to before `position` was issued. */
export const isInFeed = async (
  { serverUuid, state }: Database,
  snapshot: Snapshot,
  { server, sequence, newest }: FeedPosition,
): Promise<boolean> => {
  if (server !== serverUuid || sequence > state.head.sequence) return false;
  if (newest === undefined || newest.sequence === 0) return true;
  const [commit] = await snapshot.getMany([commitKey(newest.sequence)]);
  return commit !== undefined && sameBytes(commit, newest.commit);
};
