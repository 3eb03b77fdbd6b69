import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import { booleanOf, Encoded, elementsOf, encoded, hexOfLength, type Item, integerOf } from "./message-pack.js";
import { must, violation } from "./violation.js";

/** The content of a record, independent of its server table. Servers are UUIDs, and values are hexadecimal strings. */
export interface DescribedRecord {
  readonly uuid: string;
  readonly created: ChangeText;
  readonly conflictOf: string | null;
  /** The versions of the deletion, or `null` for a live entry. */
  readonly deletion: readonly VersionText[] | null;
  /** The states, indexed by attribute name and then by merge type. */
  readonly attributes: Readonly<Record<string, Readonly<Record<string, State>>>>;
}

/** A change ID in the form `server@ts`. */
export type ChangeText = string;

export interface VersionText {
  readonly change: ChangeText;
  readonly value: string | null;
  readonly context: readonly ChangeText[];
}

/**
 * An attribute's state, in one of three forms: a list of versions (register or custom merge type), versions by key
 * (map), or a list of parts (set or counter).
 */
export type State = readonly VersionText[] | Readonly<Record<string, readonly VersionText[]>> | readonly Part[];

/** An element of a set, or a row of a counter. */
export interface Part {
  readonly change: ChangeText;
  readonly present?: boolean;
  readonly element?: string;
  readonly totals?: readonly number[];
  /** Set in a client's row of a counter. See section 8.4 of the protocol. */
  readonly client?: { readonly name: string; readonly step: number; readonly total: number };
}

/** Returns the key that identifies and orders a part. A client's key sorts after every hexadecimal server UUID. */
export const keyOfPart = ({ change, client, element }: Part): string =>
  element ?? (client ? `~${utf8Of(client.name)}` : serverOf(change));

export const serverOf = (change: ChangeText): string => change.slice(0, change.indexOf("@"));
export const timeOf = (change: ChangeText): number => Number(change.slice(change.indexOf("@") + 1));

/** Returns every change ID in the record, except those in causal contexts. */
export const changesOf = ({ created, deletion, attributes }: DescribedRecord): Set<ChangeText> => {
  const found = new Set<ChangeText>([created]);
  JSON.stringify([deletion, attributes], (key, value) => {
    if (key === "change" && typeof value === "string") found.add(value);
    return key === "context" ? undefined : value;
  });
  return found;
};

/** Builds the canonical record for this content, as specified in section 5 of the protocol. */
export const recordOf = (
  { uuid, created, conflictOf, deletion, attributes }: DescribedRecord,
  servers: readonly string[],
): Item => {
  const changeId = (change: ChangeText): Item => [servers.indexOf(serverOf(change)), timeOf(change)];
  const valueItem = (hex: string | null): Item => (hex === null ? null : new Encoded(hexToBytes(hex)));
  const contextOf = (context: readonly ChangeText[]): Item => ascending(context, serverOf).map(changeId);
  const versionOf = ({ change, value, context }: VersionText): Item =>
    context.length > 0
      ? [changeId(change), valueItem(value), contextOf(context)]
      : [changeId(change), ...(value === null ? [] : [valueItem(value)])];
  const registerOf = (versions: readonly VersionText[]): Item => {
    const [first, ...others] = [...versions].sort((left, right) => (isLater(left.change, right.change) ? -1 : 1));
    const { change, value, context } = first as VersionText;
    if (others.length === 0) return versionOf(first as VersionText);
    return [changeId(change), valueItem(value), contextOf(context), others.map(versionOf)];
  };
  const partOf = ({ change, client, present = false, element, totals = [] }: Part): Item => {
    if (element !== undefined) return [changeId(change), present, valueItem(element)];
    const cells = client ? [client.name, client.step, client.total < 0, Math.abs(client.total)] : totals;
    return [servers.indexOf(serverOf(change)), timeOf(change), ...cells];
  };
  const stateOf = (kind: string, state: State): Item => {
    if (kind === "map") return byKey(state as Record<string, readonly VersionText[]>, registerOf);
    if (kind !== "set" && kind !== "counter") return registerOf(state as readonly VersionText[]);
    return ascending(state as readonly Part[], keyOfPart).map(partOf);
  };
  const held = byKey(attributes, (states) => byKey(states, (state, kind) => stateOf(kind, state)));
  const isBare = deletion?.length === 1 && deletion[0]?.context.length === 0;
  return [
    hexToBytes(uuid),
    changeId(created),
    conflictOf === null ? null : hexToBytes(conflictOf),
    ...(deletion ? [isBare ? changeId(deletion[0]?.change ?? "") : registerOf(deletion)] : []),
    ...(deletion && held.size === 0 ? [] : [held]),
  ];
};

