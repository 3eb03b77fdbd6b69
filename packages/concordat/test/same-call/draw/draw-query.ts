import type { Condition, Order, Query, Selection, Where } from "../model/calls.js";
import type { Attribute, Schema } from "../model/schema.js";
import { asOperand, GROUPS } from "../model/value-types.js";
import type { Dice } from "./dice.js";

const SEARCHES = ["tea", "TEA green", "zurich café", "example", "pepper"];

export const drawQuery = (dice: Dice, schema: Schema): Query => {
  const attributes = Object.values(schema.item);
  const pickName = (fits: (attribute: Attribute) => unknown): string => dice.pick(attributes.filter(fits)).name;
  const references = attributes.filter(({ typeName }) => typeName === "reference").map(({ name }) => name);
  return {
    selection: { where: drawWhere(dice, schema), ...(dice.chance(0.15) && drawSearch(dice, schema)) },
    order: dice.chance(0.3) ? {} : drawOrder(dice, attributes),
    limit: dice.pick([2, 3, 50]),
    totals: {
      by: pickName(({ conditions, merge }) => conditions && merge !== "map"),
      of: pickName((attribute) => attribute.typeName === "integer" && isSingle(attribute)),
    },
    include: dice.pick([undefined, "line.item", ...references]),
  };
};

/** Draws conditions on items. */
export const drawWhere = (dice: Dice, schema: Schema): Where => {
  const attributes = Object.values(schema.item).filter(({ name }) => name !== "area");
  // A validator may convert an operand, so these attributes are drawn more often.
  const validated = attributes.filter(({ conditions, hasValidator }) => conditions && hasValidator);
  const drawOne = (): Where => {
    const attribute = dice.pick(validated.length > 0 && dice.chance(0.4) ? validated : attributes);
    return { [attribute.name]: drawCondition(dice, attribute) };
  };
  return dice.pick<() => Where>([
    () => ({}),
    () => ({ or: [drawOne(), drawOne()] }),
    () => ({ ...drawOne(), ...drawOne() }),
    drawOne,
    drawOne,
    drawOne,
  ])();
};

const isSingle = ({ merge }: Attribute): boolean => merge === "register" || merge === "counter";

const drawOrder = (dice: Dice, attributes: readonly Attribute[]): Order => ({
  orderBy: dice.pick(attributes.filter((attribute) => attribute.conditions === "ranges" && isSingle(attribute))).name,
  reverse: dice.chance(0.5),
  missing: dice.chance(0.5) ? "last" : "omit",
});

const drawSearch = (dice: Dice, schema: Schema): Omit<Selection, "where"> => ({
  search: dice.pick(SEARCHES),
  ...(dice.chance(0.4) && { searchIn: ["code", dice.pick(Object.keys(schema.item))] }),
});

const drawCondition = (dice: Dice, attribute: Attribute): Condition => {
  const { conditions, convert, merge, typeName, valid } = attribute;
  if (!conditions || merge === "map" || dice.chance(0.1)) return { present: dice.chance(0.5) };
  if (typeName === "reference" && dice.chance(0.3)) return { where: { name: { eq: dice.pick([...GROUPS.values()]) } } };
  const drawStored = (): unknown => convert(dice.pick(valid));
  const drawOperand = (): unknown => (dice.chance(0.7) ? asOperand(attribute, dice.pick(valid)) : drawStored());
  // In a filter, different elements of a set can satisfy the two bounds.
  if (conditions === "ranges" && merge !== "set" && dice.chance(0.2))
    return { [dice.pick(["gt", "gte"])]: drawStored(), [dice.pick(["lt", "lte"])]: drawStored() };
  if (conditions === "ranges" && dice.chance(0.3)) return { [dice.pick(["gt", "gte", "lt", "lte"])]: drawStored() };
  if (typeName === "string" && dice.chance(0.3)) return { [dice.pick(["startsWith", "contains"])]: drawStored() };
  if (dice.chance(0.35)) return { in: [drawOperand(), ...dice.several(8, drawOperand)] };
  return { [dice.pick(["eq", "eq", "ne"])]: drawOperand() };
};
