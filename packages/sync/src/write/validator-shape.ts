import { isRecord } from "@concordat/replica/portable";
import type { StandardSchema } from "@concordat/replica/portable/internal";

/**
 * The members that a validator declares, as JSON that outlasts the validator. The first part describes the whole value.
 * Parts refer to each other by position, because a validator can be recursive.
 */
export type Shape = readonly Part<number>[];

interface Part<Reference> {
  readonly members: readonly (readonly [name: string, part: Reference, isRequired: boolean])[];
  /** The elements of an array, or the values of a record. */
  readonly elements: readonly Reference[];
  /** Further descriptions of the same value, such as the variants of a union. */
  readonly variants: readonly Reference[];
  /** The only valid value, by which a union tells its variants apart. */
  readonly literal?: unknown;
}

type Description = Readonly<Record<string, unknown>>;

/** A lazy validator can create new parts forever. */
const PARTS_MAX = 2_000;

/** Returns a validator's shape, or `undefined` if the validator does not describe itself. */
export const shapeOf = (validator: StandardSchema): Shape | undefined => {
  const { jsonSchema, vendor }: { vendor: string; jsonSchema?: JsonSchemaConverter } = validator["~standard"];
  // Valibot has no Standard JSON Schema, but its validators are plain data.
  if (vendor === "valibot") return collectParts(validator, readValibot);
  try {
    const root = jsonSchema?.input({ target: "draft-2020-12", libraryOptions: { unrepresentable: "any" } });
    return root && collectParts(root, (description) => readJsonSchema(description, root));
  } catch {
    // JSON Schema cannot express every type.
    return undefined;
  }
};

/** Returns whether a shape declares the member at `path`, in the variants that fit `value`. */
export const declaresMember = (shape: Shape, value: unknown, path: readonly string[]): boolean => {
  let [positions, current] = [[0], value];
  for (const [depth, name] of path.entries()) {
    const parts = fittingParts(shape, positions, current);
    positions = parts.flatMap(({ elements, members }) => {
      const member = members.find(([declared]) => declared === name);
      return member ? member[1] : depth < path.length - 1 ? elements : [];
    });
    current = Object(current)[name];
  }
  return positions.length > 0;
};

const fittingParts = (shape: Shape, positions: readonly number[], value: unknown): Part<number>[] => {
  const fits = ([name, position, isRequired]: Part<number>["members"][number]): boolean => {
    const [given, literal] = [Object(value)[name], shape[position]?.literal];
    return given === undefined ? !isRequired : literal === undefined || literal === given;
  };
  const [reached, parts] = [new Set(positions), [] as Part<number>[]];
  for (const position of reached) {
    const part = shape[position];
    if (!part?.members.every(fits)) continue;
    parts.push(part);
    for (const variant of part.variants) reached.add(variant);
  }
  return parts;
};

const collectParts = (root: object, read: (description: Description) => Part<unknown>): Shape => {
  const positions = new Map<unknown, number>([[root, 0]]);
  const positionOf = (description: unknown): number => positions.getOrInsert(description, positions.size);
  const shape: Part<number>[] = [];
  for (const description of positions.keys()) {
    if (shape.length === PARTS_MAX) break;
    const { elements, literal, members, variants } = read(Object(description));
    shape.push({
      members: members.map(([name, member, isRequired]) => [name, positionOf(member), isRequired]),
      elements: elements.filter(isDescription).map(positionOf),
      variants: variants.filter(isDescription).map(positionOf),
      ...(["string", "number", "boolean"].includes(typeof literal) && { literal }),
    });
  }
  return shape;
};

const isDescription = (value: unknown): boolean => Object(value) === value;

interface JsonSchemaConverter {
  input(options: { readonly target: string; readonly libraryOptions: object }): object;
}

const readJsonSchema = (schema: Description, root: object): Part<unknown> => ({
  members: Object.entries(Object(schema.properties)).map(([name, member]) => [
    name,
    member,
    [schema.required].flat().includes(name),
  ]),
  elements: [
    ...[schema.items, schema.prefixItems, schema.additionalProperties].flat(),
    ...Object.values(Object(schema.patternProperties)),
  ],
  variants: [schema.anyOf, schema.oneOf, schema.allOf, resolveReference(schema.$ref, root)].flat(),
  literal: schema.const,
});

const resolveReference = (reference: unknown, root: object): unknown => {
  if (typeof reference !== "string") return undefined;
  const names = reference.split("/").slice(1);
  return names.reduce<unknown>(
    (parent, name) => Object(parent)[name.replaceAll("~1", "/").replaceAll("~0", "~")],
    root,
  );
};

/** The types of Valibot whose member an object may lack. */
const OPTIONAL_TYPES: readonly unknown[] = ["optional", "exact_optional", "nullish"];

const readValibot = (schema: Description): Part<unknown> => {
  // A getter is a part of its own, so that a validator which calls one function recursively has a finite shape.
  if (typeof schema === "function") return { members: [], elements: [], variants: [callGetter(schema)] };
  const entries = Object.entries(isRecord(schema.entries) ? (schema.entries as Description) : {});
  const piped = [schema.pipe].flat().filter((item) => Object(item).kind === "schema");
  return {
    members: entries.map(([name, member]) => {
      const { fallback, type } = Object(member);
      return [name, member, !OPTIONAL_TYPES.includes(type) && fallback === undefined];
    }),
    elements: [schema.item, schema.items, schema.rest, schema.value].flat(),
    variants: [schema.options, schema.wrapped, schema.getter, piped].flat(),
    literal: schema.literal,
  };
};

const callGetter = (getter: () => unknown): unknown => {
  try {
    return getter();
  } catch {
    // The getter chooses a validator by its input. An old page's write of its dropped members is then rejected.
    return undefined;
  }
};
