import { resolve } from "node:path";
import { CommandError, EXIT_CODE } from "@concordat/system";
import type { ImportTarget } from "./import-target.js";
import { type OpenedImport, type OpenOptions, openImport, openUpload } from "./open-import.js";

/** A file on disk, stdin if its name is `-`, or an upload if it has `bytes`. */
export interface Source {
  readonly name: string;
  readonly bytes?: Uint8Array;
}

/** The opened files of one import. Both are read with the same options. */
export interface Editions {
  readonly current: OpenedImport;
  /** The edition that was imported last. */
  readonly previous: OpenedImport | undefined;
  close(): void;
}

/**
 * Opens the file to import, and its previous edition if there is one.
 *
 * @throws CommandError if the user has to correct a file or pass more options
 */
export const openEditions = async (
  target: ImportTarget,
  sources: { readonly current: Source; readonly previous?: Source | undefined },
  options: OpenOptions,
): Promise<Editions> => {
  if (sources.previous && !sources.previous.bytes && resolve(sources.previous.name) === resolve(sources.current.name))
    throw new CommandError("--previous names the file that is being imported, so no cell would count as changed.", {
      exitCode: EXIT_CODE.usage,
      code: "usage",
      remedy: "Name a copy of the edition that you imported last.",
    });
  const schema = await target.schema();
  const reading = {
    ...options,
    textsAmong: (names: readonly string[]) => target.textsAmong(names, options.kind || undefined),
  };
  const open = ({ name, bytes }: Source, own: OpenOptions): Promise<OpenedImport> =>
    bytes ? openUpload(name, bytes, own, schema) : openImport(name, own, schema);
  const current = await open(sources.current, reading);
  try {
    const previous = sources.previous && (await open(sources.previous, { ...reading, mayLackColumns: true }));
    const close = (): void => {
      current.close();
      previous?.close();
    };
    return { current, previous, close };
  } catch (error) {
    current.close();
    throw error;
  }
};
