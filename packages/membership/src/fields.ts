import type { Value } from "@concordat/crdt";
import { decodeValue, ProtocolError } from "@concordat/protocol";
import { isCaller } from "./caller.js";
import { MEMBER_KEY_BYTES, type MemberKey, memberKeyFromBytes, memberKeyToBytes } from "./member-key.js";

/** A codec for one value in a message, a statement or a token. */
export interface Field<T> {
  write(value: T): Value;
  /** Decodes a value. Throws `Malformed` if it has the wrong shape. */
  read(value: Value): T;
}

/** A field that is encoded as an array of other fields. */
export interface ArrayField<T> extends Field<T> {
  write(value: T): readonly Value[];
}

class Malformed extends Error {}

const malformed = (problem: string): never => {
  throw new Malformed(problem);
};

/** Decodes canonically encoded bytes. If they are malformed, throws the error that `refuse` creates. */
export const decodeField = <T>(bytes: Uint8Array, { read }: Field<T>, refuse: (problem: string) => Error): T => {
  try {
    return read(decodeValue(bytes));
  } catch (error) {
    throw error instanceof Malformed || error instanceof ProtocolError ? refuse(error.message) : error;
  }
};

const scalar = <T extends Value>(what: string, is: (value: Value) => value is T): Field<T> => ({
  write: (value) => value,
  read: (value) => (is(value) ? value : malformed(`expected ${what}`)),
});

/** An integer between 0 and 2^53 - 1. */
export const integer = scalar(
  "an integer",
  (value): value is number => typeof value === "number" && Number.isSafeInteger(value) && value >= 0,
);

export const signedInteger = scalar("an integer", (value): value is number => Number.isSafeInteger(value));

export const boolean = scalar("true or false", (value): value is boolean => typeof value === "boolean");

export const text = (lengthMax: number): Field<string> =>
  scalar(
    `a string of at most ${lengthMax} characters`,
    (value): value is string => typeof value === "string" && value.length <= lengthMax,
  );

/** Returns the codec for an outbound-only node's name, which must not be empty or look like an origin. */
export const callerName = (lengthMax: number): Field<string> =>
  scalar(
    "the name of an outbound-only node",
    (value): value is string =>
      typeof value === "string" && value !== "" && value.length <= lengthMax && isCaller(value),
  );

export const bytes = (lengthMin: number, lengthMax = lengthMin): Field<Uint8Array> =>
  scalar(
    `${lengthMax} bytes`,
    (value): value is Uint8Array =>
      value instanceof Uint8Array && value.length >= lengthMin && value.length <= lengthMax,
  );

export const memberKey: Field<MemberKey> = {
  write: memberKeyToBytes,
  read: (value) => memberKeyFromBytes(bytes(MEMBER_KEY_BYTES).read(value)),
};

/** Returns a codec for a value from `words`. The value is encoded as its index in the list. */
export const oneOf = <T extends string>(words: readonly T[]): Field<T> => ({
  write: (word) => words.indexOf(word),
  read: (value) => words[integer.read(value)] ?? malformed(`expected one of ${words.join(", ")}`),
});

/**
 * Returns a codec for an optional value. A missing value is encoded as `placeholder`, because the value encoding has no
 * nil.
 */
export const optional = <T>({ write, read }: Field<T>, placeholder = false): Field<T | undefined> => ({
  write: (value) => (value === undefined ? placeholder : write(value)),
  read: (value) => (value === placeholder ? undefined : read(value)),
});

/** Returns a codec for a list of at most `countMax` items. */
export const list = <T>(countMax: number, { write, read }: Field<T>): Field<readonly T[]> => ({
  write: (all) => all.map(write),
  read: (value) =>
    Array.isArray(value) && value.length <= countMax
      ? value.map(read)
      : malformed(`expected an array of at most ${countMax} items`),
});

/**
 * Returns a codec for an object that is encoded as an array, with one element for each of `fields` in order. Extra
 * elements, which later versions may add, are ignored.
 *
 * @param countMin The number of elements that every version sends. Any further trailing elements are omitted if they
 * are undefined, false or empty, and are then decoded as undefined.
 */
export const record = <T extends object>(
  fields: { readonly [Name in keyof T]-?: Field<T[Name]> },
  countMin = Object.keys(fields).length,
): ArrayField<T> => {
  const all = Object.entries<Field<unknown>>(fields as Readonly<Record<string, Field<unknown>>>);
  return {
    write: (value) => {
      const values = all.map(([name]) => (value as Record<string, unknown>)[name]);
      while (values.length > countMin && isNothing(values.at(-1))) values.pop();
      return values.map((one, at) => (all[at] as (typeof all)[number])[1].write(one));
    },
    read: (value) => {
      if (!Array.isArray(value)) return malformed("expected an array");
      if (value.length < countMin) return malformed(`expected at least ${countMin} fields, but got ${value.length}`);
      return Object.fromEntries(all.slice(0, value.length).map(([name, { read }], at) => [name, read(value[at])])) as T;
    },
  };
};

/** Returns a codec for a tagged union, which is encoded as an array of the `kind` followed by that kind's fields. */
export const oneKindOf = <T extends { readonly kind: string }>(
  what: string,
  fields: { readonly [Kind in T["kind"]]: ArrayField<Omit<Extract<T, { readonly kind: Kind }>, "kind">> },
): Field<T> => {
  const all = new Map(Object.entries<ArrayField<object>>(fields as Readonly<Record<string, ArrayField<object>>>));
  return {
    write: (value) => [value.kind, ...(all.get(value.kind)?.write(value) ?? [])],
    read: (value) => {
      const [kind, ...rest] = Array.isArray(value) ? value : [];
      const known = all.get(String(kind)) ?? malformed(`unknown ${what} kind ${JSON.stringify(kind)}`);
      return { kind, ...known.read(rest) } as unknown as T;
    },
  };
};

const isNothing = (value: unknown): boolean =>
  value === undefined || value === false || (Array.isArray(value) && value.length === 0);
