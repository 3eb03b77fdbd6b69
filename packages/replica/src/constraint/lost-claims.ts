import type { Database } from "../database/database.js";
import { hexadecimal } from "../runtime/hexadecimal.js";
import type { ValueKey } from "./ruled-values.js";

/** Returns whether an entry in a hole may have a unique value. */
export const mayBeLostValue = ({ holes, index }: Database, key: ValueKey): boolean =>
  holes !== undefined &&
  (holes.claims?.schema !== hexadecimal(index.constraints.description) || holes.claims.keys.includes(key));
