import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { writeWholeFile } from "@concordat/system/files";

/** Where the page of a node is: the same at each start, so that bookmarks hold and open tabs go on. */
export interface UiPlace {
  readonly port: number;
  /** The secret first part of every path. */
  readonly folder: string;
  /** With it, another `concordat ui` of this node asks the one that runs for a new link. */
  readonly key: string;
}

export const placeFileOf = (dbPath: string): string => join(dbPath, "ui.json");

/** `undefined` without a file that can be used: the page then gets a new place. */
export const readPlace = async (file: string): Promise<UiPlace | undefined> => {
  try {
    const { port, folder, key } = JSON.parse(await readFile(file, "utf8")) as Partial<UiPlace>;
    const isWhole = Number.isInteger(port) && [folder, key].every((secret) => /^[\w-]{43}$/.test(`${secret}`));
    return isWhole ? ({ port, folder, key } as UiPlace) : undefined;
  } catch {
    return undefined;
  }
};

/** Only its owner reads it. Without the right to write there, the next start has another place. */
export const keepPlace = async (file: string, place: UiPlace): Promise<void> => {
  await writeWholeFile(file, { force: true }, (append) =>
    append(new TextEncoder().encode(`${JSON.stringify(place, undefined, 2)}\n`)),
  ).catch(() => undefined);
};

const ANSWER_WITHIN_MS = 2_000;

/** A new link to the page that another `concordat ui` of the node serves, if one does. */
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

/** Browsers never send the part after #, and the page removes it from the address immediately. */
export const urlOf = ({ port, folder }: Pick<UiPlace, "port" | "folder">, token: string): string =>
  `http://127.0.0.1:${port}/${folder}/#${token}`;
