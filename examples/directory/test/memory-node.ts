import { memoryStorage, openReplica, type ReplicaOptions, type Uuid } from "concordat";
import { onTestFinished } from "vitest";
import { Administration } from "../src/administration.js";
import { Authentication } from "../src/authentication.js";
import { type Database, kinds } from "../src/kinds.js";
import { hashPassword } from "../src/password-hash.js";

/** Opens a node in memory for the current test. Its calls do not wait for other nodes. */
export const openMemoryNode = async (options: Partial<Pick<ReplicaOptions, "storage" | "clock">> = {}) => {
  const db = await openReplica({ storage: memoryStorage(), kinds, ...options });
  onTestFinished(() => db.close());
  return { db, admin: new Administration(db, 0), auth: new Authentication(db, Date.now, 0) };
};

/** Stores a hash with the lowest settings of scrypt, so that a test can afford thousands of log-ins. */
export const setCheapPassword = async (db: Database, person: Uuid, password: string): Promise<void> => {
  const passwordHash = await hashPassword(password, { ln: 1, r: 1, p: 1 });
  await db.kinds.person.modify(person, { passwordHash });
};

/** Adds ever smaller values to an entry with `add`, until the entry has no space for another byte. */
export const fillEntry = async (add: (name: string, value: string) => Promise<unknown>): Promise<void> => {
  for (let length = 2 ** 22; length >= 1; length /= 2)
    await add(`${length}`, "A".repeat(length)).catch((error) => {
      if (error.code !== "entry_too_large") throw error;
    });
};
