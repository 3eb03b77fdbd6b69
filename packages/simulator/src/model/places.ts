import type { Value } from "@concordat/crdt";
import type { Effect } from "./history.js";
import { valueName } from "./value-name.js";

/**
 * A write to one location (`place`) within an attribute. A location is the register value, a set element or a map key.
 */
export interface PlaceWrite {
  /**
   * The name of the location. Names are unique across merge types, because an attribute can hold values of several
   * types.
   */
  readonly place: string;
  /** Whether the write stores a value, as opposed to removing one. */
  readonly isPresent: boolean;
}

export const REGISTER_PLACE = "register";
export const COUNTER_PLACE = "counter";
export const elementPlace = (name: string): string => `element ${name}`;
export const keyPlace = (key: string): string => `key ${key}`;

/**
 * Returns the locations (the register, set elements or map keys) that `effect` writes to, or `undefined` if the effect
 * is unknown.
 */
export const writesOf = (effect: Effect): readonly PlaceWrite[] | undefined => {
  switch (effect.kind) {
    case "register":
      return effect.isSame ? [] : [{ place: REGISTER_PLACE, isPresent: effect.value !== undefined }];
    case "set":
      return [
        ...effect.present.map((element) => ({ place: elementPlace(valueName(element)), isPresent: true })),
        ...effect.absent.map((element) => ({ place: elementPlace(valueName(element)), isPresent: false })),
      ];
    case "map":
      return [
        ...Object.keys(effect.values).map((key) => ({ place: keyPlace(key), isPresent: true })),
        ...effect.removed.map((key) => ({ place: keyPlace(key), isPresent: false })),
      ];
    case "counter":
      return [
        { place: COUNTER_PLACE, isPresent: true },
        ...(effect.isStart ? [{ place: REGISTER_PLACE, isPresent: true }] : []),
        ...(effect.isRemoval || effect.isCount ? [{ place: REGISTER_PLACE, isPresent: false }] : []),
      ];
    case "untold":
      return undefined;
  }
};

/**
 * Returns the names of all values that `effect` writes, or `undefined` if the effect is unknown. The elements of an
 * array are included, because the attribute may become a set.
 */
export const valuesWrittenBy = (effect: Effect): readonly string[] | undefined => {
  switch (effect.kind) {
    case "register":
      return [effect.value, ...(Array.isArray(effect.value) ? (effect.value as readonly Value[]) : [])].map(valueName);
    case "set":
      return effect.present.map(valueName);
    case "map":
      return Object.values(effect.values).map(valueName);
    case "counter":
      return effect.isStart ? [valueName(effect.amount)] : [];
    case "untold":
      return undefined;
  }
};
