import { type ChildProcessByStdio, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { CommandError, EXIT_CODE } from "@concordat/system";
import * as v from "valibot";
import { Mistake } from "./mistake.js";

const entry = v.object({ uuid: v.string(), kind: v.string(), attributes: v.record(v.string(), v.unknown()) });

/** The answer that each command expects. */
const ANSWERS = {
  open: v.object({}),
  transact: v.object({ uuid: v.string() }),
  sync: v.object({ error: v.nullish(v.string()) }),
  entries: v.object({ entries: v.array(entry) }),
  rejected: v.object({ rejected: v.array(v.object({ uuid: v.string(), mayHaveBeenApplied: v.boolean() })) }),
};

type CommandName = keyof typeof ANSWERS;

export type Answer<Name extends CommandName> = v.InferOutput<(typeof ANSWERS)[Name]>;

export type ListedEntry = v.InferOutput<typeof entry>;

export interface ProgramOptions {
  readonly executable: string;
  readonly arguments: readonly string[];
  /** How long the program may take to answer one command. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  readonly trace: (line: string) => void;
}

interface Running {
  readonly child: ChildProcessByStdio<Writable, Readable, null>;
  readonly lines: AsyncIterator<string, undefined>;
  readonly exited: Promise<unknown>;
}

const QUOTED_LENGTH_MAX = 200;

/** The tested program on one device. It is started for the first command, and again after it has been killed. */
export class Program {
  #running: Running | undefined;

  constructor(
    private readonly options: ProgramOptions,
    private readonly device: { readonly url: string; readonly user: string; readonly directory: string },
  ) {}

  /**
   * Sends a command, and returns its answer. A `sync` during which the program is killed has failed.
   *
   * @throws Mistake if the program gives no valid answer.
   */
  async call<Name extends CommandName>(command: Name, members: object = {}): Promise<Answer<Name>> {
    const { signal, timeoutMs, trace } = this.options;
    signal.throwIfAborted();
    const running = this.#running ?? (await this.#start());
    const text = JSON.stringify({ command, ...members });
    trace(`${this.device.user} stdin: ${text}`);
    running.child.stdin.write(`${text}\n`);
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise<never>((_, reject) => {
      const problem = `The program did not answer "${command}" within ${timeoutMs / 1_000} s.`;
      timer = setTimeout(() => reject(new Mistake(`${problem} Print one line, and flush standard output.`)), timeoutMs);
    });
    const { value } = await Promise.race([running.lines.next(), timeout]).finally(() => clearTimeout(timer));
    signal.throwIfAborted();
    if (this.#running !== running) return running.exited.then(() => parseAnswer(command, '{"error":"killed"}'));
    if (value === undefined) throw new Mistake(`The program exited instead of answering "${command}".`);
    trace(`${this.device.user} stdout: ${value}`);
    return parseAnswer(command, value);
  }

  /** Ends the program without a warning, as a crash would. */
  async kill(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    if (running?.child.pid === undefined) return;
    try {
      // The process group includes the children of a launcher such as `go run`.
      process.kill(-running.child.pid, "SIGKILL");
    } catch {
      // Windows has no process groups.
      running.child.kill("SIGKILL");
    }
    running.child.stdin.destroy();
    await running.exited;
  }

  async #start(): Promise<Running> {
    const { executable } = this.options;
    const child = spawn(executable, this.options.arguments, {
      stdio: ["pipe", "pipe", "inherit"],
      detached: true,
      windowsHide: true,
      env: { ...process.env, no_proxy: "127.0.0.1", NO_PROXY: "127.0.0.1" },
    });
    await once(child, "spawn").catch((cause: NodeJS.ErrnoException) => {
      throw new CommandError(`Cannot start ${JSON.stringify(executable)} (${cause.code}).`, {
        exitCode: EXIT_CODE.usage,
        remedy: "Pass an executable program and its arguments as separate words, after --.",
      });
    });
    // A program that has exited is reported when its answer is missing.
    child.stdin.on("error", () => undefined);
    const running = {
      child,
      lines: createInterface(child.stdout)[Symbol.asyncIterator](),
      exited: once(child, "exit"),
    };
    this.#running = running;
    await this.call("open", this.device);
    return running;
  }
}

const parseAnswer = <Name extends CommandName>(command: Name, line: string): Answer<Name> => {
  const json = v.safeParse(v.pipe(v.string(), v.parseJson()), line);
  const answer = v.safeParse(ANSWERS[command], json.output);
  if (answer.success) return answer.output;
  const path = v.getDotPath(answer.issues[0]);
  const problem = path
    ? `has a missing or malformed "${path}"`
    : "is not a JSON object on one line. Write logs to standard error. The line was";
  throw new Mistake(`The answer to "${command}" ${problem}: ${line.slice(0, QUOTED_LENGTH_MAX)}`);
};
