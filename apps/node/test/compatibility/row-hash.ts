import { createHash } from "node:crypto";
import type { Storage } from "@concordat/storage";

/** A commit that starts the conversion, and changes no row. */
const REMOVAL = { operations: [{ key: Buffer.from([0xff, 0xff, 0xff]), value: undefined }] };

/** Returns a hash of the rows of all databases, and closes the storage. */
export const hashRows = async (storage: Storage, commitsFirst = false): Promise<string> => {
  const hash = createHash("sha256");
  try {
    await storage.open();
    for (const name of [...(await storage.names())].sort()) {
      const store = await storage.openStore(name);
      if (commitsFirst) await store.commit(REMOVAL);
      await store.integrity?.check();
      const { rows } = await (await store.snapshot()).scan({ from: Buffer.alloc(0) }, { rowsMax: 1e9, bytesMax: 1e9 });
      for (const { key, value } of rows) hash.update(`${key.length} ${value.length} `).update(key).update(value);
    }
    return hash.digest("hex");
  } finally {
    await storage.close();
  }
};
