import { readdir, readFile } from "node:fs/promises";
import { join, relative, sep } from "node:path";
import { getMimeType } from "hono/utils/mime";

export interface UiFile {
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly contentType: string;
}

/** The web UI's static files, keyed by relative path with forward slashes. The entry point is `index.html`. */
export type UiFiles = ReadonlyMap<string, UiFile>;

export const readUiFiles = async (directory: string): Promise<UiFiles> => {
  const found = await readdir(directory, { recursive: true, withFileTypes: true });
  const paths = found.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  return new Map(
    await Promise.all(
      paths.map(async (path): Promise<[string, UiFile]> => {
        // Hono has no type for Markdown, which is the format of the third-party notices.
        const contentType = getMimeType(path) ?? "text/plain; charset=utf-8";
        const name = relative(directory, path).split(sep).join("/");
        return [name, { bytes: new Uint8Array(await readFile(path)), contentType }];
      }),
    ),
  );
};
