import type { Command } from "@commander-js/extra-typings";
import type { VerifyLine } from "@concordat/daemon";
import { EXIT_CODE, formatEntries } from "@concordat/system";
import { defineCommand, withStoppedReplica } from "./command-context.js";
import { done, runJob } from "./run-job.js";

type Outcome = Exclude<VerifyLine, { kind: "progress" }>;

export const addVerify = (program: Command): void => {
  const command = program
    .command("verify")
    .description("Check the integrity of the stored database. Works whether the node is running or stopped.");
  defineCommand(command, "concordat verify -c server.toml", async (context) => {
    const job = { label: "Verifying", path: "/v1/admin/verify", cancelled: "Cancelled." };
    const outcome = await runJob<Outcome>(context, job, (control) =>
      withStoppedReplica(context, async (replica) => ({ kind: "verified", ...(await replica.verify(control)) })),
    );
    const { kind: _, ...report } = done(outcome);
    const { entriesChecked, problems } = report;
    const isIntact = problems.length === 0;
    const found = problems.length === 1 ? "1 problem" : `${problems.length} problems`;
    const verdict = isIntact
      ? `The database is intact. Checked ${formatEntries(entriesChecked)}.`
      : `The database is damaged. Found ${found} in ${formatEntries(entriesChecked)}:`;
    return {
      json: [report],
      lines: [verdict, ...problems.map((problem) => `  ${problem}`)],
      exitCode: isIntact ? EXIT_CODE.ok : EXIT_CODE.failed,
    };
  });
};
