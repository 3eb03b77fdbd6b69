// The bridge's own tests define the databases. The tests in this folder run them with the built package, as the example
// does.
import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";
import type * as Library from "@concordat/concordat";
import type * as Postgres from "@concordat/concordat/postgres";
import { ROOT } from "../testing/repository-files.js";

export { Company } from "../../../../packages/postgres-bridge/test/databases/company.js";
export {
  CREATE_VIEW,
  connectPool,
  createOrderDatabase,
  intercept,
  MAPPING,
  type OrderDatabase,
  startOrderServer,
} from "../../../../packages/postgres-bridge/test/databases/order-database.js";

export const EXAMPLE = new URL("examples/postgres-bridge/", ROOT);
export const importDependency = (name: string) => import(pathToFileURL(createRequire(EXAMPLE).resolve(name)).href);

export const concordat: typeof Library = await importDependency("concordat");
export const { POSTGRES_BRIDGE_SQL, postgresBridge }: typeof Postgres = await importDependency("concordat/postgres");

/** `CONCORDAT_BRIDGE_SEEDS=100-149` runs other seeds. */
const [first = 1, last = first] = (process.env.CONCORDAT_BRIDGE_SEEDS ?? "1-3").split("-").map(Number);
export const SEEDS: readonly number[] = Array.from({ length: last - first + 1 }, (_, index) => first + index);
