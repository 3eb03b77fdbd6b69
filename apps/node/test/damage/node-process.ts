import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import type { InviteOptions, ReplicaStatus, ServeOptions } from "@concordat/concordat";

/** The attributes of entries, by UUID. */
export type Content = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

/** The calls that `campaign-node.mjs` answers. */
interface Calls {
  open(directory: string): void;
  serve(options: ServeOptions): void;
  stopServing(): void;
  invite(options: InviteOptions): string;
  join(token: string): void;
  create(content: Content): void;
  sell(uuid: string): void;
  get(uuids: readonly string[]): Content;
  /** Omits the entries whose read reports damage. An absent entry has no attributes. */
  getReadable(uuids: readonly string[]): Content;
  query(customer: string): Content;
  scan(): Content;
  backup(): Uint8Array;
  /** Returns the content of a backup, and leaves the node unchanged. */
  restore(backup: Uint8Array): Content;
  refresh(): { readonly kind: string };
  pullNow(): void;
  token(): string;
  hasSeen(token: string): boolean;
  verify(): readonly string[];
  status(): ReplicaStatus;
  warnings(): readonly string[];
  close(): void;
}

/** The process died, or was killed because it hung. */
export class Crash extends Error {}

const HANG_MS = 60_000;

/** A child process with an embedded node. It is reused until it crashes, because a start costs more than a trial. */
export class NodeProcess {
  #running: { readonly child: ChildProcess; readonly ended: Promise<Crash> } | undefined;

  /** @param ports The loopback ports to which the node may connect. */
  constructor(private readonly ports: readonly number[]) {}

  /** Makes one call at a time. After a call has rejected with a `Crash`, the next call starts a new process. */
  async call<N extends keyof Calls>(name: N, ...parameters: Parameters<Calls[N]>): Promise<ReturnType<Calls[N]>> {
    this.#running ??= this.#start();
    const { child, ended } = this.#running;
    const timer = setTimeout(() => child.kill("SIGKILL"), HANG_MS);
    // If the process has died, `ended` reports it.
    child.send([name, ...parameters], () => undefined);
    const answer = await Promise.race([once(child, "message"), ended]);
    clearTimeout(timer);
    if (answer instanceof Crash) {
      this.#running = undefined;
      throw answer;
    }
    const [{ result, error }] = answer;
    if (error !== undefined) throw new Error(`${name}: ${error}`);
    return result;
  }

  async kill(): Promise<void> {
    this.#running?.child.kill("SIGKILL");
    await this.#running?.ended;
    this.#running = undefined;
  }

  #start() {
    const child = fork(new URL("campaign-node.mjs", import.meta.url), this.ports.map(String), {
      // Parallel garbage collection would only add CPU time.
      execArgv: ["--single-threaded-gc"],
      serialization: "advanced",
      stdio: ["ignore", "ignore", "pipe", "ipc"],
    });
    let stderr = "";
    child.stderr?.on("data", (chunk) => {
      stderr = `${stderr}${chunk}`.slice(-1_000);
    });
    return { child, ended: once(child, "close").then(([code, signal]) => new Crash(`${signal ?? code} ${stderr}`)) };
  }
}
