import { parseUuid, type Uuid } from "@concordat/crdt";
import { Problem } from "@concordat/json";

/** Parses a UUID from a path or query parameter. Throws the problem `invalid_uuid` if it is malformed. */
export const uuidParameter = (text: string): Uuid => {
  const uuid = parseUuid(text);
  if (uuid !== undefined) return uuid;
  const shown = JSON.stringify(text.slice(0, 60));
  throw new Problem(
    "invalid_uuid",
    `${shown} is not a valid UUID. Expected 36 characters such as 0190f6e4-7d2a-7c3e-9f00-3a5b8c1d2e4f.`,
  );
};
