import { type DomainUuid, sameBytes, type Value } from "@concordat/crdt";
import { DOMAIN_RULES_BYTES_MAX, decodeValue, encodeValue, readValue } from "@concordat/protocol";
import type { Operation, Store } from "@concordat/storage";
import { isRecord } from "../api/is-record.js";
import { MetaRow } from "./meta.js";

/**
 * What was declared of attributes, by the names of `nameOfRule`. Rules that later versions add are kept, and ignored.
 */
export type Declared = Readonly<Record<string, Readonly<Record<string, Value>>>>;

/** When rules were stated, in microseconds, by which server, and what they are. */
export type Statement = readonly [atMicros: number, server: string, rules: Declared[string]];

/** The rules of a domain, which its nodes pass on: about an attribute, the later statement stands. */
export type RuleList = Readonly<Record<string, Statement>>;

/** @param kind "" for entries of every kind. */
export const nameOfRule = (kind: string, attribute: string): string => `${kind}\0${attribute}`;

const valueRow = <T>(name: string): MetaRow<T> =>
  new MetaRow<T>(
    name,
    (value) => encodeValue(value as Value),
    (bytes) => readValue(bytes) as T,
  );

export const RULES = valueRow<RuleList>("rules");

/** What was declared at the last start on this disk. Not in a restored database, which must not take rules back. */
export const DECLARED = { attributes: valueRow<Declared>("declared"), kinds: valueRow<Declared>("declared-kinds") };

export const isSameRules = <T extends Declared | Declared[string]>(one: T | undefined, other: T | undefined): boolean =>
  one === other || (one !== undefined && other !== undefined && sameBytes(encodeValue(one), encodeValue(other)));

/** `undefined` for an empty list. */
export const rulesToSend = (rules: RuleList): Uint8Array | undefined =>
  Object.keys(rules).length === 0 ? undefined : RULES.encode(rules);

/** Why no partner would take `rules`, if they are longer than those `before`. */
export const lengthProblem = (rules: RuleList, before: RuleList): string | undefined => {
  const { length } = RULES.encode(rules);
  if (length <= DOMAIN_RULES_BYTES_MAX || length <= RULES.encode(before).length) return undefined;
  return `The cluster's schema takes ${length} bytes, but at most ${DOMAIN_RULES_BYTES_MAX} bytes can be replicated. Remove rules that you do not need, or use shorter defaults.`;
};

/** Leaves out what is no statement. */
export const receivedRules = (bytes: Uint8Array): RuleList => {
  try {
    const value = decodeValue(bytes);
    return isRecord(value) ? (Object.fromEntries(Object.entries(value).filter(isStatement)) as RuleList) : {};
  } catch {
    return {};
  }
};

/** A change of a statement is later than it, which needs room in a number. */
const LATEST_MICROS = 2 ** 52;

const isStatement = ([name, value]: readonly [string, unknown]): boolean => {
  const [at, server, rules] = Array.isArray(value) ? value : [];
  const isTime = Number.isSafeInteger(at) && at >= 0 && at < LATEST_MICROS;
  return name.includes("\0") && isTime && typeof server === "string" && isRecord(rules);
};

/** `ours` itself if `theirs` has nothing later. */
export const withLaterRules = (ours: RuleList, theirs: RuleList): RuleList => {
  const later = Object.entries(theirs).filter(([name, one]) => isLater(one, ours[name]));
  return later.length === 0 ? ours : { ...ours, ...Object.fromEntries(later) };
};

const isLater = ([at, server]: Statement, other: Statement | undefined): boolean =>
  other === undefined || at > other[0] || (at === other[0] && server > other[1]);

type RuledDatabase = { readonly domainUuid: DomainUuid; readonly rules: RuleList; readonly store: Store };

/** For the copy of `domainUuid` that replaces a database. Whatever another domain has stated stands there. */
export const carryRules = async (from: RuledDatabase, domainUuid: DomainUuid): Promise<Operation[]> => {
  const { domainUuid: ours, rules, store } = from;
  const yielding = Object.entries(rules).map(([name, [, ...rest]]) => [name, [0, ...rest] as const]);
  return [
    RULES.write(domainUuid === ours ? rules : Object.fromEntries(yielding)),
    ...(await Promise.all(Object.values(DECLARED).map(async (row) => row.write(await row.read(store))))),
  ];
};
