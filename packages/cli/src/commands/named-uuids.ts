import { shortUuid } from "@concordat/http-api/names";
import type { EntryNames } from "../client/entry-names.js";
import { printable } from "../terminal/printable.js";
import { truncated } from "../terminal/table.js";

const UUIDS = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g;
const NAME_CHARACTERS_MAX = 30;

export const uuidsIn = (text: string): readonly string[] => text.match(UUIDS) ?? [];

/** Returns an entry's name, formatted for a list, or `undefined` if the entry has no name. */
export const nameText = (uuid: string, names: EntryNames): string | undefined => {
  const name = names.get(uuid);
  return name && truncated(printable(name), NAME_CHARACTERS_MAX);
};

/**
 * Puts the name of each entry after its UUID, as in `3f2b8c1e-… (Coffee)`. If the UUID is quoted, the name goes after
 * the closing quote.
 */
export const withNames = (text: string, names: EntryNames): string =>
  text.replace(new RegExp(`(${UUIDS.source})"?`, "g"), (match, uuid: string) =>
    names.has(uuid) ? `${match} (${nameText(uuid, names)})` : match,
  );

/** Shortens each UUID to eight digits. */
export const withShortUuids = (text: string): string => text.replace(UUIDS, shortUuid);
