import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import fs, {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { mkdtemp } from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { systemAbilities } from "@concordat/storage/operating-system";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { hasFileModes, hasSymbolicLinks, isWindows } from "../../../scripts/testing/platform-limits.js";
import { identityOf, NOW_MS, seededBytes } from "../test/fixture.js";
import { encodeIdentity } from "./identity.js";
import {
  adoptSuccessor,
  discardSuccessor,
  identityFilePath,
  loadIdentity,
  loadOrCreateIdentity,
  loadOrCreateSuccessor,
  loadSuccessor,
  saveIdentity,
  successorFilePath,
} from "./identity-file.js";

const { renamesOpenFiles, syncsDirectories } = systemAbilities();

let root: string;
let directory: string;
const children: ChildProcessWithoutNullStreams[] = [];

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "concordat-identity-"));
  directory = join(root, "data");
});

afterEach(async () => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  await Promise.all(children.splice(0).map(stop));
  rmSync(root, { recursive: true });
});

const options = (name: string) => ({ origin: "repl://localhost:8444", nowMs: NOW_MS, randomBytes: seededBytes(name) });

const write = (text: string, mode = 0o600): void => {
  mkdirSync(directory, { recursive: true });
  writeFileSync(identityFilePath(directory), text);
  chmodSync(identityFilePath(directory), mode);
};

test.each<[string, (text: string) => string]>([
  ["with Windows line endings", (text) => text.replaceAll("\n", "\r\n")],
  ["with a byte order mark", (text) => `\ufeff${text}`],
  ["with spaces around every line", (text) => text.replaceAll("\n", " \n  ")],
  [
    "with the certificate first",
    (text) =>
      text
        .split(/(?=-----BEGIN)/)
        .reverse()
        .join(""),
  ],
])("loads an identity file that was saved %s", async (_, save) => {
  const identity = identityOf("a");
  write(save(encodeIdentity(identity)));
  expect(await loadIdentity(directory)).toEqual(identity);
});

test("saves an identity in a single file that only its owner can read, and loads it again", async () => {
  const identity = identityOf("a");
  await saveIdentity(directory, identity);
  expect(await loadIdentity(directory)).toEqual(identity);
  if (hasFileModes) {
    expect(statSync(identityFilePath(directory)).mode & 0o777).toBe(0o600);
    expect(statSync(directory).mode & 0o777).toBe(0o700);
  }
  expect(readdirSync(directory)).toEqual(["identity.pem"]);
});

test("replaces an existing identity and corrects the file mode when saving", async () => {
  write(encodeIdentity(identityOf("old")), 0o644);
  await saveIdentity(directory, identityOf("new"));
  expect(await loadIdentity(directory)).toEqual(identityOf("new"));
  expect(readdirSync(directory)).toEqual(["identity.pem"]);
});

test("returns undefined if the identity file or its directory does not exist", async () => {
  expect(await loadIdentity(directory)).toBeUndefined();
  mkdirSync(directory);
  expect(await loadIdentity(directory)).toBeUndefined();
});

test("creates an identity on the first call to loadOrCreateIdentity and reuses it afterwards", async () => {
  const created = await loadOrCreateIdentity(join(directory, "deep", "er"), options("a"));
  expect(created).toEqual(identityOf("a"));
  expect(await loadOrCreateIdentity(join(directory, "deep", "er"), options("b"))).toEqual(created);
});

test.runIf(hasFileModes).each([0o604, 0o602, 0o601, 0o644])(
  "rejects an identity file with mode %o and suggests the chmod command",
  async (mode) => {
    directory = join(root, "it's here");
    write(encodeIdentity(identityOf("a")), mode);
    const remedy = `chmod 600 '${root}/it'\\''s here/identity.pem'`;
    for (const load of [() => loadIdentity(directory), () => loadOrCreateIdentity(directory, options("b"))]) {
      await expect(load()).rejects.toMatchObject({ code: "key_file_permissions", blame: "operator" });
      await expect(load()).rejects.toThrow(remedy);
    }
    expect(readFileSync(identityFilePath(directory), "utf8")).toBe(encodeIdentity(identityOf("a")));
  },
);

