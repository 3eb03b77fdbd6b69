import { mkdtemp, readFile, rmdir, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { expect, it, vi } from "vitest";
import { hasFileModes, isWindows } from "../../../../scripts/testing/platform-limits.js";
import { createRedirectFile, openBrowser } from "./open-browser.js";

it("the redirect file points to the link, is readable only by its owner, and is removed completely", async () => {
  const { path, remove } = await createRedirectFile("http://127.0.0.1:1/folder/#token");
  expect(await readFile(path, "utf8")).toContain('content="0;url=http://127.0.0.1:1/folder/#token"');
  if (hasFileModes) {
    expect((await stat(path)).mode & 0o077).toBe(0);
    expect((await stat(dirname(path))).mode & 0o077).toBe(0);
  }
  await remove();
  await expect(stat(dirname(path))).rejects.toThrow("ENOENT");
});

// Windows has no snap packages, and does not read the home directory from HOME.
it.skipIf(isWindows)(
  "creates the redirect file in a non-hidden folder of the home directory when browsers are snaps",
  async () => {
    const home = await mkdtemp(join(tmpdir(), "home-"));
    vi.stubEnv("HOME", home);
    const { path, remove } = await createRedirectFile("http://127.0.0.1:1/folder/#token", true);
    expect(relative(home, path)).toMatch(/^[^./][^/]*\/open\.html$/);
    await remove();
    await rmdir(home);
    vi.unstubAllEnvs();
  },
);

it("skips opening the browser, without an error, if there is no writable directory", async () => {
  const missing = join(tmpdir(), "missing", "directory");
  for (const name of ["HOME", "TMPDIR", "TEMP", "TMP", "USERPROFILE"]) vi.stubEnv(name, missing);
  const opened = openBrowser("http://127.0.0.1:1/folder/#token").finally(() => vi.unstubAllEnvs());
  await expect(opened).resolves.toBeUndefined();
});
