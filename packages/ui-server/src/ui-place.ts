import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { writeWholeFile } from "@concordat/system/files";

/**
 * The address of a node's web UI. It is reused after a restart if the port is still free, so that bookmarks and open
 * tabs keep working.
 */
export interface UiPlace {
  readonly port: number;
  /** The secret first segment of every path. */
  readonly folder: string;
  /** The secret with which a second `concordat ui` process asks the running process for a new link. */
  readonly key: string;
}

/** Returns the path of the file that stores the address of a node's web UI. */
export const placeFileOf = (dbPath: string): string => join(dbPath, "ui.json");

/** Returns the file that stores the address for an explicit port, next to the file of the default address. */
export const placeFileOfPort = (defaultFile: string, port: number): string =>
  defaultFile.replace(/(\.json)?$/, `-${port}$1`);

/**
 * Reads the stored address. Returns `undefined` if the file is missing or invalid, in which case the UI gets a new
 * address.
 */
export const readPlace = async (file: string): Promise<UiPlace | undefined> => {
  try {
    const { port, folder, key } = JSON.parse(await readFile(file, "utf8")) as Partial<UiPlace>;
    const isWhole = Number.isInteger(port) && [folder, key].every((secret) => /^[\w-]{43}$/.test(`${secret}`));
    return isWhole ? ({ port, folder, key } as UiPlace) : undefined;
  } catch {
    return undefined;
  }
};

/**
 * Stores the address in a file that only its owner can read. If the file cannot be written, the next start uses a
 * different address.
 */
export const keepPlace = async (file: string, place: UiPlace): Promise<void> => {
  await writeWholeFile(file, { force: true }, (append) =>
    append(new TextEncoder().encode(`${JSON.stringify(place, undefined, 2)}\n`)),
  ).catch(() => undefined);
};

const ANSWER_WITHIN_MS = 2_000;

/**
 * Requests a new link from a `concordat ui` process that is already serving this node. Returns `undefined` if no such
 * process responds.
 */
export const linkOfRunning = async (file: string): Promise<string | undefined> => {
  const place = await readPlace(file);
  if (place === undefined) return undefined;
  const { origin, pathname } = new URL(urlOf(place, ""));
  const request = {
    method: "POST",
    body: place.key,
    headers: { origin },
    signal: AbortSignal.timeout(ANSWER_WITHIN_MS),
  };
  const answer = await fetch(`${origin}${pathname}link`, request).catch(() => undefined);
  return answer?.ok ? urlOf(place, await answer.text()) : undefined;
};

/**
 * Builds the link. The token goes in the fragment, which browsers never send and which the web UI removes from the
 * address bar immediately.
 */
export const urlOf = ({ port, folder }: Pick<UiPlace, "port" | "folder">, token: string): string =>
  `http://127.0.0.1:${port}/${folder}/#${token}`;
