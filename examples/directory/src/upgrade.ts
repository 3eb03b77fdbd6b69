// Only a folder that version 1.3 of this example has written needs this file.

import { existsSync } from "node:fs";
import { join } from "node:path";
import { REMOVE } from "concordat";
import type { Database } from "./kinds.js";

/** Returns the directory in which version 1.3 has stored the node's key, if there is one. */
export const findOldKeyDirectory = (folder: string): string | undefined =>
  existsSync(join(folder, "node")) ? join(folder, "node") : undefined;

/** Removes the sessions and attempts that version 1.3 kept in each person, where they could fill the entry. */
export const removeOldSessions = async (db: Database): Promise<void> => {
  let after: string | undefined;
  do {
    const page = await db.kinds.person.query({ limit: 500, after });
    for (const { uuid, unread } of page.entries)
      if (unread?.sessions || unread?.attempts) await db.modify(uuid, { sessions: REMOVE, attempts: REMOVE });
    after = page.next;
  } while (after !== undefined);
};
