import { elementBytes, elementKey, sameValue, type Value, type ValueBytes } from "@concordat/crdt";
import { decodeValue, type EntryLimits, encodeText, encodeValue } from "@concordat/protocol";
import { type CreationKey, creationKeyFrom, numbersOfKey } from "../../database/creation-key.js";
import { isCount } from "../../database/history-record.js";
import type { CountChange, EntryAction, EntryDiff, FieldChange, FormerValue } from "./entry-diff.js";
import type { AttributeType } from "./fields.js";

/*
 * The details of a record describe the entries in its list `written`, in the same order:
 *
 *     details  [created, deleted, [attribute, ...], [item, ...]]
 *     item     the encoding of [action, [[time, server], ...], row, row, ...], where the cells of all rows follow each
 *              other
 *     field    type, attribute, part, before, time of before, after, origin, [[before, time of before], ...]
 *     count    type, attribute, before, amount, is assignment, client, step, previous step + 1, total
 *
 * The list after the action names the creations that the change was made to.
 *
 * Each item is encoded separately, so that the history of one entry decodes only that entry's item. A value is its
 * encoding as bytes, or `false` if there is none. `after` is `true` if it equals `before`. The last cell of a field
 * has one pair for each creation, and is empty if the item names only one creation.
 */

const ACTIONS: readonly EntryAction[] = ["changed", "created", "returned", "deleted", "restored"];
const TYPES: readonly AttributeType[] = ["register", "set", "map", "counter", "custom"];
const [FIELD_CELLS, COUNT_CELLS] = [8, 9];

/** The attribute name of an empty marker row that encodes `hasUnrecordedChildren`. */
const UNRECORDED_CHILDREN = "x.concordat/children";

export interface RecordDetails {
  /** The number of items with the action `created`, `returned` or `restored`. */
  readonly created: number;
  readonly deleted: number;
  /** The attributes that the items with the action `changed` wrote. */
  readonly attributes: readonly string[];
  readonly items: readonly Uint8Array[];
}

export const NO_DETAILS: RecordDetails = { created: 0, deleted: 0, attributes: [], items: [] };

export const encodeDetails = ({ created, deleted, attributes, items }: RecordDetails): Uint8Array =>
  items.length === 0 ? new Uint8Array(0) : encodeValue([created, deleted, attributes, items]);

/** Decodes the details of a record. Malformed details are treated as empty. */
export const parseDetails = (bytes: Uint8Array): RecordDetails => {
  const [created, deleted, attributes, items] = bytes.length === 0 ? [] : cellsOf(bytes);
  const hasAttributes = Array.isArray(attributes) && attributes.every((name) => typeof name === "string");
  const hasItems = Array.isArray(items) && items.every((item) => item instanceof Uint8Array);
  const isValid =
    hasAttributes && hasItems && isCount(created) && isCount(deleted) && created + deleted <= items.length;
  return isValid ? { created, deleted, attributes, items } : NO_DETAILS;
};

export const encodeItem = ({ action, creations, fields, counts, hasUnrecordedChildren }: EntryDiff): Uint8Array => {
  const cells: Value[] = [ACTIONS.indexOf(action), creations.map(numbersOfKey)];
  for (const { type, attribute, part, before, beforeMicros, beforeByCreation = [], after, originMicros } of fields) {
    const afterCell = after === undefined ? false : sameValue(before, after) || after;
    const partCell = type === "set" ? elementBytes(part) : part;
    cells.push(TYPES.indexOf(type), attribute, partCell, before ?? false, beforeMicros, afterCell, originMicros);
    cells.push(beforeByCreation.map(({ value, micros }) => [value ?? false, micros]));
  }
  if (hasUnrecordedChildren) {
    const formerValues = creations.length > 1 ? creations.map(() => [false, 0]) : [];
    cells.push(TYPES.indexOf("register"), UNRECORDED_CHILDREN, "", false, 0, false, 0, formerValues);
  }
  for (const { attribute, before, amount, isAssignment, client } of counts) {
    cells.push(TYPES.indexOf("counter"), attribute, before, amount, isAssignment);
    cells.push(client?.by ?? false, client?.step ?? 0, (client?.previousStep ?? -1) + 1, client?.total ?? 0);
  }
  return encodeValue(cells);
};

/**
 * Decodes an item, or returns `undefined` if it is malformed. An item's names and values are validated as strictly as
 * an entry from a partner, because a revert writes them to the database.
 */
