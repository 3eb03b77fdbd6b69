import { DEFAULT_MICROS, type EntryState, type Uuid, type Value } from "@concordat/crdt";
import type { Attributes, Entry } from "../api/entry.js";
import { KIND } from "../api/entry-kinds.js";
import type { DeclaredMerges } from "../database/constraint-index.js";
import { setOwn } from "../merge-type/visible-value.js";
import { attributeView, entryView } from "./entry-view.js";

/** The part of a live entry that determines who may read and write it. It costs a fraction of a complete view. */
export interface EntryOutline {
  readonly uuid: Uuid;
  /** Only the entry's kind and area. */
  readonly attributes: Attributes;
  /** Returns the complete view of the same state. The first call builds it. */
  view(): Entry;
  /** Returns whether an attribute still has the default that the entry was created with. */
  hasDefault(stored: string): boolean;
}

/** A device's transaction checks the same state several times, as a write's result, its target and its effect. */
const OUTLINES = new WeakMap<EntryState, { readonly areaAttribute: string; readonly outline: EntryOutline }>();

/** Returns the outline of an entry, or `undefined` if the entry is missing or deleted. */
export const entryOutline = (
  state: EntryState | undefined,
  merges: DeclaredMerges,
  areaAttribute: string,
): EntryOutline | undefined => {
  if (state?.kind !== "live") return undefined;
  const known = OUTLINES.get(state);
  if (known?.areaAttribute === areaAttribute) return known.outline;
  const attributes: Record<string, Value> = {};
  for (const name of [KIND, areaAttribute]) {
    const value = attributeView(state.attributes, name, merges);
    if (value !== undefined) setOwn(attributes, name, value);
  }
  let built: Entry | undefined;
  const view = (): Entry => {
    built ??= entryView(state, merges);
    return built;
  };
  const hasDefault = (stored: string): boolean =>
    state.attributes.get(stored)?.register?.changeId.ts === DEFAULT_MICROS;
  const outline = { uuid: state.uuid, attributes, view, hasDefault };
  OUTLINES.set(state, { areaAttribute, outline });
  return outline;
};

/** Returns the outline that an entry will have after a move. `area` contains only the area attribute. */
export const movedOutline = ({ attributes, view, ...outline }: EntryOutline, area: Attributes): EntryOutline => ({
  ...outline,
  attributes: { ...attributes, ...area },
  view: () => ({ ...view(), attributes: { ...view().attributes, ...area } }),
});
