import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import type { Call, Reply, Subjects } from "./subject-process.js";

/** A proxy for the functions of a module that runs in another process. */
export type Remote<Functions> = {
  readonly [Name in keyof Functions]: Functions[Name] extends (...inputs: infer Inputs) => infer Result
    ? (...inputs: Inputs) => Promise<Awaited<Result>>
    : never;
};

const running = new Set<ChildProcess>();

/**
 * Starts a benchmark subject in its own process, so that other code does not affect its results.
 *
 * @param packages the result of `packagesOf`, if the subject should use the packages of another version.
 */
export const startSubject = <Kind extends keyof Subjects>(
  kind: Kind,
  nodeOptions: readonly string[] = [],
  packages?: string,
): Remote<Subjects[Kind]> => {
  const execArgv = [...nodeOptions, ...(process.env.CONCORDAT_BENCH_NODE_OPTIONS?.split(" ") ?? [])];
  const given = packages === undefined ? [kind] : [kind, packages];
  const child = fork(new URL("subject.js", import.meta.url), given, { serialization: "advanced", execArgv });
  running.add(child);
  const waiting = new Map<number, (reply: Reply) => void>();
  child.on("message", (reply: Reply) => waiting.get(reply.id)?.(reply));
  child.on("exit", (code) => {
    for (const [id, settle] of waiting) settle({ id, error: `The ${kind} process exited with code ${code}.` });
  });
  let calls = 0;
  const call = async (name: string, inputs: readonly unknown[]): Promise<unknown> => {
    calls += 1;
    const id = calls;
    const replied = new Promise<Reply>((resolve) => waiting.set(id, resolve));
    child.send({ id, name, inputs } satisfies Call);
    const { result, error } = await replied;
    waiting.delete(id);
    if (error !== undefined) throw new Error(error);
    return result;
  };
  return new Proxy({} as Remote<Subjects[Kind]>, {
    // Resolving a promise with the proxy reads `then`, which must not look like a remote function.
    get: (_, name) => (name === "then" ? undefined : (...inputs: readonly unknown[]) => call(String(name), inputs)),
  });
};

/** Stops all subject processes. */
export const endSubjects = async (): Promise<void> => {
  const ending = [...running].filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
  running.clear();
  await Promise.all(
    ending.map((child) => {
      child.disconnect();
      return once(child, "exit");
    }),
  );
};
