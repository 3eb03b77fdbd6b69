import { rm } from "node:fs/promises";
import { join } from "node:path";
import PouchDB, { type Stored } from "pouchdb";
import { sampleAttributes, sampleUuid } from "../sample/sample-entries.js";
import type { AttributeChange } from "../subject/node-writes.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import type { Peer, PeerEntry } from "./peer.js";
import { servePouchdb } from "./pouchdb-endpoint.js";

/**
 * The number of documents per replication batch. This size is twice as fast as the default of 100, and larger batches
 * are no faster.
 */
const BATCH_DOCUMENTS = 1_000;

/**
 * Opens the PouchDB adapter: one document per entry, stored in LevelDB and replicated over HTTP without TLS.
 *
 * Writes are not durable, because LevelDB does not sync to disk by default (see the `sync` option of `db.put` in
 * leveldown's README).
 */
export const openPouchdb = async (): Promise<Peer<undefined, string>> => {
  const directory = temporaryDirectory("pouchdb");
  const database = new PouchDB(join(directory, "entries"), { adapter: "leveldb" });
  const endpoint = await servePouchdb(database);
  const write = async (documents: readonly { readonly _id: string }[]): Promise<void> => {
    const results = await database.bulkDocs(documents);
    if (results.some(({ error }) => error)) throw new Error("PouchDB rejected a document.");
  };
  return {
    fill: (count) =>
      write(Array.from({ length: count }, (_, at) => ({ _id: sampleUuid(at), ...sampleAttributes(at) }))),
    change: async ({ from, count, attribute, value }: AttributeChange) => {
      const keys = Array.from({ length: count }, (_, at) => sampleUuid(from + at));
      const { rows } = await database.allDocs({ keys, include_docs: true });
      await write(rows.map((row, at) => ({ ...stored(row), [attribute]: `${value} ${at}` })));
    },
    // PouchDB keeps its own checkpoints.
    seen: () => undefined,
    offer: () => endpoint.url,
    take: async (url) => {
      await database.replicate.from(url, { batch_size: BATCH_DOCUMENTS });
    },
    // Include conflicting revisions, so that two replicas compare as equal only if their conflicts match too.
    entries: async () => {
      const { rows } = await database.allDocs({ include_docs: true, conflicts: true });
      return rows.map(stored).map((document): PeerEntry => [document._id, document]);
    },
    end: async () => {
      await endpoint.close();
      await database.close();
      await rm(directory, { recursive: true, force: true });
    },
  };
};

const stored = ({ doc }: { readonly doc?: Stored }): Stored => {
  if (!doc) throw new Error("The PouchDB document does not exist.");
  return doc;
};
