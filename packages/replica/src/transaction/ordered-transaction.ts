import type { ChangeId } from "@concordat/crdt";
import type { Transaction } from "../api/transaction.js";
import { lazyRecord } from "../runtime/lazy-record.js";
import type { EntryTransaction } from "./entry-transaction.js";
import { EntryKindWriter } from "./kind-writer.js";
import { methodsOf, orderedApiOf } from "./ordered-calls.js";

/** Returns the object that `replica.transact` passes to its callback. */
export const orderedTransaction = (transaction: EntryTransaction): Transaction =>
  new OrderedTransaction(transaction.calls, transaction) as OrderedTransaction & Transaction;

/** The compiler rejects this list if it omits a method of `Transaction`. */
const METHODS: Readonly<Record<Exclude<keyof Transaction, "changeId"> | "getMany", true>> = {
  get: true,
  getMany: true,
  lookup: true,
  isAt: true,
  query: true,
  count: true,
  create: true,
  put: true,
  modify: true,
  delete: true,
};

const OrderedKind = orderedApiOf<EntryKindWriter>(methodsOf(EntryKindWriter));

class OrderedTransaction extends orderedApiOf<EntryTransaction>(Object.keys(METHODS)) {
  #kinds: object | undefined;

  get changeId(): ChangeId {
    return this.implementation.changeId;
  }

  /** The API of each kind within this transaction, by name. */
  get kinds(): object {
    const { calls, implementation } = this;
    this.#kinds ??= lazyRecord(
      implementation.constraints.declared.byName,
      (kind) => new OrderedKind(calls, new EntryKindWriter(kind, implementation), kind),
    );
    return this.#kinds;
  }
}
