import {
  type AttributeState,
  type ChangeId,
  COMBINED_STANDING,
  compareChangeIds,
  type ElementKey,
  elementKey,
  parseUuid,
  type ServerUuid,
  type SetElement,
  STANDING,
  type Value,
  valuesIn,
} from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { noteRows } from "./note-rows.js";

/**
 * One row of a `STANDING` note, which stores the original change ID of a rewritten value.
 *
 * The note can outlive a value, and must not defeat its erasure. A row therefore names its set elements by `prefix`,
 * the fewest bits of a hash that tell them from the other elements of the same write. A row without a prefix has the
 * `value` itself. Such a row is written only for a reference that `isAccepted`, although its target no longer exists.
 */
export type Standing = readonly [
  value: Value,
  writtenAt: number,
  since: number,
  by: string,
  isAccepted: boolean,
  prefix?: string,
];

export const standingsOf = ({ named }: AttributeState): readonly Standing[] =>
  noteRows<Standing>(valuesIn(named?.get(STANDING) ?? named?.get(COMBINED_STANDING)), isStanding);

const isStanding = ([, writtenAt, since, by, , prefix = ""]: readonly Value[]): boolean =>
  [writtenAt, since].every((micros) => Number.isSafeInteger(micros) && Number(micros) >= 0) &&
  typeof by === "string" &&
  parseUuid(by) === by &&
  typeof prefix === "string";

/** Restores the original change IDs of rewritten values, as recorded in `standings`. */
export const withOriginalChanges = (visible: AttributeState, standings: readonly Standing[]): AttributeState => {
  if (standings.length === 0) return visible;
  const { register, set } = visible;
  const row = register && standings.find(([, writtenAt]) => writtenAt === register.changeId.ts);
  return {
    ...visible,
    register: row ? { ...register, changeId: originalOf(row) } : register,
    set: set && withOriginalElements(set, standings),
  };
};

type Elements = NonNullable<AttributeState["set"]>;

const withOriginalElements = (set: Elements, standings: readonly Standing[]): Elements => {
  const rowsByTime = new Map<number, Map<string, Standing>>();
  for (const row of standings) {
    const [value, writtenAt, , , , prefix] = row;
    const rows = rowsByTime.get(writtenAt) ?? new Map<string, Standing>();
    rowsByTime.set(writtenAt, rows.set(prefix ?? `=${elementKey(encodeValue(value))}`, row));
  }
  let elements: Map<ElementKey, SetElement> | undefined;
  for (const [key, element] of set.elements) {
    const rows = element.present ? rowsByTime.get(element.changeId.ts) : undefined;
    if (rows === undefined) continue;
    const bits = hashBitsOf(key);
    let row = rows.get(`=${key}`);
    for (let length = 0; !row && length <= HASH_BITS; length += 1) row = rows.get(bits.slice(0, length));
    if (row === undefined) continue;
    elements ??= new Map(set.elements);
    elements.set(key, { ...element, changeId: originalOf(row) });
  }
  return elements ? { elements } : set;
};

const originalOf = ([, , ts, server]: Standing): ChangeId => ({ ts, server: server as ServerUuid });

/** A visible value, with its stored change ID and the change ID of its first write. */
export interface DatedValue {
  readonly key: ElementKey;
  readonly written: ChangeId;
  readonly since: ChangeId;
}

/** Returns the rows for those of an attribute's `values` that have been rewritten. */
export const standingsFor = (values: readonly DatedValue[]): Standing[] => {
  const rewritten = values.filter(({ since, written }) => since.ts !== written.ts);
  const byTime = new Map(rewritten.map(({ written }): [number, DatedValue[]] => [written.ts, []]));
  for (const value of values) byTime.get(value.written.ts)?.push(value);
  return [...byTime.values()].flatMap((group) => rowsWithPrefix("", group));
};

const rowsWithPrefix = (prefix: string, values: readonly DatedValue[]): Standing[] => {
  const [first] = values;
  if (first === undefined) return [];
  const { since, written } = first;
  if (prefix.length === HASH_BITS || values.every((one) => compareChangeIds(one.since, since) === 0))
    return since.ts === written.ts ? [] : [["", written.ts, since.ts, since.server, false, prefix]];
  return ["0", "1"].flatMap((bit) =>
    rowsWithPrefix(
      prefix + bit,
      values.filter(({ key }) => hashBitsOf(key)[prefix.length] === bit),
    ),
  );
};

const HASH_BITS = 32;

/** Returns the FNV-1a hash of an element as binary digits. It is a part of the stored format. */
const hashBitsOf = (key: ElementKey): string => {
  let hash = 0x811c9dc5;
  for (let at = 0; at < key.length; at += 1) hash = Math.imul(hash ^ key.charCodeAt(at), 0x01000193);
  return (hash >>> 0).toString(2).padStart(HASH_BITS, "0");
};
