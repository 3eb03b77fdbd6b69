import { execFile } from "node:child_process";
import { once } from "node:events";
import { appendFile, chmod, chown, cp, mkdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Examination, FINDINGS } from "@concordat/cli/testing";
import type { CONDITION_KINDS } from "@concordat/http-api/json";
import { hasDataChecksums } from "@concordat/storage-postgres";
import { startPostgres } from "@concordat/storage-postgres/testing";
import { expect, onTestFinished } from "vitest";
import { smallDisk } from "../chaos/small-disk.js";
import { CLI, runProcess, startCommand } from "../testing/command.js";
import { dataOf } from "../testing/damaged-files.js";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import { createNode, createPair } from "../testing/nodes.js";
import { configureSync } from "../testing/sync-node.js";
import type { Situation } from "./follow-remedy.js";
import { strangers, synced } from "./link-situations.js";
import { joined } from "./member-situations.js";
import type { Plants } from "./plant.js";

/** A preload script that makes directories named `data` appear to be on NFS. */
const NFS = `
  import { promises } from "node:fs";
  import { syncBuiltinESMExports } from "node:module";
  const { statfs } = promises;
  promises.statfs = async (path, options) => {
    const found = await statfs(path, options);
    return path.endsWith("/data") ? { ...found, type: 0x6969 } : found;
  };
  syncBuiltinESMExports();
`;

/** Sets up a stopped node with one entry, and applies `harm` to it. */
const stopped = async (
  harm: (node: TestNode) => Promise<unknown>,
  more: Partial<Situation> = {},
): Promise<Situation> => {
  const node = await createNode();
  await node.start();
  const precious = [await node.put({ title: "precious" })];
  await node.stop();
  await harm(node);
  return { node, precious, ...more };
};

/** Sets up a node whose configuration has the text `right` replaced with `wrong`. */
const misconfigured = async (right: string | RegExp, wrong: string): Promise<Situation> => {
  const node = await createNode();
  const before = await node.config();
  await node.editConfig((text) => text.replace(right, wrong));
  return { node, acts: { "edit-configuration": () => node.writeConfig(before) } };
};

const withoutIdentity = async (): Promise<Situation> => {
  const situation = await synced();
  const { node } = situation;
  await node.stop();
  const path = join(dataOf(node), "identity.pem");
  const saved = await readFile(path);
  await writeFile(path, "no identity\n");
  return { ...situation, acts: { "replace-file": () => writeFile(path, saved) } };
};

const portTaken = async (): Promise<Situation> => {
  const node = await createNode();
  const other = createServer().listen(node.port, "127.0.0.1");
  await once(other, "listening");
  onTestFinished(() => void other.close());
  const stop = () => new Promise((done) => other.close(done));
  const move = () => node.editConfig((text) => text.replaceAll(`:${node.port}`, ":0"));
  return { node, acts: { "replace-program": stop, "edit-configuration": move } };
};

const inUse = async (): Promise<Situation> => {
  const node = await createNode();
  await node.start();
  const before = await node.config();
  await node.editConfig((text) => `adminbindpath = "./elsewhere.sock"\n${text}`);
  // Remove the marker file, because commands would otherwise use it to find the node.
  await rm(join(node.directory, ".server.toml.running"));
  const stop = () => node.stop();
  return { node, acts: { "edit-configuration": () => node.writeConfig(before), "replace-program": stop } };
};

/** Sets up a node on which a refresh has discarded local entries and saved them to a file. */
const discarded = async (): Promise<Situation> => {
  const situation = await strangers();
  const [partner] = situation.others;
  const from = ["--from", partner.origin, "--discard-local-changes"];
  await situation.node.run("refresh-replication-consumer", ...from);
  return situation;
};

/** Sets up a stopped member whose data directory has been moved away, and which has a backup with its identity. */
const unmounted = async (): Promise<Situation> => {
  const { node: other, others, precious = [] } = await joined();
  const [node] = others;
  const [backup, volume] = [join(node.directory, "node.backup"), join(node.directory, "volume")];
  await node.json("backup", backup, "--with-identity");
  await node.stop();
  await rename(dataOf(node), volume);
  const mount = () => rename(volume, dataOf(node));
  return { node, others: [other], precious, words: { FILE: backup }, acts: { "replace-file": mount } };
};

