#!/usr/bin/env node

// The build emits this file as CommonJS, which Node.js starts about 9 ms faster than an ES module.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { Script } from "node:vm";

/** The name of the bundle that contains all commands. The build defines this constant. */
declare const ALL_COMMANDS: string;
/** The names of the smaller bundles, keyed by the first word of the command. The build defines this constant. */
declare const QUICK_COMMANDS: Readonly<Record<string, string>>;

const [, , word = ""] = process.argv;
const name = Object.hasOwn(QUICK_COMMANDS, word) ? QUICK_COMMANDS[word] : ALL_COMMANDS;
const file = join(__dirname, `${name}.cjs`);

/**
 * Reads the V8 code cache that the build produced. Returns `undefined` if there is no cache for this Node.js version.
 */
const readCompiled = (): Buffer | undefined => {
  try {
    return readFileSync(`${file}.${process.version}-${process.arch}`);
  } catch {
    return undefined;
  }
};

const compiled = readCompiled();
const script = new Script(readFileSync(file, "latin1"), {
  filename: file,
  ...(compiled && { cachedData: compiled }),
});
const command = { exports: {} as typeof import("./command.js") };
script.runInThisContext()(command.exports, createRequire(file), command);

// The build puts the web UI next to this file.
void command.exports.runCommandLine({ uiDirectory: join(__dirname, "ui/") });
