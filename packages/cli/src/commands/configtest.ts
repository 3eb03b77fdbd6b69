import { existsSync } from "node:fs";
import type { Command } from "@commander-js/extra-typings";
import { type Config, formatIssue } from "@concordat/config";
import type { ConfigCaution } from "@concordat/daemon/config-refusals";
import { badConfiguration, membershipPath, namedFile, readConfigFile } from "@concordat/daemon/files";
import { describeFailure, EXIT_CODE } from "@concordat/system";
import { type CommandContext, defineCommand, withDaemonOr, withStoppedReplica } from "./command-context.js";

export const addConfigtest = (program: Command): void => {
  const command = program.command("configtest").description("Check the configuration file without starting the node.");
  defineCommand(command, "concordat configtest -c server.toml", async (context) => {
    const { terminal, file } = context;
    const refused = (issues: readonly object[], lines: readonly string[]) => {
      if (!terminal.json) throw badConfiguration(file, lines);
      return { json: [{ ok: false, file, issues }], exitCode: EXIT_CODE.badConfiguration };
    };
    const result = await readConfigFile(file);
    if (!result.ok) return refused(result.errors, result.errors.map(formatIssue));
    const { configCautions, configRefusals, unaskedServer } = await import("@concordat/daemon/config-refusals");
    const refusals = await configRefusals(result.config);
    // These errors do not belong to a particular line of the file.
    const place = { file, line: 1, column: 1, text: "", sourceLine: "" };
    if (refusals.length > 0)
      return refused(
        refusals.map(({ code, message, remedy }) => ({ ...place, code, message, help: remedy })),
        refusals.map(({ message, remedy }) => `${file}: ${message}${remedy ? `\n  = ${remedy}` : ""}`),
      );
    const warnings = [
      ...(await configCautions(result.config)),
      ...(await unaskedServer(result.config)),
      ...(await unfitWindows(context, result.config)),
    ];
    for (const { message } of warnings) terminal.say(`warning: ${message}`);
    if (hasPartners(result.config)) {
      const { pinLines } = await import("../doctor/known-pins.js");
      for (const line of await pinLines(result.config, namedFile(file))) terminal.say(line);
    }
    return { json: [{ ok: true, file, issues: [], warnings }], lines: [`${file} is valid`] };
  });
};

/** Checks the windows in `[sync]` against the node's schema. */
const unfitWindows = async (context: CommandContext, { sync }: Config): Promise<readonly ConfigCaution[]> => {
  const windows = sync?.windows;
  if (windows === undefined) return [];
  const { windowCautions } = await import("@concordat/daemon/internal");
  return withDaemonOr(
    context,
    (daemon) => daemon.json<ConfigCaution[]>({ method: "POST", path: "/v1/admin/check-windows", body: windows }),
    () => withStoppedReplica(context, (replica) => windowCautions(replica, windows), { converts: false }),
  ).catch((error: unknown) => [
    {
      about: "sync.windows",
      message: `The windows were not checked against the schema. ${describeFailure(error).message}`,
    },
  ]);
};

const hasPartners = ({ dbPath, replication }: Config): boolean =>
  replication !== undefined && (replication.partners.length > 0 || existsSync(membershipPath(dbPath)));
