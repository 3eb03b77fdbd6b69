import type { Uuid } from "@concordat/crdt";
import type { Replica } from "@concordat/replica";
import { linkSite } from "./shown-fixed-areas.js";

/** The deleted entry, and the value that its tombstone has lost. */
export const ERASED_CUSTOMER = { uuid: "aa000000-0000-4000-8000-000000000001" as Uuid, name: "Erika Mustermann" };

/** The contents of `erased.json`. */
export interface StoredErasure {
  /** The time of the last write. Tests set their clock to it. */
  readonly shownAt: string;
}

/** Links a hub and its site until each has received a new entry from the other, and that entry's deletion. */
export const exchangeWrites = async (hub: Replica, shop: Replica): Promise<void> => {
  const unlink = linkSite(hub, shop);
  try {
    for (const [writer, reader] of [
      [hub, shop],
      [shop, hub],
    ] as const) {
      const uuid = await writer.create({ area: "north" });
      await reader.waitFor(writer.token());
      await writer.delete(uuid);
      await reader.waitFor(writer.token());
    }
  } finally {
    unlink();
  }
};

/** Returns a backup of `node`, in which a test can search for a value. */
export const readBackup = async (node: Replica): Promise<Buffer> => {
  const chunks: Uint8Array[] = [];
  for await (const chunk of node.backup()) chunks.push(chunk);
  return Buffer.concat(chunks);
};
