import { ReplicaError } from "@concordat/replica";
import { findUnknownOption } from "@concordat/storage/internal";

/** Describes the values that an option accepts. */
export interface OptionCheck {
  /** The description for error messages, such as "an array". */
  readonly takes: string;
  readonly accepts: (value: unknown) => boolean;
  /** Whether the option must be given. Other options may be `undefined` or `null`. */
  readonly isRequired?: boolean;
  /** Whether a parser validates the value later, with a more specific message. */
  readonly isParsed?: boolean;
}

/** Lists every option of `T`. The compiler rejects a list that omits an option. */
export type OptionChecks<T> = Readonly<Record<keyof T, OptionCheck>>;

/** The check for an option that is parsed from a string, or from a value that converts to a string, such as a `URL`. */
export const PARSED_STRING: OptionCheck = {
  takes: "a string",
  accepts: (value) => typeof value === "string",
  isParsed: true,
};

/**
 * Validates options for callers that have no type checking, and rejects unknown options.
 *
 * @param subject how error messages refer to `given`. Each message starts with this text.
 * @throws ReplicaError `invalid_argument`.
 */
export const expectOptions = (given: unknown, checks: Readonly<Record<string, OptionCheck>>, subject: string): void => {
  if (typeof given !== "object" || given === null || Array.isArray(given))
    throw invalid(`${subject} must be an object, but got ${described(given)}.`);
  const options = given as Readonly<Record<string, unknown>>;
  const unknown = findUnknownOption(options, checks);
  if (unknown) throw invalid(unknown.message);
  for (const [name, { accepts, isParsed, isRequired, takes }] of Object.entries(checks)) {
    const value = options[name];
    const isOmitted = !isRequired && (value === undefined || value === null);
    if (!isOmitted && !isParsed && !accepts(value))
      throw invalid(`The option ${name} must be ${takes}, but got ${described(value)}.`);
  }
};

const described = (value: unknown): string => {
  if (typeof value === "string") return JSON.stringify(value.slice(0, 60));
  if (typeof value === "function") return "a function";
  if (Array.isArray(value)) return "an array";
  return typeof value === "object" && value !== null ? "an object" : String(value);
};

const invalid = (message: string): ReplicaError => new ReplicaError("invalid_argument", message);
