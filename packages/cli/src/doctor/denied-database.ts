import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { findOwner } from "@concordat/daemon/files";
import { doing, oneWay, runProgram } from "@concordat/http-api/json";
import { codeOf } from "@concordat/system";
import { HAS_STARTED_AS_ROOT } from "../root/account.js";
import { type Found, found } from "./finding.js";

/** Returns whether the error is caused by the current user's permissions rather than by a problem with the files. */
export const isDenied = (error: Error): boolean =>
  [error, error.cause].some((one) => ["EACCES", "EPERM"].includes(codeOf(one) ?? ""));

/**
 * Reports a finding if the node's user cannot open a file in the node's directory. The check inspects
 * owners and modes instead of opening the files, because `doctor` may be running as root, which can open every file.
 */
export const deniedFiles = async (dbPath: string): Promise<Found | undefined> => {
  const directory = await stat(dbPath).catch(() => undefined);
  if (directory === undefined) return undefined;
  const owner = (await findOwner(dbPath)) ?? directory;
  const names = (await readdir(dbPath).catch(() => [])).filter((name) => name !== "lost+found");
  const files = await Promise.all(
    names.map(async (name) => ({
      path: join(dbPath, name),
      is: await stat(join(dbPath, name)).catch(() => undefined),
    })),
  );
  const foreign = files.find(({ is }) => is && is.uid !== owner.uid);
  if (foreign) {
    const message = `${foreign.path} is owned by user ${foreign.is?.uid}, but the node's data belongs to user ${owner.uid}, so the node cannot open it.`;
    const root = HAS_STARTED_AS_ROOT ? [] : [doing("change-user", "become root")];
    const change = runProgram("chown", "-R", `${owner.uid}:${owner.gid}`, dbPath);
    return found("database-denied", dbPath, message, oneWay(...root, change));
  }
  const closed = files.find(({ is }) => is && (is.mode & 0o400) === 0);
  if (closed === undefined) return undefined;
  const remedy = oneWay(runProgram("chmod", "-R", "u+rwX", dbPath));
  return found("database-denied", dbPath, `${closed.path} is not readable by its owner.`, remedy);
};
