import type { Attribute } from "../model/schema.js";
import { asOperand } from "../model/value-types.js";
import { isPlainObject } from "../model/values.js";
import type { Dice } from "./dice.js";

const MAP_KEYS = ["de", "fr", "", "a.b", "1", "constructor", "__proto__", "\u00e9"];

/** Draws a complete value. If it is not valid, exactly one of its parts is wrong. */
export const drawValue = (dice: Dice, attribute: Attribute, isValid = true): unknown => {
  const drawPart = (): unknown => dice.pick(attribute.valid);
  const wrongParts = isValid ? [] : [dice.pick(attribute.invalid)];
  if (attribute.merge === "set") return [...dice.several(3, drawPart), ...wrongParts];
  if (attribute.merge !== "map") return isValid ? drawPart() : wrongParts[0];
  const members = dice.several(2, () => [dice.pick(MAP_KEYS), drawPart()]);
  return Object.fromEntries([...members, ...wrongParts.map((part) => ["wrong", part])]);
};

/** Draws a change for `modify`: a removal, a complete value, an operation, or an edit of one member of `current`. */
export const drawChange = (dice: Dice, attribute: Attribute, current: unknown, isValid: boolean): unknown => {
  if (dice.chance(0.15)) return undefined;
  const value = drawValue(dice, attribute, isValid);
  if (attribute.merge === "register") return isValid && dice.chance(0.6) ? withMemberOf(dice, current, value) : value;
  if (dice.chance(0.4)) return value;
  // An application that builds an operation from optional arguments passes `undefined`.
  const optional = (operand: unknown): unknown => (dice.chance(0.35) ? undefined : operand);
  if (attribute.merge === "counter") return { increment: value };
  const drawRemoved = () => (drawValue(dice, attribute) as unknown[]).map((one) => asOperand(attribute, one));
  if (attribute.merge === "set") return { add: optional(value), remove: optional(drawRemoved()) };
  return { set: optional(value), remove: optional(dice.several(3, () => dice.pick(MAP_KEYS))) };
};

/** Replaces one member of `current` with that of `value`. Returns `value` unless both objects have that member. */
const withMemberOf = (dice: Dice, current: unknown, value: unknown): unknown => {
  if (!isPlainObject(current) || !isPlainObject(value)) return value;
  const key = dice.pickAny(Object.keys(value).filter((name) => Object.hasOwn(current, name)));
  return key === undefined ? value : { ...current, [key]: value[key] };
};
