import type { IndexedEntries, Mistakes } from "@concordat/replica/portable/internal";
import { writesOf } from "../outbox/dependencies.js";
import type { Item } from "../outbox/rows.js";

/**
 * Warns if an item was rejected for somebody else's change to an entry that is not on the device. A retry overwrites
 * only the values that are visible, so the server will find the same mismatch again.
 */
export const warnOfAbsentRetry = (item: Item, visible: IndexedEntries, mistakes: Mistakes): void => {
  const writes = item.flatMap(writesOf);
  const created = new Set(writes.flatMap(({ corrects, op, uuid }) => (op === "create" && !corrects ? uuid : [])));
  const mismatches = item.filter(({ code }) => code === "version_mismatch");
  for (const { kind, uuid } of writes) {
    // The server does not name the entry if the mismatch is in a child of one of several deleted entries.
    const isBlamed = mismatches.some(({ entry = uuid }) => entry === uuid);
    if (!isBlamed || created.has(uuid) || visible.get(uuid)) continue;
    const message = `retry() cannot overwrite the other user's change, because the ${kind} ${uuid} is not on this device. Open the entry first through a subscription, and then retry. Discarding the item would lose its writes and its files. See docs/guides/subscriptions.md.`;
    mistakes.warn({ name: "absent_retry", kind, message });
  }
};
