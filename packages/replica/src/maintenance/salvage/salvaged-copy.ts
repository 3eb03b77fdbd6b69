import type { EntryLimits } from "@concordat/protocol";
import type { Storage } from "@concordat/storage";
import { withCurrent } from "../../database/current-database.js";
import { DAMAGE, UNMENDED } from "../../database/damage.js";
import { FORMER_ROWS, ROWS_DESCRIPTION } from "../../database/meta.js";
import { storedEntryLimits } from "../../database/rows.js";
import { systemRandom } from "../../runtime/system-ports.js";
import { markSalvaged } from "./mark-salvaged.js";
import { mendSalvaged } from "./mend-salvaged.js";

/**
 * Copies the readable entries of `storage` into a temporary storage, which is deleted when it is closed. A replica that
 * is opened in the copy answers reads although it may lack entries, so it must never have a partner. Returns
 * `undefined` if there is no database, or if the storage cannot salvage it.
 *
 * @internal
 */
export const salvagedCopy = (storage: Storage): Promise<Storage | undefined> =>
  withCurrent(storage, async (name) => {
    const copy = name && (await storage.recovery?.salvagedCopy(name, markSalvaged("")));
    if (!copy) return undefined;
    const open = copy.open.bind(copy);
    copy.open = async () => {
      try {
        const current = await open();
        await makeReadable(copy, current ?? name, storedEntryLimits());
        return current;
      } catch (error) {
        await copy.close();
        throw error;
      }
    };
    return copy;
  });

const makeReadable = async (copy: Storage, name: string, limits: EntryLimits): Promise<void> => {
  const store = await copy.openStore(name);
  const unmended = await UNMENDED.read(store);
  if (unmended) await mendSalvaged({ store, limits, random: systemRandom }, unmended, false);
  // Without their description, the indexes are rebuilt from the surviving entries.
  await store.commit({ operations: [DAMAGE, ROWS_DESCRIPTION, FORMER_ROWS].map((row) => row.write(undefined)) });
  await store.close();
};
