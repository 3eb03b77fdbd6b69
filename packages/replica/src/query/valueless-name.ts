import type { EntryKind } from "../api/entry-kinds.js";
import { ReplicaError } from "../api/replica-error.js";
import { type AttributeSchema, rulesOf, type Schema } from "../api/schema.js";
import { META_FIELDS, metaName } from "./entry-meta.js";

/**
 * Returns the error for a name that, according to the schema, has no value to sort or group by in entries of `kinds`.
 *
 * An undeclared attribute may have any name, even `customer.town`. A caller therefore throws the error only after it
 * has found no entry with a value.
 */
export const valuelessNameError = (
  name: string,
  schema: Schema,
  kinds: readonly EntryKind[],
): ReplicaError | undefined => {
  const declarationsOf = (own: string): AttributeSchema[] =>
    [rulesOf(schema, own), ...kinds.map((kind) => (kind.attributes.get(own) ?? kind.byStored.get(own))?.rules)].filter(
      (rules) => rules !== undefined,
    );
  const error = (reason: string): ReplicaError =>
    new ReplicaError(
      "invalid_argument",
      `Cannot sort, group or aggregate by ${JSON.stringify(name)}, because ${reason}`,
    );
  if (declarationsOf(name).length > 0) return undefined;
  const field = META_FIELDS.find((one) => metaName(one) === name);
  if (field)
    return error(
      `it is not an attribute. To sort by this metadata field, use orderBy=${name}, or { meta: "${field}" } in the library. For totals, store the value in an attribute.`,
    );
  for (let dot = name.lastIndexOf("."); dot > 0; dot = name.lastIndexOf(".", dot - 1)) {
    const outer = JSON.stringify(name.slice(0, dot));
    const declarations = declarationsOf(name.slice(0, dot));
    if (declarations.some(({ reference }) => reference))
      return error(
        `${outer} is a reference. Only the groups of one kind can follow a reference, so specify the kind, or use ${outer} itself.`,
      );
    if (declarations.length > 0)
      return declarations.every(isScalar)
        ? error(`${outer} is not a map or an object. Use ${outer} itself.`)
        : undefined;
  }
  return undefined;
};

const isScalar = ({ merge, type }: AttributeSchema): boolean =>
  merge === "counter" || (merge !== "map" && typeof type === "string" && type !== "json");
