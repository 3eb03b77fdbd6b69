import { rejects } from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openClient } from "@concordat/client";
import { connect, openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { createRecordedStorage } from "./client-stores.js";
import { FILE_CLIENT_OPTIONS, FILE_KINDS, FILE_SYNC_OPTIONS, IMAGES, type StoredFiles } from "./shown-files.js";

const LOST_TITLE = "Destroyed by the disk";

/**
 * Creates two nodes in `directory` that hold the same file. The node `damaged` has a hole, and the node `intact` still
 * has the lost entry. Returns the storage of a client that has uploaded that file, and has a second upload in its queue.
 */
export const makeFiles = async (directory: string): Promise<StoredFiles> => {
  const open = (name: string) => openReplica({ storage: lmdbStorage(join(directory, name)), kinds: FILE_KINDS });
  const [intact, damaged] = [await open("intact"), await open("damaged")];
  const lost = await intact.kinds.photo.create({ area: "team", title: LOST_TITLE });

  const handle = createSync(intact, FILE_SYNC_OPTIONS);
  const { storage, readStores } = createRecordedStorage();
  let isOffline = false;
  const client = await openClient({
    ...FILE_CLIENT_OPTIONS,
    storage,
    fetch: (url, init) => (isOffline ? Promise.reject(new Error("Offline.")) : handle(new Request(url, init))),
  });
  const attach = async (title: keyof typeof IMAGES) => {
    const uuid = await client.kinds.photo.create({ area: "team", title });
    await client.kinds.photo.putFile(uuid, "image", new Blob([IMAGES[title]], { type: "image/png" }));
    return uuid;
  };
  await client.sync();
  const uploaded = await attach("uploaded");
  await client.sync();
  isOffline = true;
  const unsent = await attach("unsent");
  await client.close();

  const link = connect(intact, damaged);
  await damaged.waitFor(intact.token());
  link.disconnect();
  await Promise.all([intact.close(), damaged.close()]);
  destroyRowsWith(LOST_TITLE, join(directory, "damaged"));
  const reopened = await open("damaged");
  await rejects(reopened.get(lost), { code: "database_corrupt" });
  await reopened.close();

  return { shownAt: new Date().toISOString(), uuids: { uploaded, unsent, lost }, stores: await readStores() };
};

/** Flips one bit in every row of a closed database that contains `text`. */
const destroyRowsWith = (text: string, directory: string): void => {
  const file = join(directory, `${readFileSync(join(directory, "CURRENT"), "utf8").split("\n")[0]}.mdb`);
  const bytes = readFileSync(file);
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1))
    bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
  writeFileSync(file, bytes);
};
