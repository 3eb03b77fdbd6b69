import { type ChangeId, nextTimestamp } from "@concordat/crdt";
import type { WriteBatch } from "./write-batch.js";

/**
 * Returns a function that gives the id for a change that this node makes on its own, outside any transaction. The id
 * is later than everything in `batch`. The first call adds the change to the batch, and later calls reuse it for as
 * long as it is the latest.
 */
export const ownChangeIn = ({ builder, database }: WriteBatch): (() => ChangeId) => {
  let last: ChangeId | undefined;
  return () => {
    const latestMicros = Math.max(builder.clockMicros, database.writesAfterMicros);
    if (last === undefined || last.ts < latestMicros) {
      last = { ts: nextTimestamp(0, latestMicros), server: database.writerUuid };
      builder.addChange(last.server, last.ts);
    }
    return last;
  };
};
