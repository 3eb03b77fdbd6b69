import { dirname } from "node:path";
import type { Replica } from "@concordat/replica";
import { internalsOf } from "@concordat/replica/internal";
import { ensureDirectory, replaceFile } from "@concordat/storage/durable-files";
import { codeOf } from "@concordat/system";
import { readInput } from "@concordat/system/internal";

/*
 * The member file says that a node has replicated, so that a missing database is never taken for a first start. It lies
 * outside the data directory, and has the node's domain UUID and its origin on one line each. An outbound-only node has
 * no origin there.
 */

/** How often a node compares its member file with its state. */
const CHECK_MS = 500;

/** The content of a member file. */
export interface MemberRecord {
  /** The domain is empty if an operator has supplied an empty file, or if the file is unreadable. */
  readonly domainUuid: string;
}

/** Returns `undefined` if the file does not exist, or was copied from a node with another origin. */
export const readMemberFile = async (file: string, origin: string | undefined): Promise<MemberRecord | undefined> => {
  const text = await readInput(file).then(String, (error: unknown) =>
    ["ENOENT", "ENOTDIR"].includes(codeOf(error) ?? "") ? undefined : "",
  );
  if (text === undefined) return undefined;
  const [domainUuid = "", recorded] = text.split(/\s+/);
  return recorded && recorded !== origin ? undefined : { domainUuid };
};

/** Returns whether `replica` is a new database in the place of the member's database. */
export const isSubstitute = (replica: Replica, member: MemberRecord | undefined): boolean =>
  member !== undefined &&
  member.domainUuid !== replica.domainUuid &&
  !internalsOf(replica).queries.database.hasReplicated;

export interface MemberFileOptions {
  readonly file: string;
  readonly replica: Replica;
  /** Returns the node's current origin, or `undefined` if the node is outbound-only. */
  readonly origin: () => string | undefined;
  /** Called if the file cannot be written, and no earlier file protects the node. */
  readonly onUnprotected: (message: string, error: unknown) => void;
}

/** Writes the member file once the replica has replicated, and again if the node's domain or origin changes. */
export class MemberFileKeeper {
  #attempted: string | undefined;
  #hasFailed = false;
  #checking: Promise<void> = Promise.resolve();
  readonly #timer = setInterval(() => this.check(), CHECK_MS).unref();

  constructor(private readonly options: MemberFileOptions) {}

  /** The path of the file, if the node needs the file but cannot write it. */
  get unwritten(): string | undefined {
    return this.#hasFailed ? this.options.file : undefined;
  }

  /** Brings the file up to date. It never rejects. */
  check(): Promise<void> {
    this.#checking = this.#checking.then(() => this.#update());
    return this.#checking;
  }

  /** Checks for the last time, because a join may have ended just now. */
  close(): Promise<void> {
    clearInterval(this.#timer);
    return this.check();
  }

  async #update(): Promise<void> {
    const { file, onUnprotected, replica } = this.options;
    const { database } = internalsOf(replica).queries;
    const origin = this.options.origin();
    const text = `${database.domainUuid}\n${origin ?? ""}\n`;
    const isRetry = this.#attempted === text;
    if ((isRetry && !this.#hasFailed) || !database.hasReplicated) return;
    this.#attempted = text;
    try {
      if ((await readInput(file).then(String, () => "")) !== text) {
        await ensureDirectory(dirname(file));
        await replaceFile(file, text);
      }
      this.#hasFailed = false;
    } catch (error) {
      this.#hasFailed = (await readMemberFile(file, origin)) === undefined;
      if (!this.#hasFailed || isRetry) return;
      onUnprotected(
        `Cannot write ${file}, so this node would start empty without its data. Make the directory writable, or supply an empty file.`,
        error,
      );
    }
  }
}
