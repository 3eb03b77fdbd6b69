/** The fields of a log record. `event` is stable, so that alerts can match on it. */
export interface LogFields {
  readonly event: string;
  readonly [field: string]: unknown;
}

/** A structured logger. A pino logger satisfies this interface. */
export interface Logger {
  debug(fields: LogFields, message: string): void;
  info(fields: LogFields, message: string): void;
  warn(fields: LogFields, message: string): void;
  error(fields: LogFields, message: string): void;
}
