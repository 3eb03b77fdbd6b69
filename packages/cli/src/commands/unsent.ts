import type { Command } from "@commander-js/extra-typings";
import { parseDuration } from "@concordat/config";
import { isoMicros, type UnsentJson } from "@concordat/http-api/json";
import { localTimeText } from "@concordat/replica/text";
import { EXIT_CODE, formatEntries } from "@concordat/system";
import type { DaemonClient } from "../client/daemon-client.js";
import { tell } from "../terminal/answer.js";
import { usageError } from "../terminal/usage-error.js";
import { type CommandContext, defineCommand, withDaemonOr, withStoppedReplica } from "./command-context.js";

/** The maximum wait time for a single request. It is below the API's limit. */
const REQUEST_WAIT_MS = 10_000;

export const addUnsent = (program: Command): void => {
  const command = program
    .command("unsent")
    .description(
      "Count the entries with local writes that no full node has acknowledged. Exits with 6 if there are any. Also works while the node is stopped.",
    )
    .option("--wait <duration>", "Wait up to this long for the writes to be sent. The node must be running.");
  defineCommand(command, "concordat unsent\nconcordat unsent --wait 2m", async (context, { wait }) => {
    const unsent = await (wait === undefined ? readUnsent(context) : waitForSending(context, waitMsOf(wait)));
    await tell(context.terminal, { json: [unsent], lines: [sentenceOf(unsent)] });
    return unsent.entries === 0 ? EXIT_CODE.ok : EXIT_CODE.degraded;
  });
};

const readUnsent = (context: CommandContext): Promise<UnsentJson> =>
  withDaemonOr(
    context,
    (daemon) => ask(daemon, 0),
    () =>
      withStoppedReplica(context, async (replica) => {
        const { entries, sinceMicros } = await replica.unsent();
        return { isSent: entries === 0, entries, ...(sinceMicros !== undefined && { since: isoMicros(sinceMicros) }) };
      }),
  );

const waitForSending = ({ withDaemon }: CommandContext, waitMs: number): Promise<UnsentJson> =>
  withDaemon(async (daemon) => {
    const deadlineMs = performance.now() + waitMs;
    let unsent = await ask(daemon, 0);
    while (unsent.entries > 0 && performance.now() < deadlineMs)
      unsent = await ask(daemon, Math.max(0, Math.min(REQUEST_WAIT_MS, deadlineMs - performance.now())));
    return unsent;
  });

const ask = (daemon: DaemonClient, waitMs: number): Promise<UnsentJson> =>
  daemon.json<UnsentJson>({ method: "GET", path: `/v1/unsent?wait=${(waitMs / 1_000).toFixed(3)}` });

const waitMsOf = (wait: string): number => {
  const parsed = parseDuration(wait);
  if (!parsed.ok) throw usageError(`Invalid --wait "${wait}": ${parsed.reason}.`);
  return parsed.ms;
};

const sentenceOf = ({ entries, since }: UnsentJson): string =>
  since === undefined
    ? "All writes have been sent."
    : `Unsent writes: ${formatEntries(entries)}, waiting since ${localTimeText(Date.parse(since) * 1_000)}.`;
