import type { QueryPlan } from "../api/query.js";
import type { ParsedQuery } from "./parsed-query.js";
import { hasRange, soughtValues } from "./parsed-where.js";

/**
 * Returns the index that would let a query on a kind read only the matching entries, in order. Returns `undefined` if
 * the kind already has that index, or if no index would help.
 */
export const suggestedIndex = ({ conditions, of, keys }: ParsedQuery, plan: QueryPlan): QueryPlan["suggestedIndex"] => {
  if (of === undefined) return undefined;
  const orderBy = keys[0]?.read ? undefined : keys[0]?.name;
  const isRegister = (name: string): boolean => (of.schema[name]?.merge ?? "register") === "register";
  const equal = conditions.filter(({ eq }) => eq !== undefined).map(({ attribute }) => attribute);
  const isUnique = equal.some((name) => of.attributes.get(name)?.key?.every((part) => equal.includes(part.name)));
  if (isUnique || equal.some((name) => of.schema[name]?.unique)) return undefined;
  const last = orderBy ?? conditions.find((one) => hasRange(one) && !equal.includes(one.attribute))?.attribute;
  const parts = [...equal.filter((name) => name !== last), ...(last === undefined ? [] : [last])];
  const isServed =
    (!plan.sorts || orderBy === undefined) && parts.every((name) => name === orderBy || plan.answered.includes(name));
  if (parts.length > 0 && isServed) return undefined;
  const registers = parts.filter(isRegister);
  if (registers.length > 1) {
    // Each attribute can declare one compound index, and the attributes with an equality condition can come in any
    // order.
    const free = registers.find((name) => name !== last && !of.schema[name]?.indexWith);
    const leading = free ?? (registers[0] as string);
    const isDeclared = [...of.attributes.values()].some(({ indexParts = [] }) =>
      registers.every((name) => {
        const position = indexParts.findIndex((part) => part.name === name);
        return name === last ? position === registers.length - 1 : position >= 0 && position < registers.length;
      }),
    );
    return isDeclared ? undefined : { [leading]: { indexWith: registers.filter((name) => name !== leading) } };
  }
  if (last !== undefined && !of.schema[last]?.ordered) return { [last]: { ordered: true } };
  const sought = plan.index === undefined ? conditions.find(soughtValues)?.attribute : undefined;
  return sought === undefined || of.schema[sought]?.index ? undefined : { [sought]: { index: true } };
};
