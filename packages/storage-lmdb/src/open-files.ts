import fs, { type BigIntStats } from "node:fs";
import { StorageError } from "@concordat/storage";
import { IdleTimer } from "./idle-timer.js";
import { ignoringErrors } from "./medium-error.js";

const CHECK_INTERVAL_MS = 1_000;

/**
 * Notices that the files of an open database have been deleted or replaced. Writes through their descriptors would
 * still succeed, and would be gone after a restart. A timer makes the checks, so that they cost a commit nothing.
 */
export class OpenFiles {
  readonly #losing = new AbortController();
  readonly lost: AbortSignal = this.#losing.signal;
  readonly #filesByPath = new Map<string, OpenFile>();
  readonly #timer: IdleTimer = new IdleTimer(CHECK_INTERVAL_MS, () => this.check() && this.#timer.restart());

  /** @param required Returns the paths of other files that must exist. */
  constructor(private readonly required: () => readonly string[]) {}

  /** Watches a file that has just been opened. If the file cannot be examined, it is not watched. */
  add(path: string): void {
    this.#timer.restart();
    ignoringErrors(() => {
      const inode = inodeOf(fs.statSync(path, { bigint: true }));
      this.#filesByPath.set(path, { inode, descriptor: fs.openSync(path, "r") });
    });
  }

  /** Returns whether all files are in place. Call it before using a path, which may now lead to another database. */
  check(): boolean {
    if (this.lost.aborted || this.#filesByPath.size === 0) return !this.lost.aborted;
    const paths = [...this.#filesByPath.keys(), ...this.required()];
    const gone = paths.find((path) => isGone(path, this.#filesByPath.get(path)));
    if (gone === undefined) return true;
    const message = `${gone} was deleted or replaced while the database was open, so writes are rejected. Make a backup before you stop this process, and then restore that backup.`;
    this.#losing.abort(new StorageError("store_io", message));
    return false;
  }

  /** @throws StorageError `store_io` unless all files are in place. */
  assertInPlace(): void {
    if (!this.check()) throw this.lost.reason;
  }

  /** Stops watching. `check` then repeats its last result. */
  close(): void {
    this.#timer.cancel();
    for (const { descriptor } of this.#filesByPath.values()) ignoringErrors(() => fs.closeSync(descriptor));
    this.#filesByPath.clear();
  }
}

interface OpenFile {
  readonly descriptor: number;
  /** The device and the inode number that the path had at the opening. */
  readonly inode: string;
}

const isGone = (path: string, file: OpenFile | undefined): boolean => {
  try {
    const found = fs.statSync(path, { bigint: true });
    return (
      file !== undefined && inodeOf(found) !== file.inode && ignoringErrors(() => isOtherFile(path, file)) === true
    );
  } catch (error) {
    // Any other error, such as a lack of permission, says nothing about the file.
    return ["ENOENT", "ENOTDIR"].includes(Object(error).code);
  }
};

/** Some network and FUSE file systems renumber a file that is open, so another inode number alone proves nothing. */
const isOtherFile = (path: string, { descriptor, inode }: OpenFile): boolean => {
  const before = fs.fstatSync(descriptor, { bigint: true });
  const { ctimeNs } = fs.statSync(path, { bigint: true });
  const after = fs.fstatSync(descriptor, { bigint: true });
  return inodeOf(after) === inode && (after.nlink === 0n || ctimeNs < before.ctimeNs || ctimeNs > after.ctimeNs);
};

const inodeOf = ({ dev, ino }: BigIntStats): string => `${dev} ${ino}`;
