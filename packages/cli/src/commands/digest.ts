import type { Command } from "@commander-js/extra-typings";
import type { CompareLine } from "@concordat/daemon";
import type { Comparison, ContentDigest, Difference } from "@concordat/replica";
import { CommandError, EXIT_CODE, formatBytes, formatCount, formatEntries } from "@concordat/system";
import { type Answer, tell } from "../terminal/answer.js";
import { printable } from "../terminal/printable.js";
import { type CommandContext, defineCommand } from "./command-context.js";
import { done, runJob } from "./run-job.js";

export const addDigest = (program: Command): void => {
  const command = program
    .command("digest")
    .description("Print the number of entries and a hash of all data, or compare the data with a partner's.")
    .option("--with <origin>", "Compare with this partner and list the entries that differ. Changes nothing.");
  const example = "concordat digest\nconcordat digest --with repl://localhost:8444";
  defineCommand(command, example, async (context, { with: origin }) => {
    if (origin !== undefined) return compare(context, origin);
    const content = await context.withDaemon((daemon) =>
      daemon.json<ContentDigest>({ method: "GET", path: "/v1/admin/digest" }),
    );
    const { liveEntries, tombstones, sha256 } = content;
    const line = `${formatEntries(liveEntries)}, ${formatCount(tombstones)} tombstones, sha256 ${sha256}`;
    return { json: [content], lines: [line] };
  });
};

const compare = async (context: CommandContext, origin: string): Promise<Answer> => {
  const job = { label: "Comparing", path: "/v1/admin/compare", body: { with: origin }, cancelled: "Cancelled." };
  const outcome = done(await runJob<Exclude<CompareLine, { kind: "progress" }>>(context, job));
  if (outcome.kind === "compared") return comparisonAnswer(outcome);
  await tell(context.terminal, { json: [outcome] });
  if (outcome.kind === "unsupported")
    throw new CommandError(
      `${outcome.origin} runs ${printable(outcome.software)}, which does not support comparing entries.`,
      {
        code: "unsupported",
        remedy: "Compare the output of `concordat digest` on both nodes.",
      },
    );
  throw new CommandError(`${outcome.origin} has a different database (domain ${outcome.domainUuid}).`, {
    code: "domain_mismatch",
    remedy: "To replace this node's data with the partner's, run: concordat refresh-replication-consumer",
  });
};

const comparisonAnswer = (comparison: Comparison): Answer => {
  const { origin, entriesHere, entriesThere, differences, complete, bytesSent, bytesReceived } = comparison;
  const unexplained = differences.filter(({ explained }) => explained === undefined).length;
  const verdict =
    differences.length === 0
      ? `The data is the same as on ${origin}`
      : `${formatEntries(differences.length)} ${differences.length === 1 ? "differs" : "differ"} from ${origin}, ${formatCount(unexplained)} of them unexplained`;
  const counts = `${formatEntries(entriesHere)} on this node, ${formatCount(entriesThere)} on the partner`;
  return {
    json: [comparison],
    lines: differences.map(differenceLine),
    says: [
      ...(complete ? [] : ["Only the first differences are shown."]),
      `${verdict} (${counts}; ${formatBytes(bytesSent + bytesReceived)} transferred).`,
    ],
    exitCode: unexplained > 0 ? EXIT_CODE.degraded : EXIT_CODE.ok,
  };
};

const WHERE = {
  "only-here": "only on this node",
  "only-there": "only on the partner",
  different: "different",
} as const;

const EXPLAINED = {
  "not-pulled-here": "not yet pulled from the partner",
  "not-pulled-there": "not yet pulled by the partner",
  purged: "already purged on one node, and due to be purged on the other",
} as const;

const differenceLine = ({ uuid, where, attributes, explained }: Difference): string => {
  const names = attributes?.length ? `: ${attributes.map((name) => printable(JSON.stringify(name))).join(", ")}` : "";
  return `${uuid}  ${WHERE[where]}${names}${explained === undefined ? "" : ` (${EXPLAINED[explained]})`}`;
};
