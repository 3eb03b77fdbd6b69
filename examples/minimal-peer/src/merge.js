import { createHash } from "node:crypto";
import { bytesOf, hexOf, integer, Refused, text } from "./message-pack.js";
import { isWrong } from "./wrong.js";

/*
 * Merging: spec/protocol.md, section 8. Server UUIDs are hex strings, which sort in the same order as their
 * bytes.
 */

/** Compares two change IDs. The result is negative if `left` is earlier. */
export const compareChanges = (left, right) =>
  left.ts - right.ts || (left.server === right.server ? 0 : left.server < right.server ? -1 : 1);

/** Returns whether the writer of `version` had seen `change`. */
export const knows = (version, change) =>
  change.ts <= (change.server === version.server ? version.ts : (version.context.get(change.server) ?? 0));

const duplicate = ({ server, ts }) => {
  throw new Refused("duplicate_server_uuid", `Server ${server} has two different changes with the timestamp ${ts}.`);
};

const sameVersion = (left, right) =>
  left.value === right.value &&
  left.context.size === right.context.size &&
  [...left.context].every(([server, ts]) => right.context.get(server) === ts);

const mergeRegisters = (left, right) => {
  const all = [...left];
  for (const version of right) {
    const same = left.find((one) => compareChanges(one, version) === 0);
    if (same === undefined) all.push(version);
    else if (!sameVersion(same, version)) duplicate(version);
  }
  const unknown = all.filter((one) => !all.some((other) => other !== one && knows(other, one)));
  return unknown.sort((one, other) => compareChanges(other, one));
};

const mergeElements = (left, right) => {
  const order = compareChanges(left, right);
  if (isWrong("removal-wins") && left.present !== right.present) return left.present ? right : left;
  if (order !== 0) return order > 0 ? left : right;
  return left.present ? left : right;
};

const mergeClientRows = (left, right) => {
  const order = isWrong("latest-client-row") ? 0 : left.step - right.step || left.total - right.total;
  return (order || compareChanges(left, right)) > 0 ? left : right;
};

const mergeTotals = (left, right, server) => {
  if ("client" in left) return mergeClientRows(left, right);
  if (left.ts !== right.ts) return left.ts > right.ts ? left : right;
  const isSame = left.increments === right.increments && left.decrements === right.decrements;
  return isSame ? left : duplicate({ server, ts: left.ts });
};

const mergeMaps = (left, right, merge) => {
  const all = new Map(left);
  for (const [key, theirs] of right) all.set(key, all.has(key) ? merge(all.get(key), theirs, key) : theirs);
  return all;
};

const MERGE = {
  register: (left, right) => mergeRegisters(left, right).slice(0, isWrong("forgets-losers") ? 1 : undefined),
  set: (left, right) => mergeMaps(left, right, mergeElements),
  map: (left, right) => mergeMaps(left, right, mergeRegisters),
  counter: (left, right) => mergeMaps(left, right, mergeTotals),
};

/** Merges the states of an attribute per merge type. Custom merge types are merged like registers. */
const mergeKinds = (left, right) =>
  mergeMaps(left, right, (ours, theirs, kind) => (MERGE[kind] ?? mergeRegisters)(ours, theirs));

const isKnown = ([kind]) => Object.hasOwn(MERGE, kind);
const withoutUnknown = (attributes) =>
  new Map(
    [...attributes]
      .map(([name, kinds]) => [name, new Map([...kinds].filter(isKnown))])
      .filter(([, kinds]) => kinds.size > 0),
  );

export const RESTORED = "x.concordat/restored";

/** Returns the latest restores in an entry's attributes. */
export const restoresIn = (attributes) => attributes.get(RESTORED)?.get(RESTORED) ?? [];

const undoes = (restore, deletion) =>
  isWrong("latest-restore-wins")
    ? compareChanges(restore, deletion) > 0
    : compareChanges(restore, deletion) !== 0 && knows(restore, deletion);

/** Merges two states that descend from the same creation of an entry. */
const mergeStates = (left, right) => {
  const attributes = mergeMaps(left.attributes, right.attributes, mergeKinds);
  const deletions = mergeRegisters(left.deletion ?? [], right.deletion ?? []).filter(
    (deletion) => !restoresIn(attributes).some((restore) => undoes(restore, deletion)),
  );
  return { ...left, deletion: deletions.length > 0 ? deletions : undefined, attributes };
};

/** Moves the later of two creations with the same UUID to a conflict UUID, which every node derives in the same way. */
export const asConflict = (entry) => {
  const ts = Buffer.alloc(8);
  ts.writeBigUInt64BE(BigInt(entry.created.ts));
  const hash = createHash("sha1").update(bytesOf(entry.uuid)).update(ts).update(bytesOf(entry.created.server)).digest();
  hash[6] = (hash[6] & 0x0f) | 0x50;
  hash[8] = (hash[8] & 0x3f) | 0x80;
  return { ...entry, uuid: hexOf(hash.subarray(0, 16)), conflictOf: entry.uuid };
};

/**
 * Returns the entry under its alternative UUID. A replica can hold a creation under either its original or its conflict
 * UUID.
 */
const underOtherUuid = (entry) =>
  entry.conflictOf === undefined ? asConflict(entry) : { ...entry, uuid: entry.conflictOf, conflictOf: undefined };

