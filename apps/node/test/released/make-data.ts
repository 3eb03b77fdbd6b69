import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { packFolder } from "./folder-archive.js";
import { makeArchive } from "./make-archive.js";
import { makeBridge, makeStampedBridge } from "./make-bridge.js";
import { makeClosedClientId } from "./make-closed.js";
import { makeCluster } from "./make-cluster.js";
import { concordat, readAdminRoute, startServer, stopServer } from "./make-commands.js";
import type { MadeDatabase } from "./make-database.js";
import { makeErasedTombstone } from "./make-erased.js";
import { makeExpiredSale } from "./make-expired.js";
import { makeFiles } from "./make-files.js";
import { makeFixedAreas } from "./make-fixed-areas.js";
import { makeHistory } from "./make-history.js";
import { makeImports } from "./make-imports.js";
import { makeKeptSales } from "./make-kept.js";
import { makeMovedEntry } from "./make-moved.js";
import { makeNodeFiles } from "./make-node-files.js";
import { makeOutbox } from "./make-outbox.js";
import { makePagedDevice } from "./make-paged.js";
import { makePostgresNode } from "./make-postgres.js";
import { makeRestoredEntries } from "./make-restored.js";
import { makeRevocation } from "./make-revoked.js";
import { makeShop } from "./make-shop.js";
import { makeSync } from "./make-sync.js";
import { SCHEMA } from "./released-schema.js";
import { shownContent } from "./shown-content.js";
import { shownFiles, shownNode } from "./shown-node.js";

/** Generates test data with a released version. This script is bundled with that version's packages. */
const [program = "", target = "", packages = ""] = process.argv.slice(2);
writeFileSync(join(target, "program.br"), packFolder(program));
const work = mkdtempSync(join(tmpdir(), "concordat-released-"));
const folder = (name: string): string => join(work, name);

/** Excludes sockets and LMDB's lock files, which are recreated automatically. */
const isKept = (path: string): boolean => !/-lock$|\.sock$/.test(path);

const archive = (name: string): void => writeFileSync(join(target, `${name}.br`), packFolder(folder(name), isKept));

const write = (name: string, value: unknown): void =>
  writeFileSync(join(target, name), `${JSON.stringify(value, undefined, 2)}\n`);

/** Runs a script that kills itself at the end, and returns its parsed output. */
const runKilled = async <T>(name: string, directory: string): Promise<T> => {
  const script = new URL(name, import.meta.url).pathname;
  const child = spawn(process.execPath, [script, directory], { stdio: ["ignore", "pipe", "inherit"] });
  const [said, [, signal]] = await Promise.all([text(child.stdout), once(child, "exit")]);
  if (signal !== "SIGKILL") throw new Error(`${script} was not killed`);
  return JSON.parse(said);
};

const acknowledged = await runKilled<number>("make-rotated-log.mjs", folder("rotated-log"));
writeFileSync(join(folder("rotated-log"), "acknowledged"), String(acknowledged));
archive("rotated-log");

/** Returns the state of a node as the released daemon reports it. */
const showNode = async (directory: string, deleted: readonly string[]): Promise<unknown> => {
  const server = await startServer(directory);
  try {
    return await shownNode((path) => readAdminRoute(directory, path), deleted);
  } finally {
    await stopServer(server);
  }
};

write("restored.json", await makeRestoredEntries(folder("restored-nodes")));
archive("restored-nodes");

write("imports.json", await makeImports(folder("imports-node")));
archive("imports-node");

await makePagedDevice(folder("paged-node"));
archive("paged-node");

write("shop.json", await makeShop(folder("shop-nodes")));
archive("shop-nodes");

await makePostgresNode(folder("postgres-node"));
archive("postgres-node");

write("closed.json", await makeClosedClientId(folder("closed-nodes")));
archive("closed-nodes");

write("revoked.json", await makeRevocation(folder("revoked-nodes")));
archive("revoked-nodes");

write("expired.json", await makeExpiredSale(folder("expired-node")));
archive("expired-node");

write("moved.json", await makeMovedEntry(folder("moved-nodes"), false));
archive("moved-nodes");

write("left.json", await makeMovedEntry(folder("left-nodes"), true));
archive("left-nodes");

write("erased.json", await makeErasedTombstone(folder("erased-nodes")));
archive("erased-nodes");

write("fixed.json", await makeFixedAreas(folder("fixed-nodes")));
archive("fixed-nodes");

write("sync.json", await makeSync(folder("sync-node")));
archive("sync-node");

write("files.json", await makeFiles(folder("files-nodes")));
archive("files-nodes");

write("outbox.json", await makeOutbox(folder("outbox-nodes")));
archive("outbox-nodes");

write("kept.json", await makeKeptSales(folder("kept-node")));
archive("kept-node");

await makeBridge(folder("bridge-node"), packages);
archive("bridge-node");

await makeStampedBridge(folder("stamped-node"), packages);
archive("stamped-node");

write("cluster.json", await makeCluster(folder("cluster")));
archive("cluster");

write("history.json", await makeHistory(folder("history-node")));
archive("history-node");

write("archive.json", await makeArchive(folder("archive-node")));
archive("archive-node");

const [killed, stopped, partner] = [folder("killed-node"), folder("stopped-node"), folder("partner")];
for (const directory of [killed, partner]) mkdirSync(directory);
await makeNodeFiles(killed, partner);
const made = await runKilled<MadeDatabase>("make-database.mjs", join(killed, "data"));
const files = readdirSync(join(killed, "data")).join("\n");
// Expect three databases: the current database, the database that a restore replaced, and a partial database from an
// interrupted refresh.
if (!/\.journal$/m.test(files) || files.match(/\.mdb$/gm)?.length !== 3)
  throw new Error(`Expected a journal and three databases, but found:\n${files}`);
archive("killed-node");

// From here on, this process and its commands use a clock that is set to the time of the last write to the database.
process.env.AHEAD_MS = String(Number(process.env.AHEAD_MS) + made.aheadMs);
const shownAt = new Date().toISOString();

cpSync(killed, stopped, { recursive: true });
const node = await showNode(stopped, made.deleted);
const shownByCommands = await shownFiles((...args) => concordat(stopped, args));
await concordat(stopped, ["backup", "node.concordat"]);
writeFileSync(join(stopped, "export.ndjson"), await concordat(stopped, ["export"]));
archive("stopped-node");

// Use the library, because it can read the custom merge types that the daemon does not support.
const replica = await openReplica({ storage: lmdbStorage(join(stopped, "data")), attributes: SCHEMA });
const content = await shownContent(replica);
await replica.close();
write("shown.json", { shownAt, made, node, files: shownByCommands, content });
