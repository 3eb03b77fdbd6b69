import { expect, it, onTestFinished, vi } from "vitest";

/** Returns the remedy that `restore` suggests for a file on the given platform. */
const remedyOn = async (platform: NodeJS.Platform, beginning: string): Promise<unknown> => {
  const real = process.platform;
  Object.defineProperty(process, "platform", { value: platform });
  onTestFinished(() => void Object.defineProperty(process, "platform", { value: real }));
  // The module builds its remedies at load time, so clear the module cache before and after importing it.
  vi.resetModules();
  const { expectBackup } = await import("./foreign-format.js");
  vi.resetModules();
  try {
    return expectBackup(Buffer.from(beginning, "latin1"));
  } catch (error) {
    return Object(error).remedy;
  }
};

const WRAPPED_BACKUPS = ["PK\x03\x04", "BZh", btoa("concordat-backup\n")];

it.each(WRAPPED_BACKUPS)("suggests a pipe for a backup that starts with %j on Linux", async (beginning) => {
  expect(await remedyOn("linux", beginning)).toMatch(/ FILE \| concordat restore -$/);
});

it.each(WRAPPED_BACKUPS)("does not suggest a pipe for a backup that starts with %j on Windows", async (beginning) => {
  expect(await remedyOn("win32", beginning)).toMatch(/^Run: [^|>]*concordat restore$/);
});
