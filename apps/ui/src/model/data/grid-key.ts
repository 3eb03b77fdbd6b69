/** The action that a key press triggers in the table. */
export interface GridStep {
  /** `edit` opens the target cell. `type` opens it and enters the key as the first character. */
  readonly act: "move" | "edit" | "type" | "cancel";
  readonly rows: number;
  readonly columns: number;
}

export interface GridKey {
  readonly key: string;
  readonly shiftKey: boolean;
  readonly ctrlKey: boolean;
  readonly metaKey: boolean;
  readonly altKey: boolean;
}

const ARROWS: Readonly<Record<string, readonly [number, number]>> = {
  ArrowUp: [-1, 0],
  ArrowDown: [1, 0],
  ArrowLeft: [0, -1],
  ArrowRight: [0, 1],
  PageUp: [-10, 0],
  PageDown: [10, 0],
  Home: [0, Number.NEGATIVE_INFINITY],
  End: [0, Number.POSITIVE_INFINITY],
};

/**
 * Maps a key press to a table action. `hasLines` means that the open input is multi-line, so the up and down arrows
 * must move the caret instead.
 */
export const gridStep = (event: GridKey, isEditing: boolean, hasLines = false): GridStep | undefined => {
  const { key, shiftKey, ctrlKey, metaKey, altKey } = event;
  const step = (act: GridStep["act"], rows = 0, columns = 0): GridStep => ({ act, rows, columns });
  // Many keyboard layouts produce symbols such as @ with Alt or AltGr, and accents with a dead key.
  const isSign = altKey && !metaKey && /^[^\w\s]$/.test(key);
  if (!isEditing && (isSign || key === "Dead" || key === "Process")) return step("type");
  if (ctrlKey || metaKey || altKey) return undefined;
  const [rows = 0, columns = 0] = ARROWS[key] ?? [];
  if (isEditing) {
    if (key === "Escape") return step("cancel");
    if (key === "Enter" && !shiftKey) return step("move", 1);
    if (key === "Tab") return step("edit", 0, shiftKey ? -1 : 1);
    return rows !== 0 && !hasLines ? step("move", rows) : undefined;
  }
  if (rows !== 0 || columns !== 0) return step("move", rows, columns);
  if (key === "Enter" || key === "F2") return step("edit");
  return key.length === 1 && key !== " " ? step("type") : undefined;
};
