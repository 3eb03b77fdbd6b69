import type { Uuid } from "@concordat/crdt";
import type { Attributes, Entry } from "./api/entry.js";
import { type EntryKind, nameInKind } from "./api/entry-kinds.js";
import type { QueryOptions } from "./api/query.js";
import type { Replica } from "./api/replica.js";
import type { Schema } from "./api/schema.js";
import { AREA } from "./api/site.js";
import { cursorAfter } from "./content/query/query-source.js";
import type { EntryVisitor } from "./content/read/entry-reader.js";
import type { KindCalls } from "./kind-calls.js";
import type { DomainRules, ReplicaHandle } from "./replica-handle.js";
import { isOfKind, kindView, withoutPlaceholders } from "./schema/view/kind-view.js";

/** A kind of entries of any program, for tools. Attributes have the names that they have in entries. */
export interface DeclaredKind extends Pick<EntryKind, "name" | "isUnnamed"> {
  readonly schema: Schema;
  count(): Promise<number>;
  /** Its entries, as `Replica.query` pages them. Throws as that does. */
  page(options: Omit<QueryOptions, "filter">): Promise<DeclaredKindPage>;
}

export interface DeclaredKindPage {
  readonly uuids: readonly Uuid[];
  /** For `after`; `undefined` on the last page. */
  readonly next: string | undefined;
  /** Returns the value of `after` that continues after the entry at an index of `uuids`. */
  nextAfter(index: number): string;
}

export const domainRules = (replica: Replica): DomainRules => (replica as ReplicaHandle).domainRules;

const kindsOf = (replica: Replica): KindCalls[] => Object.values((replica as Partial<ReplicaHandle>).kinds ?? {});

/** The kinds with which `replica` was opened. */
export const declaredKinds = (replica: Replica): readonly DeclaredKind[] => kindsOf(replica).map(declaredKind);

/**
 * For filters over entries of every kind: the attributes of an entry, and beside them what its kind shows where it has
 * no value, and its values under the names of the kind.
 */
export const attributesByKind = (replica: Replica): ((entry: Entry) => Attributes) => {
  const calls = kindsOf(replica);
  return (entry) => {
    const own = calls.find(({ kind }) => isOfKind(entry, kind));
    return own
      ? { ...entry.attributes, ...withoutPlaceholders(kindView(entry, own.kind)?.attributes ?? {}) }
      : entry.attributes;
  };
};

const declaredKind = (calls: KindCalls): DeclaredKind => ({
  name: calls.kind.name,
  isUnnamed: calls.kind.isUnnamed,
  schema: calls.kind.stored,
  count: () => calls.count(),
  page: async ({ where = {}, orderBy, ...options }) => {
    const own = Object.entries(where).map(([stored, one]) => [nameInKind(calls.kind, stored), one] as const);
    const order = orderBy === undefined ? {} : { orderBy: nameInKind(calls.kind, orderBy) };
    const query = { ...options, ...order, where: Object.fromEntries(own) };
    const { entries, next } = await calls.query(query);
    const nextAfter = (index: number): string => cursorAfter(entries[index] as Entry, query, calls.kind);
    return { uuids: entries.map(({ uuid }) => uuid), next, nextAfter };
  },
});

/**
 * How many entries each area has; under `undefined`, those that no site gets. Reads all entries, and remembers where
 * they are, so that the copy of a site then reads only its part.
 */
export const countAreas = (replica: Replica, attribute = AREA): Promise<Map<string | undefined, number>> =>
  (replica as ReplicaHandle).countAreas(attribute);

/**
 * Returns whether the replica stores any attribute value, including those that a site hides until it has sent them.
 *
 * @internal
 */
export const holdsValues = (replica: Replica): Promise<boolean> => (replica as ReplicaHandle).holdsValues();

/**
 * Like `Replica.entries`, but passes each entry to `visitor`, which can take it from its record. Pauses every few
 * hundred entries until the caller asks for more.
 */
export const visitEntries = (replica: Replica, visitor: EntryVisitor): AsyncIterable<void> =>
  (replica as Partial<ReplicaHandle>).visitEntries?.(visitor) ?? visitEach(replica, visitor);

async function* visitEach(replica: Replica, visitor: EntryVisitor): AsyncGenerator<void> {
  for await (const entry of replica.entries()) {
    visitor.entry(entry);
    yield;
  }
}

/** Returns the attribute that holds the area of an entry, or `undefined` if the cluster has no sites. */
export const areaAttributeOf = (replica: Replica): string | undefined => (replica as ReplicaHandle).areaAttribute();
