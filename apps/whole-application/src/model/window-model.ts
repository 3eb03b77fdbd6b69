import { areaOf, findRow, PARENT, parentUuidOf, type Row, type Rows } from "./row.js";

/** Windows move once an hour. */
const STEP_MS = 3_600_000;

/** How far back the window of the orders reaches. */
export const WINDOW_MS = 6 * STEP_MS;

/** Returns the rows that a window delivers: recent and open orders, their descendants, and all entries of other kinds. */
export const rowsInWindow = (rows: Rows, nowMs: number): Rows => {
  const startMs = Math.floor(nowMs / STEP_MS) * STEP_MS - WINDOW_MS;
  const isDelivered = (row: Row): boolean => {
    if (row.kind === "order") return Number(row.fields.placedAt) >= startMs || row.fields.status === "open";
    if (PARENT[row.kind] === undefined) return true;
    const parent = findRow(rows, parentUuidOf(row));
    return parent !== undefined && areaOf(parent) === areaOf(row) && isDelivered(parent);
  };
  return rows.filter(isDelivered);
};
