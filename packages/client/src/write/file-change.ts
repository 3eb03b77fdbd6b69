import type { EntryKinds, Uuid } from "@concordat/replica/portable";
import type { FileDescriptor } from "@concordat/replica/portable/internal";
import type { Operation } from "../api/messages.js";
import type { LocalTransaction } from "../local/stored-rows.js";
import { hasWrites } from "./dependencies.js";

/** A write to a file attribute. */
export interface FileChange {
  readonly kind: string;
  readonly uuid: Uuid;
  readonly stored: string;
  /** The new file, or `undefined` for a removal. */
  readonly value: FileDescriptor | undefined;
  readonly seen?: FileDescriptor | undefined;
}

type Written = Pick<LocalTransaction, "operations">;

export const operationOf = ({ kind, seen, stored, uuid, value }: FileChange): Operation => ({
  op: "modify",
  kind,
  uuid,
  changes: { [stored]: { merge: "register", value, seen } },
});

export const fileChangeOf = ({ operations }: Written): FileChange => {
  const { changes, kind, uuid } = operations[0] as Operation;
  const [stored] = Object.keys(changes) as [string];
  return { ...(changes[stored] as unknown as Pick<FileChange, "seen" | "value">), kind, uuid, stored };
};

/** Returns whether `one` writes the attribute of `upload`. Only another upload can do that. */
export const writesSameFile = (one: Written, upload: Written): boolean =>
  one.operations.some(
    ({ changes, uuid }) => uuid === upload.operations[0]?.uuid && Object.hasOwn(changes, fileChangeOf(upload).stored),
  );

/** A transaction or an upload that a retry queues. */
export interface RetryStep {
  readonly operations: readonly Operation[];
  readonly isUpload?: true;
}

/** Moves each write to a file out of the planned transactions, into an upload that directly follows its transaction. */
export const splitOffUploads = (plan: readonly (readonly Operation[])[], kinds: EntryKinds): RetryStep[] => {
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
  return plan
    .flatMap((one) => [{ operations: one.flatMap(withoutFiles) }, ...uploads.splice(0)])
    .filter(({ operations }) => hasWrites(operations));
};
