import { compareKeys } from "@concordat/storage";
import { ReplicaError } from "../api/replica-error.js";
import { isOrderedText } from "../constraint/ordered-value.js";

/** The alphabetical order of a language. */
export interface Collation {
  readonly locale: string;
  /** Compares two results of `longSortKey`. Values other than strings keep their usual order. */
  readonly compare: typeof compareKeys;
}

/** This decoder tolerates invalid bytes, which a cursor can contain. */
const UTF8 = new TextDecoder();

/** @throws ReplicaError `invalid_argument`. */
export const collationOf = (locale: unknown): Collation => {
  if (!isWellFormed(locale))
    throw new ReplicaError(
      "invalid_argument",
      `Invalid locale ${JSON.stringify(locale)}. Use a language tag, such as "de" or "sv-SE".`,
    );
  // Without a fallback, an unsupported locale would get the language of the machine. English has Unicode's root order.
  const collator = new Intl.Collator([locale, `en${/-u(-\w{2,8})+/i.exec(locale)?.[0] ?? ""}`]);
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

const isWellFormed = (locale: unknown): locale is string => {
  try {
    return typeof locale === "string" && Intl.getCanonicalLocales(locale).length > 0;
  } catch {
    return false;
  }
};
