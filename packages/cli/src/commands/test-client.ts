import type { Command } from "@commander-js/extra-typings";
import { shellCommand } from "@concordat/storage/operating-system";
import { describeFailure, EXIT_CODE, type ExitCode } from "@concordat/system";
import { InvalidArgumentError } from "commander";
import type { HistoryResult } from "../client-test/history.js";
import { printable } from "../terminal/printable.js";
import { createTerminal, type Terminal } from "../terminal/terminal.js";
import { printFailure } from "./command-context.js";
import { exampleHelp } from "./example-help.js";

interface TestOptions {
  readonly histories: number;
  readonly seed: number;
  readonly timeout: number;
  readonly trace?: boolean;
}

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** Adds `concordat test-client`, which needs no configuration. */
export const addTestClient = (program: Command): void => {
  program
    .command("test-client")
    .description(
      "Test whether a client in any language follows the client protocol. Starts a temporary node, and drives the " +
        "program through lost messages, kills, restores, gaps and rejections.",
    )
    .argument("<program>", "The program to test. It receives JSON commands on standard input.")
    .argument("[arguments...]", "The program's arguments.")
    .option("--histories <count>", "How many histories to run.", integerUpTo(1_000_000), 10)
    .option("--seed <number>", "The seed of the first history. Further histories count up.", integerUpTo(2 ** 48), 1)
    .option("--timeout <seconds>", "How long the program may take to answer a command.", integerUpTo(86_400), 30)
    .option("--trace", "Print every command, request and response to standard error.")
    .option("--json", "Print one line of JSON for each history.")
    .addHelpText(
      "after",
      "\nThe commands are specified in spec/client-protocol.md.\n\n" +
        "Exits with 0 if all histories pass, and with 1 at the first mistake.",
    )
    .addHelpText("after", exampleHelp("concordat test-client -- python3 driver.py"))
    .showHelpAfterError("Run `concordat test-client --help` to see its arguments and options.")
    .action(async (executable, words, options) => {
      const terminal = createTerminal(options.json ?? false);
      const interrupted = new AbortController();
      // The tested programs have their own process groups, so Ctrl-C does not reach them.
      const interrupt = (name: NodeJS.Signals): void => interrupted.abort(name);
      for (const name of SIGNALS) process.once(name, interrupt);
      try {
        process.exitCode = await testClient(terminal, executable, words, options, interrupted.signal);
      } catch (error) {
        const failure = describeFailure(error);
        if (!interrupted.signal.aborted) printFailure(terminal, failure);
        process.exitCode = failure.exitCode;
      } finally {
        for (const name of SIGNALS) process.off(name, interrupt);
      }
    });
};

const testClient = async (
  terminal: Terminal,
  executable: string,
  words: readonly string[],
  options: TestOptions,
  signal: AbortSignal,
): Promise<ExitCode> => {
  const { runHistory } = await import("../client-test/history.js");
  const trace = (line: string): void => (options.trace ? terminal.say(printable(line)) : undefined);
  const program = { executable, arguments: words, timeoutMs: options.timeout * 1_000, signal, trace };
  let hasTestedGaps = false;
  for (let seed = options.seed; seed < options.seed + options.histories; seed += 1) {
    const result = await runHistory(seed, program);
    const replay = shellCommand(
      "concordat",
      "test-client",
      "--seed",
      `${seed}`,
      "--histories",
      "1",
      "--trace",
      "--",
      executable,
      ...words,
    );
    const lines = terminal.json ? [JSON.stringify({ ...result, replay })] : formatResult(result, replay, terminal);
    for (const line of lines) await terminal.print(line);
    if (result.failure) return EXIT_CODE.failed;
    hasTestedGaps ||= result.inGaps > 0;
  }
  if (terminal.json) return EXIT_CODE.ok;
  await terminal.print("The client has passed.");
  if (!hasTestedGaps) terminal.say('Gaps were not tested, because the client forgets no transactions by "nowMicros".');
  return EXIT_CODE.ok;
};

const formatResult = (result: HistoryResult, replay: string, { style }: Terminal): string[] => {
  const { failure, inGaps, rejections, restores, seed, transactions } = result;
  const counts = `${transactions} transactions, ${rejections} rejected, ${inGaps} in reported gaps, ${restores} restores`;
  if (failure === undefined) return [`${style.good("ok")}  seed ${seed}: ${counts}`];
  return [
    `${style.bad("failed")}  seed ${seed}: ${printable(failure.message)}`,
    "The latest events were:",
    ...failure.events.map((event) => `  ${event}`),
    "To replay this history with all messages, run:",
    `  ${replay}`,
  ];
};

const integerUpTo =
  (max: number) =>
  (text: string): number => {
    if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`Expected an integer between 1 and ${max}.`);
  };
