import { createMonitoring } from "concordat/http";
import { getDb } from "../../shop-node.mjs";

export const GET = createMonitoring(getDb, { access: "unchecked" });
