import type { EntryJson } from "@concordat/http-api/json";
import { useRef, useState } from "preact/hooks";
import { heldRows } from "../model/data/grid-columns.js";

export interface HoldListeners {
  readonly onPointerEnter: () => void;
  readonly onPointerLeave: () => void;
  readonly onFocusIn: () => void;
  readonly onFocusOut: (event: FocusEvent) => void;
}

/**
 * Returns the rows of a list, keeping them in place while the pointer or the focus is inside the table. A change to
 * `list` means that the user has asked for different rows, so the new rows are shown immediately.
 */
export const useHeldRows = (
  rows: readonly EntryJson[],
  isReading: boolean,
  list: string,
): readonly [rows: readonly EntryJson[], listeners: HoldListeners, isHeld: boolean] => {
  const [isPointed, setPointed] = useState(false);
  const [isFocused, setFocused] = useState(false);
  const shown = useRef<readonly EntryJson[] | undefined>(undefined);
  const held = useRef(list);
  if (isReading || held.current !== list) shown.current = undefined;
  held.current = list;
  if (!isReading) shown.current = shown.current && (isPointed || isFocused) ? heldRows(shown.current, rows) : rows;
  const listeners: HoldListeners = {
    onPointerEnter: () => setPointed(true),
    onPointerLeave: () => setPointed(false),
    onFocusIn: () => setFocused(true),
    onFocusOut: ({ currentTarget, relatedTarget }) =>
      setFocused((currentTarget as Element).contains(relatedTarget as Node | null)),
  };
  return [shown.current ?? rows, listeners, isPointed || isFocused];
};
