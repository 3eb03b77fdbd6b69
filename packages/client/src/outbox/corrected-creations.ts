import type { Uuid } from "@concordat/replica/portable";
import type { IndexedEntries } from "@concordat/replica/portable/internal";
import type { Operation } from "../api/messages.js";
import { writesOf } from "./dependencies.js";
import type { RetryStep } from "./retry-steps.js";
import type { Item, Rejection } from "./rows.js";

/*
 * A rejected creation may have been applied by another node, and the device may not know that yet. A node skips the
 * creation of an entry that it has, so a retry tells the node whatever it has changed about such an entry.
 */

const doubtedCreationsIn = (item: Item): Map<Uuid, Operation> => {
  const writes = item.filter(({ mayHaveBeenApplied }) => mayHaveBeenApplied).flatMap(writesOf);
  return new Map(writes.filter(({ op }) => op === "create").map((one) => [one.uuid, one]));
};

/** Returns the steps of a retry, in which each creation names the initial values that differ from its original. */
export const withCorrectedNames = (item: Item, steps: readonly RetryStep[]): RetryStep[] => {
  const originals = doubtedCreationsIn(item);
  const mark = (operation: Operation): Operation => {
    const { changes, corrects = [], op, uuid } = operation;
    const original = op === "create" ? originals.get(uuid) : undefined;
    // The plan keeps the object of each unamended change.
    const names = Object.keys(changes).filter((name) => original && changes[name] !== original.changes[name]);
    return names.length > 0 ? { ...operation, corrects: [...new Set([...corrects, ...names])] } : operation;
  };
  return steps.map((step) => ({ ...step, operations: step.operations.map(mark) }));
};

/**
 * Returns the amendments of a retry, in which the deletion of a new entry also applies to a possible original.
 *
 * @param abandoned the new entries that the amendments have deleted, with their areas.
 */
export const withUndoneCreations = (
  item: Item,
  amendments: readonly Operation[],
  abandoned: ReadonlyMap<Uuid, string | undefined>,
): Operation[] => {
  const originals = doubtedCreationsIn(item);
  return amendments.map((one) =>
    one.op === "delete" && abandoned.has(one.uuid) && originals.has(one.uuid)
      ? { ...one, salt: originals.get(one.uuid)?.salt, area: abandoned.get(one.uuid) }
      : one,
  );
};

/** Turns the corrections of each creation into an edit, if the original has arrived on the device. */
export const withCorrectionsAsEdits = (rejection: Rejection, visible: IndexedEntries): Rejection => {
  const split = (operation: Operation): Operation[] => {
    const { corrects, ...creation } = operation;
    if (corrects === undefined || !visible.get(operation.uuid)) return [operation];
    const [{ kind, uuid }, changes] = [operation, Object.entries(operation.changes)];
    // A node that still lacks the original applies both operations, and must not count an increment twice.
    const initial = changes.filter(([name, { merge }]) => merge !== "counter" || !corrects.includes(name));
    return [
      { ...creation, changes: Object.fromEntries(initial) },
      { op: "modify", kind, uuid, changes: Object.fromEntries(changes.filter(([name]) => corrects.includes(name))) },
    ];
  };
  return { ...rejection, operations: rejection.operations.flatMap(split) };
};
