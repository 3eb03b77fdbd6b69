import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";

/**
 * Opens the link in the user's browser, if there is one. If the redirect file cannot be written, as in a container with
 * a read-only file system, returns `undefined` without starting a browser. The user can still open the printed link.
 */
export const openBrowser = async (url: string): Promise<RedirectFile | undefined> => {
  const file = await createRedirectFile(url).catch(() => undefined);
  if (file === undefined) return undefined;
  const { default: open } = await import("open");
  // If no browser can be started, the user can still open the printed link.
  const browser = await open(file.path).catch(() => undefined);
  browser?.on("error", () => {});
  return file;
};

export interface RedirectFile {
  readonly path: string;
  remove(): Promise<void>;
}

/**
 * Creates a file, readable only by its owner, that redirects a browser to `url`. The link contains a token, so it must
 * not be passed as a process argument, which every user of the machine can see.
 */
export const createRedirectFile = async (url: string, hasSnaps = existsSync("/snap")): Promise<RedirectFile> => {
  const directory = await folderForBrowser(hasSnaps);
  const path = join(directory, "open.html");
  const page = `<!doctype html><meta http-equiv="refresh" content="0;url=${url}"><title>Concordat</title>`;
  const remove = (): Promise<void> => rm(directory, { recursive: true, force: true });
  await writeFile(path, page, { mode: 0o600 }).catch(async (error: unknown) => {
    await remove();
    throw error;
  });
  return { path, remove };
};

/**
 * Creates a directory that the browser can read. Ubuntu's browsers are snaps, which have a private /tmp and can read
 * only non-hidden files in the home directory.
 */
const folderForBrowser = async (hasSnaps: boolean): Promise<string> => {
  const inTemporary = (): Promise<string> => mkdtemp(join(tmpdir(), "concordat-ui-"));
  if (!hasSnaps) return inTemporary();
  return mkdtemp(join(homedir(), "concordat-ui-")).catch(inTemporary);
};
