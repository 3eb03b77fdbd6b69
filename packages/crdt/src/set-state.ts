import { type ChangeId, compareChangeIds, laterChangeId } from "./change-id.js";
import { mergedMap } from "./keyed-state.js";
import type { ValueBytes } from "./value.js";

/** A set element's canonical encoding as a Latin-1 string, so that equal elements have equal keys. */
export type ElementKey = string;

/** Converts an encoded set element to the key under which a set stores it. */
export const elementKey = (bytes: ValueBytes): ElementKey => {
  if (bytes.length <= ARGUMENTS_MAX) return String.fromCharCode.apply(undefined, bytes as unknown as number[]);
  let key = "";
  for (let at = 0; at < bytes.length; at += ARGUMENTS_MAX)
    key += String.fromCharCode.apply(undefined, bytes.subarray(at, at + ARGUMENTS_MAX) as unknown as number[]);
  return key;
};

const ARGUMENTS_MAX = 8_192;

/** Converts a set element's key back to its encoded bytes. */
export const elementBytes = (key: ElementKey): ValueBytes => {
  const bytes = new Uint8Array(key.length);
  for (let index = 0; index < key.length; index += 1) bytes[index] = key.charCodeAt(index);
  return bytes;
};

/**
 * The state of a set, which stores the latest addition or removal of each element. Removals are kept until they are
 * purged.
 */
export interface SetState {
  readonly elements: ReadonlyMap<ElementKey, SetElement>;
}

/** The latest change to a set element, which either added or removed it. */
export interface SetElement {
  readonly changeId: ChangeId;
  readonly present: boolean;
}

/** Merges two sets by keeping the later change to each element. If both have the same change ID, the addition wins. */
export const mergeSets = (local: SetState, incoming: SetState): SetState => {
  const elements = mergedMap(local.elements, incoming.elements, mergeElements);
  return elements === local.elements ? local : { elements };
};

export const newestOfSet = (state: SetState): ChangeId | undefined => {
  let newest: ChangeId | undefined;
  for (const { changeId } of state.elements.values()) newest = newest ? laterChangeId(newest, changeId) : changeId;
  return newest;
};

const mergeElements = (local: SetElement, incoming: SetElement): SetElement => {
  const order = compareChangeIds(local.changeId, incoming.changeId);
  if (order !== 0) return order > 0 ? local : incoming;
  return local.present || !incoming.present ? local : incoming;
};
