import type { Json, JsonObject } from "@concordat/json";
import { valueFromJson } from "@concordat/json";
import { type DeclaredKind, declaredKinds, type Entry, type Replica, type Schema, type Uuid } from "@concordat/replica";
import { expectComplete } from "@concordat/replica/internal";
import { acceptsText, declaredTypeOf } from "../cell/declared-type.js";

/**
 * The maximum number of values per query. The limit is needed because a query looks up all of its values again after
 * every few hundred results.
 */
const QUERY_VALUES_MAX = 200;

/**
 * Resolves the schema for each entry, by combining the global attribute settings with the settings for the entry's
 * kind.
 */
export class EntryRules {
  readonly #schemas: ReadonlyMap<DeclaredKind, Schema>;

  constructor(private readonly replica: Replica) {
    this.#schemas = new Map(declaredKinds(replica).map((kind) => [kind, { ...kind.schema, ...replica.schema }]));
  }

  kindOf({ kind = null }: JsonObject): DeclaredKind | undefined {
    for (const one of this.#schemas.keys()) if (kind === null ? one.isUnnamed : one.name === kind) return one;
    return undefined;
  }

  of(attributes: JsonObject): Schema {
    const kind = this.kindOf(attributes);
    return (kind && this.#schemas.get(kind)) ?? this.replica.schema;
  }

  /** Returns whether an attribute's settings apply to all entries, rather than to one kind. */
  isGlobal(name: string): boolean {
    return Object.hasOwn(this.replica.schema, name);
  }

  /** Returns each schema with its kind. The global schema has no kind. */
  all(): readonly (readonly [Schema, DeclaredKind?])[] {
    return [[this.replica.schema], ...[...this.#schemas.keys()].map((kind) => [kind.schema, kind] as const)];
  }

  /** Uses an index to find the entries that have any of `values`, optionally within one kind. */
  async entriesWith(name: string, values: readonly Json[], kind?: DeclaredKind): Promise<readonly Entry[]> {
    // With a partial result, the import would create duplicates.
    expectComplete(this.replica);
    const found = new Map<Uuid, Entry>();
    for (let at = 0; at < values.length; at += QUERY_VALUES_MAX) {
      const some = values.slice(at, at + QUERY_VALUES_MAX).map((json) => valueFromJson(json, `/attributes/${name}`));
      const where = { [name]: { in: some } };
      const entries = kind
        ? await this.replica.getMany((await kind.page({ where })).uuids)
        : (await this.replica.query({ where })).entries;
      for (const entry of entries) if (entry) found.set(entry.uuid, entry);
    }
    return [...found.values()];
  }
}

/** Returns the `declaredIn` of a `ColumnMisfit`, for the attribute `name` of an entry. */
export const findDeclaration = (rules: EntryRules, attributes: JsonObject, name: string): string | undefined => {
  if (acceptsText(declaredTypeOf(rules.of(attributes)[name]))) return undefined;
  return rules.isGlobal(name) ? "" : rules.kindOf(attributes)?.name;
};

/** Returns the attributes of each composite key (`uniqueWith`) in a schema. */
export const compositeKeysOf = (schema: Schema): readonly (readonly string[])[] =>
  Object.entries(schema).flatMap(([name, { uniqueWith }]) => (uniqueWith ? [[...uniqueWith, name]] : []));

/** Returns the attributes that are dates in at least one kind. */
export const dateAttributes = (rules: EntryRules): readonly string[] =>
  rules.all().flatMap(([schema]) => Object.keys(schema).filter((name) => schema[name]?.type === "date"));
