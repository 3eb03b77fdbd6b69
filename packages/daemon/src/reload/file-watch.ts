import { stat } from "node:fs/promises";
import type { ApiListener } from "../listeners/api-listener.js";
import type { SyncListener } from "../sync/sync-listener.js";
import type { Reload } from "./reload.js";

export interface WatchedNode {
  readonly file: string;
  readonly reload: Reload;
  readonly clients: ApiListener | undefined;
  readonly browsers: SyncListener | undefined;
}

interface Refusal {
  /** A fingerprint of the files at the time of the failure. */
  readonly state: string;
  readonly isReload: boolean;
  readonly issues: readonly string[];
}

const LOOK_EVERY_MS = 5_000;

/**
 * Polls the files that can change while the node is running. It loads renewed TLS certificates, and gives early
 * warning if the node could not restart with its current configuration file.
 */
export class FileWatch {
  #seen: string | undefined;
  #refusal: Refusal | undefined;
  #looking: Promise<void> = Promise.resolve();
  readonly #timer: NodeJS.Timeout;

  constructor(private readonly node: WatchedNode) {
    this.#looking = this.#look();
    this.#timer = setInterval(() => {
      this.#looking = this.#looking.then(() => this.#look());
    }, LOOK_EVERY_MS).unref();
  }

  /** The reasons why the last reload failed, or why the node could not start with its current files. */
  get issues(): readonly string[] {
    return this.#refusal?.issues ?? [];
  }

  /** Reloads the configuration, and remembers any errors until the files change or a reload succeeds. */
  readonly reload: Reload = async (options = {}) => {
    const isReload = options.dryRun !== true;
    const state = await this.#stateOfFiles();
    const refuse = (issues: readonly string[]): void => {
      this.#refusal = { state, isReload, issues };
    };
    try {
      const outcome = await this.node.reload(options);
      if (outcome.kind === "invalid") refuse(outcome.issues);
      else if (isReload || !this.#refusal?.isReload || this.#refusal.state !== state) this.#refusal = undefined;
      // Schedule a dry run, because a real reload does not check the settings that need a restart.
      if (outcome.kind === "reloaded") this.#seen = undefined;
      return outcome;
    } catch (error) {
      refuse([error instanceof Error ? error.message : String(error)]);
      throw error;
    }
  };

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#looking;
  }

  async #look(): Promise<void> {
    const { browsers, clients } = this.node;
    await clients?.readTokens();
    const state = await this.#stateOfFiles();
    if (state === this.#seen) return;
    this.#seen = state;
    for (const listener of [clients, browsers]) await listener?.renewTls().catch(() => undefined);
    await this.reload({ dryRun: true }).catch(() => undefined);
  }

  async #stateOfFiles(): Promise<string> {
    const { browsers, clients, file } = this.node;
    const states = [file, ...(clients?.tlsFiles ?? []), ...(browsers?.tlsFiles ?? [])].map(async (path) => {
      const found = await stat(path, { bigint: true }).catch(() => undefined);
      return `${found?.ino} ${found?.size} ${found?.mtimeNs} ${found?.mode}`;
    });
    return (await Promise.all(states)).join();
  }
}
