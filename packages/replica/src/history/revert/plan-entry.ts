import { sameValue, type ValueBytes } from "@concordat/crdt";
import type { ClientCount } from "../../api/entry.js";
import type { SkippedEntry } from "../../api/history.js";
import { recordUuidAt } from "../../database/record-uuid.js";
import { countedRowsOf } from "../../merge-type/client-counts.js";
import { isRevert, microsOf } from "../read/counted-changes.js";
import type { EntryLog } from "../read/entry-log.js";
import {
  type CounterTimeline,
  type FieldTimeline,
  type KnownCount,
  type KnownValue,
  type Timeline,
  timelineOf,
  typeOfRow,
} from "../read/timeline.js";
import type { AttributeType, Field, HeldContent } from "../record/fields.js";
import { branchedValueOf } from "./branched-value.js";
import { CreationAncestry } from "./creation-ancestry.js";
import { existenceOf, isValueInForce, type JudgedChange, recreatedMicros } from "./existence.js";

/*
 * This file decides what a revert does to one entry. It is pure. A revert marks transactions as undone, and gives each
 * field that they wrote its newest value that is not undone. See section 11 of the data model.
 */

/** The value that a field is to have, and when that value was originally written. */
export interface PlannedField extends Field {
  readonly value: ValueBytes | undefined;
  readonly originMicros: number;
  /** Whether the field has another value now. */
  readonly isDifferent: boolean;
}

export type Skip = Pick<SkippedEntry, "reason" | "attributes">;

export interface EntryPlan {
  readonly action: "keep" | "change" | "return" | "delete";
  /** The fields that the selected transactions wrote, or all fields of an entry that returns. */
  readonly fields: readonly PlannedField[];
  /** The totals to send to each counter. */
  readonly counts: ReadonlyMap<string, readonly ClientCount[]>;
  readonly types: ReadonlyMap<string, AttributeType>;
  readonly skip: Skip | undefined;
}

const NOTHING: EntryPlan = { action: "keep", fields: [], counts: new Map(), types: new Map(), skip: undefined };

/** @param ignored an attribute to leave alone, such as the area of a child, which follows its parent. */
export const planEntry = (entry: EntryLog<JudgedChange>, ignored?: string): EntryPlan => {
  const { content } = entry;
  if (content === undefined) return { ...NOTHING, skip: whole("deleted-since") };
  const selected = entry.changes.filter((change) => change.isSelected && !isRevert(change));
  // The records do not count for this entry, for example because it is in another area than the site that wrote them.
  if (selected.length === 0) return entry.rules.isExcluded ? NOTHING : { ...NOTHING, skip: whole("changed-since") };
  const existence = existenceOf(entry, content);
  const lineage = new CreationAncestry(entry, content);
  const { isBranched } = lineage;
  if (isBranched && lineage.isAmbiguous(existence)) return { ...NOTHING, skip: whole("ambiguous") };
  if (existence === "is deleted") return { ...NOTHING, action: "delete" };
  if (existence === "stays deleted") return NOTHING;
  if (existence === "is kept deleted") return { ...NOTHING, skip: whole("deleted-since") };

  const returns = existence === "returns";
  const floorMicros = recreatedMicros(entry);
  const timeline = timelineOf(
    isBranched ? lineage.withoutForeignCounts() : entry,
    content,
    ({ isSelected }) => isSelected,
  );
  const inForce: FieldScope["inForce"] = (field) =>
    isBranched ? branchedValueOf(field, entry, content, lineage) : newestInForce(field, floorMicros);
  const planned = plannedFields(timeline, { inForce, returns, ignored });
  if (planned === undefined) return { ...NOTHING, skip: whole("ambiguous") };
  const { fields, superseded } = planned;
  const counts = new Map<string, readonly ClientCount[]>();
  for (const counter of timeline.counters) {
    const { totals, isSuperseded } = plannedCounts(counter, content, floorMicros);
    if (totals.length > 0) counts.set(counter.attribute, totals);
    if (isSuperseded) superseded.add(counter.attribute);
  }
  const skip =
    (existence === "is kept live" ? whole("changed-since") : undefined) ??
    (isBranched && lineage.hasPartialDeletion(existence) ? whole("ambiguous") : undefined) ??
    some("changed-since", superseded) ??
    unrevertible(timeline, selected);
  const isChanged = counts.size > 0 || fields.some(({ isDifferent }) => isDifferent);
  return { action: returns ? "return" : isChanged ? "change" : "keep", fields, counts, types: timeline.types, skip };
};

const whole = (reason: Skip["reason"]): Skip => ({ reason, attributes: [] });

