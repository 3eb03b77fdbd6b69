/** Returns the type that an attribute's settings require of a cell. Integers count as numbers, and days as dates. */
export const declaredTypeOf = ({
  format,
  merge,
  type,
}: Partial<Record<"format" | "merge" | "type", unknown>> = {}): string | undefined => {
  if (format === "day") return "date";
  if (type === "integer" || merge === "counter") return "number";
  return typeof type === "string" ? type : undefined;
};

/** Returns whether an attribute accepts any string, so that `--text` can work for its column. */
export const acceptsText = (declaredType: string | undefined): boolean =>
  declaredType === undefined || declaredType === "string" || declaredType === "json";
