import { settleUnique, type Uuid, type Value } from "@concordat/crdt";
import { expectKnownOptions } from "../../api/arguments.js";
import { columnName } from "../../api/column.js";
import type { Entry } from "../../api/entry.js";
import type { EntryKind } from "../../api/entry-kinds.js";
import type { QueryPage, Where } from "../../api/query.js";
import { ReplicaError } from "../../api/replica-error.js";
import { encodeIndexed } from "../../schema/constraint/indexed-values.js";
import { valueKeyOf } from "../../schema/constraint/ruled-values.js";
import { readUniqueRows } from "../../schema/constraint/unique-index.js";
import { actualValue, kindView } from "../../schema/view/kind-view.js";
import { GroupTotals, type Total } from "./group-totals.js";
import { expectAttributes, type KindQueryOptions, type ParsedCondition, type ParsedQuery } from "./parsed-query.js";
import type { QuerySource } from "./query-source.js";
import type { IncludingEntry } from "./run-query.js";

export interface TotalOptions extends Pick<KindQueryOptions, "where" | "search"> {
  /** Gives a total for each value of this attribute. */
  readonly by?: string | undefined;
}

type Totals<T> = ReadonlyMap<Value | undefined, T>;

type Outermost = Value | undefined | Totals<Value>;

/** Reads the entries of one kind. */
export class KindReader<S extends QuerySource = QuerySource> {
  constructor(
    readonly kind: EntryKind,
    protected readonly source: S,
  ) {}

  async get(uuid: Uuid): Promise<Entry | undefined> {
    const entry = await this.source.get(uuid);
    return entry && kindView(entry, this.kind);
  }

  query(options?: KindQueryOptions): Promise<QueryPage> {
    return this.source.query(options, this.kind);
  }

  async first(options?: KindQueryOptions): Promise<IncludingEntry | undefined> {
    const query = this.source.parsed(options, this.kind);
    const unique = query.conditions.find((one) => one.eq !== undefined && this.kind.schema[one.attribute]?.unique);
    // Others may have the value, too, until somebody settles it.
    const { entries } = await this.source.page({ ...query, limit: unique ? undefined : 1 });
    const holder = unique && entries.length > 1 ? await this.#holderOf(unique) : undefined;
    return (entries.find(({ uuid }) => uuid === holder) ?? entries[0]) as IncludingEntry | undefined;
  }

  count(where?: Where): Promise<number> {
    return this.source.count(where, this.kind);
  }

  countBy(by: string, where?: Where): Promise<Totals<number>> {
    return this.#totals({ where, by }, undefined, ({ count }) => count) as Promise<Totals<number>>;
  }

  async sum(attribute: string, options?: TotalOptions): Promise<number | Totals<number>> {
    const sum = await this.#totals(options, attribute, (total) => {
      if (!Number.isNaN(total.sum)) return total.sum;
      throw new ReplicaError("invalid_argument", `sum adds numbers, and ${JSON.stringify(attribute)} has other values`);
    });
    return sum ?? 0;
  }

  min(attribute: string, options?: TotalOptions): Promise<Outermost> {
    return this.#outermost("min", attribute, options);
  }

  max(attribute: string, options?: TotalOptions): Promise<Outermost> {
    return this.#outermost("max", attribute, options);
  }

  async #outermost(end: "min" | "max", attribute: string, options?: TotalOptions): Promise<Outermost> {
    const { ordered, merge } = this.kind.schema[attribute] ?? {};
    if (!ordered || merge !== undefined || options?.by !== undefined)
      return this.#totals(options, attribute, (total) => total[end]);
    const { entries } = await this.query({ ...options, orderBy: attribute, reverse: end === "max", limit: 1 });
    if (entries[0] === undefined) return undefined;
    return actualValue(entries[0].attributes, attribute) ?? this.#totals(options, attribute, (total) => total[end]);
  }

  /** `undefined` if there is nothing to add. */
  async #totals<T>(
    { by, ...options }: TotalOptions = {},
    attribute: string | undefined,
    shown: (total: Total) => T | undefined,
  ): Promise<T | Totals<T> | undefined> {
    expectKnownOptions(options, { where: true, search: true });
    expectAttributes(this.kind, [attribute ?? [], by ?? []].flat());
    const read = (query: ParsedQuery): Promise<GroupTotals> =>
      this.source.read(query, async (pages) => {
        const totals = new GroupTotals(attribute, by);
        for await (const matches of pages) for (const { entry } of matches) totals.add(entry.attributes);
        return totals;
      });
    const query = this.source.parsed(options, this.kind);
    const { groups } = await this.source.askTwice(query, read, ({ size }) => size === 0);
    const totals = [...groups].flatMap(([group, total]) => {
      const value = shown(total);
      return value === undefined ? [] : [[group, value] as const];
    });
    return by === undefined ? totals[0]?.[1] : new Map(totals);
  }

  /** The entry that had a unique value first. */
  async #holderOf({ attribute, eq }: ParsedCondition): Promise<Uuid | undefined> {
    const { store, index } = this.source.database;
    const column = columnName("unique", this.kind.name, attribute);
    const key = valueKeyOf({ attribute: column, bytes: encodeIndexed(eq ?? "") }, index.createHash);
    const claims = (await readUniqueRows(store, [key])).get(key);
    return settleUnique([...(claims?.values() ?? [])], "earliest").holder?.uuid;
  }
}
