import { describeFailure } from "@concordat/system";
import { type ChangeOptions, FILE_CHANGES } from "../root/file-changes.js";
import type { Produce, WriterReply, WriterRequest } from "../root/root-writer.js";

/** Runs the child process of a `RootWriter`, until the command disconnects or is killed. */
export const runRootWriter = async (file: string): Promise<void> => {
  // A service manager signals both processes, and the command decides what happens to the file.
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => undefined);
  let request = await receive();
  while (request?.kind === "change") {
    const change = FILE_CHANGES[request.name as keyof ChangeOptions];
    const reply = await change(file, request.options as never, receiveContent).then(
      (config): WriterReply => ({ kind: "done", config }),
      failedReply,
    );
    request = await receive(reply);
  }
};

const receiveContent: Produce = async (append) => {
  for (;;) {
    const request = await receive({ kind: "needs-content" });
    if (request?.kind === "end") return;
    if (request?.kind !== "append") throw new Error("The command ended before the file was complete.");
    await append(request.bytes);
  }
};

const failedReply = (error: unknown): WriterReply => {
  // An error would lose its own properties on the way to the other process.
  const { exitCode, code, message, remedy, details } = describeFailure(error);
  return { kind: "failed", failure: { exitCode, code, message, remedy, details } };
};

/** Sends the reply to the previous request. Returns the next request, or `undefined` once the command has ended. */
const receive = (reply?: WriterReply): Promise<WriterRequest | undefined> =>
  new Promise((resolve) => {
    if (!process.connected) return resolve(undefined);
    const settle = (request?: unknown): void => {
      process.off("message", settle).off("disconnect", settle);
      resolve(request as WriterRequest | undefined);
    };
    process.on("message", settle).on("disconnect", settle);
    if (reply) process.send?.(reply, (error: Error | null) => error && settle());
  });
