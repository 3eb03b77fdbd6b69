import type { EntryKind } from "../api/entry-kinds.js";

/** Whether each entry of the kind has at most one row in an index on the attribute. */
export const hasOneValue = (of: EntryKind | undefined, attribute: string): boolean => {
  const { merge = "register", type } = of?.schema[attribute] ?? {};
  return merge === "register" && typeof type === "string" && type !== "json";
};