export const parseItem = (bytes: Uint8Array, limits: EntryLimits): EntryDiff | undefined => {
  const cells = cellsOf(bytes);
  const action = typeof cells[0] === "number" ? ACTIONS[cells[0]] : undefined;
  const creations = creationsIn(cells[1]);
  if (creations === undefined) return undefined;
  const fields: FieldChange[] = [];
  const counts: CountChange[] = [];
  for (let at = 2; at < cells.length;) {
    const [index, attribute] = [cells[at], cells[at + 1]];
    const type = typeof index === "number" ? TYPES[index] : undefined;
    if (type === undefined || !isName(attribute, limits)) return undefined;
    const end = at + (type === "counter" ? COUNT_CELLS : FIELD_CELLS);
    const rest = cells.slice(at + 2, end);
    const row = type === "counter" ? countIn(attribute, rest) : fieldIn(attribute, type, rest, limits);
    if (row === undefined) return undefined;
    if ("amount" in row) counts.push(row);
    else if ((row.beforeByCreation?.length ?? 1) === creations.length) fields.push(row);
    else return undefined;
    at = end;
  }
  const named = fields.filter(({ attribute }) => attribute !== UNRECORDED_CHILDREN);
  return (
    action && {
      action,
      creations,
      fields: named,
      counts,
      ...(named.length < fields.length && { hasUnrecordedChildren: true }),
    }
  );
};

const creationsIn = (cell: Value | undefined): CreationKey[] | undefined => {
  if (!Array.isArray(cell)) return undefined;
  const keys = cell.map((pair) => {
    const [micros, server] = Array.isArray(pair) ? pair : [];
    return isCount(micros) && isCount(server) ? creationKeyFrom(micros, server) : undefined;
  });
  return keys.every((key) => key !== undefined) ? keys : undefined;
};

const fieldIn = (
  attribute: string,
  type: FieldChange["type"],
  [partCell, beforeCell, beforeMicros, afterCell, originMicros, pairs]: readonly Value[],
  limits: EntryLimits,
): FieldChange | undefined => {
  const isOptionalValue = (cell: unknown): cell is ValueBytes | false => cell === false || isValue(cell, limits);
  const element = type === "set" && isValue(partCell, limits) ? elementKey(partCell) : undefined;
  const part = type === "set" ? element : partCell;
  const after = afterCell === true ? beforeCell : afterCell;
  if (typeof part !== "string" || (part !== "" && type !== "set" && type !== "map")) return undefined;
  if (!isOptionalValue(beforeCell) || !isOptionalValue(after) || !isCount(beforeMicros) || !isCount(originMicros))
    return undefined;
  if (!Array.isArray(pairs)) return undefined;
  const beforeByCreation: FormerValue[] = [];
  for (const pair of pairs) {
    const [value, micros] = Array.isArray(pair) ? pair : [];
    if (!isOptionalValue(value) || !isCount(micros)) return undefined;
    beforeByCreation.push({ value: value || undefined, micros });
  }
  return {
    attribute,
    type,
    part,
    before: beforeCell || undefined,
    beforeMicros,
    beforeByCreation: pairs.length > 0 ? beforeByCreation : undefined,
    after: after || undefined,
    originMicros,
  };
};

const countIn = (
  attribute: string,
  [before, amount, isAssignment, by, step, nextStep, total]: readonly Value[],
): CountChange | undefined => {
  if (!isInteger(before) || !isInteger(amount) || typeof isAssignment !== "boolean") return undefined;
  if (!isCount(step) || !isCount(nextStep) || !isInteger(total)) return undefined;
  const client = typeof by === "string" ? { by, step, previousStep: nextStep - 1, total } : undefined;
  return { attribute, before, amount, isAssignment, client };
};

const isInteger = (cell: unknown): cell is number => Number.isSafeInteger(cell);

const isName = (cell: unknown, { attributeNameBytesMax }: EntryLimits): cell is string =>
  typeof cell === "string" && cell !== "" && encodeText(cell).length <= attributeNameBytesMax;

const isValue = (cell: unknown, { depthMax }: EntryLimits): cell is ValueBytes =>
  cell instanceof Uint8Array && decoded(cell, depthMax) !== undefined;

const cellsOf = (bytes: Uint8Array): readonly Value[] => {
  const value = decoded(bytes);
  return Array.isArray(value) ? value : [];
};

const decoded = (bytes: Uint8Array, depthMax?: number): Value | undefined => {
  try {
    return decodeValue(bytes, depthMax);
  } catch {
    return undefined;
  }
};
