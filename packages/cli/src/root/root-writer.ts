import { type ChildProcess, fork } from "node:child_process";
import { CommandError, type Failure } from "@concordat/system";

export type Append = (bytes: Uint8Array) => Promise<void>;
/** Passes the content of a file to `append`. */
export type Produce = (append: Append) => Promise<void>;

export type WriterRequest =
  | { readonly kind: "change"; readonly name: string; readonly options: unknown }
  | { readonly kind: "append"; readonly bytes: Uint8Array }
  | { readonly kind: "end" };

export type WriterReply =
  | { readonly kind: "needs-content" }
  | { readonly kind: "done"; readonly config: Buffer | undefined }
  | { readonly kind: "failed"; readonly failure: Failure };

/**
 * A child process that stays root, and changes one file for a command that has become the node's user. An open descriptor
 * would not be enough, because an atomic write ends with a rename.
 */
export class RootWriter {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;
  #onReply: (reply?: WriterReply) => void = () => undefined;

  constructor(readonly file: string) {
    this.#child = fork(process.argv[1] ?? "", ["--root-writer", file], {
      // The child must outlive Ctrl-C, so that it can remove an unfinished file.
      detached: true,
      serialization: "advanced",
      stdio: ["ignore", "ignore", "inherit", "ipc"],
    });
    this.#child.on("message", (reply: WriterReply) => this.#onReply(reply));
    this.#exited = new Promise((resolve) => this.#child.on("error", resolve).on("exit", resolve));
    void this.#exited.then(() => this.#onReply());
  }

  /** Applies one of the `FILE_CHANGES`, and returns its result. If `produce` throws, only `close` may be called. */
  async change(name: string, options: unknown, produce: Produce): Promise<Buffer | undefined> {
    let reply = await this.#ask({ kind: "change", name, options });
    if (reply.kind === "needs-content") {
      await produce(async (bytes) => void (await this.#ask({ kind: "append", bytes })));
      reply = await this.#ask({ kind: "end" });
    }
    return reply.kind === "done" ? reply.config : undefined;
  }

  /** Ends the process, which first removes an unfinished file. */
  async close(): Promise<void> {
    if (this.#child.connected) this.#child.disconnect();
    await this.#exited;
  }

  async #ask(request: WriterRequest): Promise<WriterReply> {
    const reply = await new Promise<WriterReply | undefined>((resolve) => {
      this.#onReply = resolve;
      this.#child.send(request, (error) => error && resolve(undefined));
    });
    if (reply === undefined)
      throw new CommandError(`Cannot write ${this.file}: the process that writes it as root has exited.`, {
        code: "unwritable",
        remedy: "Run the command again.",
      });
    if (reply.kind !== "failed") return reply;
    const { message, code, ...options } = reply.failure;
    throw new CommandError(message, { ...options, relayedCode: code });
  }
}
