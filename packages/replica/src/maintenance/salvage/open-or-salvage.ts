import type { EntryLimits } from "@concordat/protocol";
import { type Storage, StorageError, type StorageRecovery, type Store } from "@concordat/storage";
import type { Ports } from "../../api/ports.js";
import { messageOf } from "../../api/replica-error.js";
import { DAMAGE, UNREPAIRED, type UnrepairedSalvage } from "../../database/damage.js";
import { Database } from "../../database/database.js";
import { hasFormat } from "../../database/meta.js";
import { isProcessFault } from "../../runtime/process-fault.js";
import { markSalvaged } from "./mark-salvaged.js";
import { repairInPlace } from "./repair-in-place.js";
import { repairSalvaged, type SalvagedStore } from "./repair-salvaged.js";
import { storingGaps } from "./salvage-gaps.js";

export interface SalvageContext extends Pick<Ports, "clock" | "log" | "random"> {
  readonly clockSkewMaxMs: number;
  readonly storage: Storage;
}

const DAY_MS = 86_400_000;

/** Opens the database `name`, and salvages it first if it is damaged. Returns `undefined` if the database is empty. */
export const openOrSalvage = async (
  context: SalvageContext,
  name: string,
  limits: EntryLimits,
): Promise<Database | undefined> => {
  const { log, random, storage } = context;
  const { recovery } = storage;
  if (recovery === undefined) return Database.open(name, await storage.openStore(name), limits, random);
  const open = async (): Promise<Database | undefined> => {
    const store = await storage.openStore(name);
    try {
      const unrepaired = await UNREPAIRED.read(store);
      if (unrepaired) await repair({ ...context, limits, store }, unrepaired, await isRepeated(recovery));
      return await Database.open(name, store, limits, random).catch((error: unknown) => blameMetadata(store, error));
    } catch (error) {
      await store.close();
      throw error;
    }
  };
  try {
    return await open();
  } catch (error) {
    if (!(error instanceof StorageError && error.isDamage)) throw error;
    const originals = await recovery.salvage(name, storingGaps(markSalvaged(error.message), random));
    log.warn(
      "database_salvaged",
      `Salvaged the readable rows of the database. The damaged files are in ${originals}.`,
      { originals },
    );
    return open();
  }
};

const repair = async (
  context: SalvageContext & SalvagedStore,
  found: UnrepairedSalvage,
  isRepeated: boolean,
): Promise<void> => {
  const { clock, clockSkewMaxMs, log, random, store } = context;
  const changeMicrosMax = clock.wallMicros() + clockSkewMaxMs * 1_000;
  if (!(await repairInPlace(store, { changeMicrosMax, feedIntactAfter: found.feedIntactAfter, isRepeated, random })))
    return repairSalvaged(context, found, isRepeated);
  if (await DAMAGE.read(store)) return;
  log.warn(
    "database_repaired",
    "No entry was damaged, so this node is repairing itself without a partner. Check the disk.",
  );
};

const isRepeated = async (recovery: StorageRecovery): Promise<boolean> => {
  const [previous, latest] = (await recovery.originals()).slice(-2);
  return previous !== undefined && latest !== undefined && latest.salvagedAtMs - previous.salvagedAtMs < DAY_MS;
};

/** Reports metadata that cannot be decoded as damage, unless the database has an unsupported format. */
const blameMetadata = async (store: Store, error: unknown): Promise<never> => {
  if (isProcessFault(error)) throw error;
  // A salvage that has already been repaired would fail in the same way at every start, and fill the disk with copies.
  if (error instanceof StorageError || !(await hasFormat(store)) || (await DAMAGE.read(store))) throw error;
  throw store.integrity?.reportDamage(messageOf(error)) ?? error;
};
