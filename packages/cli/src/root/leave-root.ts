// Root must not work in a directory that another user controls, because that user can put a link in place of any file.
// Node.js has no `openat`, so checking each path would leave a race. See docs/security.md.
import { statSync } from "node:fs";
import { dirname } from "node:path";
import type { BindAddress, Config } from "@concordat/config";
import { memberFileOf } from "@concordat/daemon/files";
import { sharedLmdb } from "@concordat/daemon/files/internal";
import type { Failure } from "@concordat/system";
import { holdInput, releaseReadableInputs, reservePort } from "@concordat/system/internal";
import { type Account, becomeAccount } from "./account.js";
import { findExposedPath } from "./node-control.js";
import { inspectDataDirectory, inspectNode, type NodeUser, type PlanConfig } from "./node-user.js";
import { canRedirect, isSticky, tracePath } from "./path-steps.js";
import { RootWriter } from "./root-writer.js";

/** What a command needs from root before it becomes the node's user. */
export interface RootNeeds {
  /** The files on the command line that the command reads. */
  readonly inputs?: readonly (string | undefined)[] | undefined;
  /** The file on the command line that the command writes with `changeFile`. */
  readonly output?: string;
  /** The data directory, if the command uses no configuration file. */
  readonly dataDirectory?: string | undefined;
  /** Whether `--config` may name a data directory that does not exist yet. */
  readonly createsDirectory?: boolean;
  readonly planConfig?: PlanConfig;
  /** Whether the command listens on the node's addresses. */
  readonly isServing?: boolean;
  /** Another address on which the command listens. */
  readonly address?: BindAddress;
  /** Loads files of the installation, which the node's user may not be allowed to read. */
  readonly preload?: () => Promise<void>;
  /** Whether the command reports `Privileges.warning` itself. */
  readonly logsWarning?: boolean;
}

/** The outcome of `leaveRoot`. It is empty if the command did not start as root, or if only root controls the node. */
export interface Privileges {
  /** The user that the command has become. */
  readonly user?: NodeUser;
  readonly writer?: RootWriter | undefined;
  /** The risk of a command that has to stay root. */
  readonly warning?: string;
}

const FIRST_UNPRIVILEGED_PORT = 1_024;

/** Permanently becomes the user who controls the node's files, if that user is not root. Only root can call this. */
export const leaveRoot = async (file: string, needs: RootNeeds): Promise<Privileges> => {
  const configFiles = needs.dataDirectory === undefined ? [file, memberFileOf(file)] : [];
  const { user, config, dataDirectory } =
    needs.dataDirectory === undefined
      ? await inspectNode(file, needs.planConfig)
      : inspectDataDirectory(needs.dataDirectory);
  const served = needs.isServing ? config : undefined;
  if (user === undefined)
    return stayRoot([configFiles[0], dataDirectory, config?.adminBindPath, ...outputDirectories(served)]);

  for (const input of [...configFiles.filter((path) => !isSpecialFile(path)), ...(needs.inputs ?? [])])
    if (input !== undefined && mayRootRead(user, input)) holdInput(input);
  for (const address of [
    needs.address,
    served?.bindAddress,
    served?.replication?.bindAddress,
    served?.sync?.bindAddress,
  ])
    if (address && address.port > 0 && address.port < FIRST_UNPRIVILEGED_PORT) await reservePort(address);
  // LMDB is the only code outside the command's bundle. A command that needs it reports a failure to load it.
  await sharedLmdb().catch(() => undefined);
  await needs.preload?.();
  const { output } = needs;
  const writer = output !== undefined && mayRootWrite(user, output) ? new RootWriter(output) : undefined;

  becomeAccount(user);
  await releaseReadableInputs();
  return { user, writer };
};

const outputDirectories = (config: Config | undefined): (string | undefined)[] => [
  config?.backup?.directory,
  ...(config?.retention ?? []).map(({ archive }) => archive),
];

const stayRoot = (paths: readonly (string | undefined)[]): Privileges => {
  const exposed = paths.map((path) => path && findExposedPath(path)).find(Boolean);
  if (exposed === undefined) return {};
  return {
    warning: `This command runs as root, but other users can change ${exposed}, and could redirect it to root's files. Run the node as an unprivileged user, or make that path writable only by root.`,
  };
};

/** Detects a configuration from a pipe, which `inspectNode` has already read. */
const isSpecialFile = (path: string): boolean => {
  try {
    return !statSync(path, { bigint: true }).isFile();
  } catch {
    return false;
  }
};

const mayRootRead = (user: Account, path: string): boolean =>
  path !== "-" && !tracePath(path).some((step) => canRedirect(user, step));

/** A new file in a directory such as /tmp is safe too, because creating it never follows a link of the same name. */
const mayRootWrite = (user: Account, path: string): boolean => {
  const last = tracePath(path).at(-1);
  const isNewInSticky = last && !last.entry && isSticky(last.directory) && last.directory.uid !== user.uid;
  return path !== "-" && mayRootRead(user, isNewInSticky ? dirname(path) : path);
};

/** Replaces the remedy for a lack of permission, which somebody who started the command as root does not expect. */
export const explainDenial = (failure: Failure, { name, ownedPath }: NodeUser): Failure => {
  const { exitCode, code, message, details } = failure;
  if (!/permission denied|EACCES|EPERM/i.test(message)) return failure;
  const remedy = [
    `The command ran as user ${name} instead of root, because that user owns ${ownedPath}.`,
    "Give that user access to the file and to the directories above it. If root has left files in the data directory, run: concordat doctor",
    "A node that must run as root needs its configuration and data in directories that only root controls.",
  ].join("\n");
  return { exitCode, code, message, details, remedy };
};
