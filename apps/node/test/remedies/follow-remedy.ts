import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Examination, Finding } from "@concordat/cli/testing";
import { type Act, commandText, type Remedy, remedyText, type Step, type Way } from "@concordat/http-api/json";
import { expect } from "vitest";
import { type CommandResult, runCommand } from "../testing/command.js";
import type { TestNode } from "../testing/node.js";

/** A node with a problem, together with the manual steps that its remedy may require. */
export interface Situation {
  /** The node that reports the problem and prints the remedy. */
  readonly node: TestNode;
  /** The other nodes, which a remedy may name. They must be healthy and converged at the end. */
  readonly others?: readonly TestNode[];
  /** Returns the findings from a source other than `doctor`. */
  readonly ask?: () => Promise<readonly Pick<Finding, "code" | "remedy" | "remedies">[]>;
  /** Cleanup that must run before the nodes are destroyed. */
  readonly release?: () => Promise<unknown>;
  /** Set if the nodes are not running. */
  readonly areStopped?: true;
  /** The entries that must not be lost. */
  readonly precious?: readonly string[];
  /** Implementations of the manual steps. `printed` is the output of the previous command. */
  readonly acts?: Partial<Record<Act, (step: Step, printed: string) => Promise<unknown>>>;
  /** Values for the placeholders in printed commands. */
  readonly words?: Readonly<Record<string, string>>;
}

const CERTIFICATE = /certificate: "([^"]+)"/;

/**
 * Pins the certificate found in `printed` in the configuration section for partner `of`, replacing the old certificate.
 */
const pin = async (into: TestNode, of: string, printed: string): Promise<void> => {
  const [, certificate = ""] = CERTIFICATE.exec(printed) ?? [];
  expect(certificate, `a certificate in ${printed}`).not.toBe("");
  await into.editConfig((text) =>
    text.replace(new RegExp(`(\\[replication."${of}"\\][^[]*?_cert = )"[^"]*"`), `$1"${certificate}"`),
  );
};

/** Follows a remedy exactly as it is printed, from a working directory outside the node's directory. */
export const followRemedy = async (remedy: Remedy, way: number, situation: Situation): Promise<void> => {
  const { node, others = [], acts = {} } = situation;
  const elsewhere = await mkdtemp(join(tmpdir(), "concordat-elsewhere-"));
  let printed = "";
  try {
    for (const step of remedy[way]?.steps ?? []) {
      const at = step.on === undefined ? node : others.find(({ origin }) => origin === step.on);
      if (step.act === "run") {
        const text = commandText(step, step.on === undefined ? node.configFile : undefined);
        expect(remedyText(remedy, node.configFile)).toContain(text);
        // If the remedy says to run `doctor` on another node, follow the advice that `doctor` prints on that node.
        if (step.argv?.[1] === "doctor" && at) {
          await followFindings(situation, at);
          continue;
        }
        const result = await typed(text, at ?? (others[0] as TestNode), step.on === undefined ? elsewhere : undefined, {
          ...situation,
          words: { TOKEN: printed.trim(), ...situation.words },
        });
        printed = result.stdout;
      } else if (acts[step.act]) await acts[step.act]?.(step, printed);
      else if (step.act === "pin-certificate") {
        const [, of = others[0]?.origin ?? ""] = /in the table of (\S+)$/.exec(step.words ?? "") ?? [];
        await pin(at ?? node, of, printed);
      } else if (step.act === "restart") await (at ?? node).restart();
      // A step without an implementation must be a wait. All nodes are running, so an unreachable partner is just
      // starting.
      else
        expect(["wait", "make-reachable"], `The test has no implementation for the step: ${step.words}`).toContain(
          step.act,
        );
    }
  } finally {
    await rm(elsewhere, { recursive: true });
  }
};

export const findingsOf = async ({ configFile }: TestNode): Promise<readonly Finding[]> => {
  const { stdout } = await runCommand(["doctor", "--json", "-c", configFile], { cwd: "/" });
  return (JSON.parse(stdout) as Examination).findings;
};

/** Runs `doctor` on `node`, and follows the first remedy that it reports. */
export const followFindings = async (situation: Situation, node: TestNode): Promise<void> => {
  const all = [situation.node, ...(situation.others ?? [])];
  const [first] = (await findingsOf(node)).filter(({ degrades, remedies = [] }) => degrades && remedies.length > 0);
  if (first === undefined) return;
  const { remedies = [] } = first;
  // Skip a remedy that sets the clock, unless the clock really is wrong in this test.
  const isChosen = ({ steps }: Way): boolean =>
    steps[0]?.act !== "set-clock" || situation.acts?.["set-clock"] !== undefined;
  await followRemedy(remedies, Math.max(0, remedies.findIndex(isChosen)), {
    ...situation,
    node,
    others: all.filter((one) => one !== node),
  });
};

/**
 * Runs a command exactly as it was printed. If the command asks for confirmation, reruns it with the suggested option.
 */
const typed = async (
  text: string,
  node: TestNode,
  elsewhere: string | undefined,
  situation: Situation,
): Promise<CommandResult> => {
  const [program = "", ...args] = (await wordsOf(text)).map((word) => situation.words?.[word] ?? word);
  const cwd = elsewhere ?? node.directory;
  if (program !== "concordat") {
    const { stdout, stderr } = await promisify(execFile)(program, args, { cwd });
    return { exitCode: 0, stdout, stderr };
  }
  if (args[0] === "server") {
    await node.start();
    return { exitCode: 0, stdout: "", stderr: "" };
  }
  const result = await runCommand(args, { cwd });
  if (result.exitCode === 5) {
    if (result.stderr.includes("add --yes")) return typed(`${text} --yes`, node, elsewhere, situation);
    const [, option] = / with (--\S+) to merge them/.exec(result.stderr) ?? [];
    if (option) return typed(`${text} ${option}`, node, elsewhere, situation);
    const [, next = ""] = /^ {2}To (?:merge both|delete them) .*?, run: (concordat .*)$/m.exec(result.stderr) ?? [];
    expect(next, result.stderr).not.toBe("");
    return typed(next, node, elsewhere, situation);
  }
  expect(result.exitCode, `${text}: ${result.stderr}`).toBe(0);
  return result;
};

/** Splits a command line into words, as a shell does. */
const wordsOf = async (text: string): Promise<string[]> => {
  const { stdout } = await promisify(execFile)("sh", ["-c", `printf '%s\\0' ${text}`]);
  return stdout.split("\0").slice(0, -1);
};
