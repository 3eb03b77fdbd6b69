import type { EntryKinds, Uuid } from "@concordat/replica/portable";
import type { IndexedEntries } from "@concordat/replica/portable/internal";
import type { Operation } from "../api/messages.js";
import { fileChangeOf } from "../change/file-change.js";
import { Prediction } from "../change/prediction.js";
import type { LocalState } from "../local/local-state.js";
import { writesOf } from "../outbox/dependencies.js";
import type { Outbox } from "../outbox/outbox.js";
import type { LocalTransaction } from "../outbox/rows.js";

/**
 * Returns the visible entries, together with an absent entry that this client has created and has not deleted. A new
 * entry disappears as soon as a server has answered, if it is outside the device's selection or has been rejected.
 *
 * The added entry has the values of its creation, and the files that this client has written since.
 */
export const withOwnEntry = (
  visible: IndexedEntries,
  uuid: Uuid,
  { head, outbox }: LocalState,
  kinds: EntryKinds,
): IndexedEntries => {
  if (visible.get(uuid)) return visible;
  const creation =
    findCreation(newestFirst(outbox), uuid, kinds) ?? findCreation([...outbox.rejections].reverse(), uuid, kinds);
  if (creation === undefined) return visible;
  const uploads = [...outbox.uploaded, ...outbox.uploads].filter((one) => fileChangeOf(one).uuid === uuid);
  const entries = new Prediction(visible, kinds, head.areaAttribute);
  for (const made of [creation, ...uploads.sort((one, other) => one.madeMicros - other.madeMicros)])
    for (const operation of made.operations) entries.apply(operation, made);
  return entries;
};

/** Yields the queued and the kept transactions. There can be many thousands, but a creation is usually recent. */
function* newestFirst(outbox: Outbox): Generator<LocalTransaction> {
  for (let one = outbox.queued(outbox.progress.next - 1); one; one = outbox.queued(one.number - 1)) yield one;
}

/**
 * Returns a transaction that does nothing but create the entry, unless the entry or its parent was deleted later.
 *
 * @param transactions the transactions to search, newest first.
 */
const findCreation = (
  transactions: Iterable<LocalTransaction>,
  uuid: Uuid,
  kinds: EntryKinds,
): LocalTransaction | undefined => {
  const deleted = new Set<unknown>();
  for (const made of transactions)
    for (const operation of writesOf(made).reverse()) {
      if (operation.op === "delete") deleted.add(operation.uuid);
      if (operation.op !== "create" || operation.uuid !== uuid) continue;
      const isDeleted = deleted.has(uuid) || deleted.has(cascadingParentOf(operation, kinds));
      return isDeleted ? undefined : { ...made, operations: [operation] };
    }
  return undefined;
};

const cascadingParentOf = ({ changes, kind }: Operation, kinds: EntryKinds): unknown => {
  const attributes = [...(kinds.byName.get(kind)?.attributes.values() ?? [])];
  const reference = attributes.find(({ rules }) => rules.belongs === "cascade");
  const change = reference && changes[reference.stored];
  return change?.merge === "register" ? change.value : undefined;
};
