import fs from "node:fs";
import { isUnreadableSector } from "./medium-error.js";

/** The operating system reads at least this much at once, so one bad sector makes a whole block unreadable. */
const BLOCK_BYTES = 4_096;

/** A read-only file that may have bad sectors. It is not mapped into memory, so no content can crash the process. */
export class SectorFile {
  /** Whether the disk has failed to read a block. */
  hasUnreadableBlocks = false;

  private constructor(private readonly descriptor: number | undefined) {}

  /** Opens `path`. A missing file is treated as empty. */
  static open(path: string): SectorFile {
    try {
      return new SectorFile(fs.openSync(path, "r"));
    } catch (error) {
      if (Object(error).code === "ENOENT") return new SectorFile(undefined);
      throw error;
    }
  }

  size(): number {
    return this.descriptor === undefined ? 0 : fs.fstatSync(this.descriptor).size;
  }

  /** Returns `length` bytes. Unreadable blocks, and bytes beyond the end of the file, are zeros. */
  read(position: number, length: number): Buffer {
    const bytes = Buffer.alloc(length);
    if (this.#fill(bytes, position)) return bytes;
    for (let at = 0; at < length; at += BLOCK_BYTES)
      if (!this.#fill(bytes.subarray(at, at + BLOCK_BYTES), position + at)) this.hasUnreadableBlocks = true;
    return bytes;
  }

  close(): void {
    if (this.descriptor !== undefined) fs.closeSync(this.descriptor);
  }

  #fill(bytes: Buffer, position: number): boolean {
    if (this.descriptor === undefined) return true;
    try {
      for (let at = 0, read = 1; at < bytes.length && read > 0; at += read)
        read = fs.readSync(this.descriptor, bytes, at, bytes.length - at, position + at);
      return true;
    } catch (error) {
      if (isUnreadableSector(error)) return false;
      throw error;
    }
  }
}

/** Opens `path` for the duration of `use`. */
export const withSectorFile = async <T>(path: string, use: (file: SectorFile) => T | Promise<T>): Promise<T> => {
  const file = SectorFile.open(path);
  try {
    return await use(file);
  } finally {
    file.close();
  }
};
