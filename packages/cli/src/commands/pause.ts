import type { Command } from "@commander-js/extra-typings";
import type { PauseAnswer, PauseRequest } from "@concordat/daemon";
import { typedPartner, usageError } from "../terminal/usage-error.js";
import { defineCommand } from "./command-context.js";

export const addPause = (program: Command): void =>
  addSwitch(
    program,
    "pause",
    "Pause replication with a partner. It stays paused across restarts until you run `concordat resume`.",
  );

export const addResume = (program: Command): void =>
  addSwitch(program, "resume", "Resume replication with a paused partner.");

const addSwitch = (program: Command, name: "pause" | "resume", description: string): void => {
  const command = program
    .command(name)
    .description(description)
    .argument("[origin]", "The partner's origin (repl://host:port).")
    .option("--all", "Apply to all partners.");
  const example = `concordat ${name} repl://b.example:8444\nconcordat ${name} --all`;
  defineCommand(command, example, async ({ withDaemon }, { all = false }, origin) => {
    if ((origin !== undefined) === all)
      throw usageError(`Specify either one partner or --all, for example: concordat ${name} repl://host:port`);
    const body: PauseRequest = origin === undefined ? { all: true } : { origin: typedPartner(origin).text };
    const answer = await withDaemon((daemon) =>
      daemon.json<PauseAnswer>({ method: "POST", path: `/v1/admin/${name}`, body }),
    );
    return { json: [answer], says: sentences(answer) };
  });
};

const sentences = ({ partners }: PauseAnswer): string[] =>
  partners.length === 0
    ? ["This node has no partners."]
    : partners.map(({ origin, paused }) =>
        paused ? `Replication with ${origin} is paused.` : `Replication with ${origin} is resumed.`,
      );
