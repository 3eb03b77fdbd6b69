import { AREA } from "../api/site.js";
import type { Database } from "./database.js";

/** Returns the attribute that stores an entry's area. A database without sites has the default attribute. */
export const areaAttributeOf = ({ site, state }: Pick<Database, "site" | "state">): string =>
  site?.rights.attribute ?? state.areaFeed?.attribute ?? AREA;
