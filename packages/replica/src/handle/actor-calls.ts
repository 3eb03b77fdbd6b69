import { expectOnlyOptions } from "../api/arguments.js";
import { copying, copyOf, shallowCopyOf } from "../api/copy-of.js";
import type { AttributeChanges, Attributes } from "../api/entry.js";
import type { EntryKind, EntryKinds } from "../api/entry-kinds.js";
import type { Replica } from "../api/replica.js";
import type { ModifyOptions, TransactOptions } from "../api/transaction.js";
import { resolveConflict } from "../conflict/resolve-conflict.js";
import { mapValues } from "../constraint/constraints.js";
import { actorWith } from "../history/record/actor.js";
import { revert } from "../history/revert/revert.js";
import type { Queries } from "../query/queries.js";
import type { SchemaInForce } from "../reindex/schema-in-force.js";
import type { ApplicationTransaction } from "../transaction/kind-writer.js";
import { orderedTransaction } from "../transaction/ordered-transaction.js";
import type { Writer } from "../transaction/writer.js";
import { KindCalls } from "./kind-calls.js";
import { type WriteServices, writerOf } from "./writer-of.js";

/**
 * A replica's methods for writing entries. The history records the same actor (author) for all writes made through
 * these methods.
 */
export type WriteCalls = Pick<Replica, "create" | "modify" | "delete" | "transact" | "resolveConflict" | "revert">;

export interface ActorCalls {
  readonly writes: WriteCalls;
  /** Returns the API of each kind, by name. */
  readonly kinds: () => Readonly<Record<string, KindCalls>>;
}

interface ActorServices extends WriteServices {
  readonly queries: Queries;
  readonly schema: SchemaInForce;
}

export const actorCalls = (services: ActorServices, actor: string): ActorCalls => {
  const { queries, writer } = services;
  const writable = (): Writer => writerOf(services);
  const asActor = { actor, isJudged: true };
  const actorOf = (options: TransactOptions | undefined): string => {
    // An application may pass `transact` to `Array.map`, which supplies an index as the second argument.
    if (typeof options !== "object") return actor;
    expectOnlyOptions(options, { by: true });
    return actorWith(actor, options.by);
  };
  /** Runs `start` once the unique constraints of `kind`, or of all kinds, can be checked. */
  const whenIndexed = <T>(kind: string | undefined, start: () => Promise<T>): Promise<T> =>
    (services.closing.aborted ? undefined : services.schema.indexes.uniqueBuild.delayOf(kind))?.then(start) ?? start();
  /** Runs one write in its own transaction. The caller has copied the arguments, because the transaction starts later. */
  const write = async <T>(work: (transaction: ApplicationTransaction) => T | Promise<T>, kind?: string): Promise<T> => {
    const alone: typeof work = (transaction) => {
      transaction.hasOwnArguments = true;
      return work(transaction);
    };
    return (await whenIndexed(kind, () => writable().transact(alone, asActor))).result;
  };
  const callsOf = (kind: EntryKind): KindCalls => new KindCalls(kind, queries, (work) => write(work, kind.name));

  let kinds: [EntryKinds | undefined, Readonly<Record<string, KindCalls>>] = [undefined, {}];

  return {
    kinds: () => {
      const { entryKinds } = services.schema;
      if (kinds[0] !== entryKinds) kinds = [entryKinds, mapValues(entryKinds?.byName ?? [], callsOf)];
      return kinds[1];
    },
    writes: {
      create: copying((attributes, options) =>
        write(
          (transaction) => transaction.create(attributes as Attributes, options),
          typeof attributes?.kind === "string" ? attributes.kind : undefined,
        ),
      ),
      modify: copying((uuid, changes, options) =>
        write((transaction) => transaction.modify(uuid, changes as AttributeChanges, options as ModifyOptions)),
      ),
      delete: copying((uuid, options) => write((transaction) => transaction.delete(uuid, options))),
      transact: async (work, given) => {
        const options = copyOf(given);
        const inOrder = (transaction: ApplicationTransaction) => work(orderedTransaction(transaction));
        return whenIndexed(undefined, () => writable().transact(inOrder, { actor: actorOf(options), isJudged: true }));
      },
      resolveConflict: copying(async (id, resolution, options) =>
        whenIndexed(undefined, () =>
          writable().transact(
            (transaction) => transaction.calls.run(() => resolveConflict(transaction, id, resolution)),
            {
              actor: actorOf(options),
              readsStore: true,
            },
          ),
        ),
      ),
      revert: async (givenFilter, given = {}) => {
        const [filter, options] = [copyOf(givenFilter), shallowCopyOf(given)];
        const read = queries.current.bind(queries);
        return whenIndexed(undefined, () =>
          revert({ writing: writer.context, writable, read, actor: actorWith(actor, options?.by) }, filter, options),
        );
      },
    },
  };
};
