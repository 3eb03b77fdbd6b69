import { readFile, rm, rmdir } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import type { BackupConfig } from "@concordat/config";
import { writeEncryptedFile, writeWholeFile } from "@concordat/daemon/files";
import { writeNewConfig } from "@concordat/daemon/files/internal";
import type { DomainUuid } from "@concordat/replica";
import { provideInput } from "@concordat/system/internal";
import type { Privileges } from "./leave-root.js";
import type { Produce } from "./root-writer.js";

export interface ChangeOptions {
  readonly writeBackup: { readonly force: boolean; readonly recipients: readonly string[] | undefined };
  readonly removeUnfinishedBackups: { readonly domainUuid: DomainUuid };
  readonly createConfig: { readonly text: string };
  readonly removeConfig: { readonly withDirectory: boolean };
  readonly renameOrigin: { readonly from: string; readonly to: string };
  readonly scheduleBackups: Partial<BackupConfig>;
}

type FileChanges = {
  readonly [Name in keyof ChangeOptions]: (
    file: string,
    options: ChangeOptions[Name],
    produce: Produce,
  ) => Promise<Buffer | undefined>;
};

/** Everything that commands do to a file on the command line. A change to the configuration returns the new content. */
export const FILE_CHANGES: FileChanges = {
  writeBackup: async (file, { force, recipients }, produce): Promise<undefined> => {
    if (recipients) await writeEncryptedFile(file, { force, recipients }, produce);
    else await writeWholeFile(file, { force }, produce);
  },
  removeUnfinishedBackups: async (file, { domainUuid }): Promise<undefined> => {
    const { removeUnfinishedBackups } = await import("@concordat/daemon/stopped");
    await removeUnfinishedBackups(dirname(resolve(file)), domainUuid);
  },
  createConfig: async (file, { text }) => {
    await writeNewConfig(file, text);
    return Buffer.from(text);
  },
  removeConfig: async (file, { withDirectory }): Promise<undefined> => {
    await rm(file, { force: true });
    // This fails harmlessly if the directory now contains other files.
    if (withDirectory) await rmdir(dirname(resolve(file))).catch(() => undefined);
  },
  renameOrigin: async (file, { from, to }) => {
    const { renameOrigin } = await import("@concordat/daemon/setup");
    await renameOrigin(file, from, to);
    return readFile(file);
  },
  scheduleBackups: async (file, backup) => {
    const { takeBackups } = await import("@concordat/daemon/setup");
    await takeBackups(file, backup);
    return readFile(file);
  },
};

/** Changes a file on the command line. Root makes the change if the file is the command's `RootNeeds.output`. */
export const changeFile = async <Name extends keyof ChangeOptions>(
  { file, privileges: { writer } }: { readonly file: string; readonly privileges: Privileges },
  name: Name,
  options: ChangeOptions[Name],
  produce: Produce = async () => undefined,
): Promise<void> => {
  if (writer?.file !== file) return void (await FILE_CHANGES[name](file, options, produce));
  const config = await writer.change(name, options, produce);
  if (config) provideInput(file, config);
};
