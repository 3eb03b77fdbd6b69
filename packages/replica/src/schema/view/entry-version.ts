import {
  type AttributeState,
  type LiveEntry,
  MERGE_KINDS,
  type RegisterState,
  versionsOf,
  withoutMarks,
} from "@concordat/crdt";
import type { EntryContent } from "../../api/entry.js";
import type { Mask } from "../constraint/mask.js";
import { UNITED_STANDING } from "../kind/shown-state.js";
import { VersionHash } from "./version-hash.js";

/**
 * An entity tag `STATE[.STATE.WITHHELD]`: what a purge leaves of the merged state, and what readers do not see. So a
 * purge does not change it.
 */
export const entryVersion = (entry: LiveEntry, withheld: string): string => {
  const state = lastingVersion(entry);
  return withheld === "" ? state : `${state}.${state}.${withheld}`;
};

/**
 * Whether a reader of `version` has seen all that a write would replace. Versions of earlier releases begin with the
 * state and its marks, and the first release wrote nothing else.
 */
export const isAtVersion = (entry: LiveEntry, withheld: string, version: string): boolean => {
  const [state, bare = state, less = ""] = version.split(".");
  const isSame = bare === lastingVersion(entry) || state === stateVersion(entry);
  return isSame && (less === "" || less === withheld);
};

const lastingVersion = (entry: LiveEntry): string => stateVersion((withoutMarks(entry) ?? entry) as LiveEntry);

/**
 * The last part of a version, of the values that the schema hides and the attributes with unknown merge kinds. Empty if
 * nothing is withheld.
 */
export const withheldVersion = (hidden: Mask, { unread: attributes }: EntryContent): string => {
  const unread = Object.keys(attributes);
  if (hidden.size === 0 && unread.length === 0) return "";
  const hash = new VersionHash();
  for (const name of [...hidden.keys()].sort()) {
    hash.text(name);
    for (const key of [...(hidden.get(name) ?? [])].sort()) hash.text(key);
  }
  hash.number(unread.length);
  for (const name of unread.sort()) hash.text(name);
  return hash.hexadecimal();
};

/**
 * 64 bits over all change ids and their places. A change id and a place determine a value, so values are not read.
 * Different states collide with probability 2^-64.
 */
const stateVersion = (entry: LiveEntry): string => {
  const hash = new VersionHash();
  hash.change(entry.createdAt);
  for (const [name, state] of inOrder(entry.attributes)) {
    hash.text(name);
    addAttribute(hash, state);
  }
  return hash.hexadecimal();
};

const addAttribute = (hash: VersionHash, { register, set, map, counter, named }: AttributeState): void => {
  if (register) {
    hash.kind("register");
    addRegister(hash, register);
  }
  if (set) {
    hash.kind("set");
    for (const [key, { changeId, present }] of inOrder(set.elements)) {
      hash.text(key);
      hash.number(present ? 1 : 0);
      hash.change(changeId);
    }
  }
  if (map) {
    hash.kind("map");
    for (const [key, one] of inOrder(map.keys)) {
      hash.text(key);
      addRegister(hash, one);
    }
  }
  if (counter) {
    hash.kind("counter");
    for (const [server, { ts }] of inOrder(counter.totals)) hash.change({ ts, server });
  }
  for (const [kind, one] of named ? inOrder(named) : []) {
    // Released versions come to the same entry without it.
    if (kind === UNITED_STANDING) continue;
    hash.number(MERGE_KINDS.length + 1);
    hash.text(kind);
    addRegister(hash, one);
  }
};

const addRegister = (hash: VersionHash, register: RegisterState): void => {
  if (register.siblings.length === 0) hash.change(register.changeId);
  else for (const { changeId } of versionsOf(register)) hash.change(changeId);
};

/** Sorted by key. Stored states are sorted already; those in a transaction may not be. */
const inOrder = <K extends string, V>(map: ReadonlyMap<K, V>): Iterable<[K, V]> => {
  let before: K | undefined;
  for (const key of map.keys()) {
    if (before !== undefined && key < before) return [...map].sort(([left], [right]) => (left < right ? -1 : 1));
    before = key;
  }
  return map;
};
