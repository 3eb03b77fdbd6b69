import type { EntryJson } from "@concordat/http-api/json";
import { type Cells, keyOf } from "../../daemon/use-cells.js";
import type { Column } from "../../model/data/columns.js";
import { conditionFor } from "../../model/data/conditions.js";
import { ownValue } from "../../model/data/value.js";
import { useData } from "./data-context.js";
import { FieldControl } from "./field-control.js";

export interface CellEditorProps {
  readonly entry: EntryJson;
  readonly column: Column;
  readonly draft: NonNullable<ReturnType<Cells["draftOf"]>>;
  readonly cells: Cells;
  readonly onOnly: (condition: string) => void;
}

/**
 * Renders the editor for an open cell: the input control, any validation error, and a button to filter by the value.
 */
export const CellEditor = ({ entry, column: { name, rules }, draft, cells, onOnly }: CellEditorProps) => {
  const { canWrite } = useData();
  const value = ownValue(entry.attributes, name);
  const condition = value === undefined ? undefined : conditionFor(name, value);
  const id = `cell ${keyOf(entry, name)}`.replaceAll(" ", "-");
  return (
    <div
      class="editor"
      onFocusOut={({ currentTarget, relatedTarget }) => {
        // Clicking on something that cannot take focus also counts as leaving the cell.
        if (!currentTarget.contains(relatedTarget as Node | null)) cells.leave(entry, name);
      }}
    >
      <label class="unseen" for={id}>
        {name}
      </label>
      {canWrite && (
        <FieldControl
          id={id}
          field={draft.field}
          rules={rules}
          problem={draft.problem}
          focus={cells.open !== keyOf(entry, name) ? undefined : draft.isTyped ? "end" : "all"}
          onText={(text) => cells.type(entry, name, text)}
        />
      )}
      <div class="cell-tools">
        <p id={`${id}-problem`} role="alert" class="problem">
          {draft.problem}
        </p>
        {condition !== undefined && (
          <button type="button" class="quiet" onClick={() => onOnly(condition)}>
            Filter by this value
          </button>
        )}
      </div>
    </div>
  );
};
