import { answered, outputOf, type StandardSchema } from "./standard-schema.js";
import { keyOf, mapAt, type Path, partsAt, type TracedPart, traceParts, withInputs } from "./traced-part.js";

/** A meaningless string, and a value of the wrong type for a validator that accepts most strings. */
const NONSENSE: readonly unknown[] = ["\0", [[], []]];

/** A number that is beyond ordinary limits, but that still fits into 32 bits. */
const EXTREME = 1_000_000_007;

/**
 * Returns a validator's `output`, with the parts of `given` in place of fallbacks and clamped numbers. Zod's
 * `catch("open")` turns `"void"` into `"open"`, but a caller that looks for void orders does not mean the open ones.
 */
export const withoutFallbacks = (type: StandardSchema, given: unknown, output: unknown): unknown =>
  output === given ? given : withInputs(traceParts(type, given, output), fallbackTest(type, given));

/**
 * Returns a function that recognizes the parts of `given` that the validator has replaced with an unrelated value.
 * Standard Schema does not reveal a fallback or a limit, so the function tries nonsense and extreme numbers.
 */
export const fallbackTest = (type: StandardSchema, given: unknown): ((part: TracedPart) => boolean) => {
  const keysByProbe = new Map<string, Set<string>>();
  const outputKeysFor = (path: Path, probe: unknown): ReadonlySet<string> => {
    const id = JSON.stringify([path, probe]);
    const probed = (): unknown => mapAt(given, path, () => probe);
    const keys = keysByProbe.get(id) ?? new Set(partsAt(outputOf(type, probed()), path).map(keyOf));
    keysByProbe.set(id, keys);
    return keys;
  };
  return (part) => {
    const { input, output, path } = part;
    if (isRespelled(part)) return false;
    const isAlsoOutputOf = (probe: unknown): boolean => outputKeysFor(path, probe).has(keyOf(output));
    // Coercion to a boolean turns nonsense into true. Unlike a fallback, it turns an empty string into false.
    if (typeof output === "boolean" && output === Boolean(input) && isAlsoOutputOf("") !== isAlsoOutputOf("\0"))
      return false;
    if (NONSENSE.some(isAlsoOutputOf)) return true;
    // The validator may check the length and the characters before it falls back.
    if (typeof input === "string" && !/q/i.test(input) && isAlsoOutputOf("q".repeat(input.length))) return true;
    if (typeof output !== "number") return false;
    const accepted = extremesBeyond(numberOf(input), output)
      .map((pair): unknown[] => (typeof input === "string" ? pair.map(String) : pair))
      .find((pair) => pair.every((probe) => outputKeysFor(path, probe).size > 0));
    return accepted?.every(isAlsoOutputOf) ?? false;
  };
};

/**
 * Returns the validator's output if it converts `given` to another primitive type, such as a form's string to a number.
 * Otherwise it returns `given`. The result is neither a fallback nor clamped.
 */
export const coerced = (type: StandardSchema, given: unknown): unknown => {
  if (typeof given === "object" || given === undefined) return given;
  const output: unknown = answered(type, given);
  if (typeof output === "object" || typeof output === typeof given) return given;
  if (withoutFallbacks(type, given, output) === output) return output;
  const isNumeral = typeof given === "string" && given.trim() !== "" && Number.isFinite(Number(given));
  return isNumeral && typeof output === "number" ? Number(given) : given;
};

/**
 * Returns pairs of numbers that are much further from `output` than `given` is. A remainder can equal the output by
 * coincidence, but hardly twice. The second pair is for a validator that insists on a sign or on a multiple.
 */
const extremesBeyond = (given: number, output: number): number[][] => {
  if (Number.isNaN(given)) return [];
  const far = Math.sign(given - output) * Math.max(EXTREME, Math.abs(given) * 1_000);
  const scaled = [1_000, 1_001].map((factor) => (far * given > 0 ? given * factor : given / factor));
  return [[far, far + 1], ...(given === 0 ? [] : [scaled])];
};

/** Returns whether a part was at most stripped, trimmed, case-folded, coerced, or changed by less than one. */
const isRespelled = ({ children, input, isAltered, output, path }: TracedPart): boolean => {
  if (!isAltered) return true;
  if (output === undefined) return path.at(-1) !== null;
  if (children.length > 0) return children.every(isRespelled);
  if (input === undefined || typeof input === "object" || typeof output === "object") return false;
  return (
    folded(input) === folded(output) || (typeof output !== "string" && Math.abs(numberOf(input) - Number(output)) < 1)
  );
};

const folded = (value: unknown): string => String(value).trim().toUpperCase().normalize();

/** Coerces a value as a form's parser might. That includes the words for booleans, and amounts such as `"$0.00"`. */
const numberOf = (value: unknown): number => {
  if (typeof value === "object") return Number.NaN;
  if (typeof value !== "string" || !Number.isNaN(Number(value))) return Number(value);
  if (/^(FALSE|NO?|OFF|DISABLED)$/.test(folded(value))) return 0;
  if (/^(TRUE|Y(ES)?|ON|ENABLED)$/.test(folded(value))) return 1;
  return /\d/.test(value) ? Number(value.replace(/[^\d.-]/g, "")) : Number.NaN;
};
