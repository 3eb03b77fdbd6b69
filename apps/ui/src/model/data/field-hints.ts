import type { AttributeRulesJson } from "@concordat/http-api/json";
import type { Field } from "./field.js";
import { browserTimeZone } from "./time-text.js";

/** Returns what the user needs to know before filling in a field. */
export const listFieldHints = (
  { type }: Pick<Field, "type">,
  rules: AttributeRulesJson | undefined,
  isNew = false,
): readonly string[] =>
  [
    (type === "time" || rules?.type === "date") && `YYYY-MM-DD HH:MM:SS in the time zone ${browserTimeZone()}.`,
    rules?.fixed === true && !isNew && "An entry keeps its first area, so setting the area cannot be undone.",
  ].filter((hint) => hint !== false);
