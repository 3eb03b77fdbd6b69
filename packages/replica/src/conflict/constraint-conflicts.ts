import {
  type AttributeState,
  deletedAtOf,
  type EntryState,
  newestChangeOfEntry,
  parseUuid,
  seenIn,
  settleUnique,
  type UniqueClaim,
  type Uuid,
} from "@concordat/crdt";
import { readValue } from "@concordat/protocol";
import type { Conflict, ConflictSide } from "../api/conflict.js";
import { hasApart } from "../areas/area-notes.js";
import { fixedAreaOf } from "../areas/fixed-areas.js";
import { type Parent, parentOf } from "../areas/parents.js";
import { findSeparations, separatingAttributeOf } from "../areas/separated-children.js";
import { ruledAttribute } from "../constraint/constraints.js";
import { readTargets, referencesOf, uniqueValuesOf, valueKeyOfBytes } from "../constraint/ruled-values.js";
import { readUniqueRows } from "../constraint/unique-index.js";
import { violationsOf, violationText } from "../constraint/violations.js";
import { placementOf } from "../database/area.js";
import { isErased } from "../database/erased-tombstone.js";
import { uuidAtEnd, uuidsOfReferenceKey } from "../database/key-space.js";
import { creationsOf, readStates } from "../database/stored-state.js";
import { standingsOf } from "../merge-type/standings.js";
import { contentView } from "../view/entry-view.js";
import { type ConflictsAt, conflictNames, deletedEntryOf } from "./entry-conflicts.js";

/** Builds the conflicts for violated unique constraints. `rows` contains the keys of the duplicated values. */
export const uniqueConflicts: ConflictsAt = async ({ database, visible }, rows) => {
  const { constraints } = database.index;
  const keys = rows.map((key) => valueKeyOfBytes(key.subarray(1)));
  const claimants = await readUniqueRows(visible, keys);
  const uuids = [...claimants.values()].flatMap((claims) => [...claims.keys()]);
  const states = new Map((await readStates(database, uuids, visible)).map((state) => [state?.uuid, state]));
  return keys.flatMap((key) => {
    const { holder, masked } = settleUnique([...(claimants.get(key)?.values() ?? [])], constraints.uniquePolicy);
    const [first] = masked;
    const claim = first && uniqueValuesOf(states.get(first.uuid), database.index).get(key);
    if (first === undefined || claim === undefined) return [];
    const value = readValue(claim.bytes);
    const side = ({ uuid, changeId }: UniqueClaim): ConflictSide => ({ uuid, changeId, value });
    const { name, isKept } = ruledAttribute(claim.attribute, constraints);
    const remedy = holder
      ? `Entry ${holder.uuid} had the value first. Change the value in the other entries.`
      : "Change the value in all but one of them.";
    const count = masked.length + (holder ? 1 : 0);
    return {
      ...conflictNames("unique", [key], [key]),
      uuid: first.uuid,
      attribute: name,
      key: undefined,
      message: `${count} entries have the same value for the unique attribute ${JSON.stringify(name)}. ${remedy}`,
      winner: holder && side(holder),
      losers: masked.map(side),
      resolutions: isKept ? [] : holder ? (["keep-winner", "keep-loser"] as const) : (["keep-loser"] as const),
    };
  });
};

export const referenceConflicts: ConflictsAt = async (reading, keys) => {
  const conflicts = [...(await danglingReferences(reading, keys)), ...(await separatedChildren(reading, keys))];
  return conflicts.sort((left, right) => (left.id < right.id ? -1 : 1));
};

const separatedChildren: ConflictsAt = async ({ database, stored, visible }, keys) => {
  const conflicts: Conflict[] = [];
  for (const child of (await findSeparations(database, visible, keys)).children.values()) {
    const { uuid } = child;
    const { attribute, changeId, uuid: parent } = parentOf(database, child) as Parent;
    const areaOf = (one: EntryState) => placementOf(one, separatingAttributeOf(database) as string).area;
    const [area, isFixed] = [areaOf(child), fixedAreaOf(database, child) !== undefined];
    const creations = await creationsOf(database, stored, parent);
    // If the parent's UUID was created in several areas, the child belongs to the creation in its own area.
    if (creations.some((one) => one.kind === "live" && areaOf(one) === area)) continue;
    // Any other child is only ahead of its parent's move.
    if (!isFixed && !hasApart(creations)) continue;
    const message = isFixed
      ? `Entry ${uuid} has the fixed area ${JSON.stringify(area)}, but its parent, entry ${parent}, is not in that area. Give it a parent in its own area, or replace it with a new entry in the parent's area.`
      : `Entry ${uuid} has stayed in the area ${JSON.stringify(area)}, because its parent, entry ${parent}, was created in several areas. Merge the parent's creations, or give the entry another parent.`;
    conflicts.push({
      ...conflictNames("reference", [parent, uuid, attribute], [parent]),
      uuid,
      attribute,
      key: undefined,
      message,
      winner: undefined,
      losers: [{ uuid, changeId, value: parent }],
      resolutions: [],
    });
  }
  return conflicts;
};

