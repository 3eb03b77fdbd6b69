import { lchownSync, lstatSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { type CommandResult, runProcess, startCommand } from "./command.js";
import { eventually } from "./eventually.js";

/** The user and group ID of `nobody`, which stands in for the account of the service. */
export const SERVICE_USER = 65_534;

/** Lists a path and everything below it, without following links. */
export const listTree = (path: string): string[] => [
  path,
  ...(lstatSync(path).isDirectory() ? readdirSync(path).flatMap((name) => listTree(join(path, name))) : []),
];

export const chownTree = (path: string, uid = SERVICE_USER, gid = uid): void => {
  for (const entry of listTree(path)) lchownSync(entry, uid, gid);
};

/** Runs a command in its own process. A command that serves until it is stopped is interrupted once it is ready. */
export const runBriefly = async (args: readonly string[], cwd: string): Promise<CommandResult> => {
  if (args[0] !== "server" && args[0] !== "ui") return runProcess(args, { cwd });
  const command = startCommand(args, cwd);
  let hasExited = false;
  void command.exited.then(() => {
    hasExited = true;
  });
  await eventually(() => hasExited || command.output.stdout !== "", Boolean).finally(command.interrupt);
  return command.exited;
};
