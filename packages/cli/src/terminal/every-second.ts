import { setTimeout as sleep } from "node:timers/promises";
import { EXIT_CODE } from "@concordat/system";

/** Runs `work` once a second until the user presses Ctrl-C. The process then exits with code 0. */
export const everySecond = async (work: () => Promise<void>): Promise<never> => {
  process.once("SIGINT", () => process.exit(EXIT_CODE.ok));
  for (;;) {
    await work();
    await sleep(1_000);
  }
};

export const CLEAR_SCREEN = "\u001b[H\u001b[2J";
