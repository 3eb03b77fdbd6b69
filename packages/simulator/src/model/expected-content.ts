import type { Value } from "@concordat/crdt";
import type { AttributeHistory, Claimed } from "./attribute-history.js";
import { hasRivalStarts, whyNotSum } from "./expected-counter.js";
import { newestOf, whyNotField } from "./expected-field.js";
import { type AttributeOperation, changesAnything, type Effect, isKnownTo, kindsWritten } from "./history.js";
import { valueName } from "./value-name.js";
import { whyNotWritten } from "./written-values.js";

type Check = (shown: Value | undefined, creations: readonly AttributeHistory[], claimed: Claimed) => string | undefined;

/**
 * Returns why `shown` cannot be the value of an attribute after the writes to the entry's `creations`, or `undefined`
 * if the value is possible.
 *
 * The model is deliberately simple: the newest write wins for a register, a set element and a map key, and a counter is
 * a sum.
 */
export const whyNotShown: Check = (shown, creations, claimed) => {
  const operations = operationsIn(creations);
  const [type, otherType] = kindsWritten(operations);
  if (otherType !== undefined) return whyNotConverted(shown, creations, claimed);
  switch (type) {
    case "register":
      return whyNotRegister(shown, creations, claimed);
    case "set":
      return whyNotElements(shown, creations, claimed);
    case "map":
      return whyNotKeys(shown, creations, claimed);
    case "counter":
      return whyNotCounter(shown, creations, claimed);
    default:
      return whyNotWritten(shown, operations, claimed);
  }
};

const operationsIn = (creations: readonly AttributeHistory[]): AttributeOperation[] =>
  creations.flatMap(({ operations }) => operations);

/** Checks an attribute that was written under several merge types. */
const whyNotConverted: Check = (shown, creations, claimed) => {
  const [only, other] = creations.filter(({ operations }) => operations.length > 0);
  const operations = only && !other ? convertedOperations(only.operations, claimed) : undefined;
  if (only && operations) return whyNotShown(shown, [{ ...only, operations }], claimed);
  claimed.exempt("mixed-merge-types");
  return whyNotWritten(shown, operationsIn(creations), claimed);
};

/**
 * Converts the writes to a register that became a set or a counter, which starts with the register's value. Returns
 * `undefined` unless the replica is known to have every change. In addition, each writer that added to the attribute
 * must have seen the register's value, and must not have repeated any of its elements.
 */
const convertedOperations = (
  operations: readonly AttributeOperation[],
  { isCertain }: Claimed,
): AttributeOperation[] | undefined => {
  const written = operations.filter(({ effect }) => changesAnything(effect));
  const plain = written.filter(({ effect }) => effect.kind === "register");
  const added = written.filter(({ effect }) => effect.kind !== "register");
  const last = newestOf(plain);
  if (last?.effect.kind !== "register" || added.length === 0) return undefined;
  const isSequential =
    written.every(({ change }) => isCertain(change)) &&
    [last, ...added].every((one) => plain.every((old) => old === one || isKnownTo(one.change, old.change)));
  if (!isSequential || operations.some(({ effect }) => effect.kind === "set" && effect.isSame)) return undefined;
  const { value } = last.effect;
  const startingWith = (effect: Effect): AttributeOperation[] => [{ change: last.change, effect }, ...added];
  if (Array.isArray(value)) return startingWith({ kind: "set", present: value, absent: [] });
  return typeof value === "number" ? startingWith({ kind: "counter", amount: value }) : undefined;
};

const whyNotCounter: Check = (shown, creations, claimed) => {
  const why = whyNotSum(shown, creations, claimed);
  const operations = operationsIn(creations);
  const isUndecided = why !== undefined && hasRivalStarts(operations) && claimed.exempt("mixed-merge-types");
  return isUndecided ? whyNotWritten(shown, operations, claimed) : why;
};

const whyNotRegister: Check = (shown, creations, claimed) => {
  const valuesOf = (effect: Effect): (Value | undefined)[] =>
    effect.kind === "register" && !effect.isSame ? [effect.value] : [];
  const why = whyNotField(shown, creations, claimed, valuesOf);
  if (why === undefined || !Array.isArray(shown)) return why;
  // A node whose schema declares a set returns the winner's elements, together with those of concurrent arrays.
  const operations = operationsIn(creations);
  const elements = new Set(shown.map(valueName));
  const hasWinner = operations
    .flatMap(({ effect }) => valuesOf(effect))
    .filter((value) => !Array.isArray(value) || value.every((element) => elements.has(valueName(element))))
    .some((value) => whyNotField(value, creations, claimed, valuesOf) === undefined);
  return hasWinner && claimed.exempt("mixed-merge-types") ? whyNotWritten(shown, operations, claimed) : why;
};

const whyNotElements: Check = (shown, creations, claimed) => {
  if (shown !== undefined && !Array.isArray(shown)) return `has the value ${valueName(shown)}, but is a set`;
  const elements: readonly Value[] = shown ?? [];
  const added = operationsIn(creations).flatMap(({ effect }) => (effect.kind === "set" ? effect.present : []));
  for (const [name, meant] of new Map([...elements, ...added].map((element) => [valueName(element), element]))) {
    const isMeant = (element: Value): boolean => valueName(element) === name;
    const valuesOf = (effect: Effect): (Value | undefined)[] =>
      effect.kind === "set"
        ? [...(effect.absent.some(isMeant) ? [undefined] : []), ...effect.present.filter(isMeant)]
        : [];
    const collides = (effect: Effect): boolean =>
      effect.kind === "set" && effect.absent.some((one) => !isMeant(one) && claimed.haveSameTrace("set", one, meant));
    const why = whyNotField(elements.find(isMeant), creations, claimed, valuesOf, { name: meant, collides });
    if (why) return `element ${name} ${why}`;
  }
  return undefined;
};

const whyNotKeys: Check = (shown, creations, claimed) => {
  if (shown !== undefined && (typeof shown !== "object" || Array.isArray(shown)))
    return `has the value ${valueName(shown)}, but is a map`;
  const values = new Map<string, Value>(Object.entries(shown ?? {}));
  const written = operationsIn(creations).flatMap(({ effect }) =>
    effect.kind === "map" ? Object.keys(effect.values) : [],
  );
  for (const key of new Set([...values.keys(), ...written])) {
    const valuesOf = (effect: Effect): (Value | undefined)[] => {
      if (effect.kind !== "map") return [];
      if (Object.hasOwn(effect.values, key)) return [effect.values[key]];
      return effect.removed.includes(key) ? [undefined] : [];
    };
    const collides = (effect: Effect): boolean =>
      effect.kind === "map" && effect.removed.some((one) => one !== key && claimed.haveSameTrace("map", one, key));
    const why = whyNotField(values.get(key), creations, claimed, valuesOf, { name: key, collides });
    if (why) return `key ${key} ${why}`;
  }
  return undefined;
};
