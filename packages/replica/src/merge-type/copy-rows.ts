import type { ServerUuid } from "@concordat/crdt";
import type { CreationKey } from "../database/creation-key.js";

/*
 * If version 2.0 or earlier has restored an entry as a copy, its counters have additional rows in their `COUNTED` notes.
 * No node writes these rows any more.
 *
 *     =MEMBER SERVER   the total of a server in an earlier creation, with the time of its last change as the step
 *     =                the effect of the newest plain number, with the time of that number as the step
 *     ~                cancels these rows, because the starting number of the copy already includes them
 *     ~MEMBER          names the copy
 */

export const NUMBER_ROW = "=";

const COPY_ROW = "~";

export const parseMemberRowKey = (key: string): { member: CreationKey; server: ServerUuid } | undefined => {
  const [, member, server] = (key.startsWith("=") && /^=(\w+) ([0-9a-f-]{36})$/.exec(key)) || [];
  return member === undefined ? undefined : { member, server: server as ServerUuid };
};

/**
 * Returns the key of the row that identifies the most recently restored copy, or an empty string if the counter was
 * never restored.
 */
export const newestCopyIn = (keys: Iterable<string>): string => {
  let newest = "";
  for (const key of keys) if (key.startsWith(COPY_ROW) && key > newest) newest = key;
  return newest;
};
