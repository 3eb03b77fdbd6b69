import type { Value } from "@concordat/crdt";
import type { Claimed } from "./attribute-history.js";
import { possibleSums } from "./expected-counter.js";
import { type AttributeOperation, kindsWritten, type RecordedChange } from "./history.js";
import { valuesWrittenBy } from "./places.js";
import { valueName } from "./value-name.js";

/**
 * Checks that `shown` consists of values that `operations` wrote, regardless of their order. This weaker check applies
 * to the attributes for which the model cannot decide which write wins.
 *
 * @param mayRepeat Returns whether the increments of a change may be counted twice.
 */
export const whyNotWritten = (
  shown: Value | undefined,
  operations: readonly AttributeOperation[],
  { exempt }: Claimed,
  mayRepeat: (change: RecordedChange) => boolean = () => false,
): string | undefined => {
  const types = kindsWritten(operations);
  if (shown === undefined || (types.has("untold") && exempt("unknown-effect"))) return undefined;
  const written = new Set(operations.flatMap(({ effect }) => valuesWrittenBy(effect) ?? []));
  const isWritten = (value: Value): boolean => written.has(valueName(value));
  if (isWritten(shown) || (typeof shown === "object" && Object.values(shown).every(isWritten))) return undefined;
  if (typeof shown === "number" && types.has("counter")) {
    const starts = operations.flatMap(({ effect }) =>
      effect.kind === "register" && typeof effect.value === "number" ? [effect.value] : [],
    );
    const amounts = operations.map(({ change, effect }) =>
      effect.kind === "counter" ? [0, effect.amount, ...(mayRepeat(change) ? [2 * effect.amount] : [])] : [0],
    );
    if (possibleSums([[0, ...starts], ...amounts])?.includes(shown) ?? exempt("too-many-sums")) return undefined;
  }
  return `has the value ${valueName(shown)}, which nobody wrote`;
};
