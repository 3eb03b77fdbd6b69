import { ReplicaError } from "@concordat/replica/portable";
import type { ClientOptions, ClientPorts } from "./api/client.js";
import type { ClientStorage, ClientStore } from "./api/client-storage.js";
import { encryptFileStore, encryptMainStore } from "./encryption/encrypted-stores.js";
import { KeyChange } from "./encryption/key-change.js";
import { parseRing, ringTextOf } from "./encryption/key-ring.js";
import { RowCodec } from "./encryption/row-codec.js";
import { KEY_RING } from "./local/stored-rows.js";
import { storeNameOf } from "./local/unsent-writes.js";
import { openInTime } from "./storage/open-in-time.js";
import { systemPorts } from "./system-ports.js";

const KEY_BYTES = 32;

/** The stores of one client, which present their rows in clear. */
export interface Stores {
  /** The store of the cache and the outbox. */
  readonly main: ClientStore;
  readonly openFiles: () => Promise<ClientStore>;
  /** Opens another client's main store for reading, and converts nothing. */
  readonly inspect: (storeName: string) => Promise<ClientStore>;
  /** Returns whether the stores still have this client's key, or still have none. It works after `main` is closed. */
  readonly hasSameKey: () => Promise<boolean>;
}

export interface StoreOptions {
  readonly storage: ClientStorage;
  readonly name: string;
  readonly user: string;
  /** The present key, and then the former keys. Without any key, the stores are not encrypted. */
  readonly keys: readonly Uint8Array[];
  readonly clock: ClientPorts["clock"];
  readonly randomId: () => string;
}

/**
 * Opens a client's stores, and brings them under the present key.
 *
 * @throws ClientError `wrong_key`, or an error of the storage.
 */
export const openStores = async ({ clock, keys, name, randomId, storage, user }: StoreOptions): Promise<Stores> => {
  const [codec, ...formerCodecs] = keys.length > 0 ? await loadCodecs(keys) : [];
  const openMain = () => openInTime(storage, storeNameOf(name, user), clock);
  const openFiles = () => openInTime(storage, `concordat files ${JSON.stringify([name, user])}`, clock);
  const inspect = (storeName: string) => openInTime(storage, storeName, clock, "inspection");
  const hasSameKey = async (): Promise<boolean> => {
    const store = await openMain();
    const ring = await readRing(store).finally(() => store.close());
    return ring === undefined || ring === (codec && ringTextOf(codec));
  };
  const main = await openMain();
  if (codec === undefined) return { main, openFiles, inspect, hasSameKey };
  const codecs = [codec, ...formerCodecs] as const;
  await new KeyChange({ main, openFiles, codecs, randomId }).run().catch(async (error: unknown) => {
    await main.close();
    throw error;
  });
  return {
    main: encryptMainStore(main, codec),
    openFiles: async () => encryptFileStore(await openFiles(), codec),
    inspect: async (storeName) => {
      const other = await inspect(storeName);
      const [present] = parseRing(await readRing(other))?.fingerprints ?? [];
      const own = codecs.find(({ fingerprint }) => fingerprint === present);
      return own ? encryptMainStore(other, own) : other;
    },
    hasSameKey,
  };
};

/** Returns copies of the keys in the option `encryptionKey`. The error never shows a key. */
export const parseKeys = (options: Pick<ClientOptions<unknown>, "encryptionKey">): Uint8Array[] => {
  if (!("encryptionKey" in options)) return [];
  // A key that could not be loaded must not turn the encryption off.
  const keys = [options.encryptionKey].flat();
  const isKey = (key: unknown): key is Uint8Array =>
    key instanceof Uint8Array && key.length === KEY_BYTES && key.some((byte) => byte !== 0);
  if (keys.length > 0 && keys.every(isKey)) return keys.map((key) => Uint8Array.from(key));
  throw new ReplicaError(
    "invalid_argument",
    `encryptionKey must be a Uint8Array of ${KEY_BYTES} random bytes, or an array of such keys. To store the data unencrypted, omit the option.`,
  );
};

const loadCodecs = async (keys: readonly Uint8Array[]): Promise<RowCodec[]> => {
  const { Cipher } = await import("./encryption/cipher.js");
  // The option `ports` may have a seeded generator, which would repeat nonces.
  return keys.map((key) => new RowCodec(new Cipher(key, systemPorts.random.bytes)));
};

const readRing = async (store: ClientStore): Promise<string | undefined> =>
  (await store.read([KEY_RING])).get(KEY_RING);
