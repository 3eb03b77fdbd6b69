import { type Uuid, writtenRegister } from "@concordat/crdt";
import { rulesOf } from "../api/schema.js";
import type { Transaction } from "../api/transaction.js";
import { withRemovalStamp } from "../batch/removal-stamp.js";
import { asKeptLosers, keepLosers } from "../merge-type/kept-losers.js";
import { storableState } from "../merge-type/visible-state.js";
import { kindOfEntry } from "../merge-type/visible-value.js";
import { ownTransaction } from "./own-transaction.js";
import { type AttributePart, restated } from "./restated-values.js";
import { needsStandings, withStandings } from "./write-notes.js";

/**
 * Writes the current value of a part of a live entry again, even if that value is absent. The write then wins over an
 * earlier write that has yet to reach this node.
 */
export const restate = async (
  transaction: Transaction,
  uuid: Uuid,
  attribute: string,
  part: AttributePart,
): Promise<void> => {
  const own = ownTransaction(transaction);
  const entry = await own.stateOf(uuid);
  if (entry?.kind !== "live") return;
  const { changeId, constraints } = own;
  const before = entry.attributes.get(attribute);
  const written = restated(before, part, changeId);
  if (written === undefined || written === before) return;
  const kind = kindOfEntry(entry.attributes, constraints);
  const rules = kind?.byStored.get(attribute)?.rules ?? rulesOf(constraints.schema, attribute);
  const after =
    before && needsStandings(before, attribute, rules, kind)
      ? withStandings(entry, attribute, written, { changeId, merges: constraints.merges })
      : written;
  own.written.set(
    uuid,
    withRemovalStamp(entry, { ...entry, attributes: new Map(entry.attributes).set(attribute, after) }, changeId),
  );
};

/**
 * Records that a register, or the map keys `keys`, were written again by somebody who may not change them. Such a write
 * must not win. A write that has yet to reach this node therefore replaces the values, but lists them as a conflict.
 * The area is skipped. So is an absent map key, because the purge would never erase its name from the note.
 */
export const restateAsLoser = async (
  transaction: Transaction,
  uuid: Uuid,
  attribute: string,
  keys?: readonly string[],
): Promise<void> => {
  const own = ownTransaction(transaction);
  const entry = await own.stateOf(uuid);
  if (entry?.kind !== "live" || attribute === own.area) return;
  const before = entry.attributes.get(attribute) ?? {};
  const { map, register } = storableState(before, keys ? "map" : "register");
  // Each row has the change ID of the visible value, so that it is older than every write that can replace that value.
  const losers = keys
    ? keys.flatMap((key) => {
        const field = map?.keys.get(key);
        return field?.value === undefined ? [] : asKeptLosers([field], key);
      })
    : asKeptLosers([register ?? writtenRegister(undefined, entry.createdAt, undefined)], undefined);
  if (losers.length === 0) return;
  const attributes = new Map(entry.attributes).set(attribute, keepLosers(before, losers, own.changeId));
  own.written.set(uuid, { ...entry, attributes });
};
