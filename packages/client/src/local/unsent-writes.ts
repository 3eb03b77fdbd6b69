import { AbortScope, ReplicaError } from "@concordat/replica/portable";
import type { ClientPorts } from "../api/client.js";
import type { ClientStorage, ClientStore } from "../api/client-storage.js";
import { PAGES } from "../cache/pages.js";
import { outboxIn } from "../outbox/recovery.js";
import type { LocalState } from "./local-state.js";
import { parseAll } from "./row-texts.js";
import { HEAD, type Head, identityOf, isBulkKey, KEY_RING } from "./stored-rows.js";

/* Protects the writes that exist only on this device from a change of the store's name, and from eviction. */

/** A write that is still unsent after this time is no longer on its way. */
const LASTING_MS = 2_000;

/** A check reads the other store's whole outbox, so it must be rare. */
const RECHECK_MS = 30_000;

const PREFIX = "concordat ";

export const storeNameOf = (name: string, user: string): string => PREFIX + JSON.stringify([name, user]);

/** What another store can hold. */
const CONTENTS = {
  writes: "unsent or rejected writes",
  entries: "the user's entries",
  locked: "encrypted data, which may include unsent writes,",
};

/** Another store of the user that has some of the application's kinds. */
interface OtherStore {
  /** Whether the store has unsent or rejected writes, or may have them under another key. */
  readonly hasWrites: boolean;
  readonly message: string;
}

/**
 * Checks the user's other stores before a client creates a store that is named after its URL.
 *
 * A store without unsent writes must not keep the user from working. It causes only a warning, which the developer sees
 * in their own browser before a release reaches the users.
 *
 * @throws ReplicaError `invalid_argument` if such a store has unsent or rejected writes.
 */
export const expectNoStrandedWrites = (others: readonly OtherStore[]): void => {
  for (const { hasWrites, message } of others) {
    if (hasWrites) throw new ReplicaError("invalid_argument", message);
    // biome-ignore lint/suspicious/noConsole: The warning is for the developer, and the client has no log.
    console.warn(message);
  }
};

/** Reports the writes in the user's other stores. Another tab may still send them, so they are checked until gone. */
export const watchStrandedWrites = async (
  list: () => Promise<readonly OtherStore[]>,
  report: (message: string | undefined) => void,
  clock: ClientPorts["clock"],
  closing: AbortSignal,
): Promise<void> => {
  while (!closing.aborted) {
    const stranded = (await list()).find(({ hasWrites }) => hasWrites);
    report(stranded?.message);
    if (!stranded) return;
    await clock.sleep(RECHECK_MS, closing);
  }
};

/**
 * Lists the stores that a client may have left behind. Only the application can know whether its URL has changed, or
 * whether a store with the same kinds belongs to another application. The promise never rejects.
 */
export const listOtherStores = async (
  storage: ClientStorage,
  { kinds, url, user }: { readonly kinds: object; readonly url: string; readonly user: string },
  open: (storeName: string) => Promise<ClientStore>,
): Promise<OtherStore[]> => {
  // The store may belong to an older version of another application, so it must not be converted or repaired.
  const inspect = async (storeName: string): Promise<keyof typeof CONTENTS | undefined> => {
    const store = await open(storeName);
    const texts = await store.read(undefined, [PAGES]).finally(() => store.close());
    if (texts.has(KEY_RING)) return "locked";
    const { readable } = parseAll(new Map([...texts].filter(([key]) => !isBulkKey(key))));
    const head = readable.get(HEAD) as Head | undefined;
    const outbox = outboxIn(readable, head && identityOf(head));
    const writes = [...outbox.pending(), ...outbox.uploads, ...outbox.unchecked, ...outbox.rejections];
    const written = writes.flatMap((one) => one?.operations.map(({ kind }) => kind) ?? []);
    const stored = [...(head?.tags ?? []).map(([, kind]) => kind), ...written];
    // A store that has only other kinds belongs to another application.
    if (stored.length > 0 && !stored.some((kind) => Object.hasOwn(kinds, kind))) return undefined;
    if (outbox.hasOnlyCopy) return "writes";
    return stored.length > 0 ? "entries" : undefined;
  };
  const suffix = `,${JSON.stringify(user)}]`;
  const others: OtherStore[] = [];
  // A store that cannot be read must not keep the user from working in a new one.
  for (const storeName of (await storage.list?.().catch(() => undefined)) ?? []) {
    const isOther =
      storeName.startsWith(`${PREFIX}[`) && storeName.endsWith(suffix) && storeName !== storeNameOf(url, user);
    const content =
      isOther && (await inspect(storeName).catch((error) => Object(error).code === "wrong_key" && ("locked" as const)));
    if (!content) continue;
    const [former, own] = [storeName.slice(PREFIX.length + 1, -suffix.length), JSON.stringify(url)];
    const message =
      `This device has ${CONTENTS[content]} in the storage named ${former}, which url ${own} does not open. ` +
      `If the URL has changed, pass name: ${former} to openClient. If this is another application, pass name: ${own}.`;
    others.push({ hasWrites: content !== "entries", message });
  }
  return others;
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
