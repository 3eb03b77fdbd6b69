import { type ClientStorage, memoryClientStorage, openClient, type SyncRequestInit } from "@concordat/client";
import { defineKinds, openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync } from "@concordat/sync";
import { sized } from "../sized.js";

const kinds = defineKinds({ issue: { area: { type: "string", index: true }, body: { type: "string" } } });

const ENTRIES = sized(8_000, 1_000);
const BODY = "x".repeat(1_700);

/**
 * Counts the bytes that a first download writes to the device's storage, with several numbers of areas. Returns a
 * table.
 */
export const measureDownloadWrites = async (): Promise<string> => {
  const rows: string[] = [];
  for (const areaCount of [1, 16, 1_000]) {
    const { received, written } = await download(Array.from({ length: areaCount }, (_, at) => `team-${at}`));
    const cells = [
      areaCount.toLocaleString("en"),
      megabytes(received),
      megabytes(written),
      (written / received).toFixed(1),
    ];
    rows.push(`| ${cells.join(" | ")} |\n`);
  }
  return `| Areas | Received | Written | Ratio |\n|---:|---:|---:|---:|\n${rows.join("")}`;
};

const download = async (areas: readonly string[]): Promise<{ received: number; written: number }> => {
  const bytes = { received: 0, written: 0 };
  const db = await openReplica({ storage: memoryStorage(), kinds });
  await db.transact(async (tx) => {
    for (let at = 0; at < ENTRIES; at += 1) await tx.kinds.issue.create({ area: areas[at % areas.length], body: BODY });
  });
  const route = createSync(db, { rightsOf: () => ({ user: "ann", reads: areas, writes: [], kinds: ["issue"] }) });
  const fetch = async (url: string, init: SyncRequestInit): Promise<Response> => {
    const response = await route(new Request(url, init));
    const text = await response.text();
    bytes.received += text.length;
    return new Response(text, response);
  };
  const storage = countingStorage((length) => {
    bytes.written += length;
  });
  const client = await openClient({
    url: "http://localhost/sync",
    user: "ann",
    kinds,
    fetch,
    storage,
    autoSync: false,
  });
  try {
    await client.sync();
    if ((await client.kinds.issue.count()) !== ENTRIES) throw new Error("The download is incomplete.");
    return bytes;
  } finally {
    await client.close();
    await db.close();
  }
};

const countingStorage = (onWrite: (length: number) => void): ClientStorage => {
  const storage = memoryClientStorage();
  return {
    open: async (name) => {
      const store = await storage.open(name);
      return {
        read: (keys, except) => store.read(keys, except),
        write: (rows, expected) => {
          for (const [, value] of rows) onWrite(value?.length ?? 0);
          return store.write(rows, expected);
        },
        close: () => store.close(),
      };
    },
  };
};

const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(0)} MB`;