test.runIf(hasFileModes).each([0o777, 0o702])(
  "rejects a directory with mode %o, because any user could replace the key",
  async (mode) => {
    write(encodeIdentity(identityOf("a")));
    chmodSync(directory, mode);
    await expect(loadIdentity(directory)).rejects.toMatchObject({ code: "key_file_permissions", blame: "operator" });
    await expect(loadIdentity(directory)).rejects.toThrow(`chmod o-w ${directory}`);
  },
);

test.each([0o1777, 0o775, 0o755, 0o700])("accepts an identity directory with mode %o", async (mode) => {
  write(encodeIdentity(identityOf("a")));
  chmodSync(directory, mode);
  expect(await loadIdentity(directory)).toEqual(identityOf("a"));
});

test.each([0o600, 0o400, 0o660, 0o440])("accepts an identity file with mode %o", async (mode) => {
  write(encodeIdentity(identityOf("a")), mode);
  expect(await loadIdentity(directory)).toEqual(identityOf("a"));
});

test("rejects a key that does not match the certificate, and includes the file path in the error", async () => {
  write(identityOf("a").privateKeyPem + identityOf("b").certificate.pem);
  await expect(loadIdentity(directory)).rejects.toMatchObject({ code: "key_mismatch" });
  await expect(loadIdentity(directory)).rejects.toThrow(identityFilePath(directory));
});

test.each([
  ["empty", "", "identity_file_malformed"],
  ["cut off", encodeIdentity(identityOf("a")).slice(0, 500), "identity_file_malformed"],
  ["too long", "\n".repeat(70_000), "identity_file_malformed"],
  ["without a key", identityOf("a").certificate.pem, "identity_file_malformed"],
])("rejects an identity file that is %s, and does not overwrite it", async (_, text, code) => {
  write(text);
  await expect(loadIdentity(directory)).rejects.toMatchObject({ code });
  await expect(loadOrCreateIdentity(directory, options("b"))).rejects.toMatchObject({ code });
  expect(readFileSync(identityFilePath(directory), "utf8")).toBe(text);
});

test("does not save a key and certificate that do not match", async () => {
  const torn = { ...identityOf("a"), privateKeyPem: identityOf("b").privateKeyPem };
  await expect(saveIdentity(directory, torn)).rejects.toMatchObject({ code: "key_mismatch" });
  expect(existsSync(directory)).toBe(false);
});

test("wraps operating system errors in identity_file_io and keeps the cause", async () => {
  writeFileSync(directory, "a file where the directory should be");
  const error = { code: "identity_file_io", cause: { code: expect.any(String) } };
  // On Windows, a path whose parent is a regular file is reported as not found, and `loadIdentity` does not treat that
  // as an error.
  if (!isWindows) await expect(loadIdentity(directory)).rejects.toMatchObject(error);
  await expect(saveIdentity(directory, identityOf("a"))).rejects.toMatchObject(error);
  const other = join(root, "other");
  mkdirSync(join(identityFilePath(other), "occupied"), { recursive: true });
  await expect(saveIdentity(other, identityOf("a"))).rejects.toMatchObject({ code: "identity_file_io" });
  expect(readdirSync(other)).toEqual(["identity.pem"]);
});

test.runIf(hasSymbolicLinks)("does not overwrite a dangling symbolic link at the identity path", async () => {
  mkdirSync(directory);
  symlinkSync("nowhere", identityFilePath(directory));
  await expect(loadOrCreateIdentity(directory, options("a"))).rejects.toMatchObject({ code: "identity_file_io" });
});

test.runIf(syncsDirectories)(
  "syncs the identity file before renaming it, and syncs the directory before resolving",
  async () => {
    mkdirSync(directory);
    const { fsync } = fs;
    const synced: string[] = [];
    vi.spyOn(fs, "fsync").mockImplementation((file, done) => {
      const status = fs.fstatSync(file);
      const named = existsSync(identityFilePath(directory));
      synced.push(`${status.isDirectory() ? "directory" : `file of ${status.size}`}, ${named ? "named" : "unnamed"}`);
      fsync(file, done);
    });
    syncBuiltinESMExports();
    const identity = identityOf("a");
    const bytes = encodeIdentity(identity).length;
    for (const keep of [
      () => saveIdentity(directory, identity),
      () => loadOrCreateIdentity(directory, options("a")).then(() => {}),
    ]) {
      await keep();
      expect(synced.splice(0)).toEqual([`file of ${bytes}, unnamed`, "directory, named"]);
      rmSync(identityFilePath(directory));
    }
    // The parent of each newly created directory must be synced too.
    await saveIdentity(join(directory, "x", "y"), identity);
    expect(synced.filter((line) => line.startsWith("directory")).length).toBe(3);
  },
);

