import { fallbackTest } from "../api/fallbacks.js";
import { outputOf, type StandardSchema } from "../api/standard-schema.js";
import { alteredParts, idOf, keyOf, type TracedPart, traceParts } from "../api/traced-part.js";

export type PartTest = (part: TracedPart) => boolean;

interface CompletionOptions {
  /** Selects the inner parts that may still get a fallback of their own. */
  readonly isTolerated: PartTest;
  /**
   * Selects further members that get the fallback's value for the question. They may turn the object into another
   * variant of a union, so a member that the validator then strips counts as invalid.
   */
  readonly isTakenFromFallback?: PartTest;
}

/**
 * Returns a function that asks the validator whether it accepts a part of `whole`, once the part's missing members have
 * been filled in from its fallback.
 */
export const completionTest = (
  type: StandardSchema,
  whole: TracedPart,
  { isTolerated, isTakenFromFallback }: CompletionOptions,
): PartTest => {
  const complete = ({ children, input }: TracedPart): unknown => {
    if (children.length === 0) return input;
    if (Array.isArray(input)) {
      const elements = children.filter((child) => child.input !== undefined);
      // The elements of an array that is replaced as a whole cannot all be traced.
      return elements.length === input.length ? elements.map(complete) : input;
    }
    const members = children.map((child) => {
      const isTaken = child.input === undefined || isTakenFromFallback?.(child);
      return [child.path.at(-1), isTaken ? child.output : complete(child)];
    });
    return Object.fromEntries(members.filter(([, value]) => value !== undefined));
  };

  const completed = complete(whole);
  const output = outputOf(type, completed);
  if (output === undefined) return () => false;
  const altered = alteredParts(traceParts(type, completed, output));
  const alteredById = new Map(altered.map((part) => [idOf(part.path, part.input), part]));
  const isFallback = fallbackTest(type, completed);
  const isUnchecked: PartTest = (part) => isTakenFromFallback !== undefined && part.output === undefined;
  const isInvalid: PartTest = (part) =>
    part.input !== undefined && !isTolerated(part) && (isUnchecked(part) || isFallback(part));
  return (part) => {
    const answer = alteredById.get(idOf(part.path, complete(part)));
    if (answer === undefined) return true;
    return keyOf(answer.output) !== keyOf(part.output) && !alteredParts(answer).some(isInvalid);
  };
};