/** Sorts items by key, keeping one item per key. */
const ascending = <T>(all: readonly T[], keyOf: (one: T) => string): T[] =>
  [...new Map(all.map((one) => [keyOf(one), one]))]
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([, one]) => one);

/** Builds a map whose keys are sorted by their UTF-8 bytes. */
const byKey = <T>(values: Readonly<Record<string, T>>, itemOf: (value: T, key: string) => Item): Map<string, Item> =>
  new Map(ascending(Object.entries(values), ([key]) => utf8Of(key)).map(([key, value]) => [key, itemOf(value, key)]));

const utf8Of = (text: string): string => bytesToHex(new TextEncoder().encode(text));

/**
 * Parses a record according to section 5 of the protocol.
 *
 * @throws Violation if the record is invalid or is not in the canonical form that `recordOf` produces.
 */
export const describeRecord = (item: Item, servers: readonly string[]): DescribedRecord => {
  const [uuid, created, conflictOf, fourth, fifth] = elementsOf(item, 4, "a record");
  const changeOf = (change: Item | undefined): ChangeText => {
    const [server, ts] = elementsOf(change, 2, "a change ID");
    return changeBy(server, ts);
  };
  const changeBy = (server: Item | undefined, ts: Item | undefined): ChangeText => {
    const index = integerOf(server, "a server's index");
    const uuidOf =
      servers[index] ?? violation(`server index ${index} is outside the server table of length ${servers.length}`);
    return `${uuidOf}@${integerOf(ts, "a time")}`;
  };
  const versionOf = (version: Item | undefined): VersionText => {
    const [change, value = null, context = []] = elementsOf(version, 1, "a version");
    const told = {
      change: changeOf(change),
      value: valueHex(value),
      context: elementsOf(context, 0, "a context").map(changeOf),
    };
    for (const known of told.context) {
      must(serverOf(known) !== serverOf(told.change), "a causal context includes the server that wrote the change");
      must(
        timeOf(known) < timeOf(told.change),
        "a causal context includes a timestamp that is not earlier than the change",
      );
    }
    return told;
  };
  const registerOf = (register: Item | undefined): readonly VersionText[] => {
    const others = elementsOf(elementsOf(register, 1, "a register")[3] ?? [], 0, "the sibling list of a register");
    const versions = [versionOf(register), ...others.map(versionOf)];
    const isKnown = versions.some((one) => versions.some((other) => other !== one && knows(other, one.change)));
    must(!isKnown, "a register contains a version that another version supersedes");
    return versions;
  };
  const partOf = (kind: string, part: Item): Part => {
    const [first, second, ...others] = elementsOf(part, kind === "set" ? 3 : 4, `an element of a ${kind}`);
    const [name, step, isNegative, amount] = others;
    if (kind === "counter" && typeof name === "string") {
      must(name !== "", "a client's name is empty");
      const total = (booleanOf(isNegative, "a total's sign") ? -1 : 1) * integerOf(amount, "a client's total");
      return { change: changeBy(first, second), client: { name, step: integerOf(step, "a client's step"), total } };
    }
    if (kind === "counter")
      return {
        change: changeBy(first, second),
        totals: others.slice(0, 2).map((total) => integerOf(total, "a counter's total")),
      };
    return {
      change: changeOf(first),
      present: booleanOf(second, "present"),
      element: valueHex(others[0] as Item) ?? violation("a set contains nil"),
    };
  };
  const stateOf = (state: Item, kind: string): State => {
    if (kind === "map") return someOf(describedMap(state, "a map", registerOf), "a map");
    if (kind === "set" || kind === "counter")
      return elementsOf(state, 1, `a ${kind}`).map((part) => partOf(kind, part));
    must(
      kind === "register" || USERS_KIND.test(kind),
      `${kind} is neither a built-in merge type nor a valid custom type name`,
    );
    return registerOf(state);
  };
  const deletionOf = (deletion: Item): readonly VersionText[] => {
    const isChangeId = typeof elementsOf(deletion, 1, "a deletion")[0] === "number";
    const versions = isChangeId ? [versionOf([deletion])] : registerOf(deletion);
    const hasValue = versions.some(({ value }) => value !== null);
    must(!hasValue, "a deletion has a value");
    return versions;
  };
  const attributeOf = (states: Item, name: string): DescribedRecord["attributes"][string] => {
    must(name !== "", "an attribute name is empty");
    return someOf(describedMap(states, `the state of ${name}`, stateOf), name);
  };
  const isLive = fourth instanceof Map;
  const described: DescribedRecord = {
    uuid: hexOfLength(uuid, 16, "a record's UUID"),
    created: changeOf(created),
    conflictOf: conflictOf === null ? null : hexOfLength(conflictOf, 16, "conflictOf"),
    deletion: isLive ? null : deletionOf(fourth as Item),
    attributes: describedMap((isLive ? fourth : fifth) ?? new Map(), "attributes", attributeOf),
  };
  expectSame(encoded(item), encoded(recordOf(described, servers)));
  return described;
};

