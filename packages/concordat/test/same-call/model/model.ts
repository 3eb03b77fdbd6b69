import type { Uuid } from "@concordat/replica";
import type { Call, Selection } from "./calls.js";
import { changedValue } from "./changed-value.js";
import { matchesSelection, partsOf } from "./matching.js";
import { Rejection, reject } from "./rejection.js";
import { attributeOf, type KindName, keyNamesOf, type Schema } from "./schema.js";
import { canonical, isSame, mapValues, type Values } from "./values.js";

interface Entry {
  readonly kind: KindName;
  /** The stored values by their declared names. */
  readonly values: Values;
}

/** The contents of a database as the manual describes them. A model never changes, so a write returns a new model. */
export class Model {
  constructor(
    readonly schema: Schema,
    private readonly entries: ReadonlyMap<Uuid, Entry> = new Map(),
  ) {}

  withSchema(schema: Schema): Model {
    return new Model(schema, this.entries);
  }

  /** Returns the entries of a kind in the order of their creation. */
  uuidsOf(kind: KindName): Uuid[] {
    return [...this.entries].filter(([, entry]) => entry.kind === kind).map(([uuid]) => uuid);
  }

  /** Returns an entry's stored values. They are empty if there is no such entry. */
  stored(uuid: Uuid | undefined): Values {
    return this.entries.get(uuid as Uuid)?.values ?? {};
  }

  /** Returns the attributes that a read of an existing entry returns. */
  read(uuid: Uuid): Values {
    const { kind, values } = this.entries.get(uuid) as Entry;
    return mapValues(this.schema[kind], ({ defaultValue }, name) =>
      values[name] === undefined ? defaultValue : values[name],
    );
  }

  /** Returns the matches of a query or a filter, sorted by UUID. */
  select(kind: KindName, selection: Selection): Uuid[] {
    return this.uuidsOf(kind)
      .filter((uuid) => matchesSelection(this.schema[kind], this.read(uuid), selection))
      .sort();
  }

  linesOf(item: Uuid): Uuid[] {
    return this.uuidsOf("line").filter((line) => this.stored(line).item === item);
  }

  /** Returns the entry that a `save` updates, or `undefined` if it creates an entry. Throws for an invalid key. */
  findSaved({ by = "", kind, values = {} }: Call): Uuid | undefined {
    const key = keyNamesOf(attributeOf(this.schema, kind, by)).map((name) => attributeOf(this.schema, kind, name));
    return this.uuidsOf(kind).find((uuid) =>
      key.every(({ convert, name }) => isSame(this.stored(uuid)[name], convert(values[name]))),
    );
  }

  /** Returns the model after a call, or `undefined` if the call is rejected. */
  after(call: Call): Model | undefined {
    try {
      const entries = new Map(this.entries);
      for (const uuid of this.#targetsOf(call)) {
        if (call.method.startsWith("delete")) this.#delete(entries, uuid);
        else this.#write(entries, uuid, call);
      }
      const model = new Model(this.schema, entries);
      model.#checkKeys();
      return model;
    } catch (error) {
      if (error instanceof Rejection) return undefined;
      throw error;
    }
  }

  #targetsOf(call: Call): Uuid[] {
    if (call.where) return this.select(call.kind, { where: call.where });
    return [(call.method === "save" ? this.findSaved(call) : undefined) ?? (call.uuid as Uuid)];
  }

  #delete(entries: Map<Uuid, Entry>, uuid: Uuid): void {
    entries.delete(uuid);
    if (this.schema.line.item?.rules.belongs === "cascade") for (const line of this.linesOf(uuid)) entries.delete(line);
  }

  #write(entries: Map<Uuid, Entry>, uuid: Uuid, { kind, method, values: changes = {} }: Call): void {
    const isNew = !entries.has(uuid);
    const had = this.stored(uuid);
    const values = mapValues(this.schema[kind], (attribute, name) => {
      const { defaultValue, rules, storedDefault } = attribute;
      const readsDefault = !isNew && had[name] === undefined && defaultValue !== undefined;
      // `put` does not store a default that it writes back.
      if (method === "put" && readsDefault && isSame(changes[name], defaultValue)) return undefined;
      const isWritten = method === "put" || Object.hasOwn(changes, name);
      const written = isWritten
        ? changedValue(attribute, had[name], changes[name], method.startsWith("modify"))
        : had[name];
      const value = written === undefined && isNew ? (rules.initial ?? storedDefault) : written;
      if (rules.required && value === undefined && defaultValue === undefined) reject();
      if (rules.fixed && !isNew && value !== had[name]) reject();
      return value;
    });
    if (kind === "line" && isNew) values.area = this.stored(values.item as Uuid).area;
    entries.set(uuid, { kind, values });
    for (const line of this.linesOf(uuid))
      entries.set(line, { kind: "line", values: { ...this.stored(line), area: values.area } });
  }

  #checkKeys(): void {
    for (const attribute of Object.values(this.schema.item)) {
      const [name, ...others] = keyNamesOf(attribute);
      if (name === undefined) continue;
      const keys = this.uuidsOf("item").flatMap((uuid) => {
        const values = this.stored(uuid);
        const keyOf = (part: unknown): string => canonical([part, ...others.map((other) => values[other])]);
        // The Unicode forms of a string are the same key. See `unique` in docs/reference/configuration.md.
        return [...new Set(partsOf(attribute, values[name]).map((part) => keyOf(part).normalize()))];
      });
      if (new Set(keys).size < keys.length) reject();
    }
  }
}
