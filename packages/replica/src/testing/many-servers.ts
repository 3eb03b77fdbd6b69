import { NO_LINEAGE, randomUuid, type ServerUuid } from "@concordat/crdt";
import type { Storage } from "@concordat/storage";
import { numberOfKey, ruvKey } from "../database/key-space.js";
import { ruvRowBytes } from "../database/rows.js";
import { rawRows } from "./raw-rows.js";
import { restart, type TestNode } from "./test-topology.js";

/**
 * Adds `count` former servers to a database's version vector, without any entries. Their timestamps are `everyMicros`
 * apart.
 */
export const addGoneServers = async (node: TestNode, count: number, everyMicros = 1): Promise<void> => {
  await node.replica.close();
  await writeRows(
    node.options.storage,
    count,
    node.clock.micros - 1_000_000_000 - (everyMicros - 1) * count,
    everyMicros,
  );
  await restart(node);
};

const writeRows = async (storage: Storage, count: number, sinceMicros: number, everyMicros: number): Promise<void> => {
  const store = await storage.openStore((await storage.open()) ?? "");
  const last = (await rawRows(store)).r.at(-1);
  const first = last ? numberOfKey(last.key) + 1 : 0;
  const operations = Array.from({ length: count }, (_, index) => {
    const bytes = new Uint8Array(16);
    new DataView(bytes.buffer).setUint32(0, Math.imul(first + index, 0x9e3779b1));
    new DataView(bytes.buffer).setUint32(12, first + index);
    const row = { seen: sinceMicros + index * everyMicros, purged: 0, lineage: NO_LINEAGE };
    return { key: ruvKey(first + index), value: ruvRowBytes(randomUuid<ServerUuid>(bytes), row) };
  });
  await store.commit({ operations });
  await storage.close();
};
