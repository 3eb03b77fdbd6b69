import { wrongKeyError } from "../api/client-error.js";
import type { ClientStore } from "../api/client-storage.js";
import { parseRow } from "../local/row-texts.js";
import { HEAD, KEY_RING } from "../local/stored-rows.js";
import { parseRing, ringTextOf } from "./key-ring.js";
import { isErasedHead, isSealedHead, type RowCodec, staysReadable } from "./row-codec.js";

/**
 * Presents the store of the cache and the outbox in clear. A row that does not decrypt counts as lost only while the
 * ring names this key. After another tab has changed the key, every read fails with `wrong_key`, so no write follows.
 */
export const encryptMainStore = (store: ClientStore, codec: RowCodec): ClientStore => {
  const ring = ringTextOf(codec);
  /** An empty store has no key, and gets its ring with the first head. */
  let hasRing = false;
  const openHead = (stored: string): string => {
    const head = isErasedHead(stored) ? stored : codec.open(HEAD, stored);
    // A tab with another key, or without one, has been the first to write to the empty store.
    if (head === undefined && parseRow(stored) && !(hasRing && isSealedHead(stored))) throw wrongKeyError();
    return head ?? "";
  };
  return {
    ...forwardedMembersOf(store),
    read: async (keys, except) => {
      if (keys?.every(staysReadable)) return store.read(keys);
      const rows = new Map(await store.read(keys && [...keys, KEY_RING], except));
      hasRing = rows.get(KEY_RING) === ring;
      if (!hasRing && parseRing(rows.get(KEY_RING))) throw wrongKeyError();
      rows.delete(KEY_RING);
      for (const [key, stored] of rows)
        if (!staysReadable(key)) rows.set(key, key === HEAD ? openHead(stored) : (codec.open(key, stored) ?? ""));
      return rows;
    },
    write: async (rows, expected) => {
      const isErasure = rows.has(HEAD) && (rows.get(HEAD) === undefined || isErasedHead(rows.get(HEAD)));
      const stored = new Map(rows);
      for (const [key, row] of rows)
        if (row !== undefined && !staysReadable(key) && !(isErasure && key === HEAD))
          stored.set(key, codec.seal(key, row, store));
      if (isErasure) stored.set(KEY_RING, undefined);
      else if (rows.has(HEAD) && !hasRing) stored.set(KEY_RING, ring);
      const isWritten = await store.write(stored, expected);
      if (isWritten && stored.has(KEY_RING)) hasRing = !isErasure;
      return isWritten;
    },
  };
};

/** Marks the name of a row that this key has not written. An unencrypted row's own name is the hash of a real file. */
const FOREIGN = "foreign ";

/**
 * Presents the store of the files in clear. It needs no ring, because a tab reads the main store before each change.
 * What an erasure has left under another key counts as lost, and is swept away.
 */
export const encryptFileStore = (store: ClientStore, codec: RowCodec): ClientStore => {
  const hide = (key: string): string => (key.startsWith(FOREIGN) ? key.slice(FOREIGN.length) : codec.hide(key));
  const open = (key: string, stored: string | undefined) => stored && (codec.open(key, stored) ?? "");
  return {
    ...forwardedMembersOf(store),
    read: async (keys) => {
      const rows = new Map<string, string>();
      for (const [hidden, stored] of await store.read(keys?.map(hide))) {
        const key = codec.reveal(hidden) ?? FOREIGN + hidden;
        rows.set(key, open(key, stored) as string);
      }
      return rows;
    },
    write: async (rows, expected) => {
      // The store can compare only the encrypted index.
      const value = (await store.read([expected.key])).get(expected.key);
      if (open(expected.key, value) !== expected.value) return false;
      const seal = (key: string, row: string | undefined) => (row === undefined ? row : codec.seal(key, row, store));
      const sealed = new Map([...rows].map(([key, row]) => [hide(key), seal(key, row)]));
      return store.write(sealed, { key: expected.key, value });
    },
  };
};

/** Returns the members that see no rows. A method that the store lacks stays absent. */
const forwardedMembersOf = (store: ClientStore): Omit<ClientStore, "read" | "write"> => ({
  acceptsBytes: true,
  ...(store.cacheLimits && { cacheLimits: store.cacheLimits }),
  ...(store.watch && { watch: store.watch.bind(store) }),
  ...(store.announceSignOut && { announceSignOut: store.announceSignOut.bind(store) }),
  ...(store.watchSignOut && { watchSignOut: store.watchSignOut.bind(store) }),
  ...(store.persist && { persist: store.persist.bind(store) }),
  ...(store.lock && { lock: store.lock.bind(store) }),
  close: () => store.close(),
});
