import { randomBytes } from "node:crypto";
import type { Command } from "@commander-js/extra-typings";
import { type BindAddress, parseBindAddress } from "@concordat/config";
import type { ConformanceReport, RequirementResult } from "@concordat/conformance";
import { EXIT_CODE, type ExitCode, formatEntries } from "@concordat/system";
import { InvalidArgumentError } from "commander";
import { printable } from "../terminal/printable.js";
import type { Terminal } from "../terminal/terminal.js";
import { defineCommand } from "./command-context.js";

export const addConformance = (program: Command): void => {
  const command = program
    .command("conformance")
    .description(
      "Test whether a peer follows the wire protocol, both as a supplier and as a consumer. Prints one line per requirement.",
    )
    .argument(
      "<repl://host:port>",
      'The origin of the peer, as in its [replication."…"] table, or the name of an outbound-only node.',
    )
    .option(
      "--listen <host:port>",
      "The address to listen on for the peer's pulls. Defaults to bindaddress in [replication].",
      bindAddress,
    )
    .option("--wait <seconds>", "How long to wait for the peer to connect as a consumer.", seconds, 30)
    .option(
      "--only <ids...>",
      "Test only the requirements whose IDs start with these prefixes, such as merge or consumer.digest.",
    )
    .addHelpText(
      "after",
      "\nUse the configuration of a stopped scratch node (see `concordat init`). The\nscratch node and the peer must pin each other's certificates, and the peer must\n" +
        "pull from the scratch node's origin.\n\n" +
        "If either node is outbound-only, that node also opens all test connections.\n" +
        "With a site's configuration, --only site simulates a malicious site.\n\n" +
        "The test creates entries on the peer and deletes them at the end. A few rows\nremain in the peer's version vector, " +
        "so prefer a scratch peer.\n\n" +
        "Exits with 0 if no requirement failed, 1 if any failed, and 7 if the peer is\nunreachable.",
    );
  defineCommand(
    command,
    "concordat conformance repl://localhost:9444 -c scratch/server.toml",
    async ({ terminal, loadConfig, file }, { listen, only, wait }, peer) => {
      const [{ runConformance }, { expectKnown, meetPeer }] = await Promise.all([
        import("@concordat/conformance"),
        import("../conformance/meet-peer.js"),
      ]);
      expectKnown(only);
      const wire = await meetPeer({ config: await loadConfig(), file, peer, listen, waitMs: wait * 1_000 });
      const interrupted = new AbortController();
      const interrupt = (): void => {
        interrupted.abort();
        terminal.say(
          "Stopping after this requirement and deleting the test entries. Press Ctrl-C again to stop now and leave them.",
        );
      };
      process.once("SIGINT", interrupt);
      try {
        const report = await runConformance({
          wire,
          clockMicros: () => Date.now() * 1_000,
          randomBytes,
          waitMs: wait * 1_000,
          signal: interrupted.signal,
          ...(only && { only }),
          onResult: (result) => terminal.json || void terminal.print(lineOf(result, terminal)),
        });
        await printReport(report, peer, terminal);
        return exitCodeOf(report);
      } finally {
        process.off("SIGINT", interrupt);
        await wire.close();
      }
    },
  );
};

const lineOf = (result: RequirementResult, { style }: Terminal): string => {
  const { outcome, id, sentence, section } = result;
  const mark =
    outcome === "ok" ? style.good("ok") : outcome === "failed" ? style.bad("failed") : style.dim("not tested");
  const reason = outcome === "ok" ? "" : `\n    ${printable(result.reason)}`;
  return `${mark}  ${id}: ${sentence}  ${style.dim(`(protocol ${section})`)}${reason}`;
};

const printReport = async (
  { results, cleanUp }: ConformanceReport,
  peer: string,
  terminal: Terminal,
): Promise<void> => {
  const count = (outcome: RequirementResult["outcome"]): number =>
    results.filter((one) => one.outcome === outcome).length;
  const counts = { ok: count("ok"), failed: count("failed"), notTested: count("not tested") };
  if (terminal.json) {
    await terminal.print(JSON.stringify({ peer, ...counts, cleanUp, requirements: results }));
    return;
  }
  await terminal.print(`${counts.ok} ok, ${counts.failed} failed, ${counts.notTested} not tested`);
  if (cleanUp.deleted > 0) terminal.say(`Deleted ${formatEntries(cleanUp.deleted)} that the tests created.`);
  if (cleanUp.left > 0)
    terminal.say(
      `The tests may have left ${formatEntries(cleanUp.left)} on the peer. Their titles mark them as test data.`,
    );
};

const exitCodeOf = ({ results, isReached }: ConformanceReport): ExitCode => {
  if (!isReached) return EXIT_CODE.partnerUnreachable;
  return results.some(({ outcome }) => outcome === "failed") ? EXIT_CODE.failed : EXIT_CODE.ok;
};

const seconds = (text: string): number => {
  const value = Number(text);
  if (Number.isFinite(value) && value >= 0 && value <= 86_400) return value;
  throw new InvalidArgumentError("Expected a number of seconds between 0 and 86400.");
};

const bindAddress = (text: string): BindAddress => {
  const parsed = parseBindAddress(text);
  if (parsed.ok) return parsed.address;
  throw new InvalidArgumentError("Expected host:port, such as 127.0.0.1:8444.");
};
