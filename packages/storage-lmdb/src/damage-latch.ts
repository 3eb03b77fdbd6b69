import type { StorageError } from "@concordat/storage";
import { damageError, toStorageError } from "./medium-error.js";

/** Remembers the first damage that was found in an open database, after which nothing may read or write the file. */
export class DamageLatch {
  #error: StorageError | undefined;
  readonly #damaged = Promise.withResolvers<StorageError>();
  readonly damaged: Promise<StorageError> = this.#damaged.promise;

  /** @param suspect Makes the next start check the whole file. It runs before a caller can see the error and exit. */
  constructor(
    private readonly file: string,
    readonly suspect: () => void,
  ) {}

  assertIntact(): void {
    if (this.#error !== undefined) throw this.#error;
  }

  /** Records damage, and returns the error to throw. */
  fail(reason: string): StorageError {
    return this.convert(damageError(this.file, reason), "");
  }

  /** Converts an error as `toStorageError` does, and records it if it means damage. */
  convert(error: unknown, doing: string): StorageError {
    const failure = toStorageError(error, doing);
    if (!failure.isDamage) return failure;
    if (this.#error === undefined) {
      this.#error = failure;
      this.suspect();
      this.#damaged.resolve(failure);
    }
    return this.#error;
  }
}
