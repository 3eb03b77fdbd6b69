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
    const far = Math.sign(numberOf(input) - numberOf(output)) * Math.max(EXTREME, Math.abs(numberOf(input)) * 1_000);
    // A remainder can equal the output by coincidence, but not for two consecutive numbers.
    const extremes = [far, far + 1].map((number) => (typeof input === "string" ? String(number) : number));
    return typeof output === "number" && !Number.isNaN(far) && extremes.every(isAlsoOutputOf);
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

/** Returns whether a part was at most stripped, trimmed, case-folded, coerced, or changed by less than one. */
const isRespelled = ({ children, input, isAltered, output }: TracedPart): boolean => {
  if (!isAltered || output === undefined) return true;
  if (children.length > 0) return children.every(isRespelled);
  if (input === undefined || typeof input === "object" || typeof output === "object") return false;
  return (
    folded(input) === folded(output) || (typeof output !== "string" && Math.abs(Number(input) - Number(output)) < 1)
  );
};

const folded = (value: unknown): string => String(value).trim().toUpperCase().normalize();

const numberOf = (value: unknown): number => (typeof value === "object" ? Number.NaN : Number(value));
