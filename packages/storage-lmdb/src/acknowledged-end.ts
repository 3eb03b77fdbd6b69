import { constants } from "node:fs";
import { type FileHandle, open, readFile, rm } from "node:fs/promises";
import zlib from "node:zlib";
import { IdleTimer } from "./idle-timer.js";

/**
 * The offset at which the acknowledged log records end. It refers to the log file that holds the commits made since
 * LMDB transaction `after`.
 */
export interface AcknowledgedEnd {
  readonly after: number;
  readonly bytes: number;
}

/**
 * The file is written once no commit has occurred for this long. Writing the file costs as much as writing a small
 * record. The file is of little use during a burst of commits, because recovery can already detect a corrupt record by
 * finding a valid record after it.
 */
const DELAY_MS = 10;

/** At most this many consecutive commits extend the delay, so that the file is also written under constant load. */
const EXTENSIONS_MAX = 100;

const END_BYTES = 24;
const AFTER_AT = 8;
const BYTES_AT = 16;

const encodeEnd = ({ after, bytes }: AcknowledgedEnd): Buffer => {
  const end = Buffer.alloc(END_BYTES);
  end.writeDoubleLE(after, AFTER_AT);
  end.writeDoubleLE(bytes, BYTES_AT);
  end.writeUInt32LE(zlib.crc32(end.subarray(AFTER_AT)));
  return end;
};

const decodeEnd = (end: Buffer): AcknowledgedEnd | undefined => {
  if (end.length !== END_BYTES || zlib.crc32(end.subarray(AFTER_AT)) !== end.readUInt32LE()) return undefined;
  return { after: end.readDoubleLE(AFTER_AT), bytes: end.readDoubleLE(BYTES_AT) };
};

/**
 * Records where the log ended at the last acknowledged commit. Recovery uses it to distinguish a corrupt last record
 * from a torn write that was never acknowledged.
 *
 * To avoid delaying commits, the file is written shortly after each record and is never synced. The stored offset may
 * therefore be too low, but never too high. Recovery also works without this file.
 */
export class AcknowledgedEndFile {
  #handle: Promise<FileHandle> | undefined;
  #latest: AcknowledgedEnd | undefined;
  #extensions = 0;
  readonly #timer = new IdleTimer(DELAY_MS, () => void this.#flush());
  #writing: Promise<void> | undefined;
  /**
   * Whether the delay has elapsed since the last write began. Without this flag, each commit would cause another write.
   */
  #isDue = false;

  constructor(private readonly path: string) {}

  async read(): Promise<AcknowledgedEnd | undefined> {
    return decodeEnd(await readFile(this.path).catch(() => Buffer.alloc(0)));
  }

  /** Schedules a write and returns immediately. Write errors are ignored. */
  write(end: AcknowledgedEnd): void {
    this.#extensions = this.#latest === undefined ? 0 : this.#extensions + 1;
    if (this.#extensions <= EXTENSIONS_MAX) this.#timer.restart();
    this.#latest = end;
  }

  /** Writes any pending offset and closes the file. */
  async close(): Promise<void> {
    this.#timer.cancel();
    await this.#flush();
    const handle = await this.#handle?.catch(() => undefined);
    this.#handle = undefined;
    await handle?.close();
  }

  async remove(): Promise<void> {
    await rm(this.path, { force: true }).catch(() => undefined);
  }

  #flush(): Promise<void> {
    this.#isDue = true;
    this.#writing ??= this.#writeLatest().finally(() => {
      this.#writing = undefined;
    });
    return this.#writing;
  }

  async #writeLatest(): Promise<void> {
    if (this.#latest === undefined) return;
    try {
      this.#handle ??= open(this.path, constants.O_CREAT | constants.O_WRONLY, 0o600);
      const handle = await this.#handle;
      while (this.#latest !== undefined && this.#isDue) {
        const end = encodeEnd(this.#latest);
        this.#latest = undefined;
        this.#isDue = false;
        await handle.write(end, 0, END_BYTES, 0);
      }
    } catch {
      // The error can be ignored, because commits are durable without this file.
    }
  }
}
