// Runs one embedded node at a time for the damage campaign, and answers the calls of node-process.ts.
// Usage: fork("campaign-node.mjs", PORTS)

import { Socket } from "node:net";
import { lmdbStorage, memoryStorage, openReplica, restoreStorage, serve } from "@concordat/concordat";
import { outcomeOf } from "@concordat/replica/internal";

// Damage can change an address in a node's files. The node must still reach only the other node of the campaign.
const { connect } = Socket.prototype;
Socket.prototype.connect = function (...call) {
  const { host, port } = call.flat()[0];
  if (host === "127.0.0.1" && process.argv.includes(String(port))) return connect.apply(this, call);
  return this.destroy(new Error(`${host}:${port} is not part of the campaign.`));
};

const attributes = { customer: { index: true }, sold: { merge: "counter" } };
let replica;
let served;
let warnings = [];
const warn = (event, message) => warnings.push(`${event}: ${message}`);
const log = { debug() {}, info() {}, warn, error: warn };

const collect = async (items) => {
  const all = [];
  for await (const item of items) all.push(item);
  return all;
};

const contentOf = (entries) =>
  Object.fromEntries(entries.filter(Boolean).map((entry) => [entry.uuid, entry.attributes]));

const calls = {
  open: async (directory) => {
    warnings = [];
    served = undefined;
    replica = await openReplica({ storage: lmdbStorage(directory), attributes, log });
  },
  serve: async (options) => {
    served = await serve(replica, { ...options, log });
  },
  stopServing: () => served?.close(),
  invite: (options) => served.members.invite(options),
  join: (token) => served.members.join(token),
  create: async (content) => {
    for (const [uuid, values] of Object.entries(content)) await replica.create(values, { uuid });
  },
  sell: (uuid) => replica.modify(uuid, { sold: { increment: 1 } }),
  get: async (uuids) => contentOf(await replica.getMany(uuids)),
  getReadable: async (uuids) => {
    const read = async (uuid) => (await replica.get(uuid)) ?? { uuid, attributes: {} };
    const skipLost = (error) => (error.code === "database_corrupt" ? undefined : Promise.reject(error));
    return contentOf(await Promise.all(uuids.map((uuid) => read(uuid).catch(skipLost))));
  },
  query: async (customer) => contentOf((await replica.query({ where: { customer } })).entries),
  scan: async () => contentOf(await collect(replica.entries())),
  backup: async () => Buffer.concat(await collect(replica.backup())),
  restore: async (backup) => {
    const storage = memoryStorage();
    await restoreStorage({ storage, backup: new Blob([backup]).stream() });
    const restored = await openReplica({ storage, attributes });
    return contentOf(await collect(restored.entries()).finally(() => restored.close()));
  },
  refresh: () => outcomeOf(replica.refresh()),
  pullNow: () => void replica.pullNow(),
  token: () => replica.token(),
  hasSeen: async (token) => replica.hasSeen(token),
  verify: async () => (await replica.verify()).problems,
  status: () => replica.status(),
  warnings: () => warnings,
  close: () => replica?.close(),
};

process.on("message", async ([name, ...parameters]) => {
  try {
    process.send({ result: await calls[name](...parameters) });
  } catch (error) {
    process.send({ error: `${error.code ?? error.name}: ${error.message}` });
  }
});
process.on("disconnect", () => process.exit());