/** Merges `received` into the entry that `get` returns for its UUID, and stores the result with `set`. */
export const mergeInto = (get, set, received) => {
  const incoming = isWrong("drops-unknown-kinds")
    ? { ...received, attributes: withoutUnknown(received.attributes) }
    : received;
  const local = get(incoming.uuid);
  if (local === undefined) {
    const other = underOtherUuid(incoming);
    const held = isWrong("one-uuid-only") ? undefined : get(other.uuid);
    return set(held && compareChanges(held.created, other.created) === 0 ? mergeStates(held, other) : incoming);
  }
  const order = compareChanges(local.created, incoming.created);
  if (order === 0) return set(mergeStates(local, incoming));
  if (order > 0) set(incoming);
  return mergeInto(get, set, asConflict(order > 0 ? local : incoming));
};

/** Returns the causal context for a write on `server` that has seen all of `versions`. */
export const contextOver = (versions, server) => {
  const known = new Map();
  const note = (whose, ts) => {
    if (whose !== server && ts > (known.get(whose) ?? 0)) known.set(whose, ts);
  };
  for (const version of versions) {
    note(version.server, version.ts);
    for (const [whose, ts] of version.context ?? []) note(whose, ts);
  }
  return known;
};

/** Yields every change in an entry. Register versions include their causal context. */
export function* changesIn({ created, deletion, attributes }) {
  yield created;
  yield* deletion ?? [];
  for (const kinds of attributes.values()) for (const [kind, state] of kinds) yield* changesInState(kind, state);
}

export function* changesInState(kind, state) {
  if (kind === "map") for (const versions of state.values()) yield* versions;
  else if (kind === "counter") for (const [server, total] of state) yield { server, ...total };
  else yield* state.values();
}

/** Returns whether a change from `changesIn` is a deletion, or the removal of a value or an element. */
export const isRemoval = (change) => change.present === false || ("value" in change && change.value === undefined);

const TRACES = "x.concordat/traces";
const MOVED = "x.concordat/moved";
const MARKERS = { set: hexOf(text(TRACES)), map: TRACES };

const isWithholding = ({ server }) => server.endsWith("1a7e1a7e1a7e");

/** Returns the removals of a set element or a map key, except those that have to stay for a conflict. */
const removalsOf = (kind, state) => {
  const isPurgeable = (change) => isRemoval(change) && !isWithholding(change);
  if (kind === "set") return [state].filter(isPurgeable);
  if (state.length === 1) return state.filter(isRemoval);
  return state.some(isWithholding) ? state.slice(1).filter(isPurgeable) : [];
};

const traceOf = ({ conflictOf, uuid }, name, kind, key) => {
  const part = kind === "set" ? bytesOf(key) : key;
  const hash = createHash("sha1")
    .update(bytesOf(conflictOf ?? uuid))
    .update(`${name}\0`)
    .update(part);
  return hexOf(integer(hash.digest()[0]));
};

/** Yields the element tombstones of an entry. */
function* elementTombstonesIn({ attributes }) {
  for (const [name, kinds] of attributes) {
    const [kind, ...others] = [...kinds.keys()].filter((one) => !one.startsWith("x.concordat/"));
    if (name === TRACES || name === MOVED || others.length > 0 || !Object.hasOwn(MARKERS, kind)) continue;
    for (const [key, state] of kinds.get(kind))
      for (const { server, ts } of key === MARKERS[kind] ? [] : removalsOf(kind, state))
        yield { name, kind, key, server, ts };
  }
}

/** Returns whether a tombstone holds an update that no deletion had seen. In an archived entry, a removal counts too. */
const hasLostUpdate = ({ attributes, deletion }) => {
  const changesOf = (name) =>
    [...(attributes.get(name) ?? [])].flatMap(([kind, one]) => [...changesInState(kind, one)]);
  const isDeletion = ({ server, ts }) => deletion.some((one) => one.server === server && one.ts === ts);
  const isArchived = changesOf("x.concordat/archived").some(isDeletion);
  return [...attributes.keys()].some((name) => {
    const countsRemovals = isArchived && (name === "x.concordat/removed" || !name.startsWith("x.concordat/"));
    const isUnseen = (change) => !deletion.some((one) => knows(one, change));
    return changesOf(name).some((change) => (countsRemovals || !isRemoval(change)) && isUnseen(change));
  });
};

/** Removes the tombstones for which `isDue` is true. Returns `undefined` if the whole entry is purged. */
export const purged = (entry, isDue) => {
  const { deletion } = entry;
  if (deletion?.every(isDue) && !hasLostUpdate(entry)) return undefined;
  const due = [...elementTombstonesIn(entry)].filter(isDue);
  if (due.length === 0) return entry;
  const attributes = structuredClone(entry.attributes);
  if (!attributes.has(TRACES)) attributes.set(TRACES, new Map([["set", new Map()]]));
  for (const { name, kind, key, server, ts } of due) {
    const parts = attributes.get(name).get(kind);
    const others = kind === "map" ? parts.get(key).filter((version) => version.server !== server) : [];
    if (others.length > 0) parts.set(key, others);
    else parts.delete(key);
    recordRemoval(parts, kind, MARKERS[kind], { server, ts });
    recordRemoval(attributes.get(TRACES).get("set"), "set", traceOf(entry, name, kind, key), { server, ts });
  }
  return { ...entry, attributes };
};

/** Stores the removal of an element or a key, unless a later one is stored. */
const recordRemoval = (parts, kind, key, change) => {
  const [stored] = [parts.get(key)].flat();
  if (stored && compareChanges(stored, change) >= 0) return;
  parts.set(
    key,
    kind === "set" ? { ...change, present: false } : [{ ...change, value: undefined, context: new Map() }],
  );
};
