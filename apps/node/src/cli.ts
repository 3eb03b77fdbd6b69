#!/usr/bin/env node

// The build emits this file as CommonJS, which Node.js starts about 9 ms faster than an ES module.
import { createRequire } from "node:module";
import { join } from "node:path";
import { compileWithCache } from "./code-cache.js";

/** The name of the bundle that contains all commands. The build defines this constant. */
declare const ALL_COMMANDS: string;
/** The names of the smaller bundles, keyed by the first word of the command. The build defines this constant. */
declare const QUICK_COMMANDS: Readonly<Record<string, string>>;

const [, , word = ""] = process.argv;
const name = Object.hasOwn(QUICK_COMMANDS, word) ? QUICK_COMMANDS[word] : ALL_COMMANDS;
const file = join(__dirname, `${name}.cjs`);

const { script, save } = compileWithCache(file);
// A command that fails runs other functions than one that succeeds.
const saveOnExit = (exitCode: number): void => save(`${word} ${exitCode}`);
process.on("exit", saveOnExit);

const command = { exports: {} as typeof import("./command.js") };
script.runInThisContext()(command.exports, createRequire(file), command);

void command.exports.runCommandLine({
  // The build puts the web UI next to this file.
  uiDirectory: join(__dirname, "ui/"),
  // The server then changes a flag of V8, and other processes would reject any cache that it made afterwards.
  onServerReady: () => {
    process.off("exit", saveOnExit);
    save("server");
  },
});
