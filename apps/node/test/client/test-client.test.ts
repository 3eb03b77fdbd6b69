// Runs `concordat test-client` on the TypeScript client, on the Python example, and on faulty copies of that example.
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test, vi } from "vitest";
import { type CommandResult, runCommand } from "../testing/command.js";

const EXAMPLE = fileURLToPath(new URL("../../../../examples/python-device", import.meta.url));
const PYTHON = ["python3", "driver.py"];
const TYPESCRIPT = [process.execPath, fileURLToPath(new URL("typescript-driver.mjs", import.meta.url))];

const { CONCORDAT_CLIENT_SEED: SEED = "1", CONCORDAT_CLIENT_HISTORIES: HISTORIES = "3" } = process.env;

type Edit = readonly [file: string, from: string, to: string];

/** Runs the command in a copy of the example. */
const testClient = (words: readonly string[], edit?: Edit): Promise<CommandResult> => {
  const cwd = mkdtempSync(join(tmpdir(), "concordat-test-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  cpSync(EXAMPLE, cwd, { recursive: true });
  if (edit) {
    const [file, from, to] = edit;
    const source = readFileSync(join(cwd, file), "utf8");
    expect(source).toContain(from);
    writeFileSync(join(cwd, file), source.replace(from, to));
  }
  return runCommand(["test-client", ...words], { cwd });
};

test.for([
  ["the Python example", PYTHON],
  ["the TypeScript client", TYPESCRIPT],
] as const)("%s passes", { timeout: 60_000 * Number(HISTORIES) }, async ([, program]) => {
  const { exitCode, stdout } = await testClient(["--json", "--seed", SEED, "--histories", HISTORIES, "--", ...program]);
  const results = stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  expect(results.filter(({ failure, inGaps }) => failure || inGaps === 0)).toEqual([]);
  expect([exitCode, results.length]).toEqual([0, Number(HISTORIES)]);
});

test("prints no warning about the restores of its own node", async () => {
  const emitWarning = vi.spyOn(process, "emitWarning");
  onTestFinished(() => emitWarning.mockRestore());
  expect(await testClient(["--seed", "1", "--histories", "1", "--", ...PYTHON])).toMatchObject({ exitCode: 0 });
  expect(emitWarning).not.toHaveBeenCalled();
});

/** Each mistake has the words that its report must contain, and the edit that plants it. */
const MISTAKES: Record<string, readonly [string, ...Edit]> = {
  "never sends its token": ['not send the "token"', "protocol.py", 'state.get("token")', "None"],
  "never lowers its last number": [
    "even if it is lower",
    "protocol.py",
    '] = response["last"]',
    '] = max(state["last"], response["last"])',
  ],
  "draws a new nonce for each request": [
    "new nonce",
    "protocol.py",
    ': transaction["nonce"]',
    ": secrets.randbits(48)",
  ],
  "takes a new ID after a lost response": [
    'without a "fork"',
    "device.py",
    "if error.is_unapplied:",
    "if protocol._fork(state):",
  ],
  "drops confirmed transactions": ["six days", "protocol.py", "KEEP_MICROS = 6", "KEEP_MICROS = -6"],
  "omits isRetry": ['without "isRetry"', "protocol.py", '"] = transaction["attempts"] > 0', '"] = False'],
  "omits the token of a resend": ['without the "token"', "protocol.py", 'transaction["confirmation"]["token"]', "None"],
  "counts answered attempts": ['with "isRetry"', "protocol.py", '["attempts"] -= 1', '["attempts"] -= 0'],
  "forgets its former ID": ['"carried"', "protocol.py", 'if "origin" in transaction', "if False"],
  "hides rejections": ["does not list it", "protocol.py", 'state["rejections"].append', "[].append"],
  "ignores removed entries": ["the client shows", "protocol.py", "entries.pop(uuid, None)", "pass"],
  "shows confirmed writes twice": ["more than once", "device.py", 'not transaction["is_reflected"]', "True"],
  "escapes the user's name": ["test vector", "entries.py", "ensure_ascii=False", "ensure_ascii=True"],
};

test.for(Object.entries(MISTAKES))("a client that %s fails, and is told why", async ([, [words, ...edit]]) => {
  const { exitCode, stdout } = await testClient(["--", ...PYTHON], edit);
  expect([exitCode, stdout]).toEqual([1, expect.stringContaining(words)]);
  expect(stdout).toContain("concordat test-client --seed 1 --histories 1 --trace -- python3 driver.py");
});

test.for([
  ["exits", ["--", "python3", "-c", "pass"], 1, "exited"],
  ["logs to standard output", ["--", "python3", "-c", "print('Hello')"], 1, "standard error"],
  ["never answers", ["--timeout", "1", "--", "python3", "-c", "input(); input()"], 1, "flush"],
  ["does not exist", ["--", "./missing"], 2, "Cannot start"],
] as const)("a program that %s is reported", async ([, words, code, message]) => {
  const { exitCode, stderr, stdout } = await testClient(words);
  expect([exitCode, stdout + stderr]).toEqual([code, expect.stringContaining(message)]);
});
