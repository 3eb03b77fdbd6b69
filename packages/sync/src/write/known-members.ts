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

/** A validator for records accepts any names, which a device can choose. */
const NAMES_MAX = 1_000;
const NAME_LENGTH_MAX = 100;

/** How many of a kind's newest entries reveal the members of a validator that does not describe itself. */
const SAMPLED_ENTRIES = 100;

/** Remembers the members that the validators of `kinds` know. */
export const recordKnownMembers = async (replica: Replica, kinds: readonly EntryKind[]): Promise<void> => {
  const validated = kinds
    .flatMap((kind) => [...kind.attributes.values()].map((attribute) => ({ kind, attribute })))
    .filter(({ attribute }) => validatorOf(attribute) && declaredMembersOf(attribute)?.length !== 0);
  if (validated.length === 0) return;
  await replica.transact(async (transaction) => {
    for (const { attribute, kind } of validated) {
      const names = declaredMembersOf(attribute) ?? (await sampleMembers(transaction, kind, attribute));
      await remember(transaction, kind, attribute, names);
    }
  });
};

/**
 * Checks that the validator strips no member that the page means to store, unless this node has known that member.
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
  if (!validatorOf(attribute)) return;
  const [outputs, transform] = [[] as unknown[], exceptUnchanged(() => now ?? attribute.default, change.merge)];
  const convert: ConvertPart = (type, part, key) => {
    if (!declaredMembersOf(attribute)) outputs.push(outputOf(type, part));
    return transform(type, part, key);
  };
  const stripped = findStrippedMembers(change, attribute, convert) ?? [];
  // A page of version 2.0 does not say which members it means.
  const meant = change.stripped ? stripped.filter((name) => !change.stripped?.includes(name)) : [];
  if (meant.length + outputs.length === 0) return;
  const known = await remember(transaction, kind, attribute, membersIn(outputs));
  const unknown = meant.find((name) => !known.has(name));
  if (unknown === undefined) return;
  const member = JSON.stringify(unknown.slice(0, NAME_LENGTH_MAX));
  const reason = `The server does not know the member ${member} of "${attribute.name}". Upgrade the server, and then retry.`;
  throw new Rejection("invalid_change", undefined, undefined, reason);
};

/** Adds names to the known members of an attribute, and returns all of them. */
const remember = async (
  transaction: Transaction,
  kind: EntryKind,
  attribute: EntryAttribute,
  names: readonly string[],
): Promise<ReadonlySet<string>> => {
  const [notes, note] = [notesIn(transaction), `sync-members ${JSON.stringify([kind.name, attribute.stored])}`];
  const [text = "[]"] = await notes.read([note]);
  const former: readonly string[] = JSON.parse(text);
  const known = new Set([...former, ...names.filter(({ length }) => length <= NAME_LENGTH_MAX)]);
  if (known.size > former.length && former.length < NAMES_MAX)
    notes.write(note, JSON.stringify([...known].slice(0, NAMES_MAX)));
  return known;
};

const sampleMembers = async (
  transaction: Transaction,
  kind: EntryKind,
  attribute: EntryAttribute,
): Promise<string[]> => {
  const { merge } = attribute.rules;
  const reader = kindReadersOf(transaction)[kind.name] as Pick<Transaction, "query">;
  const { entries } = await reader.query({ reverse: true, limit: SAMPLED_ENTRIES });
  const values = entries.map(({ attributes }) => storedValue(attributes[attribute.name]));
  const parts = merge === "set" || merge === "map" ? values.flatMap((value) => Object.values(value ?? {})) : values;
  return membersIn(parts.map((part) => outputOf(validatorOf(attribute) as StandardSchema, part)));
};

const membersIn = (value: unknown): string[] => {
  if (Array.isArray(value)) return value.flatMap(membersIn);
  return isRecord(value) ? Object.entries(value).flatMap(([name, member]) => [name, ...membersIn(member)]) : [];
};

const validatorOf = ({ rules: { type } }: EntryAttribute): StandardSchema | undefined =>
  typeof type === "string" ? undefined : type;

const declaredByAttribute = new WeakMap<EntryAttribute, readonly string[] | undefined>();

/** Returns the members that a validator declares at any depth, or `undefined` if it does not describe itself. */
const declaredMembersOf = (attribute: EntryAttribute): readonly string[] | undefined =>
  declaredByAttribute.getOrInsertComputed(attribute, () => {
    const description = describe(validatorOf(attribute) as StandardSchema);
    return description && [...new Set(namesIn(description))];
  });

interface JsonSchemaConverter {
  input(options: { readonly target: string; readonly libraryOptions: object }): object;
}

/** Returns a validator's Standard JSON Schema. Valibot has none, but its validators are plain data of a similar form. */
const describe = (validator: StandardSchema): object | undefined => {
  const { jsonSchema, vendor }: { vendor: string; jsonSchema?: JsonSchemaConverter } = validator["~standard"];
  if (vendor === "valibot") return validator;
  try {
    return jsonSchema?.input({ target: "draft-2020-12", libraryOptions: { unrepresentable: "any" } });
  } catch {
    // JSON Schema cannot express every type.
    return undefined;
  }
};

/** JSON Schema lists an object's members in `properties`, and Valibot in `entries`. */
const namesIn = (description: unknown): string[] =>
  Object.entries(typeof description === "object" ? (description ?? {}) : {}).flatMap(([key, value]) => [
    ...((key === "properties" || key === "entries") && isRecord(value) ? Object.keys(value) : []),
    ...namesIn(value),
  ]);
