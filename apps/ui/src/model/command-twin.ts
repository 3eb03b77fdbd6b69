import { quoteFor, type Shell } from "@concordat/storage/shell-quoting";
import { type RefreshDecision, refreshOptions } from "./refresh-decision.js";

/**
 * Returns the command that is equivalent to a button. `suffix` is the option that selects the configuration file, if
 * one is needed.
 */
export type CommandTwin = (suffix: string) => string;

/** Returns a `CommandTwin` that builds a `concordat` command with these arguments, quoted for the node's shell. */
export const command =
  (...words: readonly string[]): CommandTwin =>
  (suffix) =>
    `concordat ${words.map(shellWord).join(" ")}${suffix}`;

export const TWINS = {
  reload: command("reload"),
  conflicts: command("conflicts", "list"),
  renew: command("renew-replication-certificate"),
  pause: (origin: string): CommandTwin => command("pause", origin),
  resume: (origin: string): CommandTwin => command("resume", origin),
  revoke: (id: string): CommandTwin => command("invite", "revoke", id),
  rename: (name: string, origin: string): CommandTwin => command("members", "rename", name, origin),
  member: (act: string, name: string, ...options: readonly string[]): CommandTwin =>
    command("members", act, name, ...options),
  refresh: (origin: string, decision?: RefreshDecision): CommandTwin =>
    command("refresh-replication-consumer", "--from", origin, ...refreshOptions(decision)),
  setRules: (name: string, rules: readonly string[]): CommandTwin => command("schema", "set", name, ...rules),
  unsetRules: (name: string): CommandTwin => command("schema", "unset", name),
  settle: (id: string, ...flags: readonly string[]): CommandTwin => command("conflicts", "resolve", id, ...flags),
} as const;

/** The node's shell. The web UI is connected to a single node, so the shell is the same for every command. */
let shell: Shell = "posix";

/** Sets the shell whose quoting rules `shellWord` uses. */
export const setShell = (nodeShell: Shell): void => {
  shell = nodeShell;
};

/** Quotes an argument for the node's shell if necessary. */
export const shellWord = (text: string): string => quoteFor(shell, text);
