import type { KeyRange, Row } from "@concordat/storage";
import type { Database } from "../database/database.js";
import { behind } from "../database/key-space.js";
import { withSnapshot } from "../database/snapshot-reads.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import type { StepContext } from "./migration-step.js";

/**
 * Passes the next page of `range` to `convert`, and returns the position after that page. A step that visits many rows
 * returns this result from `run`.
 */
export const stepOverRows = async (
  { store }: Database,
  { position }: StepContext,
  range: KeyRange,
  convert: (rows: readonly Row[]) => Promise<void>,
): Promise<string | undefined> => {
  const rest = position === undefined ? range : behind(range, Uint8Array.from(JSON.parse(position) as number[]));
  const limits = { rowsMax: REPLICA_LIMITS.pageRowsMax, bytesMax: REPLICA_LIMITS.pageBytesMax };
  const { more, rows } = await withSnapshot(store, (snapshot) => snapshot.scan(rest, limits));
  const last = rows.at(-1);
  if (last) await convert(rows);
  return more && last ? JSON.stringify([...last.key]) : undefined;
};
