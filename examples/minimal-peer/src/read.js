import { changesInState, compareChanges } from "./merge.js";
import { decodeValue } from "./message-pack.js";

/* Visible values: spec/protocol.md, section 8.3. */

/** Returns the visible attributes of an entry, or `null` for a tombstone. */
export const readAttributes = ({ deletion, attributes }) => {
  if (deletion) return null;
  return withoutAbsent([...attributes].map(([name, states]) => [name, readAttribute(states)]));
};

const readAttribute = (states) => {
  const newest = (type) => [...changesInState(type, states.get(type))].sort(compareChanges).at(-1);
  const [type] = [...states.keys()]
    .filter((name) => !name.startsWith("x.concordat/"))
    .sort((left, right) => compareChanges(newest(right), newest(left)) || (left === "register" ? 1 : -1));
  if (type === undefined) return undefined;
  if (Object.hasOwn(READ, type)) return READ[type](states.get(type), states);
  return decodeVersions(states.get(type)).length > 0 ? { $unknown: type } : undefined;
};

const READ = {
  register: ([{ value }]) => value && decodeValue(value),
  set: (elements) => {
    const present = [...elements.keys()].filter((element) => elements.get(element).present);
    return present.length > 0 ? present.sort().map(decodeValue) : undefined;
  },
  map: (keys) => {
    const visible = withoutAbsent([...keys].map(([key, versions]) => [key, READ.register(versions)]));
    return Object.keys(visible).length > 0 ? visible : undefined;
  },
  counter: (totals, states) => {
    const own = [...totals.values()].filter((row) => !("client" in row)).map((row) => row.increments - row.decrements);
    const clients = [...totals.values()].filter((row) => "client" in row);
    const rows = [...readCountedRows(states), ...clients.map(({ client, step, total }) => [`+${client}`, step, total])];
    rows.sort(
      ([, leftStep, leftAmount], [, rightStep, rightAmount]) => leftStep - rightStep || leftAmount - rightAmount,
    );
    const counted = new Map(rows.map(([key, , amount]) => [key, amount]));
    return [...own, ...counted.values()].reduce((sum, amount) => sum + amount, readCounterStart(states));
  },
};

/** Returns the rows of `x.concordat/counted`. The rows that cancel clients' totals all come from one version (8.4). */
const readCountedRows = (states) => {
  const versions = decodeVersions(states.get("x.concordat/counted"));
  if (!versions.flat().some(([key]) => key.startsWith("!"))) return versions.flat();
  const stepOf = (rows) => rows.find(([key]) => key === "")?.[1] ?? 0;
  const [chosen] = versions.toSorted((left, right) => stepOf(right) - stepOf(left));
  return versions.flatMap((rows) => rows.filter(([key]) => rows === chosen || (key !== "" && !key.startsWith("!"))));
};

/** Returns the integer that was last assigned to a counter, minus the increments that the assignment replaced. */
const readCounterStart = (states) => {
  const versions = states.get("register") ?? [];
  const assigned = versions.find((version) => Number.isSafeInteger(READ.register([version])));
  const joints = new Map(decodeVersions(states.get("x.concordat/joint")));
  return (assigned ? decodeValue(assigned.value) : 0) - (joints.get((assigned ?? versions[0])?.ts) ?? 0);
};

const decodeVersions = (versions = []) => versions.filter(({ value }) => value).map(({ value }) => decodeValue(value));

const withoutAbsent = (pairs) => Object.fromEntries(pairs.filter(([, value]) => value !== undefined));
