import { isRecord } from "./is-record.js";

/** The size limit of a file. It leaves space for the file's name and for other attributes in an entry of 4 MiB. */
export const FILE_BYTES_MAX = 4_000_000;

/** A file as a node stores it. */
export type StoredFile = { readonly name: string; readonly type: string; readonly bytes: Uint8Array };

/** What a client receives in place of a file. `sha256` is in hexadecimal. */
export type FileDescriptor = {
  readonly name: string;
  readonly type: string;
  readonly size: number;
  readonly sha256: string;
};

/** The value of an attribute with `type: "file"`. It has `bytes` on a node, and `size` and `sha256` on a client. */
export type FileValue =
  // The members are written out, so that an application's declaration files need no other name for a narrowed file.
  | {
      readonly name: string;
      readonly type: string;
      readonly bytes: Uint8Array;
      readonly size?: never;
      readonly sha256?: never;
    }
  | {
      readonly name: string;
      readonly type: string;
      readonly size: number;
      readonly sha256: string;
      readonly bytes?: never;
    };

export const isStoredFile = (value: unknown): boolean =>
  isRecord(value) &&
  typeof value.name === "string" &&
  typeof value.type === "string" &&
  value.bytes instanceof Uint8Array &&
  value.bytes.length <= FILE_BYTES_MAX &&
  Object.keys(value).length === 3;
