import type { EntryLimits } from "@concordat/protocol";
import type { Storage } from "@concordat/storage";
import { withCurrent } from "../../database/current-database.js";
import { DAMAGE, UNREPAIRED } from "../../database/damage.js";
import { Database } from "../../database/database.js";
import { FORMER_ROWS, ROWS_DESCRIPTION } from "../../database/meta.js";
import { storedEntryLimits } from "../../database/rows.js";
import { systemRandom } from "../../runtime/system-ports.js";
import { markSalvaged } from "./mark-salvaged.js";
import { mergeBackup } from "./merge-backup.js";
import { repairSalvaged } from "./repair-salvaged.js";

type Backups = Iterable<AsyncIterable<Uint8Array>>;

/**
 * Copies the readable entries of `storage` into a temporary storage, which is deleted when it is closed. A replica that
 * is opened in the copy answers reads although it may lack entries, so it must never have a partner. Returns
 * `undefined` if there is no database, or if the storage cannot salvage it.
 *
 * @param backups The backups of other nodes, whose entries are merged into the copy.
 * @internal
 */
export const salvagedCopy = (storage: Storage, backups: Backups = []): Promise<Storage | undefined> =>
  withCurrent(storage, async (name) => {
    const copy = name && (await storage.recovery?.salvagedCopy(name, markSalvaged("")));
    if (!copy) return undefined;
    const open = copy.open.bind(copy);
    copy.open = async () => {
      try {
        const current = await open();
        await makeReadable(copy, current ?? name, storedEntryLimits(), backups);
        return current;
      } catch (error) {
        await copy.close();
        throw error;
      }
    };
    return copy;
  });

const makeReadable = async (copy: Storage, name: string, limits: EntryLimits, backups: Backups): Promise<void> => {
  const store = await copy.openStore(name);
  const unrepaired = await UNREPAIRED.read(store);
  if (unrepaired) await repairSalvaged({ store, limits, random: systemRandom }, unrepaired, false);
  for (const backup of backups) {
    const scratch = await copy.openStore("backup");
    await mergeBackup((await Database.open(name, store, limits)) as Database, backup, scratch);
    await scratch.close();
    await copy.drop("backup");
  }
  // Without their description, the indexes are rebuilt from the surviving entries.
  await store.commit({ operations: [DAMAGE, ROWS_DESCRIPTION, FORMER_ROWS].map((row) => row.write(undefined)) });
  await store.close();
};