test.runIf(renamesOpenFiles)(
  "lets a concurrent reader see either the complete old identity or the complete new one",
  async () => {
    const identities = [identityOf("a"), identityOf("b")];
    await saveIdentity(directory, identityOf("a"));
    let saving = true;
    const writer = (async () => {
      for (let round = 0; round < 60; round++) await saveIdentity(directory, identities[round % 2] ?? identityOf("a"));
      saving = false;
    })();
    let reads = 0;
    while (saving) {
      expect(identities).toContainEqual(await loadIdentity(directory));
      reads++;
    }
    await writer;
    expect(reads).toBeGreaterThan(3);
  },
);

test("concurrent calls to loadOrCreateIdentity return the same identity", async () => {
  const all = await Promise.all(
    ["a", "b", "c", "d", "e", "f"].map((name) => loadOrCreateIdentity(directory, options(name))),
  );
  const kept = await loadIdentity(directory);
  expect(all).toEqual(all.map(() => kept));
  expect(readdirSync(directory)).toEqual(["identity.pem"]);
});

const startProcess = (...args: readonly string[]): ChildProcessWithoutNullStreams => {
  const script = fileURLToPath(new URL("../test/identity-process.mjs", import.meta.url));
  const child = spawn(process.execPath, [script, ...args]);
  child.stderr.pipe(process.stderr);
  children.push(child);
  return child;
};

const stop = async (child: ChildProcessWithoutNullStreams): Promise<void> => {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const exited = once(child, "exit");
  child.kill("SIGKILL");
  await exited;
};

test("concurrent processes that create an identity get the same one", async () => {
  const directories = Array.from({ length: 20 }, (_, index) => join(root, `node-${index}`));
  const creators = Array.from({ length: 3 }, () => startProcess("create", ...directories));
  const readers = creators.map((child) => createInterface(child.stdout)[Symbol.asyncIterator]());
  for (const reader of readers) expect(await reader.next()).toMatchObject({ value: "ready" });
  for (const child of creators) child.stdin.write("go\n");
  for (const each of directories) {
    const fingerprints = await Promise.all(readers.map(async (reader) => (await reader.next()).value));
    const kept = (await loadIdentity(each))?.certificate.fingerprintSha256;
    expect(fingerprints).toEqual([kept, kept, kept]);
  }
});

test("a process killed while saving leaves a valid identity", async () => {
  for (let round = 0; round < 4; round++) {
    const child = startProcess("save-forever", directory);
    const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
    for (let saved = 0; saved < 3 + 2 * round; saved++) expect(await lines.next()).toMatchObject({ value: "saved" });
    await stop(child);
    expect(await loadIdentity(directory)).toBeDefined();
  }
});

test("stores a renewed identity next to the current identity, with the same file mode, until it becomes active", async () => {
  const identity = identityOf("a");
  await saveIdentity(directory, identity);
  expect(await loadSuccessor(directory)).toBeUndefined();
  await expect(adoptSuccessor(directory)).rejects.toMatchObject({ code: "identity_file_io" });
  expect(await loadIdentity(directory)).toEqual(identity);

  const successor = await loadOrCreateSuccessor(directory, identity, options("next"));
  expect(successor.certificate.hosts).toEqual(identity.certificate.hosts);
  expect(successor.privateKeyPem).not.toBe(identity.privateKeyPem);
  expect(await loadOrCreateSuccessor(directory, identity, options("another"))).toEqual(successor);
  expect(await loadIdentity(directory)).toEqual(identity);
  if (hasFileModes) {
    expect(statSync(successorFilePath(directory)).mode & 0o777).toBe(0o600);
    chmodSync(successorFilePath(directory), 0o644);
    await expect(loadSuccessor(directory)).rejects.toMatchObject({ code: "key_file_permissions" });
    chmodSync(successorFilePath(directory), 0o600);
  }

  await adoptSuccessor(directory);
  await discardSuccessor(directory);
  expect(await loadIdentity(directory)).toEqual(successor);
  expect(await loadSuccessor(directory)).toBeUndefined();
  expect(readdirSync(directory)).toEqual(["identity.pem"]);
});
