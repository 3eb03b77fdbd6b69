import { causalChangesOfAttribute, versionsOf } from "@concordat/crdt";
import { type LoggedChange, microsOf } from "../read/counted-changes.js";
import type { EntryLog } from "../read/entry-log.js";
import { expiredUndoneIn, type FieldTimeline, type Timeline } from "../read/timeline.js";
import { type Field, fieldKey } from "../record/fields.js";

interface Target extends Field {
  readonly originMicros: number;
  readonly isDifferent: boolean;
}

/**
 * Returns whether a revert writes a value that is older than a write whose value this node no longer knows. That write
 * has no record and has lost a conflict, so the next write has dropped it. Only a causal context still names it.
 */
export const hasDroppedLoser = (
  entry: EntryLog,
  { fields }: Timeline<LoggedChange>,
  targets: readonly Target[],
): boolean => {
  // Full nodes rewrite the values of several creations automatically, and those writes have no records either.
  if (entry.creations.length > 1 || entry.lines?.size) return false;
  const written = new Map(targets.filter(({ isDifferent }) => isDifferent).map((one) => [fieldKey(one), one]));
  return fields.some((field) => {
    const target = written.get(fieldKey(field));
    return target !== undefined && hasUnknownWriteAfter(entry, field, target.originMicros);
  });
};

const hasUnknownWriteAfter = (
  { changes, creations, oldestMicros }: EntryLog,
  { attribute, part, type, values, writes }: FieldTimeline<LoggedChange>,
  originMicros: number,
): boolean => {
  const state = creations[0]?.attributes.get(attribute);
  const register = type === "map" ? state?.map?.keys.get(part) : type === "register" ? state?.register : undefined;
  const replaced = (register ? versionsOf(register) : []).flatMap(({ context }) => [...context.values()]);
  const later = replaced.filter((micros) => micros > originMicros);
  if (later.length === 0) return false;
  // A write with a note, such as a conflict's resolution, has only repeated a value under a new change ID.
  const notes = [...causalChangesOfAttribute({ named: state?.named })];
  const known = new Set([
    ...changes.map(microsOf),
    ...values.map(({ micros }) => micros),
    ...notes.flatMap(({ changeId, context }) => [changeId.ts, ...context.values()]),
  ]);
  const isExpiredUndone = expiredUndoneIn(writes, oldestMicros);
  return later.some((micros) => !known.has(micros) && !isExpiredUndone(micros));
};
