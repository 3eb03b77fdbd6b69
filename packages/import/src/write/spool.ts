import { randomUUID } from "node:crypto";
import { closeSync, openSync, readSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Problem } from "@concordat/json";
import { systemReason } from "@concordat/system";

export interface SpoolOptions {
  /** The directory of the temporary file. The default is the system's temporary directory. */
  readonly directory?: string | undefined;
  /** The number of characters that are held in memory. */
  readonly heldCharactersMax?: number | undefined;
}

/** This holds about 50,000 ordinary rows, so that most imports need no file. */
const HELD_CHARACTERS_MAX = 16 * 1024 * 1024;

/** A list of JSON values that only grows. It holds its first values in memory, and the rest in a temporary file. */
export class Spool<T> {
  #held: string[] = [];
  #heldCharacters = 0;
  /** The position in the file at which each value after the held ones starts, followed by the file's length. */
  #offsets: number[] = [0];
  #file: number | undefined;
  #isClosed = false;

  constructor(private readonly options: SpoolOptions = {}) {}

  get length(): number {
    return this.#held.length + this.#offsets.length - 1;
  }

  /** @throws Problem `storage_failed` if the temporary file cannot be written */
  append(values: readonly T[]): void {
    this.#expectOpen();
    const texts = values.map((value) => JSON.stringify(value));
    const fits = this.#heldCharacters < (this.options.heldCharactersMax ?? HELD_CHARACTERS_MAX);
    if (!fits) this.#write(texts.join(""));
    for (const text of texts) {
      if (fits) this.#held.push(text);
      else this.#offsets.push((this.#offsets.at(-1) as number) + Buffer.byteLength(text));
      this.#heldCharacters += text.length;
    }
  }

  at(index: number): T {
    this.#expectOpen();
    const held = this.#held[index];
    if (held !== undefined) return JSON.parse(held) as T;
    const bytes = Buffer.allocUnsafe(this.sizeAt(index));
    readSync(this.#file as number, bytes, { position: this.#offsets[index - this.#held.length] as number });
    return JSON.parse(bytes.toString()) as T;
  }

  /** Returns the size of a value's JSON, which is in characters or in bytes. */
  sizeAt(index: number): number {
    const at = index - this.#held.length;
    return this.#held[index]?.length ?? (this.#offsets[at + 1] as number) - (this.#offsets[at] as number);
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    [this.#file, this.#held, this.#offsets, this.#isClosed] = [undefined, [], [0], true];
  }

  #expectOpen(): void {
    if (this.#isClosed) throw new Error("The import has already ended.");
  }

  #write(text: string): void {
    const { directory = tmpdir() } = this.options;
    try {
      if (this.#file === undefined) {
        const path = join(directory, `.concordat-import-${randomUUID()}`);
        this.#file = openSync(path, "wx+", 0o600);
        // Without a name, the file disappears even if the process is killed.
        rmSync(path);
      }
      writeFileSync(this.#file, text);
    } catch (cause) {
      const problem = `Cannot store the rows of a large import in ${directory}: ${systemReason(cause)}.`;
      throw new Problem("storage_failed", `${problem} Free up disk space there, or split the file.`, { cause });
    }
  }
}
