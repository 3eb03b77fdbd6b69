import { link, mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { strictText } from "@concordat/config";
import { isTokenName, isTokenScope, type TokenRecord } from "@concordat/http-api/tokens";
import { syncDirectory, writeSynced } from "@concordat/storage/durable-files";
import { codeOf } from "@concordat/system";
import { readableContent } from "@concordat/system/files";

/**
 * Stores a node's access tokens, one per file, as `<db_path>/tokens/<name>.json` with mode 0600 in a directory with
 * mode 0700. Commands change the files directly, and the daemon sees a change within a second.
 */
export class TokenDirectory {
  readonly #directory: string;

  constructor(dbPath: string) {
    this.#directory = join(dbPath, "tokens");
  }

  /** Saves a new token, and resolves once it is durable. Returns `false` and changes nothing if the name is taken. */
  async add(record: TokenRecord): Promise<boolean> {
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    const file = this.#file(record.name);
    const draft = `${file}.${process.pid}.new`;
    try {
      await writeSynced(draft, `${JSON.stringify(record)}\n`);
      // A hard link publishes the complete file atomically and, unlike a rename, never overwrites an existing one.
      await link(draft, file);
      await rm(this.#usedFile(record.name), { force: true });
      await syncDirectory(this.#directory);
      return true;
    } catch (error) {
      if (codeOf(error) === "EEXIST") return false;
      throw error;
    } finally {
      await rm(draft, { force: true });
    }
  }

  /**
   * Lists the tokens, sorted by name. `onUnreadable` is called with a reason for each file that does not contain a
   * valid token.
   */
  async list(onUnreadable: (reason: string) => void = () => undefined): Promise<readonly TokenRecord[]> {
    const files = await readdir(this.#directory).catch(missing([]));
    const names = files.filter((file) => file.endsWith(".json")).map((file) => file.slice(0, -".json".length));
    const records = await Promise.all(
      names.sort().map(async (name) => {
        if (!isTokenName(name))
          return onUnreadable(`Ignoring ${this.#file(name)}, because its name is not a valid token name.`);
        return this.find(name).catch((error: unknown) => {
          if (codeOf(error) !== undefined) throw error;
          return onUnreadable(error instanceof Error ? error.message : String(error));
        });
      }),
    );
    return records.filter((record) => typeof record === "object");
  }

  /** Returns the token with this name, if it exists. Throws if its file does not contain a valid token. */
  async find(name: string): Promise<TokenRecord | undefined> {
    const bytes = await readFile(this.#file(name)).catch(missing(undefined));
    if (bytes === undefined) return undefined;
    const record = recordIn(readableContent(parsed(bytes), "token", this.#file(name)));
    if (record?.expiresAt !== undefined && !isTime(record.expiresAt)) {
      throw new Error(
        `${this.#file(name)} has the invalid expiry time ${JSON.stringify(record.expiresAt)}. Use a format such as 2027-01-31T12:00:00Z.`,
      );
    }
    if (record?.name === name) return record;
    throw new Error(`${this.#file(name)} does not contain a valid token. Revoke ${name} and create it again.`);
  }

  /** Removes a token. Returns `false` if it does not exist. */
  async remove(name: string): Promise<boolean> {
    try {
      await rm(this.#file(name));
    } catch (error) {
      if (codeOf(error) === "ENOENT") return false;
      throw error;
    }
    await rm(this.#usedFile(name), { force: true });
    await syncDirectory(this.#directory);
    return true;
  }

  async noteUse(name: string, at: Date): Promise<void> {
    // A node that accepts only cluster tokens has no token directory yet.
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    await writeFile(this.#usedFile(name), at.toISOString(), { mode: 0o600 });
  }

  /** Returns when the token was last used, accurate to the minute, or `undefined` if it has never been used. */
  async lastUsedAt(name: string): Promise<string | undefined> {
    const text = await readFile(this.#usedFile(name), "utf8").catch(missing(undefined));
    return text === "" ? undefined : text;
  }

  #file(name: string): string {
    return join(this.#directory, `${name}.json`);
  }

  #usedFile(name: string): string {
    return join(this.#directory, `${name}.used`);
  }
}

const missing =
  <T>(value: T) =>
  (error: unknown): T => {
    if (codeOf(error) === "ENOENT") return value;
    throw error;
  };

const parsed = (bytes: Uint8Array): unknown => {
  try {
    return JSON.parse(strictText(bytes));
  } catch {
    return undefined;
  }
};

/** Accepts only ISO 8601 timestamps, because other date formats are ambiguous. */
const isTime = (text: unknown): boolean =>
  typeof text === "string" &&
  /^\d{4}-\d\d-\d\d(T[\d:.]+(Z|[+-]\d\d:\d\d))?$/.test(text) &&
  !Number.isNaN(Date.parse(text));

const recordIn = (content: unknown): TokenRecord | undefined => {
  const record: TokenRecord = Object(content);
  const isRecord = isTokenName(record.name) && isTokenScope(record.scope) && /^[0-9a-f]{64}$/.test(record.sha256);
  const { everywhere: _, ...local } = record;
  return isRecord ? local : undefined;
};
