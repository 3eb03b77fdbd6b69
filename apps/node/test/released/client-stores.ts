import { type ClientStorage, memoryClientStorage } from "@concordat/client";

/** The rows of each of a client's stores, in the form that they have in a JSON file. */
export type ClientStores = Readonly<Record<string, Readonly<Record<string, string | { readonly base64: string }>>>>;

/** Creates an empty client storage, and a function that reads all of its stores. */
export const createRecordedStorage = (): { storage: ClientStorage; readStores: () => Promise<ClientStores> } => {
  const memory = memoryClientStorage();
  const names = new Set<string>();
  const readStore = async (name: string) => {
    const rows: ReadonlyMap<string, string | Uint8Array> = await (await memory.open(name)).read();
    const encoded = [...rows].map(([key, row]) => [
      key,
      typeof row === "string" ? row : { base64: Buffer.from(row).toString("base64") },
    ]);
    return [name, Object.fromEntries(encoded)];
  };
  return {
    storage: {
      open: (name) => {
        names.add(name);
        return memory.open(name);
      },
    },
    readStores: async () => Object.fromEntries(await Promise.all([...names].map(readStore))),
  };
};

/** Creates a client storage that contains the recorded rows. */
export const loadClientStorage = async (stores: ClientStores): Promise<ClientStorage> => {
  const storage = memoryClientStorage();
  for (const [name, store] of Object.entries(stores)) {
    const rows = Object.entries(store).map(
      ([key, row]) => [key, typeof row === "string" ? row : new Uint8Array(Buffer.from(row.base64, "base64"))] as const,
    );
    await (await storage.open(name)).write(new Map(rows) as Map<string, string>, { key: "", value: undefined });
  }
  return storage;
};
