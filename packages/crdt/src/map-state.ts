import { type ChangeId, laterChangeId } from "./change-id.js";
import { mergedMap } from "./keyed-state.js";
import { mergeRegisters, type RegisterState } from "./register-state.js";

/** The state of a map, in which each key is a register. */
export interface MapState {
  readonly keys: ReadonlyMap<string, RegisterState>;
}

/** Merges two maps, treating each key as a register. Throws `DuplicateChangeError` if one change ID has two values. */
export const mergeMaps = (local: MapState, incoming: MapState): MapState => {
  const keys = mergedMap(local.keys, incoming.keys, mergeRegisters);
  return keys === local.keys ? local : { keys };
};

export const newestOfMap = (state: MapState): ChangeId | undefined => {
  let newest: ChangeId | undefined;
  for (const { changeId } of state.keys.values()) newest = newest ? laterChangeId(newest, changeId) : changeId;
  return newest;
};
