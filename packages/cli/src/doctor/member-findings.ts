import { access, constants, statfs } from "node:fs/promises";
import { dirname } from "node:path";
import { type Config, isCaller } from "@concordat/config";
import { memberFileOf } from "@concordat/daemon/files";
import { explainMissingData, readMember } from "@concordat/daemon/stopped";
import { doing, oneWay, type Remedy, run, runOn, runProgram } from "@concordat/http-api/json";
import { shellWord } from "@concordat/system";
import { type Found, found } from "./finding.js";

const ADMINISTRATOR = "an administrator";

/** The types of tmpfs and overlayfs in `statfs`. Their files vanish with a reboot, or with the container. */
const TEMPORARY_FILE_SYSTEMS = [0x01_02_19_94, 0x79_4c_76_30];

/**
 * Returns the finding for a stopped member that would not start without its data.
 *
 * @param config the configuration, including the partners from the membership.
 */
export const missingDataFinding = async (file: string, config: Config): Promise<Found | undefined> => {
  // The other checks report a database that cannot be opened.
  const message = await explainMissingData(file, config).catch(() => undefined);
  if (message === undefined) return undefined;
  const mount = `mount the volume of ${config.dbPath}${config.storage.type === "postgres" ? " or of PostgreSQL" : ""}`;
  const remedy: Remedy = [
    { when: "if the data still exists", steps: [doing("replace-file", mount), run("server")] },
    {
      when: "if you have a backup FILE with this node's identity",
      steps: [run("restore", "FILE", "--with-identity"), run("server")],
    },
    { when: "to copy the data from the cluster", steps: [...invitation(config), run("join", "TOKEN"), run("server")] },
    { when: "to start with an empty database", steps: [runProgram("rm", memberFileOf(file)), run("server")] },
  ];
  return found("data-missing", config.dbPath, message, remedy);
};

/** A plain invitation would turn a site into a full node, and the name of an outbound-only node is still taken. */
const invitation = ({ replication }: Config): Remedy[number]["steps"] => {
  if (!(replication && isCaller(replication.origin))) return [runOn(ADMINISTRATOR, "invite")];
  const name = replication.origin.text;
  const words = `run \`concordat invite --name ${shellWord(name)}\`, with its former --reads, --writes and --gives if it is a site`;
  return [doing("decide", words, ADMINISTRATOR), runOn(ADMINISTRATOR, "members", "remove", name)];
};

/** Returns a finding if the node cannot keep a member file. A running node reports a failed write itself. */
export const unprotectedFindings = async (file: string, config: Config, isStopped: boolean): Promise<Found[]> => {
  const path = memberFileOf(file);
  if ((await readMember(file, config)) !== undefined)
    return (await isLessDurable(path, config.dbPath)) ? [unprotected(path, "is on a temporary file system")] : [];
  const needsFile = isStopped && config.storage.type !== "memory" && config.replication?.partners.length;
  return needsFile && !(await isWritable(dirname(path))) ? [unprotected(path)] : [];
};

export const unprotected = (path: string, cause = "cannot be written"): Found => {
  const words = "make its directory writable and persistent, or deploy an empty file in its place";
  return found("data-unprotected", path, `The member file ${path} ${cause}.`, oneWay(doing("replace-file", words)));
};

const isWritable = (directory: string): Promise<boolean> =>
  access(directory, constants.W_OK).then(
    () => true,
    () => false,
  );

/** Returns whether `path` is on a temporary file system, whereas `dbPath` is not. */
const isLessDurable = (path: string, dbPath: string): Promise<boolean> =>
  Promise.all([statfs(path), statfs(dbPath)]).then(
    ([own, data]) => TEMPORARY_FILE_SYSTEMS.includes(own.type) && !TEMPORARY_FILE_SYSTEMS.includes(data.type),
    () => false,
  );
