import { mapMembers, valueToJson } from "@concordat/json";
import {
  type AttributeSchema,
  type DeclaredKind,
  declaredKinds,
  inDeclaredOrder,
  type Replica,
} from "@concordat/replica";
import { nameScopeOfReplica } from "@concordat/replica/internal";
import type * as v from "valibot";
import type { schemaShape } from "./schema-shape.js";
import { describeValidator } from "./validator-description.js";

/** The response of `GET /v1/schema`. */
export type SchemaJson = v.InferOutput<typeof schemaShape>;

/** The merge type and the constraints of one attribute. */
export type AttributeRulesJson = SchemaJson["attributes"][string];

/**
 * Converts the schema to JSON, with the attributes in their declared order. Validators are functions, so they are only
 * described.
 */
export const schemaToJson = (replica: Replica): SchemaJson => {
  const sorted = (kind: string | undefined, attributes: SchemaJson["attributes"]): SchemaJson["attributes"] => {
    const names = inDeclaredOrder(replica, kind, Object.keys(attributes));
    return Object.fromEntries(names.map((name) => [name, attributes[name] as AttributeRulesJson]));
  };
  const kinds = declaredKinds(replica).map((kind) => [kind.name, sorted(kind.name, kindToJson(replica, kind))]);
  return {
    attributes: sorted(undefined, mapMembers(replica.schema, rulesToJson)),
    ...(kinds.length > 0 && { kinds: Object.fromEntries(kinds) }),
  };
};

const kindToJson = (
  replica: Replica,
  { name: kind, schema, defaults, targets }: DeclaredKind,
): SchemaJson["attributes"] =>
  mapMembers<AttributeSchema, AttributeRulesJson>(schema, (rules, name) => {
    const [value, target] = [defaults.get(name), targets.get(name)];
    const { name: declared = name, key } = nameScopeOfReplica(replica).kinds.byName.get(kind)?.byStored.get(name) ?? {};
    return {
      ...rulesToJson(rules),
      ...(declared !== name && { name: declared }),
      ...(key && key.length > 1 && { uniqueWith: key.slice(1).map(({ stored }) => stored) }),
      ...(value !== undefined && { default: valueToJson(value) }),
      ...(target !== undefined && { target }),
    };
  });

const rulesToJson = ({ merge = "register", type, ...rules }: AttributeSchema): AttributeRulesJson => ({
  merge: typeof merge === "string" ? merge : merge.name,
  ...(rules.validate && merge === "register" && describeValidator(rules.validate)),
  ...(typeof type === "string" ? { type } : type && { hasValidator: true, ...describeValidator(type) }),
  ...(rules.format && { format: rules.format }),
  ...Object.fromEntries(RULES.filter((rule) => rules[rule] === true).map((rule) => [rule, true])),
  ...(rules.uniqueWith && { uniqueWith: [...rules.uniqueWith] }),
  ...(rules.belongs && { belongs: true }),
  ...(rules.belongs === "cascade" && { cascades: true }),
  ...(rules.history === false && { history: false }),
  ...(rules.fixed === false && { fixed: false }),
  ...(rules.initial !== undefined && { initial: rules.initial }),
});

const RULES = ["unique", "reference", "index", "ordered", "required", "fixed"] as const;
