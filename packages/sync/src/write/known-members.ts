// A validator strips the members that it does not know. That is right for a member that an old page still sends, but
// loses data if the page is newer than the server. Each node therefore remembers the members that it has ever known.
import { findStrippedMembers, type ValueChange } from "@concordat/client/protocol";
import { notesIn, type Replica, type Transaction, type Value } from "@concordat/replica";
import {
  type EntryAttribute,
  type EntryKind,
  exceptUnchanged,
  isRecord,
  storedValue,
} from "@concordat/replica/portable";
import { type ConvertPart, outputOf, type StandardSchema } from "@concordat/replica/portable/internal";
import { kindReadersOf } from "@concordat/replica/sync";
import { Rejection } from "./rejection.js";
import { declaresMember, type Shape, shapeOf } from "./validator-shape.js";

/** A validator for records accepts any names, which a device can choose. */
const PATHS_MAX = 1_000;
const PATH_LENGTH_MAX = 200;

/** How many versions of an attribute's validator a node remembers. */
const SHAPES_MAX = 100;

/** How many of a kind's newest entries reveal the members of a validator that does not describe itself. */
const SAMPLED_ENTRIES = 100;

/** Remembers the members that the validators of `kinds` know. */
export const recordKnownMembers = async (replica: Replica, kinds: readonly EntryKind[]): Promise<void> => {
  const validated = kinds
    .flatMap((kind) => [...kind.attributes.values()].map((attribute) => ({ kind, attribute })))
    .filter(({ attribute }) => validatorOf(attribute) && mayHaveMembers(attribute));
  if (validated.length === 0) return;
  await replica.transact(async (transaction) => {
    for (const { attribute, kind } of validated) {
      const outputs = declaredShapeOf(attribute) ? [] : await sampleOutputs(transaction, kind, attribute);
      await remember(transaction, kind, attribute, outputs);
    }
  });
};

/**
 * Checks that the validator strips no member that the page means to store, unless this node has known that member.
 *
 * Call it only if `mayStripMembers` returns true.
 *
 * @param now the attribute's current value, whose unchanged members are never stripped.
 * @throws Rejection `invalid_change`.
 */
export const expectKnownMembers = async (
  transaction: Transaction,
  kind: EntryKind,
  attribute: EntryAttribute,
  change: ValueChange,
  now: Value | undefined,
): Promise<void> => {
  const [outputs, transform] = [[] as unknown[], exceptUnchanged(() => now ?? attribute.default, change.merge)];
  const convert: ConvertPart = (type, part, key) => {
    if (!declaredShapeOf(attribute)) outputs.push(outputOf(type, part));
    return transform(type, part, key);
  };
  const stripped = findStrippedMembers(change, attribute, convert) ?? [];
  // A page of version 2.0 does not say which members it means.
  const unmeant = change.stripped && new Set(change.stripped);
  const meant = unmeant ? stripped.filter(({ pointer }) => !unmeant.has(pointer)) : [];
  if (meant.length + outputs.length === 0) return;
  const { paths, shapes } = await remember(transaction, kind, attribute, outputs);
  const unknown = meant.find(
    ({ part, path }) =>
      !shapes.some((shape) => declaresMember(shape, part, path)) &&
      !paths.has(JSON.stringify(withoutPositions(part, path))),
  );
  if (unknown === undefined) return;
  const [member, parent] = [unknown.path.slice(-1), [attribute.name, ...unknown.path.slice(0, -1)]].map((names) =>
    JSON.stringify(names.join(".").slice(0, PATH_LENGTH_MAX)),
  );
  const reason = `The server does not know the member ${member} of ${parent}. Upgrade the server, and then retry.`;
  throw new Rejection("invalid_change", undefined, undefined, reason);
};

/** Returns whether `expectKnownMembers` has anything to check. */
export const mayStripMembers = (attribute: EntryAttribute, change: ValueChange): boolean =>
  validatorOf(attribute) !== undefined && (change.merge !== "register" || typeof change.value === "object");

/** Adds the attribute's shape and the members of `outputs` to what the node knows, and returns the result. */
const remember = async (
  transaction: Transaction,
  kind: EntryKind,
  attribute: EntryAttribute,
  outputs: readonly unknown[],
): Promise<{ readonly shapes: readonly Shape[]; readonly paths: ReadonlySet<string> }> => {
  const [notes, note] = [notesIn(transaction), `sync-members ${JSON.stringify([kind.name, attribute.stored])}`];
  const [text = "{}"] = await notes.read([note]);
  const former: { readonly shapes?: readonly string[]; readonly paths?: readonly string[] } = JSON.parse(text);
  const shape = declaredShapeOf(attribute);
  const shapes = [...new Set([...(former.shapes ?? []), ...(shape ? [JSON.stringify(shape)] : [])])].slice(-SHAPES_MAX);
  const found = pathsIn(outputs).map((path) => JSON.stringify(path));
  const paths = new Set([...(former.paths ?? []), ...found.filter(({ length }) => length <= PATH_LENGTH_MAX)]);
  const next = JSON.stringify({ shapes, paths: [...paths].slice(0, PATHS_MAX) });
  if (next !== text) notes.write(note, next);
  return { shapes: shapes.map((one) => JSON.parse(one)), paths };
};

const sampleOutputs = async (
  transaction: Transaction,
  kind: EntryKind,
  attribute: EntryAttribute,
): Promise<unknown[]> => {
  const { merge } = attribute.rules;
  const reader = kindReadersOf(transaction)[kind.name] as Pick<Transaction, "query">;
  const { entries } = await reader.query({ reverse: true, limit: SAMPLED_ENTRIES });
  const values = entries.map(({ attributes }) => storedValue(attributes[attribute.name]));
  const parts = merge === "set" || merge === "map" ? values.flatMap((value) => Object.values(value ?? {})) : values;
  return parts.map((part) => outputOf(validatorOf(attribute) as StandardSchema, part));
};

/** Returns the paths of a value's members, without the positions in arrays. */
const pathsIn = (value: unknown): string[][] => {
  if (Array.isArray(value)) return value.flatMap(pathsIn);
  const members = isRecord(value) ? Object.entries(value) : [];
  return members.flatMap(([name, member]) => [[name], ...pathsIn(member).map((path) => [name, ...path])]);
};

const withoutPositions = (value: unknown, [name, ...rest]: readonly string[]): string[] =>
  name === undefined ? [] : [...(Array.isArray(value) ? [] : [name]), ...withoutPositions(Object(value)[name], rest)];

const validatorOf = ({ rules: { type } }: EntryAttribute): StandardSchema | undefined =>
  typeof type === "string" ? undefined : type;

const shapesByAttribute = new WeakMap<EntryAttribute, Shape | undefined>();

const declaredShapeOf = (attribute: EntryAttribute): Shape | undefined =>
  shapesByAttribute.getOrInsertComputed(attribute, () => shapeOf(validatorOf(attribute) as StandardSchema));

const mayHaveMembers = (attribute: EntryAttribute): boolean =>
  declaredShapeOf(attribute)?.some(({ members }) => members.length > 0) ?? true;
