import { familyOf, REFERENCES, type Row, type Rows } from "./row.js";

/** What the retention rule depends on, apart from the rows. */
export interface RetentionSetting {
  /** Paid orders expire if they were placed before this time. */
  readonly placedBeforeMs: number;
  /** Orders that were created or restored at or after this time are held. */
  readonly createdBeforeMs: number;
  readonly createdAtMs: ReadonlyMap<string, number>;
  /** The entries whose conflicts hold their families. */
  readonly conflicting: ReadonlySet<string>;
}

/** Returns the rows that a pass deletes: the due orders that nothing holds, with their descendants. */
export const expiringRows = (rows: Rows, setting: RetentionSetting): Row[] => {
  const isDue = ({ fields, kind, uuid }: Row): boolean =>
    kind === "order" &&
    fields.status === "paid" &&
    Number(fields.placedAt) < setting.placedBeforeMs &&
    (setting.createdAtMs.get(uuid) ?? 0) < setting.createdBeforeMs;
  const isHeld = (family: Rows): boolean => {
    const uuids = new Set<unknown>(family.map(({ uuid }) => uuid));
    const refers = ({ fields }: Row): boolean => Object.keys(REFERENCES).some((name) => uuids.has(fields[name]));
    return rows.some((row) => (uuids.has(row.uuid) ? setting.conflicting.has(row.uuid) : refers(row)));
  };
  return rows
    .filter(isDue)
    .map((order) => familyOf(rows, order))
    .filter((family) => !isHeld(family))
    .flat();
};
