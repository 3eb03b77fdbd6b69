import { misspelt } from "./misspelt.js";

/**
 * Lists every option of a call. The compiler rejects a list that omits an option. An option with the value `"internal"`
 * is accepted, but no message suggests it.
 */
export type KnownOptions<T> = Readonly<Record<keyof T, unknown>>;

/** An option that a call does not have. */
export interface UnknownOption {
  readonly name: string;
  /** Names the option, and then the nearest known option, or else all known options. */
  readonly message: string;
}

/**
 * Finds the first option that is set, but is not a key of `known`. An option whose value is `undefined` is not set.
 * Each package throws its own error with the message.
 */
export const findUnknownOption = (options: object | undefined, known: object): UnknownOption | undefined => {
  for (const name in options) {
    if (Object.hasOwn(known, name) || options[name as keyof object] === undefined) continue;
    return { name, message: `Unknown option ${JSON.stringify(name.slice(0, 100))}. ${remedyFor(name, known)}` };
  }
  return undefined;
};

/**
 * Rejects an unknown option, for a package whose own errors describe only failures at run time.
 *
 * @throws TypeError with the code `invalid_argument`.
 */
export const expectKnownOptions = <T extends object>(options: T | undefined, known: KnownOptions<T>): void => {
  const unknown = findUnknownOption(options, known);
  if (unknown) throw Object.assign(new TypeError(unknown.message), { code: "invalid_argument" });
};

const remedyFor = (name: string, known: object): string => {
  const names = Object.keys(known).filter((option) => known[option as keyof object] !== "internal");
  const meant = misspelt(name, names);
  if (meant !== undefined) return `Did you mean ${JSON.stringify(meant)}?`;
  return names.length > 0 ? `Valid options are: ${names.join(", ")}.` : "This call takes no options.";
};
