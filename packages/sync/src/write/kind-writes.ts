import type { AttributeChanges, Transaction, Uuid } from "@concordat/replica";
import type { AttributeEdits, EntryKind } from "@concordat/replica/portable";

/** The write methods for one kind in a transaction, without the types inferred from an application's schema. */
interface KindWrites {
  create(attributes: AttributeEdits, options: { readonly uuid: Uuid }): Promise<Uuid>;
  modify(uuid: Uuid, changes: AttributeChanges): Promise<void>;
  /** The client has already removed the placeholders that its own schema returned, so every change is meant. */
  modifyExactly(uuid: Uuid, edits: AttributeEdits, options?: { readonly compares: true }): Promise<void>;
  delete(uuid: Uuid): Promise<void>;
}

export const writesOf = (transaction: Transaction, { name }: EntryKind): KindWrites =>
  (transaction as Transaction & { kinds: Record<string, KindWrites> }).kinds[name] as KindWrites;
