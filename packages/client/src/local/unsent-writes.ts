import { AbortScope, ReplicaError } from "@concordat/replica/portable";
import type { ClientPorts } from "../api/client.js";
import type { ClientStorage, ClientStore } from "../api/client-storage.js";
import { PAGES } from "../cache/pages.js";
import { outboxIn } from "../outbox/recovery.js";
import { openInTime } from "../storage/open-in-time.js";
import type { LocalState } from "./local-state.js";
import { parseAll } from "./row-texts.js";
import { downloadOf, HEAD, type Head, identityOf, isBulkKey } from "./stored-rows.js";

/* Protects the writes that exist only on this device from a change of the store's name, and from eviction. */

/** A write that is still unsent after this time is no longer on its way. */
const LASTING_MS = 2_000;

const PREFIX = "concordat ";

export const storeNameOf = (name: string, user: string): string => PREFIX + JSON.stringify([name, user]);

/**
 * Checks the user's other stores before a client creates a store that is named after its URL. Only the application can
 * know whether the URL has changed, or whether the other store belongs to another application.
 *
 * A store without unsent writes counts too. An open tab can still write to that store, and no sign-out would erase it.
 * The developer therefore gets the error in their own browser, before a release reaches the users.
 *
 * @throws ReplicaError `invalid_argument` if another store has synced, or has unsent or rejected writes.
 */
export const expectNoStrandedWrites = async (
  storage: ClientStorage,
  { url, user }: { readonly url: string; readonly user: string },
  clock: ClientPorts["clock"],
): Promise<void> => {
  // The store may belong to an older version of another application, so it must not be converted or repaired.
  const hasData = async (storeName: string): Promise<boolean> => {
    const store = await openInTime(storage, storeName, clock);
    const texts = await store.read(undefined, [PAGES]).finally(() => store.close());
    const { readable } = parseAll(new Map([...texts].filter(([key]) => !isBulkKey(key))));
    const head = readable.get(HEAD) as Head | undefined;
    const hasSynced = head !== undefined && (downloadOf(head) ?? head).token !== undefined;
    return hasSynced || outboxIn(readable, head && identityOf(head)).hasOnlyCopy;
  };
  const suffix = `,${JSON.stringify(user)}]`;
  // A store that cannot be read must not keep the user from working in a new one.
  for (const storeName of (await storage.list?.().catch(() => undefined)) ?? []) {
    const isOther =
      storeName.startsWith(`${PREFIX}[`) && storeName.endsWith(suffix) && storeName !== storeNameOf(url, user);
    if (!isOther || !(await hasData(storeName).catch(() => false))) continue;
    const [former, own] = [storeName.slice(PREFIX.length + 1, -suffix.length), JSON.stringify(url)];
    throw new ReplicaError(
      "invalid_argument",
      `This device has the user's data in the storage named ${former}, and url ${own} would start an empty storage. ` +
        `If the URL has changed, pass name: ${former} to openClient. If this is another application, pass name: ${own}.`,
    );
  }
};

/**
 * Asks for persistent storage when a write first stays on the device. A browser may show a prompt, so a device whose
 * writes arrive at once never asks.
 */
export const persistWhenNeeded = async (
  state: LocalState,
  store: ClientStore,
  clock: ClientPorts["clock"],
  closing: AbortSignal,
): Promise<void> => {
  if (store.persist === undefined) return;
  let waiting: AbortScope | undefined;
  let hasAsked = false;
  const observe = async (): Promise<void> => {
    if (hasAsked) return;
    if (!state.outbox.hasOnlyCopy) return waiting?.abort();
    if (waiting?.signal.aborted === false) return;
    const scope = new AbortScope([closing]);
    waiting = scope;
    await clock.sleep(LASTING_MS, scope.signal);
    if (scope.signal.aborted) return;
    scope.release();
    hasAsked = true;
    store.persist?.();
  };
  state.listen(() => void observe());
  await observe();
};
