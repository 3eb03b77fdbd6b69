import type { Log, LogFields } from "@concordat/replica";
import type { Logger } from "./logger.js";

/**
 * Returns the status message for a link in the given state. Returns `undefined` if the link is in another state or the
 * status is not available yet.
 */
export type TellOfLink = (
  origin: string,
  state: string,
) => { readonly message: string; readonly remedy?: string } | undefined;

export const replicaLog = (logger: Logger, tellOfLink: TellOfLink = () => undefined): Log => ({
  debug: (event, message, fields) => logger.debug({ event, ...plain(fields) }, message),
  info: (event, message, fields) => logger.info({ event, ...plain(fields) }, message),
  warn: (event, message, fields = {}) => {
    const { origin, state } = fields;
    const told = typeof origin === "string" && typeof state === "string" ? tellOfLink(origin, state) : undefined;
    const known = told?.remedy === undefined ? fields : { ...fields, remedy: told.remedy };
    logger.warn({ event, ...plain(known) }, told?.message ?? message);
  },
  error: (event, message, fields) => logger.error({ event, ...plain(fields) }, message),
});

/** Converts log fields to JSON values, because pino would write an error as `{}` and throws on a bigint. */
const plain = (fields: LogFields | undefined): LogFields =>
  Object.fromEntries(Object.entries(fields ?? {}).map(([name, value]) => [name, plainValue(value)]));

const plainValue = (value: unknown): unknown => {
  if (value instanceof Error) return value.message;
  return typeof value === "bigint" ? value.toString() : value;
};
