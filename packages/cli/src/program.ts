import type { Command } from "@commander-js/extra-typings";
import { VERSION } from "@concordat/daemon/version";
import { EXIT_CODE_HELP } from "@concordat/system";
import { Command as Commander } from "commander";
import summaries from "./reference/command-summaries.json" with { type: "json" };
import type { CommandSummary } from "./reference/summaries.js";
import { isTerminal, writeOutput } from "./terminal/standard-output.js";

export interface ProgramOptions {
  /** The directory of the built web UI, for `concordat ui`. */
  readonly uiDirectory: string;
}

type AddCommand = (program: Command, options: ProgramOptions) => void;

/**
 * Creates the command line. Usage errors throw commander's error instead of ending the process.
 *
 * @param word the first argument. If it names a command, only that command is loaded; if it asks for help, none is
 */
export const createProgram = async (options: ProgramOptions, word = ""): Promise<Command> => {
  // The typings infer the options of each command from its declaration.
  const program = (new Commander("concordat") as unknown as Command)
    .description("Runs a node of a Concordat topology, and operates it.")
    .version(VERSION)
    .showHelpAfterError("(concordat --help lists all commands)")
    .addHelpText(
      "after",
      `\nExample:\n  concordat init --origin repl://localhost:8444\n  concordat server\n\n${EXIT_CODE_HELP}`,
    )
    .configureOutput({
      writeOut: (text) => void writeOutput(text),
      getOutHelpWidth: () => (isTerminal("stdout") ? process.stdout.columns : 80),
      // The help has no colours that would have to be removed.
      getOutHasColors: () => true,
    })
    .exitOverride();
  if (HELP.has(word)) addSummaries(program);
  else for (const add of await Promise.all(commandsFor(word).map((load) => load()))) add(program, options);
  return program;
};

const HELP: ReadonlySet<string> = new Set(["--help", "-h"]);

/** All that the program's help shows of its commands. */
const addSummaries = (program: Command): void => {
  for (const { term, description } of summaries as readonly CommandSummary[]) {
    const command = program.command(term.replace(" [options]", "")).description(description);
    if (term.includes(" [options]")) command.option("--json");
  }
};

const commandsFor = (word: string): readonly (() => Promise<AddCommand>)[] => {
  if (word === "--version") return [];
  // `completion` needs all commands.
  const named = word !== "completion" && Object.hasOwn(COMMANDS, word) ? COMMANDS[word] : undefined;
  return named ? [named] : Object.values(COMMANDS);
};

/** In the order of `--help`. */
const COMMANDS: Readonly<Record<string, () => Promise<AddCommand>>> = {
  init: async () => (await import("./commands/init.js")).addInit,
  server: async () => (await import("./commands/server.js")).addServer,
  invite: async () => (await import("./commands/invite.js")).addInvite,
  join: async () => (await import("./commands/join.js")).addJoin,
  members: async () => (await import("./commands/members.js")).addMembers,
  configtest: async () => (await import("./commands/configtest.js")).addConfigtest,
  "show-replication-certificate": async () =>
    (await import("./commands/show-replication-certificate.js")).addShowCertificate,
  "show-replication-certificate-metadata": async () =>
    (await import("./commands/show-replication-certificate.js")).addShowCertificateMetadata,
  "renew-replication-certificate": async () =>
    (await import("./commands/renew-replication-certificate.js")).addRenewCertificate,
  "refresh-replication-consumer": async () => (await import("./commands/refresh-replication-consumer.js")).addRefresh,
  status: async () => (await import("./commands/status.js")).addStatus,
  doctor: async () => (await import("./commands/doctor.js")).addDoctor,
  ui: async () => (await import("./commands/ui.js")).addUi,
  reload: async () => (await import("./commands/reload.js")).addReload,
  rules: async () => (await import("./commands/rules.js")).addRules,
  "take-rules": async () => (await import("./commands/take-rules.js")).addTakeRules,
  pause: async () => (await import("./commands/pause.js")).addPause,
  resume: async () => (await import("./commands/pause.js")).addResume,
  entry: async () => (await import("./commands/entry.js")).addEntry,
  conflicts: async () => (await import("./commands/conflicts.js")).addConflicts,
  import: async () => (await import("./commands/import.js")).addImport,
  export: async () => (await import("./commands/export.js")).addExport,
  backup: async () => (await import("./commands/backup.js")).addBackup,
  restore: async () => (await import("./commands/restore.js")).addRestore,
  token: async () => (await import("./commands/token.js")).addToken,
  compact: async () => (await import("./commands/compact.js")).addCompact,
  verify: async () => (await import("./commands/verify.js")).addVerify,
  digest: async () => (await import("./commands/digest.js")).addDigest,
  conformance: async () => (await import("./commands/conformance.js")).addConformance,
  completion: async () => (await import("./commands/completion.js")).addCompletion,
};
