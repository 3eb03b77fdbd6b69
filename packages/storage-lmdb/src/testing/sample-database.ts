import { closeSync, cpSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { KeyRange, Row, Storage, StorageRecovery, Store, StoreIntegrity } from "@concordat/storage";
import { onTestFinished } from "vitest";
import { formatCurrent } from "../current-file.js";
import { lmdbStorage } from "../lmdb-storage.js";
import { ALL_KEYS } from "../tree-walk.js";
import { writeWithLmdb3 } from "./lmdb-3-file.js";

export type SampleFormat = "converted" | "checksums" | "plain";

export const DAMAGED = { code: "store_corrupt", isDamage: true, isFinal: true };

export const keyOf = (number: number): Buffer => Buffer.from(`order ${String(number).padStart(5, "0")}`);

export const rowOf = (number: number, valueBytes = 100): Row => ({
  key: keyOf(number),
  value: Buffer.from(`amount ${number}.`.padEnd(valueBytes, "-")),
});

export const rowsOf = (count: number, valueBytes?: number): Row[] =>
  Array.from({ length: count }, (_, number) => rowOf(number, valueBytes));

export const linesOf = (rows: readonly Row[]): string[] =>
  rows.map(({ key, value }) => `${Buffer.from(key)}=${Buffer.from(value)}`);

export const scan = async (store: Store, range: KeyRange = ALL_KEYS): Promise<string[]> => {
  const snapshot = await store.snapshot();
  const { rows } = await snapshot.scan(range, { rowsMax: 1e6, bytesMax: 1e9 }).finally(() => snapshot.close());
  return linesOf(rows);
};

/** A directory with the current database `main`. It is removed when the test ends. */
export class SampleDatabase {
  readonly directory = mkdtempSync(join(tmpdir(), "storage-lmdb-damage-"));
  readonly file = join(this.directory, "main.mdb");
  readonly storage = lmdbStorage(this.directory) as Storage & { readonly recovery: StorageRecovery };

  /** What the last salvage has reported in addition to the gaps. */
  unproven: readonly KeyRange[] | undefined;

  private constructor() {
    onTestFinished(() => this.remove());
  }

  /** Creates a closed database with `rows`. The formats `checksums` and `plain` are those of versions 1.5 and 0.6. */
  static async of(rows: readonly Row[], format: SampleFormat = "converted"): Promise<SampleDatabase> {
    const database = new SampleDatabase();
    writeFileSync(database.file, "");
    writeFileSync(join(database.directory, "CURRENT"), formatCurrent("main", format));
    if (format === "converted") await (await database.open()).commit({ operations: rows });
    else await writeWithLmdb3(database.file, rows, format === "checksums");
    await database.storage.close();
    return database;
  }

  /** Closes the storage if it is open, and opens the database. */
  async open(): Promise<Store & { readonly integrity: StoreIntegrity }> {
    await this.storage.close();
    await this.storage.open();
    return (await this.storage.openStore("main")) as Store & { readonly integrity: StoreIntegrity };
  }

  /** Copies the files. A copy of an open database is what a crash would leave. */
  copy(): SampleDatabase {
    const copy = new SampleDatabase();
    cpSync(this.directory, copy.directory, { recursive: true, filter: (path) => !/(LOCK|-lock)$/.test(path) });
    return copy;
  }

  offsetOf(content: string | Buffer, file = this.file): number {
    const offset = readFileSync(file).lastIndexOf(content);
    if (offset < 0) throw new Error(`${file} does not contain ${content}.`);
    return offset;
  }

  overwrite(offset: number, bytes: Uint8Array, file = this.file): void {
    const descriptor = openSync(file, "r+");
    writeSync(descriptor, bytes, 0, bytes.length, offset);
    closeSync(descriptor);
  }

  /** Overwrites the last occurrence of `content`. */
  replace(content: string, replacement: string, file = this.file): void {
    this.overwrite(this.offsetOf(content, file), Buffer.from(replacement), file);
  }

  /** Salvages the database in the open storage, and returns the gaps. */
  async salvage(): Promise<readonly KeyRange[]> {
    let found: readonly KeyRange[] = [];
    await this.storage.recovery.salvage("main", (gaps, unproven) => {
      this.unproven = unproven;
      found = gaps;
      return [];
    });
    return found;
  }

  async remove(): Promise<void> {
    await this.storage.close();
    rmSync(this.directory, { recursive: true, force: true });
  }
}
