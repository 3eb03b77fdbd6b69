import { EXIT_CODE } from "@concordat/system";

/**
 * Handles signals from the start of the process. Without a listener, SIGHUP would end a starting node, and process 1 of
 * a container would ignore SIGTERM.
 */
export class ServerSignals {
  /** Resolves with the first SIGTERM or SIGINT. */
  readonly stopped: Promise<NodeJS.Signals>;
  /** Called for the second SIGTERM or SIGINT. */
  onSecondStop: (signal: NodeJS.Signals) => void = () => process.exit(EXIT_CODE.failed);
  #reload: (() => void) | undefined;
  #isReloadAsked = false;

  constructor() {
    this.stopped = new Promise((resolve) => {
      let isFirst = true;
      const onStop = (signal: NodeJS.Signals): void => {
        if (!isFirst) this.onSecondStop(signal);
        isFirst = false;
        resolve(signal);
      };
      process.on("SIGTERM", onStop);
      process.on("SIGINT", onStop);
    });
    process.on("SIGHUP", () => {
      if (this.#reload) this.#reload();
      else this.#isReloadAsked = true;
    });
  }

  /**
   * Calls `reload` for each SIGHUP. If one has already arrived, calls it immediately, because the file may have changed
   * after it was read.
   */
  onReload(reload: () => void): void {
    this.#reload = reload;
    if (this.#isReloadAsked) reload();
  }
}

let signals: ServerSignals | undefined;

/** Installed by the first call. */
export const serverSignals = (): ServerSignals => {
  signals ??= new ServerSignals();
  return signals;
};
