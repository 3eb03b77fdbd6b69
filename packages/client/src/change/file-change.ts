import type { Uuid } from "@concordat/replica/portable";
import type { FileDescriptor } from "@concordat/replica/portable/internal";
import type { Operation } from "../api/messages.js";

/** A write to a file attribute. */
export interface FileChange {
  readonly kind: string;
  readonly uuid: Uuid;
  readonly stored: string;
  /** The new file, or `undefined` for a removal. */
  readonly value: FileDescriptor | undefined;
  readonly seen?: FileDescriptor | undefined;
}

interface Written {
  readonly operations: readonly Operation[];
}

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

/** Returns whether the author of `next` had seen the file of `upload`, and not a later file of another device. */
export const replacesDirectly = (next: Written, upload: Written): boolean =>
  fileChangeOf(next).seen?.sha256 === fileChangeOf(upload).value?.sha256;
