import { writeSync } from "node:fs";
import { allowsColour } from "@concordat/system";
import { type DestinationStream, type Logger, pino } from "pino";
import { humanLogStream } from "./human-log.js";
import { patientOutput } from "./patient-output.js";

export type { Logger } from "pino";

/** The log levels, from most to least verbose. */
export type LogLevel = "trace" | "debug" | "info" | "warn" | "error" | "fatal";

/**
 * Creates a logger that writes to stderr. It writes JSON lines with a stable `event` field, or human-readable lines on
 * a terminal. If `destination` is given, it writes JSON lines there instead.
 */
export const createLogger = (level: LogLevel, destination?: DestinationStream): Logger => {
  const options = {
    level,
    base: null,
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: (label: string) => ({ level: label }) },
  };
  if (destination) return pino(options, destination);
  return process.stderr.isTTY === true
    ? pino(options, humanLogStream(process.stderr, allowsColour(process.env)))
    : pino(
        options,
        patientOutput((bytes) => writeSync(2, bytes)),
      );
};
