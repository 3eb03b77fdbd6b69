import { type FilterCondition, liveRows, type Replica } from "@concordat/replica";
import { encodeParquet } from "./parquet-file.js";
import { TableColumns } from "./table-columns.js";

/**
 * Streams the live entries of a kind as a Parquet file that has the same columns as the archive.
 *
 * @throws ReplicaError `invalid_argument` if the kind is not declared.
 * @internal
 */
export const parquetExport = (
  replica: Replica,
  kind: string,
  condition?: FilterCondition,
): AsyncGenerator<Uint8Array> => {
  const { pages, types } = liveRows(replica, kind, condition);
  return encodeParquet(new TableColumns(types), pages);
};
