import { compareKeys } from "@concordat/storage";
import { ReplicaError } from "../api/replica-error.js";
import { isOrderedText } from "../constraint/ordered-value.js";

/** The alphabetical order of a language. */
export interface Collation {
  readonly locale: string;
  /** Compares two results of `orderedValue`. Values other than strings keep their usual order. */
  readonly compare: typeof compareKeys;
}

/** This decoder tolerates a sort value that was truncated in the middle of a character. */
const UTF8 = new TextDecoder();

/** @throws ReplicaError `invalid_argument`. */
export const collationOf = (locale: unknown): Collation => {
  if (!isSupported(locale))
    throw new ReplicaError(
      "invalid_argument",
      `Unknown locale ${JSON.stringify(locale)}. Use a language tag, such as "de" or "sv-SE".`,
    );
  const collator = new Intl.Collator(locale);
  const texts = new WeakMap<Uint8Array, string>();
  const textOf = (value: Uint8Array): string => {
    if (!texts.has(value)) texts.set(value, UTF8.decode(value).slice(1, -2));
    return texts.get(value) as string;
  };
  return {
    locale,
    compare: (left, right) =>
      isOrderedText(left, 0) && isOrderedText(right, 0)
        ? collator.compare(textOf(left), textOf(right))
        : compareKeys(left, right),
  };
};

/** For an unsupported locale, `Intl.Collator` would silently use the language of the machine. */
const isSupported = (locale: unknown): locale is string => {
  try {
    return typeof locale === "string" && Intl.Collator.supportedLocalesOf(locale).length > 0;
  } catch {
    return false;
  }
};
