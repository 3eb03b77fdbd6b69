import { type RunningCommand, startCommand } from "./command.js";
import { eventually } from "./eventually.js";
import type { TestNode } from "./node.js";

export interface RunningUi {
  readonly command: RunningCommand;
  /** The one-time link. */
  readonly url: string;
  readonly port: number;
  /** The base path of the web UI, with a leading and a trailing slash. */
  readonly path: string;
  readonly token: string;
  /** Sends Ctrl-C. Resolves with the exit code. */
  stop(): Promise<number | null>;
}

export const startUi = async (node: Pick<TestNode, "directory">, ...args: string[]): Promise<RunningUi> => {
  const command = startCommand(["ui", ...args], node.directory);
  const output = await Promise.race([
    eventually(
      () => command.output.stdout,
      (text) => text.includes("\n"),
    ),
    command.exited.then(({ exitCode, stderr }) => {
      throw new Error(`concordat ui exited with ${exitCode}: ${stderr}`);
    }),
  ]);
  const url = new URL(output.trim());
  return {
    command,
    url: url.href,
    port: Number(url.port),
    path: url.pathname,
    token: url.hash.slice(1),
    stop: async () => {
      command.interrupt();
      return (await command.exited).exitCode;
    },
  };
};
