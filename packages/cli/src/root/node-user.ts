import { readFileSync, statSync } from "node:fs";
import { readFile } from "node:fs/promises";
import type { Config } from "@concordat/config";
import { databaseNamedIn, parseConfigFile, runningCopyBeside } from "@concordat/daemon/files/internal";
import { shellWord } from "@concordat/storage/operating-system";
import { CommandError, EXIT_CODE, systemReason } from "@concordat/system";
import { provideInput } from "@concordat/system/internal";
import { type Account, lookUpAccount, readAs } from "./account.js";
import { findDataOwners, findOwnedSteps, findVolumeGroups, type OwnedStep } from "./node-control.js";
import { canRedirect, GROUP_WRITE, tracePath } from "./path-steps.js";

/** The user who controls a node's files. */
export interface NodeUser extends Account {
  /** The file or directory that identifies this user. */
  readonly ownedPath: string;
}

export interface InspectedNode {
  /** The node's user, or `undefined` if everything belongs to root. */
  readonly user: NodeUser | undefined;
  readonly config: Config | undefined;
  readonly dataDirectory: string | undefined;
}

/** Returns the configuration that a command will use, given the current content of the file, if there is any. */
export type PlanConfig = (bytes: Buffer | undefined) => Promise<Config | undefined>;

/** Finds the user of an application's data directory. */
export const inspectDataDirectory = (dataDirectory: string): InspectedNode => {
  const owned = findDataOwners(dataDirectory);
  const user = identifyUser([...findOwnedSteps(dataDirectory), ...owned], findVolumeGroups(owned));
  return { user, config: undefined, dataDirectory };
};

/**
 * Finds the user who controls a configuration file, or else the data directory that the file names.
 *
 * @throws CommandError if several users do, because each of them could gain the rights of another
 */
export const inspectNode = async (file: string, planConfig?: PlanConfig): Promise<InspectedNode> => {
  const ofConfig = [file, runningCopyBeside(file)].flatMap(findOwnedSteps);
  const configUser = identifyUser(ofConfig);
  const isRedirectable = configUser && tracePath(file).some((step) => canRedirect(configUser, step));
  const bytes = await (isRedirectable ? readAsUser(configUser, file) : readAsRoot(file)).catch(() => undefined);
  const parsed = bytes && parseConfigFile(file, bytes);
  const config = (await planConfig?.(bytes)) ?? (parsed?.ok ? parsed.config : undefined);
  // With an invalid file, commands look for the running node's copy of the file in the data directory.
  const dataDirectory = config?.dbPath ?? (configUser ? undefined : databaseNamedIn(file, String(bytes ?? "")));
  const ofData = dataDirectory === undefined ? [] : findDataOwners(dataDirectory);
  const user = identifyUser([...ofConfig, ...ofData], findVolumeGroups(ofData));
  if (configUser === undefined) expectMemberOfEditors(file, user);
  return { user, config, dataDirectory };
};

const readAsUser = async (user: Account, file: string): Promise<Buffer | undefined> =>
  readAs(user, () => (statSync(file).isFile() ? readFileSync(file) : undefined));

const readAsRoot = async (file: string): Promise<Buffer> => {
  const isPipe = !statSync(file, { bigint: true }).isFile();
  const bytes = await readFile(file);
  // A pipe can be read only once, and the command needs its content.
  if (isPipe) provideInput(file, bytes, { isPipe });
  return bytes;
};

const identifyUser = (owned: readonly OwnedStep[], volumeGroups: readonly number[] = []): NodeUser | undefined => {
  const [first] = owned;
  if (first === undefined) return undefined;
  const account = lookUpOwner(first);
  const other = owned.findLast(({ entry }) => entry.uid !== account.uid);
  if (other === undefined) return { ...account, groups: [...account.groups, ...volumeGroups], ownedPath: first.path };
  throw cannotRunAsRoot(
    `${first.path} belongs to user ${account.name}, but ${other.path} belongs to user ${lookUpOwner(other).name}`,
  );
};

const lookUpOwner = ({ entry, path }: OwnedStep): Account => {
  try {
    return lookUpAccount(entry);
  } catch (error) {
    throw cannotRunAsRoot(`it cannot become user #${entry.uid}, who owns ${path}: ${systemReason(error)}`);
  }
};

/** Rejects a file of root that a group can edit, unless the command will run as a member of that group. */
const expectMemberOfEditors = (file: string, user: Account | undefined): void => {
  const entry = tracePath(file).at(-1)?.entry;
  if (!entry?.isFile() || entry.gid === 0 || (entry.mode & GROUP_WRITE) === 0 || user?.groups.includes(entry.gid))
    return;
  throw cannotRunAsRoot(
    `group ${entry.gid} can edit ${file}, and the data directory does not belong to a member of that group`,
    `If the node runs as root, check the file, and then run: chmod g-w ${shellWord(file)}`,
  );
};

const cannotRunAsRoot = (reason: string, ...remedies: string[]): CommandError =>
  new CommandError(`This command cannot run as root, because ${reason}. Nothing was changed.`, {
    exitCode: EXIT_CODE.denied,
    code: "denied",
    remedy: ["Run the command as the node's user, for example with `sudo -u`.", ...remedies].join("\n"),
  });
