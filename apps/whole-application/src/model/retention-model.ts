import { familyOf, type KindName, REFERENCES, type Row, type Rows } from "./row.js";

const HOUR_MS = 3_600_000;

interface RetentionRule {
  readonly by: string;
  readonly keepMs: number;
  readonly where?: { readonly status: string };
}

/** Orders and customers can refer to each other, and an order's lines refer to products. */
export const RETENTION_RULES: Partial<Record<KindName, RetentionRule>> = {
  order: { by: "placedAt", keepMs: HOUR_MS, where: { status: "paid" } },
  customer: { by: "lastUsedAt", keepMs: 3 * HOUR_MS },
  product: { by: "lastUsedAt", keepMs: HOUR_MS },
};

/** What the retention rules depend on, apart from the rows. */
export interface RetentionSetting {
  readonly nowMs: number;
  /** The time of the last pull from the other hub, which may have renewed any entry that was not yet due then. */
  readonly pulledAtMs: number;
  readonly createdAtMs: ReadonlyMap<string, number>;
  /** The entries that hold their families, for example because they have conflicts. */
  readonly held: readonly string[];
}

/** Returns the rows that a pass deletes. These are the due families to which no remaining entry refers. */
export const expiringRows = (rows: Rows, { createdAtMs, held, nowMs, pulledAtMs }: RetentionSetting): Row[] => {
  const isDue = ({ fields, kind, uuid }: Row): boolean => {
    const rule = RETENTION_RULES[kind];
    if (rule === undefined || (rule.where && fields.status !== rule.where.status)) return false;
    return Number(fields[rule.by]) < pulledAtMs - rule.keepMs && (createdAtMs.get(uuid) ?? 0) < nowMs - rule.keepMs;
  };
  const families = rows.filter(isDue).map((root) => familyOf(rows, root));
  return withoutReferenced(
    rows,
    families.filter((family) => !family.some(({ uuid }) => held.includes(uuid))),
  );
};

const withoutReferenced = (rows: Rows, families: readonly Rows[]): Row[] => {
  const expiring = families.flat();
  const remaining = rows.filter((row) => !expiring.includes(row));
  const targets = new Set(remaining.flatMap(({ fields }) => Object.keys(REFERENCES).map((name) => fields[name])));
  const free = families.filter((family) => !family.some(({ uuid }) => targets.has(uuid)));
  return free.length === families.length ? expiring : withoutReferenced(rows, free);
};
