import { type AttributeState, causalChangesOfAttribute, STANDING, versionsOf } from "@concordat/crdt";
import { standingsOf } from "../../merge-type/standings.js";
import { microsOf } from "../read/counted-changes.js";
import type { EntryLog } from "../read/entry-log.js";
import type { LoggedChange } from "../read/logged-change.js";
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
  isSite: boolean,
): boolean => {
  const written = new Map(targets.filter(({ isDifferent }) => isDifferent).map((one) => [fieldKey(one), one]));
  return fields.some((field) => {
    const target = written.get(fieldKey(field));
    if (target === undefined) return false;
    // The writes to a creation that the entry's content has replaced no longer count.
    const states = entry.content?.creations.flatMap(({ attributes }) => attributes.get(field.attribute) ?? []) ?? [];
    return states.some((state) => hasUnknownWriteAfter(entry, field, state, target.originMicros, isSite));
  });
};

const hasUnknownWriteAfter = (
  { changes, oldestMicros }: EntryLog,
  { part, type, values, writes }: FieldTimeline<LoggedChange>,
  state: AttributeState,
  originMicros: number,
  isSite: boolean,
): boolean => {
  const register = type === "map" ? state.map?.keys.get(part) : type === "register" ? state.register : undefined;
  const replaced = (register ? versionsOf(register) : []).flatMap(({ context }) => [...context.values()]);
  const later = replaced.filter((micros) => micros > originMicros);
  if (later.length === 0) return false;
  // A write with a note, such as a conflict's resolution, has only repeated a value under a new change ID.
  // A site cannot tell that, because it has no records of its hub's writes.
  const notes = isSite ? [] : [...causalChangesOfAttribute({ named: state.named })];
  // A write that has emptied the `STANDING` note has changed the value instead.
  const emptied = standingsOf(state).length === 0 ? state.named?.get(STANDING) : undefined;
  const changed = (emptied ? versionsOf(emptied) : []).map(({ changeId }) => changeId.ts);
  const known = new Set([
    ...changes.map(microsOf),
    ...values.map(({ micros }) => micros),
    ...writes.flatMap(({ row }) => row.beforeByCreation?.map(({ micros }) => micros) ?? []),
    ...notes
      .flatMap(({ changeId, context }) => [changeId.ts, ...context.values()])
      .filter((micros) => !changed.includes(micros)),
  ]);
  const isExpiredUndone = expiredUndoneIn(writes, oldestMicros);
  return later.some((micros) => !known.has(micros) && !isExpiredUndone(micros));
};
