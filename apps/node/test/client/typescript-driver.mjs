// Lets `concordat test-client` drive the TypeScript client. Each line of standard input is one command.
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";

const { openClient } = await import(
  new URL("../../../../packages/concordat/dist/client/index.js", import.meta.url).href
);

const common = { area: { type: "string" }, label: { type: "string" }, title: { type: "string" } };
const kinds = { product: { ...common, sold: { merge: "counter" } }, sale: { ...common, price: { type: "number" } } };

/** Opens a store that survives a kill, because each write replaces its file atomically. */
const openStore = (file) => {
  const rows = new Map(existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : []);
  return {
    read: async (keys) => new Map([...rows].filter(([key]) => keys?.includes(key) ?? true)),
    write: async (changed, expected) => {
      if (rows.get(expected.key) !== expected.value) return false;
      for (const [key, value] of changed)
        if (value === undefined) rows.delete(key);
        else rows.set(key, value);
      writeFileSync(`${file}.new`, JSON.stringify([...rows]));
      renameSync(`${file}.new`, file);
      return true;
    },
    close: async () => undefined,
  };
};

let db;

const commands = {
  open: async ({ directory, url, user }) => {
    const storage = { open: async (name) => openStore(join(directory, encodeURIComponent(name))) };
    db = await openClient({ url, user, kinds, storage, autoSync: false });
  },
  transact: async ({ calls }) => {
    let created;
    await db.transact(async (transaction) => {
      for (const { amount, attribute, call, kind, uuid, values } of calls) {
        const entries = transaction.kinds[kind];
        if (call === "create") created = await entries.create(values);
        else if (call === "increment") await entries.modify(uuid, { [attribute]: { increment: amount } });
        else await entries[call](uuid, values);
      }
    });
    return { uuid: created };
  },
  sync: () => db.sync().catch(({ message }) => ({ error: message })),
  entries: async () => {
    const entries = [];
    for (const kind of Object.keys(kinds))
      for (const { attributes, uuid } of (await db.kinds[kind].query({})).entries)
        entries.push({ uuid, kind, attributes });
    return { entries };
  },
  rejected: () => ({
    rejected: db
      .status()
      .rejected.flatMap(({ mayHaveBeenApplied = false, writes }) =>
        writes.filter(({ op }) => op === "create").map(({ uuid }) => ({ uuid, mayHaveBeenApplied })),
      ),
  }),
};

for await (const line of createInterface(process.stdin)) {
  const { command, ...members } = JSON.parse(line);
  process.stdout.write(`${JSON.stringify((await commands[command](members)) ?? {})}\n`);
}
await db?.close();
