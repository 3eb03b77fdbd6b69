import type { Write } from "../model/write.js";
import { assignedBy, attributeOf } from "../model/write-order.js";

/** A transaction or an upload that a node has executed. */
export interface Work<Author> {
  readonly author: Author;
  readonly writes: readonly Write[];
}

/**
 * Returns the work of the late authors, and all work that depends on it.
 *
 * @param history the work in the order of its first execution.
 * @param jobOf returns a task's job, and a job itself.
 */
export const findLateWork = <Author>(
  history: readonly Work<Author>[],
  late: ReadonlySet<Author>,
  jobOf: (uuid: string) => string,
): Work<Author>[] => {
  const found: Work<Author>[] = [];
  for (const work of history) {
    const missing = found.flatMap(({ writes }) => writes).filter(({ isCondition }) => !isCondition);
    const isDependent = work.writes.some((write) => missing.some((earlier) => dependsOn(write, earlier, jobOf)));
    if (late.has(work.author) || isDependent) found.push(work);
  }
  return found;
};

const attributesOf = (write: Write): string[] => assignedBy(write).map(([field]) => attributeOf(field));

const dependsOn = (write: Write, earlier: Write, jobOf: (uuid: string) => string): boolean => {
  // A deletion states what its user has seen of the entry and its children.
  if (write.op === "delete" && [earlier.uuid, jobOf(earlier.uuid)].includes(write.uuid)) return true;
  if (![write.uuid, jobOf(write.uuid)].includes(earlier.uuid)) return false;
  const written = attributesOf(earlier);
  if (earlier.op === "create" || written.includes("area")) return true;
  // The rule for a new task reads the status of its job.
  if (earlier.uuid !== write.uuid) return write.op === "create" && written.includes("status");
  return attributesOf(write).some((attribute) => written.includes(attribute));
};
