import type { Uuid, Value } from "@concordat/crdt";
import type { KindAttribute, Kinds } from "../../api/entry-kinds.js";
import type { AttributeSchema, Schema } from "../../api/schema.js";
import type { StandardSchema } from "../../api/standard-schema.js";

/** One way to declare a set or a map, with the values that a history writes to it. */
export interface Declaration {
  /** The attribute's rules in the kind `group`. */
  readonly rules: KindAttribute;
  /** The attribute's rules in the `attributes` option, which apply to all entries. */
  readonly ofEvery?: AttributeSchema;
  /** Returns the valid value with the given number. */
  readonly value: (number: number) => Value;
}

export const uuidOf = (number: number): Uuid => `abcdef00-0000-4000-8000-${String(number).padStart(12, "0")}` as Uuid;

const textOf = (number: number): string => (number % 5 === 4 ? `é${"x".repeat(70)}${number}` : `t${number}`);

const dayOf = (number: number): string => `20${10 + number}-02-01`;

/** A 64-bit float and the equal bigint are different elements that share an index row. */
const wideNumberOf = (number: number): Value => {
  const wide = 2 ** 60 + 1_024 * Math.floor(number / 2);
  return number % 2 === 0 ? wide : BigInt(wide);
};

const validator = (isValid: (value: unknown) => boolean): StandardSchema => ({
  "~standard": {
    version: 1,
    vendor: "test",
    validate: (value) => (isValid(value) ? { value } : { issues: [{ message: "is rejected" }] }),
  },
});

/** Only a validator that sees the whole value can tell how many parts it has. */
const UNLUCKY_SIZES = validator((value) => Object.keys(Object(value)).length % 7 !== 6);

const SET = { merge: "set" } as const;
const STRINGS = { merge: "set", type: "string" } as const;
const REFERENCES = { merge: "set", reference: "person" } as const;

export const DECLARATIONS: Readonly<Record<string, Declaration>> = {
  members: { rules: REFERENCES, value: uuidOf },
  admins: { rules: { ...REFERENCES, required: true }, value: uuidOf },
  guests: { rules: SET, ofEvery: { merge: "set", reference: true }, value: uuidOf },
  seats: { rules: { ...REFERENCES, unique: true }, value: uuidOf },
  plain: { rules: SET, value: textOf },
  tags: { rules: { ...STRINGS, index: true }, value: textOf },
  needed: { rules: { ...STRINGS, index: true, required: true }, value: textOf },
  preset: { rules: { ...STRINGS, index: true, default: [] }, value: textOf },
  labels: { rules: SET, ofEvery: { merge: "set", index: true }, value: textOf },
  mails: { rules: { ...STRINGS, unique: true }, value: textOf },
  aliases: { rules: SET, ofEvery: { ...STRINGS, unique: true }, value: textOf },
  numbers: { rules: { merge: "set", type: "integer", index: true }, value: (number) => number * 2 ** (number % 40) },
  wide: { rules: { merge: "set", index: true }, value: wideNumberOf },
  sorted: { rules: { ...STRINGS, ordered: true }, value: (number) => `${"x".repeat(600 * (number % 2))}${number}` },
  capped: { rules: { ...STRINGS, index: true, validate: UNLUCKY_SIZES }, value: textOf },
  checked: { rules: { merge: "set", type: validator((value) => typeof value === "string") }, value: textOf },
  days: { rules: { ...STRINGS, format: "day", index: true }, value: dayOf },
  times: { rules: { merge: "set", type: "date", index: true }, value: (number) => `${dayOf(number)}T00:00:00.000Z` },
  scores: { rules: { merge: "map", type: "integer", required: true }, value: (number) => number },
  prices: { rules: { merge: "map", type: "string", index: true }, value: textOf },
  limits: { rules: { merge: "map", validate: UNLUCKY_SIZES }, value: (number) => number },
  options: { rules: { merge: "map" }, ofEvery: { merge: "map", type: "string" }, value: textOf },
};

/** Values that most declarations reject. */
export const ODD_VALUES: readonly Value[] = [7, 1.5, "nobody", ["t1"], uuidOf(1).toUpperCase(), uuidOf(100)];

/**
 * A version of the application's schema. `loose` accepts values that `strict` rejects, `reindexed` has other indexes,
 * and `registers` writes the same attributes with another merge type.
 */
export type SchemaVersion = "strict" | "loose" | "reindexed" | "registers";

const inVersion = <Rules extends KindAttribute | AttributeSchema>(rules: Rules, version: SchemaVersion): Rules => {
  if (version === "loose") return { merge: rules.merge } as Rules;
  if (version === "registers") return {} as Rules;
  return version === "reindexed" && rules.merge === "set" ? { ...rules, index: !rules.index } : rules;
};

/** Returns the options that declare the attributes `names`. */
export const schemaOf = (names: readonly string[], version: SchemaVersion): { kinds: Kinds; attributes: Schema } => {
  // Only a register can be part of a composite key or a compound index, but another node may store a set there.
  const keyRules = version === "registers" && { uniqueWith: names.slice(0, 1), indexWith: names.slice(-1) };
  const group: Record<string, KindAttribute> = { owner: { reference: "person", ...keyRules } };
  const team: Record<string, KindAttribute> = {};
  const attributes: Record<string, AttributeSchema> = {};
  for (const name of names) {
    const { rules, ofEvery } = DECLARATIONS[name] as Declaration;
    if (ofEvery) attributes[name] = inVersion(ofEvery, version);
    group[name] = inVersion(rules, version);
    team[name] = inVersion(rules, version === "registers" ? version : "reindexed");
  }
  // An `attributes` option with a type must declare every attribute.
  if (Object.values(attributes).some(({ type }) => type))
    for (const name of ["kind", "owner", ...names]) attributes[name] ??= { merge: group[name]?.merge ?? "register" };
  // A new kind makes an index change visit every entry, so that writes can overtake the change.
  return { kinds: { person: {}, group, team, ...(version === "reindexed" && { note: {} }) }, attributes };
};
