import { mayWrite, type Rights } from "./rights.js";
import {
  type Fields,
  familyOf,
  findRow,
  isDuplicate,
  type KindName,
  PARENT,
  parentUuidOf,
  type Row,
  type Rows,
  uniqueKeyOf,
} from "./row.js";

/** One write to one entry. */
export interface Write {
  readonly op: "create" | "modify" | "delete";
  readonly kind: KindName;
  readonly uuid: string;
  /** The new values. `undefined` removes a value. */
  readonly fields: Fields;
  readonly addedTags: readonly string[];
  readonly removedTags: readonly string[];
  readonly increment: number;
  /** The number of a count, which confirms the value that the writer sees. */
  readonly count?: number | undefined;
  /** The values that a client has seen in the fields that it writes. */
  readonly seen?: Fields;
  /** Makes the write a condition from `expect`. It changes nothing, and requires `fields` to be the current values. */
  readonly isCondition?: boolean;
  /** Whether a deletion comes from a client that states what its user has seen. */
  readonly isGuarded?: boolean;
}

export const NO_CHANGES = { fields: {}, addedTags: [], removedTags: [], increment: 0 } as const;

/** Adds the schema's defaults, which readers cannot tell from stored values. */
export const withDefaults = (kind: KindName, fields: Fields): Fields =>
  kind === "order" && fields.status === undefined ? { ...fields, status: "open" } : fields;

/**
 * Returns the rows after a write.
 *
 * @param site the rights of the node, if it is a site. A site leaves it to its hub to move the children of a moved
 * entry, and deletes only the children that it may write.
 */
export const applyWrite = (rows: Rows, write: Write, site?: Rights): Rows => {
  const { kind, uuid } = write;
  if (write.isCondition) return rows;
  const old = findRow(rows, uuid);
  const family = old ? familyOf(site ? rows.filter((row) => mayWrite(site, row)) : rows, old) : [];
  if (write.op === "delete") return rows.filter((row) => !family.includes(row));

  const fields = { ...old?.fields, ...write.fields };
  const parent = findRow(rows, write.fields[PARENT[kind] ?? ""]);
  // Repeating the parent changes nothing, even if the node has received only a part of the family's move.
  const isRepeated = old && parentUuidOf(old) === parent?.uuid;
  // On a tablet, an unsent parent has no area if its own parent is gone.
  if (parent?.fields.area && !isRepeated) fields.area = parent.fields.area;
  const keptTags = (old?.tags ?? []).filter((tag) => !write.removedTags.includes(tag));
  const written: Row = {
    uuid,
    kind,
    fields: withDefaults(kind, fields),
    tags: [...new Set([...keptTags, ...write.addedTags])].sort(),
    points: (old?.points ?? 0) + write.increment,
  };
  const followers = !site && old?.fields.area !== fields.area ? family : [];
  const others = rows
    .filter((row) => row !== old)
    .map((row) => (followers.includes(row) ? { ...row, fields: { ...row.fields, area: fields.area } } : row));
  return [...others, written];
};

/**
 * Returns whether a transaction violates a unique key. It is `certain` if the transaction has created the duplicate,
 * and `possible` if it has written to an entry that already was one.
 */
export const uniqueViolationOf = (
  before: Rows,
  after: Rows,
  writes: readonly Write[],
): "certain" | "possible" | undefined => {
  const duplicates = after.filter((row) => writes.some(({ uuid }) => uuid === row.uuid) && isDuplicate(after, row));
  const hasNewKey = (row: Row): boolean => {
    const old = findRow(before, row.uuid);
    return old === undefined || uniqueKeyOf(old) !== uniqueKeyOf(row);
  };
  if (duplicates.length === 0) return undefined;
  return duplicates.some(hasNewKey) ? "certain" : "possible";
};

export const describeWrite = ({
  addedTags,
  count,
  fields,
  increment,
  isCondition,
  kind,
  op,
  removedTags,
  uuid,
}: Write): string =>
  [
    `${isCondition ? "expect" : op} ${kind} ${uuid}`,
    ...Object.entries(fields).map(([name, value]) => `${name}=${value ?? "none"}`),
    ...addedTags.map((tag) => `+${tag}`),
    ...removedTags.map((tag) => `-${tag}`),
    ...(increment === 0 ? [] : [`points+=${increment}`]),
    ...(count === undefined ? [] : [`points=${count}`]),
  ].join(" ");

export const describeWrites = (writes: readonly Write[]): string => writes.map(describeWrite).join("; ");