const danglingReferences: ConflictsAt = async ({ database, stored, visible }, keys) => {
  const { constraints } = database.index;
  const pairs = keys.map(uuidsOfReferenceKey);
  const targets = await readTargets(database, visible, new Set(pairs.map(({ target }) => target)));
  const dangling = pairs.filter(({ target }) => !targets.has(target));
  const referrers = dangling.map(({ referrer }) => referrer);
  const states = await readStates(database, referrers, visible);
  const missing = [...new Set(dangling.map(({ target }) => target))];
  const deleted = new Set<Uuid | undefined>();
  const restorable = new Map<Uuid | undefined, { readonly target: ConflictSide }>();
  for (const [at, state] of (await readStates(database, missing, visible)).entries()) {
    if (state?.kind !== "tombstone") continue;
    deleted.add(missing[at]);
    // An erased target has no values to bring back.
    if (isErased(database, state, seenIn(database.state.ruv))) continue;
    const content = contentView((await deletedEntryOf(database, stored, state)).entry.attributes, constraints.merges);
    restorable.set(missing[at], { target: { uuid: state.uuid, changeId: deletedAtOf(state), ...content } });
  }
  return dangling.flatMap(({ target, referrer }, at) =>
    referencesOf(states[at], constraints).flatMap(({ attribute, bytes, changeId, target: named }): Conflict | [] => {
      const { name, isHidden } = ruledAttribute(attribute, constraints);
      const parent = parentOf(database, states[at]);
      // Nobody can choose to keep a child that should have been deleted with its parent.
      const cascades = parent?.attribute === name && parent.cascades;
      if (named !== target || (!cascades && isAccepted(states[at]?.attributes.get(name), target))) return [];
      const isDeleted = deleted.has(target);
      const fate = isDeleted
        ? "which has been deleted"
        : "which this node does not have. That entry has been deleted and purged, or has not been replicated yet";
      const remedy = danglingRemedy({ cascades, isDeleted, isHidden, isRestorable: restorable.has(target) });
      return {
        ...conflictNames("reference", [target, referrer, name], [target]),
        uuid: referrer,
        attribute: name,
        key: undefined,
        message: `${JSON.stringify(name)} of entry ${referrer} refers to ${target}, ${fate}. ${remedy}`,
        winner: undefined,
        losers: [{ uuid: referrer, changeId, value: readValue(bytes) }],
        ...restorable.get(target),
        resolutions: [
          cascades ? "delete" : "keep-winner",
          ...(restorable.has(target) ? (["bring-back"] as const) : []),
        ],
      };
    }),
  );
};

const danglingRemedy = ({
  cascades,
  isDeleted,
  isHidden,
  isRestorable,
}: Readonly<Record<"cascades" | "isDeleted" | "isHidden" | "isRestorable", boolean>>): string => {
  const restore = isRestorable ? ", or bring that entry back" : "";
  if (cascades && isDeleted)
    return `To complete the cascade, delete this child. To keep the child, give it another parent${restore}.`;
  if (cascades)
    return "If the parent is still missing once all nodes are in sync, delete this child, or give it another parent.";
  if (isHidden) return "The reference is hidden until that entry exists.";
  return `Change the reference${isDeleted ? restore : ", or wait for that entry to arrive"}.`;
};

/** Returns whether a conflict resolution has decided to keep the dangling reference to `target`. */
const isAccepted = (state: AttributeState | undefined, target: Uuid): boolean =>
  state !== undefined &&
  standingsOf(state).some(([value, , , , isMeant]) => isMeant && parseUuid(String(value)) === target);

export const invalidEntries: ConflictsAt = async ({ database, visible }, keys) => {
  const { constraints } = database.index;
  const uuids = keys.map(uuidAtEnd);
  const states = await readStates(database, uuids, visible);
  return uuids.flatMap((uuid, at) => {
    const state = states[at];
    const violations = violationsOf(state, constraints);
    if (state === undefined || violations.length === 0) return [];
    const attributes = violations.map(({ attribute }) => attribute);
    const what = violations.map(violationText).join("; ");
    const loser = { uuid, changeId: newestChangeOfEntry(state), ...contentView(state.attributes, constraints.merges) };
    return {
      ...conflictNames("invalid", [uuid], attributes),
      uuid,
      attribute: undefined,
      key: undefined,
      violations,
      message: `Entry ${uuid} violates the schema: ${what}. Correct the entry to resolve this conflict.`,
      winner: undefined,
      losers: [loser],
      resolutions: [],
    };
  });
};
