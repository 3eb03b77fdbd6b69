import { sqlState } from "./medium-error.js";
import { pause } from "./system-time.js";

/**
 * The SQLSTATEs of a serialization failure and a deadlock. In both cases, the server has rolled the transaction back.
 */
const ROLLED_BACK = ["40001", "40P01"];

/** The pause doubles after each failure, so the ten attempts take about two and a half seconds. */
const TRIES_MAX = 10;
const FIRST_PAUSE_MS = 5;

/** Runs a whole transaction, and runs it again if the server rolls it back because of a concurrent transaction. */
export const retryRolledBack = async <T>(transaction: () => Promise<T>): Promise<T> => {
  for (let tries = 1; ; tries += 1) {
    try {
      return await transaction();
    } catch (error) {
      if (tries === TRIES_MAX || !ROLLED_BACK.includes(sqlState(error) ?? "")) throw error;
      await pause(FIRST_PAUSE_MS * 2 ** (tries - 1));
    }
  }
};