const expectSame = (found: Uint8Array, expected: Uint8Array): void => {
  const at = expected.findIndex((byte, index) => byte !== found[index]);
  const [is, wanted] = [found, expected].map((bytes) => bytesToHex(bytes.subarray(at, at + 20)));
  must(
    at < 0 && found.length === expected.length,
    `a record is not canonically encoded: expected ${wanted} at byte ${at}, but got ${is}`,
  );
};

/** Matches the name of a custom merge type, which has a namespace and a name and is at most 100 bytes long. */
const USERS_KIND = /^(?=.{1,100}$)[a-z0-9-]+(?:\.[a-z0-9-]+)+\/[a-z0-9._-]+$/;

const describedMap = <T>(item: Item, what: string, describe: (value: Item, key: string) => T): Record<string, T> => {
  must(item instanceof Map, `${what} is not a map`);
  return Object.fromEntries([...item].map(([key, value]) => [key, describe(value, key)]));
};

const someOf = <T extends object>(described: T, what: string): T => {
  must(Object.keys(described).length > 0, `${what} is empty`);
  return described;
};

const DEPTH_MAX = 16;

/** Returns a value's bytes in hexadecimal, or `null` for nil. */
const valueHex = (item: Item): string | null => {
  if (item !== null) expectValue(item, 0);
  return item === null ? null : bytesToHex(encoded(item));
};

const expectValue = (item: Item, depth: number): void => {
  must(item !== null, "a value contains nil");
  const isMap = item instanceof Map;
  if (!isMap && !Array.isArray(item)) return;
  must(depth < DEPTH_MAX, `a value is nested deeper than ${DEPTH_MAX} levels`);
  const keys = isMap ? [...item.keys()].map(utf8Of) : [];
  must(
    keys.every((key, at) => at === 0 || (keys[at - 1] as string) < key),
    "the keys of a map in a value are not in ascending order",
  );
  for (const one of isMap ? item.values() : item) expectValue(one, depth + 1);
};

export const isLater = (left: ChangeText, right: ChangeText): boolean =>
  timeOf(left) !== timeOf(right) ? timeOf(left) > timeOf(right) : serverOf(left) > serverOf(right);

export const knows = ({ change, context }: VersionText, other: ChangeText): boolean =>
  [change, ...context].some((one) => serverOf(one) === serverOf(other) && timeOf(one) >= timeOf(other));
