import { writeSync } from "node:fs";
import { RecentWarnings } from "@concordat/cluster/node";
import { starPrivateKeys } from "@concordat/config/internal";
import { allowsColour } from "@concordat/system";
import { type DestinationStream, type Logger, type LoggerOptions, levels, pino } from "pino";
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
  const warnings = new RecentWarnings();
  const logger = loggerWith(level, destination, {
    streamWrite: starPrivateKeys,
    logMethod(args, write, severity) {
      const [fields, message]: readonly unknown[] = args;
      const { event }: { readonly event?: unknown } = Object(fields);
      if (severity >= WARN && typeof event === "string") warnings.note({ ...Object(fields), event }, String(message));
      write.apply(this, args);
    },
  });
  warningsByLogger.set(logger, warnings);
  return logger;
};

const WARN = levels.values.warn ?? 0;

const warningsByLogger = new WeakMap<Logger, RecentWarnings>();

/** Returns the most recent warnings written by a logger that `createLogger` created. */
export const warningsOf = (logger: Logger): RecentWarnings | undefined => warningsByLogger.get(logger);

const loggerWith = (
  level: LogLevel,
  destination: DestinationStream | undefined,
  hooks: NonNullable<LoggerOptions["hooks"]>,
): Logger => {
  const options = {
    hooks,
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
