import type { RefObject } from "preact";
import { useEffect } from "preact/hooks";

const NEAREST: ScrollIntoViewOptions = { block: "nearest", inline: "nearest" };

/**
 * Keeps a cell editor and its messages visible. The table clips its content, so this hook extends the table to fit the
 * editor. The hook also scrolls to the messages when the editor opens and when its input is rejected.
 *
 * @param problem the editor's current error message
 * @param open the cell that is open for editing. If a different cell is open, that cell must stay in view.
 */
export const useEditorInView = (
  editor: RefObject<HTMLElement | null>,
  problem: string | undefined,
  open: "this" | "another" | "none",
): void => {
  useEffect(() => {
    const element = editor.current;
    if (element === null) return;
    const observer = new ResizeObserver(() => extendTable(element));
    for (const part of [element, ...element.querySelectorAll(".cell-tools")]) observer.observe(part);
    if (open !== "another") {
      extendTable(element);
      // A map editor has many inputs, and the browser scrolls only to the focused input. Scroll the whole editor into
      // view.
      element.querySelector(".of-map")?.scrollIntoView(NEAREST);
    }
    return () => observer.disconnect();
  }, []);
  const showMessages = (): void => {
    const tools = editor.current?.querySelector(".cell-tools:has(.problem:not(:empty), .reach)");
    if (!tools) return;
    extendTable(tools);
    tools.scrollIntoView(NEAREST);
  };
  useEffect(() => {
    if (open !== "another") showMessages();
  }, [problem]);
  useEffect(() => {
    if (open === "this") showMessages();
  }, [open]);
};

/** Adds enough space below the table that contains `element` for all of the table's editors and their messages. */
const extendTable = (element: Element): void => {
  const grid = element.closest<HTMLElement>(".grid");
  const table = element.closest("table");
  if (grid === null || table === null) return;
  const bottomOf = (part: Element): number => part.getBoundingClientRect().bottom;
  const lowest = Math.max(...[table, ...table.querySelectorAll(".editor, .cell-tools")].map(bottomOf));
  grid.style.setProperty("--overhang", `${Math.ceil(lowest - bottomOf(table))}px`);
};