const some = (reason: Skip["reason"], attributes: ReadonlySet<string>): Skip | undefined =>
  attributes.size === 0 ? undefined : { reason, attributes: [...attributes].sort() };

/** Returns the newest value in force. Values from before `floorMicros` do not count. */
const newestInForce = ({ values }: FieldTimeline<JudgedChange>, floorMicros: number): KnownValue<JudgedChange> =>
  values.find((one) => one.micros >= floorMicros && isValueInForce(one)) ?? { micros: floorMicros, value: undefined };

interface FieldScope {
  /** Returns the value that a field is to have, or `undefined` if the records cannot tell. */
  readonly inForce: (field: FieldTimeline<JudgedChange>) => KnownValue<JudgedChange> | undefined;
  readonly returns: boolean;
  readonly ignored: string | undefined;
}

const plannedFields = (timeline: Timeline<JudgedChange>, { inForce, returns, ignored }: FieldScope) => {
  const fields: PlannedField[] = [];
  const superseded = new Set<string>();
  for (const field of timeline.fields) {
    const { attribute, type, part, current, values } = field;
    const newestSelected = values.find(({ change }) => change?.isSelected && !isRevert(change));
    if (attribute === ignored || type === "custom" || (!returns && newestSelected === undefined)) continue;
    const known = inForce(field);
    if (known === undefined) return undefined;
    const { micros: originMicros, value } = known;
    if (newestSelected && originMicros > newestSelected.micros) superseded.add(attribute);
    fields.push({ attribute, type, part, value, originMicros, isDifferent: !sameValue(current, value) });
  }
  return { fields, superseded };
};

/**
 * Takes counts back, or adds them again. Each such step is sent as the total of a client whose name consists of the
 * count and the number of the step, so it counts once however many nodes send it.
 */
const plannedCounts = (
  { attribute, counts }: CounterTimeline<JudgedChange>,
  { attributes }: HeldContent,
  floorMicros: number,
) => {
  const ofReverts = new Set(
    counts.flatMap(({ changes, client }) => (client && changes.some(isRevert) ? client.by : [])),
  );
  const rows = countedRowsOf(attributes.get(attribute) ?? {});
  const own = counts.filter(({ changes }) => !changes.some(isRevert));
  const assignedMicros = own.reduce(
    (latest, { changes: [change], isAssignment }) =>
      isAssignment && !change.isUndone ? Math.max(latest, microsOf(change)) : latest,
    floorMicros,
  );
  const totals: ClientCount[] = [];
  let isSuperseded = false;
  for (const count of own) {
    const nameAt = (turn: number): string => `${nameOfCount(count)} ${turn}`;
    let turn = 0;
    while (ofReverts.has(nameAt(turn + 1)) || rows.has(`+${nameAt(turn + 1)}`)) turn += 1;
    const isInForce = count.changes.every(({ isUndone }) => !isUndone);
    const isSelected = count.changes.some((change) => change.isSelected);
    if (isInForce === (turn % 2 === 0) || count.amount === 0) continue;
    // The count was turned by a revert whose record this node lacks, as a site lacks the records of full nodes.
    if (!isSelected && turn > 0 && !ofReverts.has(nameAt(turn))) continue;
    // Somebody has counted the stock since, and that number already includes the count.
    if (assignedMicros > microsOf(count.changes[0])) isSuperseded ||= isSelected;
    else totals.push({ by: nameAt(turn + 1), step: 0, total: isInForce ? count.amount : -count.amount });
  }
  return { totals, isSuperseded };
};

/** Returns a name for a count that is the same on every node, and that stays when timestamps are corrected. */
const nameOfCount = ({ changes: [{ record }], client }: KnownCount<JudgedChange>): string => {
  if (client) return `revert ${client.by} ${client.step}`;
  const id = record.stampMicros > 0 ? recordUuidAt(record.id, record.stampMicros) : record.id;
  return id.slice("ffffffff-".length).replaceAll("-", "");
};

/** Finds the attributes that the selected transactions wrote with a custom merge type, or with an incompatible one. */
const unrevertible = ({ types }: Timeline<JudgedChange>, selected: readonly JudgedChange[]): Skip | undefined => {
  const rows = selected
    .filter(({ action }) => action === "changed")
    .flatMap(({ fields, counts }) => [...fields, ...counts]);
  const stuck = rows.filter((row) => {
    const [written, now] = [typeOfRow(row), types.get(row.attribute)];
    return now === "custom" || (written !== now && written !== "register");
  });
  return some("not-revertible", new Set(stuck.map(({ attribute }) => attribute)));
};
