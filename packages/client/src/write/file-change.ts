import type { EntryKinds, Uuid } from "@concordat/replica/portable";
import type { FileDescriptor } from "@concordat/replica/portable/internal";
import type { Operation } from "../api/messages.js";
import type { Upload } from "../local/stored-rows.js";

/** A write to a file attribute. */
export interface FileChange {
  readonly kind: string;
  readonly uuid: Uuid;
  readonly stored: string;
  /** The new file, or `undefined` for a removal. */
  readonly value: FileDescriptor | undefined;
  readonly seen?: FileDescriptor | undefined;
}

export const operationOf = ({ kind, seen, stored, uuid, value }: FileChange): Operation => ({
  op: "modify",
  kind,
  uuid,
  changes: { [stored]: { merge: "register", value, seen } },
});

export const fileChangeOf = ({ operations }: Upload): FileChange => {
  const { changes, kind, uuid } = operations[0] as Operation;
  const [stored] = Object.keys(changes) as [string];
  return { ...(changes[stored] as unknown as Pick<FileChange, "seen" | "value">), kind, uuid, stored };
};

/** Moves each write to a file out of the planned transactions, into an upload of its own. */
export const splitOffUploads = (
  plan: readonly (readonly Operation[])[],
  kinds: EntryKinds,
): Readonly<Record<"transactions" | "uploads", Operation[][]>> => {
  const uploads: Operation[][] = [];
  const withoutFiles = (operation: Operation): Operation[] => {
    const { kind, op, uuid } = operation;
    const others = Object.entries(operation.changes).filter(([stored, change]) => {
      const isFile = kinds.byName.get(kind)?.stored[stored]?.type === "file";
      if (isFile) uploads.push([{ op: "modify", kind, uuid, changes: { [stored]: change } }]);
      return !isFile;
    });
    return op === "modify" && others.length === 0 ? [] : [{ ...operation, changes: Object.fromEntries(others) }];
  };
  return { transactions: plan.map((one) => one.flatMap(withoutFiles)).filter((one) => one.length > 0), uploads };
};
