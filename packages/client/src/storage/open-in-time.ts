import { AbortScope } from "@concordat/replica/portable";
import type { ClientPorts } from "../api/client.js";
import { ClientError } from "../api/client-error.js";
import type { ClientStorage, ClientStore } from "../api/client-storage.js";

/** Some browsers never answer a request to open a database, for example while another page is deleting it. */
const OPEN_MS_MAX = 15_000;

/** A frozen page loses at most one of these steps, so it does not time out as soon as it resumes. */
const STEP_MS = 5_000;

/**
 * Opens a store, and waits until it answers a first small read.
 *
 * @throws ClientError `storage_failed` if that takes too long.
 */
export const openInTime = async (
  storage: ClientStorage,
  name: string,
  clock: ClientPorts["clock"],
  purpose?: "inspection",
): Promise<ClientStore> => {
  const waiting = new AbortScope([]);
  const opening = storage.open(name, purpose);
  const giveUp = async (): Promise<never> => {
    for (let waitedMs = 0; waitedMs < OPEN_MS_MAX; waitedMs += STEP_MS) await clock.sleep(STEP_MS, waiting.signal);
    throw new ClientError(
      "storage_failed",
      `The storage on this device did not open within ${OPEN_MS_MAX / 1_000} seconds. Close the application's other tabs, or restart the browser.`,
    );
  };
  try {
    return await Promise.race([opening.then((store) => store.read([]).then(() => store)), giveUp()]);
  } catch (error) {
    opening.then((store) => store.close()).catch(() => undefined);
    throw error;
  } finally {
    waiting.abort();
  }
};
