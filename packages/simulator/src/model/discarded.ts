import { type EntryState, RESTORED, type ServerUuid, UUID_BYTES, uuidFromBytes, type Value } from "@concordat/crdt";
import { readEntry } from "@concordat/protocol";
import type { DiscardedEntry } from "@concordat/replica";
import {
  type CreationHistory,
  changesAnything,
  type Effect,
  isKnownTo,
  type RecordedChange,
  type RecordedOperation,
  restoresUndoing,
} from "./history.js";
import { COUNTER_PLACE, type PlaceWrite, writesOf } from "./places.js";
import { changesIn, marksOf, type StoredMark } from "./stored-marks.js";
import { valueName } from "./value-name.js";

/**
 * The entries that a node exported before its data was replaced, keyed by the UUID that each entry was created with.
 */
export type Exported = ReadonlyMap<string, readonly DiscardedEntry[]>;

/**
 * Returns whether `operation` has left no trace in `state`, which is everything that a replica stores about the entry.
 *
 * A deletion is lost if the entry is live, and no restore has seen it. A write is not lost if the entry was deleted by the same change, or by a
 * change that had seen the write. If the deletion had not seen the write, the two are in conflict.
 */
export const isGone = (
  change: RecordedChange,
  operation: RecordedOperation,
  of: CreationHistory,
  state: EntryState | undefined,
): boolean => {
  if (operation.kind === "delete") return state?.kind === "live" && restoresUndoing(change, of).length === 0;
  if (of.deletes.some((deletion) => isSame(deletion, change) || isKnownTo(deletion, change))) return false;
  if (operation.kind === "create") return state === undefined;
  if (operation.kind === "restore") return !state?.attributes.has(RESTORED);
  const { attribute, effect } = operation;
  if (!changesAnything(effect)) return false;
  const marks = [...(state ? marksOf(state) : [])].filter((mark) => mark.attribute === attribute);
  // If the attribute has several merge types, removing all elements is stored as a version of the attribute's register.
  if (marks.some((mark) => isSame(mark.changeId, change))) return false;
  // A later write may repeat a removal, so a removal is considered lost only if the removed value is still present.
  const writes = writesOf(effect) ?? [];
  const isThere = ({ place }: PlaceWrite): boolean =>
    marks.some((mark) => mark.place === place && mark.isPresent && isKnownTo(change, mark.changeId));
  if (writes.length > 0 && !writes.some(({ isPresent }) => isPresent)) return writes.some(isThere);
  // A server's total includes all its earlier increments.
  const isCounted = ({ place, changeId }: StoredMark): boolean =>
    place === COUNTER_PLACE && changeId.server === change.server && changeId.ts > change.ts;
  return !marks.some(isCounted);
};

const isSame = (left: Pick<RecordedChange, "ts" | "server">, right: Pick<RecordedChange, "ts" | "server">): boolean =>
  left.ts === right.ts && left.server === right.server;

/**
 * Returns whether `entries`, which were exported under the operation's UUID, contain the values that the operation
 * wrote. For a removal, it is enough that the entry was exported.
 */
export const isExported = (
  change: Pick<RecordedChange, "ts" | "server">,
  operation: RecordedOperation,
  entries: readonly DiscardedEntry[],
): boolean => {
  if (operation.kind !== "attribute") return entries.length > 0;
  // A value that was overridden in a merge is not visible, but its change ID is still in the exported state.
  if (entries.some(({ state }) => [...changesIn(stateOfText(state))].some((other) => isSame(other, change))))
    return true;
  const written = valuesOf(operation.effect);
  return entries.some(({ attributes }) => {
    const shown = attributes[operation.attribute];
    return written.every((value) => holds(shown, value));
  });
};

/**
 * Decodes the base64 state of a discarded entry. The state consists of a format byte, the number of servers, their
 * UUIDs, and a record in the wire format.
 */
const stateOfText = (text: string): EntryState => {
  const bytes = Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
  const count = new DataView(bytes.buffer).getUint16(1);
  const servers = Array.from({ length: count }, (_, at) => uuidFromBytes<ServerUuid>(bytes, 3 + at * UUID_BYTES));
  return readEntry(bytes.subarray(3 + count * UUID_BYTES), servers);
};

const valuesOf = (effect: Effect): readonly Value[] => {
  if (effect.kind === "register") return effect.value === undefined ? [] : [effect.value];
  if (effect.kind === "set") return effect.present;
  return effect.kind === "map" ? Object.values(effect.values) : [];
};

const holds = (shown: Value | undefined, value: Value): boolean => {
  if (shown === undefined) return false;
  if (valueName(shown) === valueName(value)) return true;
  const parts = typeof shown === "object" && !(shown instanceof Uint8Array) ? Object.values(shown) : [];
  return parts.some((part) => valueName(part) === valueName(value));
};
