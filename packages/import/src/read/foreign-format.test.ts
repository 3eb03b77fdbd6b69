import { expect, it, onTestFinished, vi } from "vitest";

/** Returns the remedy for a file that is given to `restore` on the platform. */
const remedyOn = async (platform: NodeJS.Platform, beginning: string): Promise<unknown> => {
  const real = process.platform;
  Object.defineProperty(process, "platform", { value: platform });
  onTestFinished(() => void Object.defineProperty(process, "platform", { value: real }));
  // The module words its remedies when it is loaded, so neither reuse nor keep it.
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

it.each(WRAPPED_BACKUPS)("suggests no pipe for a backup that starts with %j on Windows", async (beginning) => {
  expect(await remedyOn("win32", beginning)).toMatch(/^Run: [^|>]*concordat restore$/);
});