type FileCode = Exclude<keyof typeof FINDINGS, keyof typeof CONDITION_KINDS>;

export const FILE_SITUATIONS: Readonly<Record<FileCode, Plants>> = {
  "config-unreadable": [
    async () => {
      const node = await createNode();
      const moved = `${node.configFile}.moved`;
      await rename(node.configFile, moved);
      return { node, acts: { "replace-file": () => rename(moved, node.configFile) } };
    },
  ],
  "config-open": [() => stopped((node) => chmod(node.configFile, 0o666))],
  "config-not-loaded": [
    async () => {
      const node = await createNode();
      await node.start();
      await node.editConfig((text) => text.replace('log_level = "info"', 'log_level = "warn"'));
      return { node };
    },
  ],
  "no-partners": [
    async () => {
      const [a, b] = await createPair();
      await Promise.all([a.start(), b.start()]);
      return { node: a, others: [b], precious: [await a.put({ title: "precious" })] };
    },
    async () => {
      const [a, b] = await createPair();
      await b.addPartner(a, { automaticRefresh: true });
      await Promise.all([a.start(), b.start()]);
      return { node: a, others: [b], acts: { "edit-configuration": () => a.addPartner(b) } };
    },
    async () => {
      const { node, others, ...rest } = await joined();
      const [partner] = others;
      await partner.stop();
      for (const name of ["data", "server.toml.member"]) await rm(join(partner.directory, name), { recursive: true });
      await partner.start();
      return { ...rest, node: partner, others: [node] };
    },
  ],
  "log-level-verbose": [
    async () => {
      const situation = await misconfigured('log_level = "info"', 'log_level = "debug"');
      await situation.node.start();
      return situation;
    },
  ],
  "sync-plain-http": [
    async () => {
      const plain = "allow_plain_http = true";
      const { node } = await configureSync(await createNode(), plain);
      await node.start();
      const tls = 'tls_cert = "data/identity.pem"\ntls_key = "data/identity.pem"';
      return { node, acts: { "edit-configuration": () => node.editConfig((text) => text.replace(plain, tls)) } };
    },
  ],
  "storage-memory": [
    async () => {
      const node = await createNode();
      const before = await node.config();
      await node.editConfig((text) => `${text}\n[storage]\ntype = "memory"\n`);
      await node.start();
      const precious = [await node.put({ title: "in memory only" })];
      return { node, precious, acts: { "edit-configuration": () => node.writeConfig(before) } };
    },
  ],
  "daemon-not-running": [() => stopped(async () => undefined)],
  "daemon-not-responding": [
    async () => {
      const node = await createNode();
      await node.start({});
      const precious = [await node.put({ title: "written before the freeze" })];
      node.process.signal("SIGSTOP");
      const status = startCommand(["status"], node.directory);
      const restart = async (): Promise<void> => {
        await eventually(
          async () => status.output.stderr,
          (said) => said.includes("Waiting for the daemon"),
        );
        await node.stop("SIGKILL");
        await node.start();
      };
      return { node, precious, acts: { restart } };
    },
  ],
  "daemon-denied": [
    async () => {
      // Only root can run a process as another user.
      if (process.getuid?.() !== 0) return undefined;
      const node = await createNode();
      await node.start();
      await chmod(node.directory, 0o755);
      await chmod(node.configFile, 0o644);
      const somebody = { uid: 65_534, gid: 65_534, cwd: "/" };
      const ask = async () => {
        const command = [CLI, "doctor", "--json", "-c", node.configFile];
        const { stdout } = await promisify(execFile)(process.execPath, command, somebody).catch((error) => error);
        return (JSON.parse(stdout) as Examination).findings;
      };
      return { node, ask, acts: { "change-user": async () => undefined } };
    },
  ],
  "database-in-use": [inUse, inUse],
  "database-missing": [
    async () => {
      const situation = await synced();
      await situation.node.stop();
      await situation.node.loseDatabase();
      return situation;
    },
  ],
  "data-missing": [unmounted, unmounted, unmounted, async () => ({ node: (await unmounted()).node })],
  "data-unprotected": [
    async () => {
      // A directory in the place of the temporary file makes the write fail, even for root.
      const situation = await joined(([node]) => mkdir(`${node.configFile}.member.tmp`));
      return { ...situation, acts: { "replace-file": () => writeFile(`${situation.node.configFile}.member`, "") } };
    },
  ],
  "database-unreachable": [
    async () => {
      const server = await startPostgres();
      if (server === undefined) return undefined;
      const node = await createNode();
      const storage = (url: string) => `\n[storage]\ntype = "postgres"\nurl = "${url}"\n`;
      const before = await node.config();
      await node.writeConfig(before + storage("postgres://nobody@127.0.0.1:1/none"));
      const correct = () => node.writeConfig(before + storage(server.url));
      const release = async () => {
        await node.stop();
        await server.stop();
      };
      return { node, acts: { "edit-configuration": correct }, release };
    },
  ],
  "library-unusable": [
    async () => {
      const situation = await stopped(async () => undefined);
      const { node } = situation;
      const refuse = `process.dlopen = (_, file) => {
        throw Object.assign(new Error("GLIBC_2.34 not found, required by " + file), { code: "ERR_DLOPEN_FAILED" });
      };`;
      const environment = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(refuse)}` };
      let isReplaced = false;
      const ask = async () => {
        const command = ["doctor", "--json", "-c", node.configFile];
        const { stdout } = await runProcess(command, { cwd: "/", ...(!isReplaced && { environment }) });
        return (JSON.parse(stdout) as Examination).findings;
      };
      const replace = async () => {
        isReplaced = true;
      };
      return { ...situation, ask, acts: { "replace-program": replace } };
    },
  ],
  "database-newer": [
    async () => {
      let written = Buffer.of();
      const current = (node: TestNode): string => join(dataOf(node), "CURRENT");
      const situation = await stopped(async (node) => {
        written = await readFile(current(node));
        await appendFile(current(node), "what a later version knows\n");
      });
      // Simulate installing the newer version by restoring the file that this version wrote.
      return { ...situation, acts: { "replace-program": () => writeFile(current(situation.node), written) } };
    },
  ],
  "database-current-unknown": [
    async () => {
      const situation = await synced();
      const { node } = situation;
      // A refresh keeps the database that it replaces, so the node ends up with two databases.
      await node.run("refresh-replication-consumer", "--from", situation.others[0].origin);
      await node.stop();
      const current = join(dataOf(node), "CURRENT");
      const name = await readFile(current);
      await rename(current, `${current}.lost`);
      return { ...situation, acts: { "replace-file": () => writeFile(current, name) } };
    },
  ],
  "checksums-off": [
    async () => {
      const server = await startPostgres({ fsync: false });
      if (server === undefined) return undefined;
      const switchChecksums = async (option: string): Promise<void> => {
        await server.runProgram("pg_ctl", "-D", "data", "-m", "fast", "stop");
        await server.runProgram("pg_checksums", "-D", "data", "--no-sync", option);
        await server.restart();
      };
      // PostgreSQL 18 and later turn checksums on by default.
      if (await hasDataChecksums(server.url)) await switchChecksums("--disable");
      const node = await createNode();
      await node.writeConfig(`${await node.config()}\n[storage]\ntype = "postgres"\nurl = "${server.url}"\n`);
      await node.start();
      const precious = [await node.put({ title: "precious" })];
      const enable = async (): Promise<void> => {
        await node.stop();
        await switchChecksums("--enable");
        await node.start();
      };
      const release = async () => {
        await node.stop();
        await server.stop();
      };
      return { node, precious, acts: { "edit-configuration": enable }, release };
    },
  ],
  "database-denied": [
    async () => {
      // Only root can create files that another user cannot open.
      if (process.getuid?.() !== 0) return undefined;
      return stopped(async (node) => {
        await chown(dataOf(node), 65_534, 65_534);
        await chown(node.directory, 65_534, 65_534);
        await chown(node.configFile, 65_534, 65_534);
        node.isProcess = true;
      });
    },
  ],
  "database-directory-open": [() => stopped((node) => chmod(dataOf(node), 0o755))],
  "identity-unusable": [withoutIdentity, withoutIdentity],
  "learned-certificates-unusable": [
    async () => {
      const situation = await synced();
      await situation.node.stop();
      await appendFile(join(dataOf(situation.node), "learned-partner-certificates.json"), "no JSON");
      return situation;
    },
  ],
  "membership-unusable": [
    async () => {
      const { node, others, precious = [] } = await joined();
      await others[0].stop();
      await appendFile(join(dataOf(others[0]), "membership.json"), "no JSON");
      return { node: others[0], others: [node], precious };
    },
  ],
  "key-file-open": [() => stopped((node) => chmod(join(dataOf(node), "identity.pem"), 0o644))],
  "disk-on-network": [
    async () => {
      const situation = await stopped(async () => undefined);
      const { node } = situation;
      const moved = join(node.directory, "local");
      const environment = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(NFS)}` };
      const ask = async () => {
        const command = ["doctor", "--json", "-c", node.configFile];
        const { stdout } = await runProcess(command, { cwd: "/", environment });
        return (JSON.parse(stdout) as Examination).findings;
      };
      const move = async () => {
        await cp(dataOf(node), moved, { recursive: true });
        // Keep the socket path, because the test still connects to the old location.
        const socket = 'adminbindpath = "./data/concordat.sock"\n';
        await node.editConfig((text) => socket + text.replace('"./data"', '"./local"'));
        expect((await ask()).map(({ code }) => code)).not.toContain("disk-on-network");
      };
      return { ...situation, ask, acts: { "edit-configuration": move } };
    },
  ],
  "backup-first": [
    async () => {
      const node = await createNode();
      await node.start();
      await node.put({ title: "precious" });
      const ask = async () =>
        (JSON.parse((await node.run("doctor", "--upgrade", "--json")).stdout) as Examination).findings;
      return { node, ask };
    },
  ],
  "disk-low": [
    async () => {
      const node = await createNode();
      const disk = await smallDisk(dataOf(node), 24);
      if (disk.launcher.length > 0) return undefined;
      node.isProcess = true;
      await node.start();
      const precious: string[] = [];
      // Fill more than half of the disk, leaving enough space for the write-ahead log.
      for (let count = 0; count < 130; count += 1) precious.push(await node.put({ text: "x".repeat(100_000) }));
      return { node, precious, acts: { "make-room": () => disk.freeSpace(0) }, release: disk.remove };
    },
  ],
  "discarded-entries-kept": [
    async () => {
      const { precious: _, ...situation } = await discarded();
      return situation;
    },
    discarded,
  ],
  "conflicts-waiting": [
    async () => {
      const node = await createNode();
      await node.start();
      const uuid = await node.put({ title: "without a name" });
      await node.editConfig((text) => `${text}\n[attributes.name]\nrequired = true\n`);
      await node.reload();
      return { node, precious: [uuid], acts: { decide: () => node.patch(uuid, { name: "with a name" }) } };
    },
  ],
  "port-taken": [portTaken, portTaken],
  "bind-unavailable": [() => misconfigured(/^(bindaddress = )"127\.0\.0\.1:/m, '$1"192.0.2.1:')],
  "origin-not-resolved": [
    async () => {
      const situation = await misconfigured("repl://localhost:", "repl://here.invalid:");
      await situation.node.start();
      return situation;
    },
  ],
  "origin-elsewhere": [
    async () => {
      const situation = await misconfigured(/^(bindaddress = "127\.0\.0\.1):\d+/m, "$1:1");
      return { ...situation, acts: { ...situation.acts, restart: () => situation.node.start() } };
    },
  ],
  "bind-loopback": [
    async () => {
      const situation = await misconfigured("repl://localhost:", "repl://node.example:");
      return { ...situation, acts: { ...situation.acts, restart: () => situation.node.start() } };
    },
  ],
};
