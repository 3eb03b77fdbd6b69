import type { Json, JsonObject } from "@concordat/json";
import { valueFromJson } from "@concordat/json";
import { type DeclaredKind, declaredKinds, type Entry, type Replica, type Schema, type Uuid } from "@concordat/replica";

/** A query asks the index for all its values again with each few hundred entries that it finds. */
const QUERY_VALUES_MAX = 200;

/** The rules for each entry: those for all entries, and beside them those of its kind. */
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

  /** Each list of rules with its kind; without one, that for all entries. */
  all(): readonly (readonly [Schema, DeclaredKind?])[] {
    return [[this.replica.schema], ...[...this.#schemas.keys()].map((kind) => [kind.schema, kind] as const)];
  }

  /** The entries, of one kind or of all, that an index finds by any of `values`. */
  async entriesWith(name: string, values: readonly Json[], kind?: DeclaredKind): Promise<readonly Entry[]> {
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
