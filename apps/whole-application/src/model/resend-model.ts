// Predicts what a node may leave out of a confirmed write that a client sends again.
import { findRow, type Rows, type Scalar } from "./row.js";
import { type Write, withDefaults } from "./write.js";
import { attributeOf, type WriteOrder } from "./write-order.js";

/** A node's rows before and after a resend, and the writes of unknown order that the node reports afterwards. */
interface Observation {
  readonly before: Rows;
  readonly after: Rows;
  readonly findings: readonly { readonly uuid: string; readonly attribute: string; readonly user: string }[];
}

/**
 * Returns a resent transaction without the values and conditions that the node has rightly skipped. Another party must
 * have written the field since the transaction's first execution, and the node must have had and kept that value.
 * No node knows when an unanswered write was first executed, so its value may stay too, if a finding names it.
 */
export const withoutReplaced = (
  order: WriteOrder,
  writes: readonly Write[],
  author: string,
  { after, before, findings }: Observation,
): Write[] => {
  const later = order.after(writes).filter((one) => one.author !== author);
  const reported = order.assignments.filter(
    (one) =>
      one.author !== author &&
      order.unanswered.has(one.writes) &&
      findings.some(
        ({ attribute, user, uuid }) => user === author && uuid === one.uuid && attribute === attributeOf(one.field),
      ),
  );
  return writes.map((write) => {
    const { kind, op, uuid } = write;
    const [old, row] = [findRow(before, uuid), findRow(after, uuid)];
    if (!old || !row || op !== "modify") return write;
    const isLater = (field: string, value: Scalar | undefined): boolean =>
      [...later, ...reported].some(
        (one) =>
          one.uuid === uuid && one.field === field && withDefaults(kind, { [field]: one.value })[field] === value,
      );
    const isSkipped = (field: string): boolean =>
      row.fields[field] === old.fields[field] && isLater(field, old.fields[field]);
    return {
      ...write,
      fields: Object.fromEntries(Object.entries(write.fields).filter(([field]) => !isSkipped(field))),
      addedTags: write.addedTags.filter((tag) => row.tags.includes(tag) || !isLater(`tags.${tag}`, undefined)),
    };
  });
};

/** Returns whether a resent upload had replaced a file that the node lacks, and that is newer than `current`. */
export const followsLostFile = (
  { assignments }: WriteOrder,
  { seen, uuid }: Write,
  current: Scalar | undefined,
): boolean => {
  const files = assignments.filter((one) => one.uuid === uuid && one.field === "image").map(({ value }) => value);
  return (
    current !== seen?.image && files.lastIndexOf(seen?.image) > (current === undefined ? -1 : files.indexOf(current))
  );
};
