import { sameBytes, type Uuid } from "@concordat/crdt";
import type { Entry } from "../api/entry.js";
import { cursorValue, isLongValue, valueBefore } from "./cursor-value.js";
import { sortValuesOf } from "./matching.js";
import type { ParsedQuery } from "./parsed-query.js";

/**
 * Completes the sort values that the query's cursor has abbreviated, by reading them from the cursor's entry. If that
 * value has changed since, the page starts before all values that share the abbreviated prefix.
 *
 * @param read returns an entry as the query sees it.
 */
export const withWholeCursor = async (
  query: ParsedQuery,
  read: (uuid: Uuid) => Promise<Entry | undefined>,
): Promise<ParsedQuery> => {
  const { after, keys } = query;
  if (after?.value === undefined || !after.isAbbreviated) return query;
  const entry = await read(after.uuid);
  const current = entry ? sortValuesOf(entry, query) : [];
  const [value, ...later] = [after.value, ...(after.later ?? [])].map((given, at) => {
    if (!isLongValue(given)) return given;
    const whole = current[at];
    return whole && sameBytes(cursorValue(whole), given) ? whole : valueBefore(given, keys[at]?.reverse === true);
  });
  return { ...query, after: { value, later, uuid: after.uuid } };
};
