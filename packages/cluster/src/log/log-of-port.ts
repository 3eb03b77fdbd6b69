import type { Log } from "@concordat/replica";
import type { LogFields, Logger } from "./logger.js";

/** Adapts a replica's `Log` port to the `Logger` interface. */
export const loggerOfPort = (log: Log): Logger => {
  const write =
    (level: keyof Log) =>
    ({ event, ...fields }: LogFields, message: string): void =>
      log[level](event, message, fields);
  return { debug: write("debug"), info: write("info"), warn: write("warn"), error: write("error") };
};
