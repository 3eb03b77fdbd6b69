import type { KindAttributes } from "@concordat/replica/portable";
import type { Client, RejectedTransaction, RejectedWrite } from "./client.js";

/** A set or a map with its elements as they are stored, which for a date is an ISO 8601 string. */
type Stored<Collection> = {
  readonly [Key in keyof Collection]: Collection[Key] extends Date ? string : Collection[Key];
};

/** The form in which a rejected write lists its change to an attribute with these rules. */
type RejectedChange<Rules, Value> = Rules extends { readonly merge: "counter" }
  ? { readonly increment: number }
  : Rules extends { readonly merge: "set" }
    ? { readonly add: Stored<Value>; readonly remove: Stored<Value> }
    : Rules extends { readonly merge: "map" }
      ? { readonly set: Stored<Value>; readonly remove: readonly string[] }
      : Value;

/** A rejected write to an entry of the kind `K`. */
export interface RejectedKindWrite<K> extends Omit<RejectedWrite, "changes"> {
  readonly changes: {
    readonly [Name in keyof KindAttributes<K> & keyof K]?:
      | RejectedChange<K[Name], Exclude<KindAttributes<K>[Name], undefined>>
      | undefined;
  };
}

/**
 * Returns the writes of a rejected transaction to one kind, oldest first, with the types of the client's schema. The
 * values are not validated again, so a write that an older page has queued can have an attribute's former type.
 *
 * @example
 * ```ts
 * import { defineKinds, openClient, rejectedWrites } from "@concordat/client";
 *
 * const kinds = defineKinds({ task: { area: { type: "string", fixed: true }, title: { type: "string" } } });
 * const db = await openClient({ url: "/sync", user: "ann", kinds });
 *
 * for (const rejected of db.status().rejected)
 *   for (const { changes } of rejectedWrites(db, "task", rejected)) console.log(changes.title?.toUpperCase());
 * ```
 */
export const rejectedWrites = <All, Name extends keyof All & string>(
  _db: Client<All>,
  kind: Name,
  { writes }: RejectedTransaction,
): readonly RejectedKindWrite<All[Name]>[] =>
  writes.filter((write) => write.kind === kind) as readonly RejectedKindWrite<All[Name]>[];
