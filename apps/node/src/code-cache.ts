import { closeSync, lstatSync, openSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { Script } from "node:vm";
import { crc32 } from "node:zlib";
import { isPrivate, openCacheDirectory } from "./cache-directory.js";

/** A version of the command has four bundles, so this leaves space for two versions. */
const FILES_MAX = 8;
/** There are about 40 commands with a few exit codes each. The limit keeps mistyped names from accumulating. */
const USES_MAX = 200;

/** The content of a cache file. */
export interface CodeCache {
  /** The uses of the bundle whose functions `data` includes. */
  readonly uses: readonly string[];
  readonly data: Buffer;
}

/** A compiled bundle. */
export interface CachedScript {
  readonly script: Script;
  /** Adds the functions that have run so far to the cache, unless the cache already covers this use of the bundle. */
  readonly save: (use: string) => void;
}

/**
 * Compiles a bundle with the V8 code cache that earlier commands of the same user have left. A missing, damaged or
 * read-only cache affects only the speed.
 */
export const compileWithCache = (file: string): CachedScript => {
  const source = readFileSync(file, "latin1");
  const userId = process.geteuid?.();
  const path = attempt(() => cachePathOf(file, userId));
  const cache = path === undefined ? undefined : attempt(() => readCache(path, source, userId as number));
  const script = new Script(source, { filename: file, ...(cache && { cachedData: cache.data }) });
  const uses = cache && !script.cachedDataRejected ? cache.uses : [];
  const save = (use: string): void => {
    // A command that root has started may have become the node's user since.
    if (path === undefined || uses.includes(use) || process.geteuid?.() !== userId) return;
    const encode = (): Buffer =>
      encodeCache({ uses: [...uses, use].slice(-USES_MAX), data: script.createCachedData() }, source);
    attempt(() => writeCache(path, encode));
  };
  return { script, save };
};

const attempt = <T>(work: () => T): T | undefined => {
  try {
    return work();
  } catch {
    return undefined;
  }
};

/** Windows has no user IDs with which to check the directory, and other runtimes have other caches. */
const cachePathOf = (file: string, userId: number | undefined): string | undefined => {
  const { arch, env, version, versions } = process;
  if (userId === undefined || env.NODE_DISABLE_COMPILE_CACHE || versions.bun || versions.deno) return undefined;
  const directory = openCacheDirectory(userId);
  return directory && join(directory, `${basename(file, ".cjs")}-${version}-${arch}`);
};

/**
 * Returns a cache file: a checksum, one line with the uses, and V8's data. V8 crashes on damaged data, and recognizes
 * the source only by its length, so the checksum covers both.
 */
export const encodeCache = ({ data, uses }: CodeCache, source: string): Buffer => {
  const bytes = Buffer.concat([Buffer.alloc(CHECKSUM_BYTES), Buffer.from(`${JSON.stringify(uses)}\n`), data]);
  bytes.writeUInt32LE(checksumOf(bytes, source));
  return bytes;
};

const CHECKSUM_BYTES = 4;

const checksumOf = (bytes: Buffer, source: string): number => crc32(bytes.subarray(CHECKSUM_BYTES), crc32(source));

const readCache = (path: string, source: string, userId: number): CodeCache | undefined => {
  const stats = lstatSync(path);
  if (!stats.isFile() || !isPrivate(stats, userId)) return undefined;
  const bytes = readFileSync(path);
  if (bytes.readUInt32LE() !== checksumOf(bytes, source)) return undefined;
  const end = bytes.indexOf("\n", CHECKSUM_BYTES);
  return { uses: JSON.parse(bytes.toString("utf8", CHECKSUM_BYTES, end)), data: bytes.subarray(end + 1) };
};

const writeCache = (path: string, encode: () => Buffer): void => {
  const unfinished = `${path}.${process.pid}`;
  // The file is opened first, so that a read-only directory does not cost the time of encoding.
  const descriptor = openSync(unfinished, "wx", 0o600);
  try {
    writeFileSync(descriptor, encode());
    renameSync(unfinished, path);
  } finally {
    closeSync(descriptor);
    rmSync(unfinished, { force: true });
  }
  removeOldCaches(dirname(path));
};

const removeOldCaches = (directory: string): void => {
  const files = readdirSync(directory)
    .filter((name) => /^command-[0-9a-f]{12}-v/.test(name))
    .map((name) => ({ path: join(directory, name), writtenAtMs: lstatSync(join(directory, name)).mtimeMs }))
    .sort((one, other) => other.writtenAtMs - one.writtenAtMs);
  for (const { path } of files.slice(FILES_MAX)) rmSync(path, { force: true });
};
