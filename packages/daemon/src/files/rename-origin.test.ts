import { chmod, lstat, mkdtemp, readFile, rm, stat, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { hasFileModes, hasSymbolicLinks } from "../../../../scripts/testing/platform-limits.js";
import { renameOrigin, withOrigin } from "./rename-origin.js";

const FILE = `bindaddress = "127.0.0.1:8444" # of clients
[replication]
# origin = "repl://a.example:8444"
origin = 'repl://a.example:8444/' # its name
bindaddress = "[::]:8444"
[replication."repl://b.example:8444"]
type = "pull"
`;

it("changes the origin and the matching bindaddress port", () => {
  const text = withOrigin(FILE, "repl://a.example:8444", "repl://b.example:9");
  expect(text).toBe(
    FILE.replace("'repl://a.example:8444/'", "'repl://b.example:9'").replace('"[::]:8444"', '"[::]:9"'),
  );
});

it("leaves a bindaddress with a different port unchanged, and ignores another node's file", () => {
  const elsewhere = FILE.replace("[::]:8444", "[::]:1");
  expect(withOrigin(elsewhere, "repl://a.example:8444", "repl://b.example:9")).toContain('bindaddress = "[::]:1"');
  expect(withOrigin(FILE, "repl://other.example:8444", "repl://b.example:9")).toBe(FILE);
});

it.each([
  ["UTF-8", (text: string) => Buffer.from(text)],
  ["UTF-16", (text: string) => Buffer.from(`\ufeff${text}`, "utf16le")],
  ["big-endian UTF-16", (text: string) => Buffer.from(`\ufeff${text}`, "utf16le").swap16()],
])("preserves the rest of a configuration file in %s, and saves it as UTF-8", async (_, encode) => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const file = join(directory, "server.toml");
  const text = `# Büro\n[replication]\norigin = "repl://a.example:1"\n`;
  await writeFile(file, encode(text));
  await renameOrigin(file, "repl://a.example:1", "repl://b.example:2");
  expect(await readFile(file)).toEqual(Buffer.from(text.replace("a.example:1", "b.example:2")));
});

it.runIf(hasFileModes && hasSymbolicLinks)(
  "preserves the configuration file's permissions and a symbolic link to it",
  async () => {
    const directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
    onTestFinished(() => rm(directory, { recursive: true }));
    const [file, link] = [join(directory, "managed.toml"), join(directory, "server.toml")];
    await writeFile(file, '[replication]\norigin = "repl://a.example:1"\n');
    await chmod(file, 0o640);
    await symlink(file, link);
    await renameOrigin(link, "repl://a.example:1", "repl://b.example:2");
    expect(await readFile(file, "utf8")).toContain("b.example");
    expect((await stat(file)).mode & 0o777).toBe(0o640);
    expect((await lstat(link)).isSymbolicLink()).toBe(true);
  },
);
