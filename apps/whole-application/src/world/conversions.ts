// Converts between the model's rows, writes and questions, and the arguments and results of the product.

import { createHash } from "node:crypto";
import type { AttributeChanges } from "@concordat/replica";
import { withRemovals } from "@concordat/replica/internal";
import type { Filter, Question, TotalsRow } from "../model/query-model.js";
import { KINDS, type KindName, type Row, type Scalar } from "../model/row.js";
import { type Write, withDefaults } from "../model/write.js";
import type { AllKindCalls, FoundEntry, Totals, Values } from "./kind-calls.js";
import type { SchemaVersion } from "./schema.js";

export const FILE_TYPE = "image/png";

const DATES = ["placedAt", "lastUsedAt"];

/** Returns the content of the file with this name. Its length is from 1 to about 2,000 bytes. */
export const fileBytesOf = (name: string): Uint8Array<ArrayBuffer> => {
  const outputLength = 1 + ((Number(name.replace(/\D/g, "")) * 7_919) % 2_000);
  return new Uint8Array(createHash("shake256", { outputLength }).update(name).digest());
};

/** Converts a value of a register as it is stored, returned or sent. */
export const scalarOf = (name: string, value: unknown): Scalar | undefined => {
  if (value === undefined) return undefined;
  if (DATES.includes(name)) return new Date(value as string | Date).getTime();
  return name === "image" ? (value as { readonly name: string }).name : (value as Scalar);
};

const givenValueOf = (name: string, value: unknown): unknown => {
  if (value === undefined) return undefined;
  if (DATES.includes(name)) return Array.isArray(value) ? value.map((one) => new Date(one)) : new Date(value as number);
  return name === "image" ? { name: value, type: FILE_TYPE, bytes: fileBytesOf(String(value)) } : value;
};

/** Converts an entry of a kind, or an entry of `Replica.list`, whose attributes include its kind. */
export const rowOf = ({ attributes, uuid }: FoundEntry, kind = attributes.kind as KindName): Row => {
  const fields: Record<string, Scalar | undefined> = {};
  for (const name in attributes) {
    const value = attributes[name];
    if (name === "labels") for (const [key, label] of Object.entries(value ?? {})) fields[`labels.${key}`] = label;
    else if (name !== "kind" && name !== "tags" && name !== "points")
      fields[name === "remark" ? "note" : name] = scalarOf(name, value);
  }
  const tags = ((attributes.tags ?? []) as readonly string[]).toSorted();
  return { uuid, kind, fields: withDefaults(kind, fields), tags, points: Number(attributes.points ?? 0) };
};

/** Reads all entries through their kinds. */
export const readRows = async (kinds: AllKindCalls): Promise<Row[]> => {
  const rows: Row[] = [];
  for (const kind of KINDS) for (const entry of (await kinds[kind].query()).entries) rows.push(rowOf(entry, kind));
  return rows;
};

/** Returns the argument of `create`, `save` or `modify`. */
export const changesOf = (write: Write, version: SchemaVersion): Values => {
  const { addedTags, count, fields, increment, op, removedTags } = write;
  const isNew = op === "create";
  const changes: Record<string, unknown> = {};
  for (const [field, value] of Object.entries(fields)) {
    const [name = "", key] = field.split(".");
    if (key === undefined) changes[name === "note" && version === 2 ? "remark" : name] = givenValueOf(name, value);
    else if (isNew) changes[name] = { [key]: value };
    else changes[name] = value === undefined ? { remove: [key] } : { set: { [key]: value } };
  }
  if (addedTags.length + removedTags.length > 0)
    changes.tags = isNew ? addedTags : { add: addedTags, remove: removedTags };
  if (increment !== 0) changes.points = isNew ? increment : { increment };
  if (count !== undefined) changes.points = { count };
  return isNew ? changes : withRemovals(changes as AttributeChanges);
};

export const whereOf = ({ conditions, or }: Filter): Values => {
  const where: Record<string, unknown> = or ? { or: or.map(whereOf) } : {};
  for (const [name, condition] of Object.entries(conditions)) {
    const tests = Object.entries(condition).map(([test, bound]) => [
      test,
      test === "present" ? bound : givenValueOf(name, bound),
    ]);
    where[name] = condition.where ? { where: whereOf(condition.where) } : Object.fromEntries(tests);
  }
  return where;
};

export const queryOptionsOf = ({ filter, isReversed, keepsMissing, order }: Question): Values => ({
  where: whereOf(filter),
  orderBy: order.map(({ isDescending, name }) =>
    name === "uuid" ? { meta: name } : { attribute: name, direction: isDescending ? "desc" : "asc" },
  ),
  reverse: isReversed,
  ...(!keepsMissing && { missing: "omit" }),
});

export const totalsOptionsOf = ({ filter, groupBy, totalOf }: Question): Values => ({
  where: whereOf(filter),
  by: groupBy,
  ...(totalOf && { of: totalOf }),
});

export const totalsRowOf = ({ groupBy }: Question, { count, group, max, min, sum }: Totals): TotalsRow => [
  ...groupBy.map((name) => scalarOf(name, group[name])),
  ...[count, sum ?? 0, min, max],
];
