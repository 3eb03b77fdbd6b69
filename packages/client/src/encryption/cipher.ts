// A page loads this module only if it has a key, so it must import nothing from the rest of the client.
import { aeskwp, cmac, gcm } from "@noble/ciphers/aes.js";

/** A row is a string, or the bytes of a file. */
export type Row = string | Uint8Array;

/** The first byte of a sealed row. UTF-8 cannot hold a lone surrogate, so a string with one is stored as JSON. */
const FORMS = { text: 0, bytes: 1, json: 2 } as const;

const NONCE_BYTES = 12;
const HEADER_BYTES = 1 + NONCE_BYTES;
const TAG_BYTES = 16;

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/**
 * Encrypts rows under one of the application's keys. It is synchronous, unlike WebCrypto, so that a closing page can
 * still store its last write.
 */
export class Cipher {
  /** Identifies the key without revealing it. */
  readonly fingerprint: Uint8Array;
  readonly #rowKey: Uint8Array;
  readonly #nameKey: Uint8Array;

  constructor(
    key: Uint8Array,
    private readonly randomBytes: (length: number) => Uint8Array,
  ) {
    this.fingerprint = deriveKey(key, "fingerprint");
    this.#rowKey = deriveKey(key, "rows");
    this.#nameKey = deriveKey(key, "names");
  }

  /** Returns the row's form, a random nonce, and the result of AES-256-GCM. The form and `key` are authenticated. */
  seal(key: string, row: Row): Uint8Array {
    const [form, plain] = encode(row);
    const nonce = this.randomBytes(NONCE_BYTES);
    const body = gcm(this.#rowKey, nonce, encoder.encode(`${form}${key}`)).encrypt(plain);
    const sealed = new Uint8Array(HEADER_BYTES + body.length);
    sealed[0] = form;
    sealed.set(nonce, 1);
    sealed.set(body, HEADER_BYTES);
    return sealed;
  }

  /** Returns `undefined` for a row that is damaged, or that was sealed for another row or under another key. */
  open(key: string, sealed: Uint8Array): Row | undefined {
    const [form = 0, nonce] = [sealed[0], sealed.subarray(1, HEADER_BYTES)];
    if (sealed.length < HEADER_BYTES + TAG_BYTES || form > FORMS.json) return undefined;
    const cipher = gcm(this.#rowKey, nonce, encoder.encode(`${form}${key}`));
    const plain = unlessForged(() => cipher.decrypt(sealed.subarray(HEADER_BYTES)));
    if (plain === undefined || form === FORMS.bytes) return plain;
    return form === FORMS.json ? JSON.parse(decoder.decode(plain)) : decoder.decode(plain);
  }

  /** Encrypts a name deterministically, with the key wrap of RFC 5649. */
  hide(name: string): Uint8Array {
    return aeskwp(this.#nameKey).encrypt(encoder.encode(name));
  }

  /** Returns `undefined` unless `hide` has produced the bytes under this key. */
  reveal(hidden: Uint8Array): string | undefined {
    const name = unlessForged(() => aeskwp(this.#nameKey).decrypt(hidden));
    return name && decoder.decode(name);
  }
}

/** Derives a key of 256 bits for one purpose, in the counter mode of NIST SP 800-108 with AES-CMAC. */
const deriveKey = (key: Uint8Array, purpose: string): Uint8Array => {
  // The label is followed by a separator, and by the number of bits as four bytes.
  const fixed = [...encoder.encode(`concordat ${purpose}`), 0, 0, 0, 1, 0];
  const blockOf = (counter: number): Uint8Array =>
    cmac
      .create(key)
      .update(Uint8Array.of(0, 0, 0, counter, ...fixed))
      .digest();
  return Uint8Array.of(...blockOf(1), ...blockOf(2));
};

const encode = (row: Row): [form: number, bytes: Uint8Array] => {
  if (typeof row !== "string") return [FORMS.bytes, row];
  return /\p{Surrogate}/u.test(row)
    ? [FORMS.json, encoder.encode(JSON.stringify(row))]
    : [FORMS.text, encoder.encode(row)];
};

/** The library reports a failed check with a plain `Error`. A lack of memory must not be mistaken for damage. */
const unlessForged = (decrypt: () => Uint8Array): Uint8Array | undefined => {
  try {
    return decrypt();
  } catch (error) {
    if (Object(error).name === "Error") return undefined;
    throw error;
  }
};
