import { base64Of, bytesOfBase64 } from "@concordat/replica/portable";
import { type ClientStore, REVISION } from "../api/client-storage.js";
import { parseRow } from "../local/row-texts.js";
import { FILE_INDEX, HEAD, type Head, KEY_RING, WRITTEN } from "../local/stored-rows.js";
import type { Cipher, Row } from "./cipher.js";

/** The format that an encrypted head shows. It stops older clients, which would take the other rows for damage. */
const ENCRYPTED_FORMAT = 1_000_000;

const NOT_BASE64 = /[^A-Za-z0-9+/=]/;

/** Returns whether a row is never encrypted. Such a row has no values of entries. */
export const staysReadable = (key: string): boolean => key === REVISION || key === WRITTEN || key === KEY_RING;

/** Returns whether a stored head marks an erased store. That head is not encrypted, so any key opens the store. */
export const isErasedHead = (text: string | undefined): boolean =>
  text?.includes("isErased") === true && (parseRow(text) as Head | undefined)?.isErased === true;

export const isSealedHead = (text: string | undefined): boolean => Object(parseRow(text)).format === ENCRYPTED_FORMAT;

/** Converts rows to their stored form under one key, and back. A row may be bytes, although its type is `string`. */
export class RowCodec {
  readonly fingerprint: string;

  constructor(private readonly cipher: Cipher) {
    this.fingerprint = base64Of(cipher.fingerprint, "base64url");
  }

  seal(key: string, row: Row, { acceptsBytes }: ClientStore): string {
    const sealed = this.cipher.seal(key, row);
    if (key === HEAD) return JSON.stringify({ format: ENCRYPTED_FORMAT, sealed: base64Of(sealed) });
    // A store can compare only strings.
    return acceptsBytes && key !== FILE_INDEX ? (sealed as unknown as string) : base64Of(sealed);
  }

  /** Returns `undefined` for a row that is not encrypted with this key, or is damaged. */
  open(key: string, stored: Row): string | undefined {
    const sealed: Row = key === HEAD ? String(Object(parseRow(stored as string)).sealed) : stored;
    // A conversion tries every unencrypted row, and must not decode and authenticate each of them.
    if (typeof sealed === "string" && NOT_BASE64.test(sealed)) return undefined;
    return this.cipher.open(key, typeof sealed === "string" ? bytesOfBase64(sealed) : sealed) as string | undefined;
  }

  /** Returns the key under which a row of the file store is stored. A hash would show who has a known file. */
  hide(key: string): string {
    return key === FILE_INDEX ? key : base64Of(this.cipher.hide(key), "base64url");
  }

  reveal(stored: string): string | undefined {
    return stored === FILE_INDEX ? stored : this.cipher.reveal(bytesOfBase64(stored));
  }
}
