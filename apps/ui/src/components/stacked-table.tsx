import type { ComponentChildren } from "preact";

export interface StackedTableProps {
  readonly columns: readonly string[];
  /** Adds a column for action buttons. */
  readonly hasActions?: boolean;
  /** The table rows. */
  readonly children: ComponentChildren;
}

/** Renders a table whose rows become cards on narrow screens. Each cell names its column in `data-label`. */
export const StackedTable = ({ columns, hasActions = false, children }: StackedTableProps) => (
  <div class="scroll">
    <table class="stacked">
      <thead>
        <tr>
          {columns.map((column) => (
            <th key={column} scope="col">
              {column}
            </th>
          ))}
          {hasActions && (
            <th scope="col">
              <span class="unseen">Actions</span>
            </th>
          )}
        </tr>
      </thead>
      <tbody>{children}</tbody>
    </table>
  </div>
);
