import { mapMembers } from "@concordat/json/portable";
import type { Uuid } from "@concordat/replica/portable";
import { without } from "@concordat/replica/portable/internal";
import { isAssignment, mayRecordDifference } from "../api/compare-assignment.js";
import type { Operation, ValueChange } from "../api/messages.js";
import { writesSameFile } from "../change/file-change.js";
import { combinedChange, memberOf } from "../change/value-change.js";
import { groupIntoItems, writesOf } from "./dependencies.js";
import type { Outbox } from "./outbox.js";
import type { LocalTransaction, Rejection, Upload } from "./rows.js";

/* A user often corrects a rejected value by writing it again. A later retry must not undo that correction. */

/** Empties a rejected upload if the user has since attached another file, or has removed the file. */
export const withoutReplacedFile = (rejected: Rejection, { uploaded, uploads }: Outbox): Rejection => {
  const replaces = (one: Upload): boolean => one.madeMicros > rejected.madeMicros && writesSameFile(rejected, one);
  return [...uploads, ...uploaded].some(replaces) ? { ...rejected, operations: [] } : rejected;
};

/**
 * Removes the changes of set elements that the user has since undone. A transaction that creates an entry or increments
 * a counter stays whole, because that write may account for the element. The function reads kept transactions.
 */
export const withoutUndoneElements = (rejected: Rejection, outbox: Outbox): Rejection => {
  if (!changesSet(rejected) || mayRecordDifference(rejected.operations)) return rejected;
  const later: Operation[] = [];
  let one = outbox.queued(outbox.progress.next - 1);
  for (; one && one.madeMicros > rejected.madeMicros; one = outbox.queued(one.number - 1))
    later.unshift(...writesOf(one).filter(({ op }) => op === "modify"));
  const trim = (uuid: Uuid, change: ValueChange, name: string): ValueChange => {
    if (change.merge !== "set") return change;
    const changes = later.flatMap((write) => (write.uuid === uuid && memberOf(write.changes, name)) || []);
    const last = changes.reduce(combinedChange, { ...change, add: [], remove: [] });
    if (last.merge !== "set") return change;
    return { ...change, add: without(change.add, last.remove), remove: without(change.remove, last.add) };
  };
  const operations = rejected.operations.map((write) =>
    write.op === "modify"
      ? { ...write, changes: mapMembers(write.changes, (change, name) => trim(write.uuid, change, name)) }
      : write,
  );
  return { ...rejected, operations };
};

/** Returns whether a transaction changes a set of an existing entry. */
const changesSet = ({ operations }: LocalTransaction): boolean =>
  operations.some(({ changes, op }) => op === "modify" && Object.values(changes).some(({ merge }) => merge === "set"));

/** Returns whether any of the rejections changes an attribute. */
export const hasRejectedChange = (rejections: readonly Rejection[], uuid: Uuid, stored: string): boolean =>
  rejections.flatMap(writesOf).some((one) => one.uuid === uuid && Object.hasOwn(one.changes, stored));

/** Returns whether any of the rejections sets a counter to `value`. */
export const hasRejectedNumber = (
  rejections: readonly Rejection[],
  uuid: Uuid,
  stored: string,
  value: number,
): boolean =>
  rejections.flatMap(writesOf).some((one) => {
    const change = one.changes[stored];
    return one.uuid === uuid && change?.merge === "counter" && change.value === value;
  });

/** Returns the only operation of a transaction, if that operation is a `modify`. */
export const loneEditOf = <T extends Operation>([first, second]: readonly T[]): T | undefined =>
  first?.op === "modify" && second === undefined ? first : undefined;

/**
 * Returns the rejections whose counter assignments a new transaction replaces, without those assignments. An assignment
 * is stored as a difference, so a retry would otherwise add it to the corrected number. Only a lone `modify` replaces,
 * and only a lone `modify` is trimmed.
 */
export const trimReplacedAssignments = (made: LocalTransaction, rejections: readonly Rejection[]): Rejection[] => {
  const edit = loneEditOf(made.operations);
  if (edit === undefined) return [];
  const trimmedById = new Map<string, Rejection>();
  for (const name of Object.keys(edit.changes).filter((stored) => isAssignment(edit.changes[stored])))
    for (const one of groupIntoItems(rejections).flatMap((item) => findReplaced(item, edit.uuid, name))) {
      const operation = (trimmedById.get(one.id) ?? one).operations[0] as Operation;
      const { [name]: _, ...changes } = operation.changes;
      trimmedById.set(one.id, {
        ...one,
        operations: Object.keys(changes).length > 0 ? [{ ...operation, changes }] : [],
      });
    }
  return [...trimmedById.values()];
};

/** Returns the last lone assignment of a counter in an item, and the earlier lone edits that it has superseded. */
const findReplaced = (item: readonly Rejection[], uuid: Uuid, name: string): Rejection[] => {
  const replaced: Rejection[] = [];
  for (const one of [...item].reverse()) {
    const own = one.operations.filter((operation) => operation.uuid === uuid && Object.hasOwn(operation.changes, name));
    // A register is a condition, or an assignment from before the attribute became a counter.
    const isAbsolute = own.some(({ changes }) => isAssignment(changes[name]) || changes[name]?.merge === "register");
    const isLone = own.length > 0 && loneEditOf(one.operations) !== undefined;
    // A larger transaction stays whole, and still needs the changes that it builds on.
    if (isAbsolute && !isLone) break;
    if (isLone && (isAbsolute || replaced.length > 0)) replaced.push(one);
  }
  return replaced;
};
