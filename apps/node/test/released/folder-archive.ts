import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";

/**
 * One file in an archive. An archive is a JSON line that lists its files, followed by their contents, all compressed.
 */
interface ArchivedFile {
  readonly path: string;
  readonly mode: number;
  readonly bytes: number;
}

/** Packs the files under `directory` that match `accepts`, together with their permissions. */
export const packFolder = (directory: string, accepts: (path: string) => boolean = () => true): Buffer => {
  const paths = readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((path) => statSync(join(directory, path)).isFile() && accepts(path))
    .sort();
  const contents = paths.map((path) => readFileSync(join(directory, path)));
  const files = paths.map((path, index): ArchivedFile => {
    const { mode } = statSync(join(directory, path));
    return { path, mode: mode & 0o777, bytes: contents[index]?.length ?? 0 };
  });
  const whole = Buffer.concat([Buffer.from(`${JSON.stringify(files)}\n`), ...contents]);
  return brotliCompressSync(whole, { params: { [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS } });
};

/** Extracts an archive created by `packFolder` into `directory`. New directories are created with mode 0700. */
export const unpackFolder = (archive: string | URL, directory: string): void => {
  const whole = brotliDecompressSync(readFileSync(archive));
  const head = whole.indexOf("\n");
  const files: readonly ArchivedFile[] = JSON.parse(whole.toString("utf8", 0, head));
  let at = head + 1;
  for (const { path, mode, bytes } of files) {
    const file = join(directory, path);
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    writeFileSync(file, whole.subarray(at, at + bytes), { mode });
    at += bytes;
  }
};
