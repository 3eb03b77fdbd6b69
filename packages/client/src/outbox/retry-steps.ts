import type { EntryKinds } from "@concordat/replica/portable";
import type { Operation } from "../api/messages.js";
import { writesOf } from "./dependencies.js";
import type { Item } from "./rows.js";
import { createsEntry } from "./upload-order.js";

/** What a retry sends in place of each transaction and upload of an item. */
export interface RetryPlan {
  readonly transactions: readonly (readonly Operation[])[];
  /** The positions of the transactions that have to succeed or fail together, because they carry the amendment. */
  readonly amended: ReadonlySet<number>;
}

/** A transaction or an upload that a retry queues. */
export interface RetryStep {
  readonly operations: readonly Operation[];
  readonly isUpload?: true;
  readonly isAmended?: true;
}

/**
 * Returns the steps of a retry, in order. The transactions from the first amended one to the last become one step, so
 * that a further rejection cannot apply half of the amendment. The server still checks each operation.
 *
 * Each write to a file becomes an upload that follows its transaction. An upload precedes a joined transaction instead
 * if a part of that transaction has waited for an upload, unless the transaction creates the file's entry.
 */
export const planSteps = ({ amended, transactions }: RetryPlan, item: Item, kinds: EntryKinds): RetryStep[] => {
  const positions = transactions.flatMap((_, at) => (amended.has(at) ? at : []));
  const [start = 0, last = -1] = [positions[0], positions.at(-1)];
  const separately = (from: number, to?: number): RetryStep[] =>
    transactions.slice(from, to).flatMap((one) => splitOffUploads(one, kinds));

  const [joined, ...uploads] = splitOffUploads(transactions.slice(start, last + 1).flat(), kinds);
  const hasWaited = item.slice(start + 1, last + 1).some(({ waitedFor }) => waitedFor);
  const goesFirst = ({ operations }: RetryStep): boolean => hasWaited && !createsEntry(joined, operations[0]?.uuid);
  const steps: RetryStep[] = [
    ...separately(0, start),
    ...uploads.filter(goesFirst),
    { ...joined, isAmended: true },
    ...uploads.filter((one) => !goesFirst(one)),
    ...separately(last + 1),
  ];
  return steps.filter((step) => writesOf(step).length > 0);
};

/** Returns a transaction without its writes to files, followed by an upload for each of those writes. */
const splitOffUploads = (operations: readonly Operation[], kinds: EntryKinds): [RetryStep, ...RetryStep[]] => {
  const uploads: RetryStep[] = [];
  const withoutFiles = (operation: Operation): Operation[] => {
    const { isCondition, kind, op, uuid } = operation;
    if (isCondition) return [operation];
    const others = Object.entries(operation.changes).filter(([stored, change]) => {
      const isFile = kinds.byName.get(kind)?.stored[stored]?.type === "file";
      if (isFile)
        uploads.push({ operations: [{ op: "modify", kind, uuid, changes: { [stored]: change } }], isUpload: true });
      return !isFile;
    });
    return op === "modify" && others.length === 0 ? [] : [{ ...operation, changes: Object.fromEntries(others) }];
  };
  return [{ operations: operations.flatMap(withoutFiles) }, ...uploads];
};
