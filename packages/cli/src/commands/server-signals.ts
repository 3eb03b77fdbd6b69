import { systemAbilities } from "@concordat/storage/operating-system";
import { EXIT_CODE } from "@concordat/system";

/**
 * Handles signals from the moment the process starts. Without a handler, SIGHUP would kill a node that is still
 * starting, and PID 1 in a container would ignore SIGTERM.
 */
export class ServerSignals {
  /** Resolves with the first stop signal, such as SIGTERM or SIGINT. */
  readonly stopped: Promise<NodeJS.Signals>;
  /** Called for the second stop signal. */
  onSecondStop: (signal: NodeJS.Signals) => void = () => process.exit(EXIT_CODE.failed);
  #reload: (() => void) | undefined;
  #isReloadAsked = false;

  constructor() {
    const { stopSignals } = systemAbilities();
    this.stopped = new Promise((resolve) => {
      let isFirst = true;
      const onStop = (signal: NodeJS.Signals): void => {
        if (!isFirst) this.onSecondStop(signal);
        isFirst = false;
        resolve(signal);
      };
      for (const signal of stopSignals) process.on(signal, onStop);
    });
    if (stopSignals.includes("SIGHUP")) return;
    process.on("SIGHUP", () => {
      if (this.#reload) this.#reload();
      else this.#isReloadAsked = true;
    });
  }

  /**
   * Calls `reload` for each SIGHUP. If a SIGHUP has already arrived, calls `reload` immediately, because the file may
   * have changed after it was read.
   */
  onReload(reload: () => void): void {
    this.#reload = reload;
    if (this.#isReloadAsked) reload();
  }
}

let signals: ServerSignals | undefined;

/** Returns the process's signal handlers, installing them on the first call. */
export const serverSignals = (): ServerSignals => {
  signals ??= new ServerSignals();
  return signals;
};
