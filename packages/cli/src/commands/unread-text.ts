import type { UnreadJson } from "@concordat/http-api/json";

/** Returns a suffix for an entry's line that lists the attributes this node cannot read, with their merge types. */
export const unreadText = (unread: UnreadJson = {}): string => {
  const names = Object.entries(unread).map(([name, { merge }]) => `${JSON.stringify(name)} (${merge})`);
  return names.length === 0 ? "" : `, unread: ${names.join(", ")}`;
};
