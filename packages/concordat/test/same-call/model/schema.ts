import type { KindAttribute } from "@concordat/replica";
import type { TypeName, ValueType } from "./value-types.js";

export interface Attribute extends ValueType {
  readonly name: string;
  readonly storedName: string;
  readonly typeName: TypeName;
  readonly merge: "register" | "set" | "map" | "counter";
  /** The options that declare an index. Some databases omit them, because no result may depend on an index. */
  readonly indexRules: KindAttribute;
  /** The value that reads return if the entry has none. */
  readonly defaultValue?: unknown;
  /** The value that a creation stores if it is given none. */
  readonly storedDefault?: unknown;
}

/** A line belongs to an item. Only the attributes of an item are drawn freely. */
export type KindName = "item" | "line";

export type Schema = Readonly<Record<KindName, Readonly<Record<string, Attribute>>>>;

export const KIND_NAMES: readonly KindName[] = ["item", "line"];

export const AREAS = ["north", "south"] as const;

export const attributeOf = (schema: Schema, kind: KindName, name: string): Attribute => schema[kind][name] as Attribute;

/** Returns the names of the attributes that must be unique together with `attribute`, if it is a key. */
export const keyNamesOf = ({ name, rules }: Attribute): string[] =>
  rules.unique || rules.uniqueWith ? [name, ...(rules.uniqueWith ?? [])] : [];
