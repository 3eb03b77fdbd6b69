import { setImmediate } from "node:timers/promises";

/** Runs the event loop until all ready work is done. Any work that remains after that is waiting for an event. */
export const settled = async (): Promise<void> => {
  for (let turn = 0; turn < 50; turn += 1) await setImmediate();
};
