import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** @typedef {import("./machine.mjs").Machine} Machine */

/** Runs the demo, and then the commands that it suggests. The last of them stops the nodes. */
const start = async (/** @type {Machine} */ machine) => {
  const output = await machine.paste(findInReadme(machine, "npm start")).finish();
  const [, advice = ""] = output.split("still running");
  const commands = advice.match(/(?<=^ +\$ ).*/gm) ?? [];
  const stop = commands.pop();
  if (stop === undefined || commands.length === 0) throw new Error("The demo has suggested no commands.");
  try {
    for (const command of commands) await machine.paste(command.replace(" --watch", "")).finish();
  } finally {
    await machine.paste(stop).finish();
  }
};

/** The ways in which Node.js, Vitest, npm and pnpm begin a warning. */
const WARNING = /^.*(?:\bWarning: |\wWarning: |\bWARN\b|^npm warn ).*$/gm;

const test = async (/** @type {Machine} */ machine) => {
  const output = await machine.paste(findInReadme(machine, "npm test")).finish();
  const warnings = output.match(WARNING) ?? [];
  if (warnings.length > 0)
    throw new Error(`${warnings.join("\n")}\nnpm test has printed these warnings. Capture each in its test.`);
};

/** Packs the library, installs it with the printed command, and compares the tutorial's output with the page. */
const library = async (/** @type {Machine} */ machine) => {
  // The README's command may install the registry's version, which is not the commit under test.
  const packed = await machine.paste("npm run pack:concordat").finish();
  const [install] = /^npm install .*/m.exec(packed) ?? [];
  if (install === undefined) throw new Error("npm run pack:concordat has printed no command to install the package.");

  const project = join(dirname(machine.clone), "my-shop");
  await machine.paste(`mkdir my-shop\ncd my-shop\nnpm init --yes\n${install}`, dirname(project)).finish();
  const page = "docs/getting-started/library.md";
  writeFileSync(join(project, "shop.mjs"), readBlocks(machine, page, "js"));
  await machine.paste("node shop.mjs > output.txt 2>&1", project).finish();
  const [actual, expected] = [
    readFileSync(join(project, "output.txt"), "utf8"),
    readBlocks(machine, page, "text output"),
  ];
  if (actual !== expected) throw new Error(`The tutorial has printed:\n${actual}\nIts page shows:\n${expected}`);
};

/** Starts the chain of shops, opens its pages, and quits. */
const shop = async (/** @type {Machine} */ machine) => {
  const terminal = machine.paste(findInReadme(machine, "npm run shop"));
  await terminal.waitFor(/Quit\./);
  const urls = terminal.output.match(/(?<=^ {2}\S.* )http:\/\/127\.0\.0\.1:\d+\/$/gm) ?? [];
  if (urls.length < 3) throw new Error("npm run shop has not printed the addresses of two shops and the owner's page.");
  for (const url of urls) {
    const response = await fetch(url);
    if (!response.ok || !(await response.text()).includes("<script"))
      throw new Error(`${url} has responded with ${response.status}, and not with its page.`);
  }
  // The line break delivers the key even if the program has not switched the terminal to raw mode yet.
  terminal.type("q\n");
  await terminal.finish();
};

/**
 * What a newcomer tries first. Each step starts in a fresh clone, and throws if it fails.
 *
 * @type {Record<string, (machine: Machine) => Promise<void>>}
 */
export const STEPS = { start, test, library, shop };

/**
 * Returns the joined code blocks of one language on a page of the clone.
 *
 * @type {(machine: Machine, page: string, language: string) => string}
 */
const readBlocks = ({ clone }, page, language) =>
  [...readFileSync(join(clone, page), "utf8").matchAll(/^```([^\n]*)\n(.*?)^```$/gms)]
    .flatMap(([, name, code]) => (name === language ? code : []))
    .join("");

/**
 * Returns the whole line of the README that begins with `command`.
 *
 * @type {(machine: Machine, command: string) => string}
 */
const findInReadme = (machine, command) => {
  const lines = readBlocks(machine, "README.md", "sh").split("\n");
  const line = lines.find((one) => one.startsWith(command));
  if (line === undefined) throw new Error(`The README has no command that begins with "${command}".`);
  return line;
};
