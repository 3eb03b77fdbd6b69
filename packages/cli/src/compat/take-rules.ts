import type { Command } from "@commander-js/extra-typings";
import type { ReloadOutcome } from "@concordat/daemon";
import { badConfiguration } from "@concordat/daemon/files";
import { defineCommand } from "../commands/command-context.js";
import { typedPartner } from "../terminal/usage-error.js";

export const addTakeRules = (program: Command): void => {
  const command = program
    .command("take-rules", { hidden: true })
    .description(
      "Obsolete: this command now only reloads the configuration, because all nodes share one schema. See `concordat schema`.",
    )
    .argument("<origin>", "The partner's origin (repl://host:port).");
  const example = "concordat take-rules repl://b.example:8444";
  defineCommand(command, example, async ({ file, withDaemon }, _, origin) => {
    typedPartner(origin);
    const outcome = await withDaemon((daemon) =>
      daemon.json<ReloadOutcome>({ method: "POST", path: "/v1/admin/reload" }),
    );
    if (outcome.kind === "invalid") throw badConfiguration(file, outcome.issues);
    return {
      json: [outcome],
      says: ["✔ Reloaded the configuration. All nodes now share one schema, which `concordat schema` prints."],
    };
  });
};
