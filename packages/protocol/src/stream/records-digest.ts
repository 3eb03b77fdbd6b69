import type { Hello } from "../messages/message.js";
import type { PackedRecords } from "../record/packed-records.js";
import { hasFeature } from "./features.js";

interface Hash {
  update(bytes: Uint8Array): void;
  digest(): Uint8Array;
}

/** The hash functions for stream checksums, which the caller provides. */
export interface StreamHashes {
  /** Creates a SHA-256 hash. */
  readonly createHash: () => Hash;
  /** Computes the CRC-32 of gzip and PNG (RFC 1952, section 8), continuing from `before`, which starts at 0. */
  readonly crc32: (bytes: Uint8Array, before: number) => number;
}

/** Computes a stream's checksum one chunk at a time, because a call per record would cost more than the hashing. */
export class RecordsDigest {
  readonly #hash: Hash;
  #count = 0;

  /** @param peer The partner's `Hello`, as `Conversation.negotiate` returns it. */
  constructor({ createHash, crc32 }: StreamHashes, peer: Pick<Hello, "features">) {
    this.#hash = hasFeature(peer, "crc32") ? runningCrc32(crc32) : createHash();
  }

  get count(): number {
    return this.#count;
  }

  add(records: PackedRecords): void {
    if (records.length > 0) this.#hash.update(records.bytes);
    this.#count += records.length;
  }

  digest(): Uint8Array {
    return this.#hash.digest();
  }
}

const runningCrc32 = (crc32: StreamHashes["crc32"]): Hash => {
  let sum = 0;
  return {
    update: (bytes) => {
      sum = crc32(bytes, sum);
    },
    digest: () => {
      const digest = new Uint8Array(4);
      new DataView(digest.buffer).setUint32(0, sum);
      return digest;
    },
  };
};
