import {
  type ChangeId,
  CONFIRMED,
  parseUuid,
  REMOVED,
  type ServerUuid,
  type Tombstone,
  valuesIn,
} from "@concordat/crdt";
import { noteRows } from "../merge-type/note-rows.js";

/** Returns the earlier deletions of `tombstone` that `keep-winner` has replaced. */
export const confirmedDeletionsOf = ({ attributes }: Tombstone): ChangeId[] =>
  noteRows<readonly [number, ServerUuid]>(
    valuesIn(attributes.get(REMOVED)?.named?.get(CONFIRMED)),
    ([ts, server]) =>
      Number.isSafeInteger(ts) && Number(ts) > 0 && typeof server === "string" && parseUuid(server) === server,
  ).map(([ts, server]) => ({ ts, server }));
