/** Returns a string that identifies a part, which is the set of entries of one kind in one area. */
export const keyOfPart = ([area, kind]: readonly [string, string, ...unknown[]]): string => `${kind}\0${area}`;

/**
 * Returns the tag of a part that has been downloaded up to the UUID `cursor`. A server may append a slash and notes of
 * its own. A server without pagination does not know such a tag, and sends the whole part.
 */
export const partialTag = (cursor: string): string => `?${cursor}`;

/** Returns the UUID after which the next page of a part starts. The empty string comes before every UUID. */
export const cursorOf = (tag: string | undefined): string => /^\?([^/]*)/.exec(tag ?? "")?.[1] ?? "";
