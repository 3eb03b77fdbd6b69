import type { EntryJson } from "@concordat/http-api/json";
import { ListFilter, Lock } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { type Cells, keyOf } from "../../daemon/use-cells.js";
import type { Column } from "../../model/data/columns.js";
import { conditionFor } from "../../model/data/conditions.js";
import { listFieldHints } from "../../model/data/field-hints.js";
import { ownValue } from "../../model/data/value.js";
import { Button } from "../button.js";
import { AreaReach } from "./area-control.js";
import { lockOf, useData } from "./data-context.js";
import { FieldControl } from "./field-control.js";
import { useEditorInView } from "./use-editor-in-view.js";

export interface CellEditorProps {
  readonly entry: EntryJson;
  readonly column: Column;
  readonly draft: NonNullable<ReturnType<Cells["draftOf"]>>;
  readonly cells: Cells;
  readonly onOnly: (condition: string) => void;
  /** The cell's value as the table displays it. */
  readonly children: ComponentChildren;
}

/**
 * Renders a cell that is being edited: the input control, any validation error, and a button to filter by the value. A
 * cell that this node may not write shows the reason instead of an input.
 */
export const CellEditor = ({ entry, column: { name, rules }, draft, cells, onOnly, children }: CellEditorProps) => {
  const data = useData();
  const { areas } = data;
  const lock = lockOf(data, entry, name);
  const value = ownValue(entry.attributes, name);
  const condition = value === undefined ? undefined : conditionFor(name, value);
  const id = `cell ${keyOf(entry, name)}`.replaceAll(" ", "-");
  const hints = lock === undefined ? listFieldHints(draft.field, rules).join(" ") : "";
  const locked = useRef<HTMLDivElement>(null);
  useEffect(() => locked.current?.focus(), []);
  const editor = useRef<HTMLDivElement>(null);
  const isOpen = cells.open === keyOf(entry, name);
  useEditorInView(editor, draft.problem, isOpen ? "this" : cells.open === undefined ? "none" : "another");
  return (
    <div
      ref={editor}
      class="editor"
      onFocusOut={({ currentTarget, relatedTarget }) => {
        // The browser's file picker takes the focus from the whole page.
        if (draft.field.type === "file" && !document.hasFocus()) return;
        // Clicking on something that cannot take focus also counts as leaving the cell.
        if (!currentTarget.contains(relatedTarget as Node | null)) cells.leave(entry, name);
      }}
    >
      {lock === undefined ? (
        <>
          <label class="unseen" for={id}>
            {name}
          </label>
          <FieldControl
            id={id}
            field={draft.field}
            rules={rules}
            problem={draft.problem}
            focus={!isOpen ? undefined : draft.isTyped ? "end" : "all"}
            onText={(text, problem) => cells.type(entry, name, text, problem)}
          />
        </>
      ) : (
        <div ref={locked} class="locked" tabIndex={-1} aria-describedby={`${id}-lock`}>
          {children}
        </div>
      )}
      <div class="cell-tools">
        <p id={`${id}-problem`} role="alert" class="problem">
          {draft.problem}
        </p>
        {hints !== "" && <p class="hint">{hints}</p>}
        {lock !== undefined && (
          <p id={`${id}-lock`} class="reach">
            <Lock />
            {lock}
          </p>
        )}
        {lock === undefined && name === areas?.attribute && (
          <AreaReach areas={areas} area={draft.field.text || undefined} />
        )}
        {condition !== undefined && (
          <Button variant="quiet" icon={ListFilter} onClick={() => onOnly(condition)}>
            Filter by this value
          </Button>
        )}
      </div>
    </div>
  );
};
