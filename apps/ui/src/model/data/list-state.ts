import { formatCount, formatEntries } from "../quantity.js";

/** The loading progress of one page of a list. */
export interface ListProgress {
  readonly shown: number;
  /** The number of entries that have been checked against the filter. */
  readonly searched: number;
  readonly isReading: boolean;
}

export interface ListSize {
  /** The number of entries of the kind, if it is known. */
  readonly total: number | undefined;
  /** The number of entries on all pages of the list, if it is known. */
  readonly matches: number | undefined;
  /** Whether the list has neither a search nor a filter. */
  readonly isAll: boolean;
  readonly hasPages: boolean;
}

/** Formats the size of a list, as in "220 matches". The number is omitted if it is unknown. */
export const countText = (count: number | undefined, isAll: boolean): string => {
  if (count === undefined) return "matches";
  return isAll ? formatEntries(count) : `${formatCount(count)} ${count === 1 ? "match" : "matches"}`;
};

/** Returns the status line below a table, which shows how many entries are listed. */
export const listState = ({ shown, searched, isReading }: ListProgress, size: ListSize): string => {
  const { total, matches, isAll, hasPages } = size;
  if (isReading) {
    if (searched === 0) return "Reading…";
    const all =
      total === undefined || total < searched
        ? formatEntries(searched)
        : `${formatCount(searched)} of ${formatEntries(total)}`;
    return `Found ${formatCount(shown)}, searched ${all} so far…`;
  }
  const among = !isAll && searched > shown ? ` (searched ${formatEntries(searched)})` : "";
  if (shown === 0) return `No matching entries${among}.`;
  if (!hasPages) return `${formatEntries(shown)}${among}.`;
  return matches === undefined || matches < shown
    ? `${formatEntries(shown)}${among}, with more on other pages.`
    : `${formatCount(shown)} of ${countText(matches, isAll)}.`;
};
