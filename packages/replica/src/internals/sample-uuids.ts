import type { Uuid } from "@concordat/crdt";
import { readEntryKind } from "@concordat/protocol";
import type { Replica } from "../api/replica.js";
import { withVisible } from "../database/combined-rows.js";
import { uuidAtEnd } from "../database/key-space.js";
import { storedEntryOf } from "../database/rows.js";
import { samplePages } from "../database/sample-pages.js";
import { internalsOf } from "./internals-of.js";

/** Returns the UUIDs of up to `count` live entries, which are spread over the whole database. */
export const sampleUuids = (replica: Replica, count: number): Promise<Uuid[]> =>
  internalsOf(replica).queries.current((database) =>
    withVisible(database, async (visible) => {
      const uuids: Uuid[] = [];
      for await (const rows of samplePages(visible, database.state.clockMicros)) {
        for (const { key, value } of rows)
          if (readEntryKind(storedEntryOf(value).record) === "live") uuids.push(uuidAtEnd(key));
        if (uuids.length >= count) break;
      }
      return uuids.slice(0, count);
    }),
  );
