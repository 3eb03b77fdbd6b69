import type { KindAttribute } from "@concordat/replica";
import { AREAS, type Attribute, type Schema } from "../model/schema.js";
import { TYPES, type TypeName } from "../model/value-types.js";
import { isPlainObject } from "../model/values.js";
import { Dice } from "./dice.js";

const TYPE_NAMES = Object.keys(TYPES) as TypeName[];
const KEY_TYPES: readonly TypeName[] = ["string", "integer", "date", "lowerCase", "cents", "escaped"];
const EMPTY_VALUES = { set: [], map: {}, counter: 0 };

/**
 * Draws the schema of a seed. Every item has an `area`, an integer `shelf` and a key `code`. The attributes `a` to `f`
 * have any type, merge type and options.
 */
export const drawSchema = (seed: number): Schema => {
  const dice = new Dice(`${seed} schema`);
  const areaRules = { index: true, ...dice.pick([{}, { fixed: true }]), ...dice.pick([{}, { initial: AREAS[0] }]) };
  const keyRules = dice.pick([{ unique: true }, { uniqueWith: ["shelf"] }]);
  const item = [
    declare("area", "string", areaRules),
    declare("shelf", "integer"),
    declare("code", dice.pick(KEY_TYPES), { ...keyRules, ...drawRename(dice, "code") }),
    ...[..."abcdef"].map((name) => drawAttribute(dice, name)),
  ];
  const line = [
    declare("area", "string", { index: true }),
    declare("item", "reference", { reference: "item", belongs: dice.pick([true, "cascade"] as const) }),
    declare("quantity", "integer"),
  ];
  const byName = (attributes: Attribute[]) => Object.fromEntries(attributes.map((one) => [one.name, one]));
  return { item: byName(item), line: byName(line) };
};

const declare = (name: string, typeName: TypeName, more: KindAttribute = {}): Attribute => {
  const merge = (more.merge ?? "register") as Attribute["merge"];
  const type = TYPES[typeName];
  const rules = merge === "counter" ? more : { ...type.rules, ...more };
  // A validator transforms a default like any other input.
  const defaultValue = merge === "register" && "default" in rules ? type.convert(rules.default) : rules.default;
  const storedDefault = merge === "register" ? defaultValue : undefined;
  return {
    ...type,
    name,
    storedName: rules.stored ?? name,
    typeName,
    merge,
    rules,
    indexRules: {},
    defaultValue,
    storedDefault,
  };
};

const drawRename = (dice: Dice, name: string): KindAttribute => (dice.chance(0.25) ? { stored: `old_${name}` } : {});

const drawAttribute = (dice: Dice, name: string): Attribute => {
  const drawnMerge = dice.pick(["register", "register", "register", "register", "set", "map", "counter"] as const);
  const typeName = drawnMerge === "counter" ? "integer" : dice.pick(TYPE_NAMES);
  // The option `validate` checks a whole set or map, and not its parts.
  const needsRegister =
    typeName === "file" || typeName === "natural" || (typeName === "reference" && drawnMerge === "map");
  const merge = needsRegister ? "register" : drawnMerge;
  const attribute = declare(name, typeName, {
    ...(merge !== "register" && { merge }),
    ...drawRename(dice, name),
    ...drawConstraint(dice, typeName, merge),
    ...(dice.chance(0.05) && { history: false }),
  });
  if (merge === "map" || typeName === "file") return attribute;
  const indexes = [{ index: true }, { ordered: true }, merge === "register" ? { indexWith: ["shelf"] } : {}];
  return { ...attribute, indexRules: dice.pick(indexes) };
};

const drawConstraint = (dice: Dice, typeName: TypeName, merge: Attribute["merge"]): KindAttribute => {
  const { conditions, valid } = TYPES[typeName];
  const isRegister = merge === "register";
  if (typeName === "file") return {};
  const withDefault = { default: isRegister ? dice.pick(valid) : EMPTY_VALUES[merge] };
  // A patch of one member must start from the default object.
  if (isRegister && valid.every(isPlainObject) && dice.chance(0.6)) return withDefault;
  return dice.pick([
    {},
    {},
    { required: true },
    withDefault,
    withDefault,
    conditions && (isRegister || merge === "set") ? { unique: true } : {},
    conditions && isRegister ? { uniqueWith: ["shelf"] } : {},
    typeName === "string" && isRegister ? { initial: "new" } : {},
  ]);
};
