// Stores the V8 code cache for the command bundles. Usage: node compile-command.mjs DIST ALL QUICK
//
// It first runs a temporary node and some short commands, so that the cache includes their functions.
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Script } from "node:vm";

const COMMANDS = [
  ["--help"],
  ["init", "--origin", "repl://localhost:8444", "--config", "replicating/server.toml"],
  ["configtest", "--config", "replicating/server.toml"],
  ["entry", "put", '{"title": "hello"}'],
  ["entry", "list"],
  ["conflicts", "list"],
  ["status"],
];

const [dist, all, quickText] = process.argv.slice(2);
const quick = JSON.parse(quickText);

const load = (name) => {
  const file = join(dist, `${name}.cjs`);
  const script = new Script(readFileSync(file, "latin1"), { filename: file });
  const command = { exports: {} };
  script.runInThisContext()(command.exports, createRequire(file), command);
  return { file, script, run: command.exports.runCommandLine };
};
const loaded = new Map([...new Set([all, ...Object.values(quick)])].map((name) => [name, load(name)]));

const run = (...words) => {
  process.argv.splice(2, Number.POSITIVE_INFINITY, ...words);
  return loaded.get(quick[words[0]] ?? all).run({ uiDirectory: directory });
};

// pnpm sets TMPDIR to a directory inside the package, whose path is too long for the node's socket.
const directory = mkdtempSync(join(process.platform === "win32" ? tmpdir() : "/tmp", "concordat-build-"));
process.chdir(directory);
process.env.CONCORDAT_TEST_MARKERS = directory;
writeFileSync("server.toml", 'db_path = "./data"\n');
// Write the cache on exit, because the server exits the process itself.
process.on("exit", () => {
  // Windows cannot remove the working directory.
  process.chdir(tmpdir());
  rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  for (const { file, script } of loaded.values()) {
    const compiled = `${file}.${process.version}-${process.arch}`;
    writeFileSync(compiled, script.createCachedData());
    chmodSync(compiled, 0o644);
  }
});
// V8 rejects a cache that was made with other flags. The server does not set this flag if it is already in `execArgv`.
process.execArgv.push("--heap-growing-percent");
let hasEnded = false;
void run("server").finally(() => {
  hasEnded = true;
});
while (!existsSync("data/concordat.sock")) {
  // If a node cannot run here, the cache is incomplete and the commands merely start more slowly.
  if (hasEnded) process.exit(0);
  await sleep(10);
}
for (const words of COMMANDS) await run(...words);
process.emit("SIGTERM", "SIGTERM");
