import { ArrowDown, ArrowUp } from "lucide-preact";
import type { ComponentChildren } from "preact";

export interface Column<Row> {
  readonly label: string;
  readonly cell: (row: Row) => ComponentChildren;
  /**
   * A `number` column is right-aligned. A `wide` column spans the full width on a narrow screen. An `actions` column
   * contains buttons, and its label is exposed only to screen readers.
   */
  readonly type?: "number" | "wide" | "actions";
}

/** The column that a table is sorted by. */
export interface TableSort {
  readonly label: string;
  readonly isDescending: boolean;
}

export interface TableProps<Row> {
  /** The table's name for screen readers. */
  readonly label: string;
  /** The columns. The first column is the row header. */
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  readonly keyOf: (row: Row) => string;
  readonly sort?: TableSort;
  /**
   * Turns the column headers into buttons that change the sort order. The caller is responsible for sorting the rows.
   */
  readonly onSort?: (sort: TableSort) => void;
}

/** Renders a table whose rows become cards on narrow screens. */
export const Table = <Row,>({ label, columns, rows, keyOf, sort, onSort }: TableProps<Row>) => (
  <div class="scroll">
    <table class="stacked" aria-label={label}>
      <thead class={onSort && "sortable"}>
        <tr>
          {columns.map((column) => (
            <Heading key={column.label} column={column} sort={sort} onSort={onSort} />
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <tr key={keyOf(row)}>
            {columns.map(({ label: name, cell, type }, index) =>
              index === 0 ? (
                <th key={name} scope="row">
                  {cell(row)}
                </th>
              ) : (
                <td key={name} class={type} data-label={type === "actions" ? undefined : name}>
                  {cell(row)}
                </td>
              ),
            )}
          </tr>
        ))}
      </tbody>
    </table>
  </div>
);

interface HeadingProps {
  readonly column: Pick<Column<never>, "label" | "type">;
  readonly sort: TableSort | undefined;
  readonly onSort: ((sort: TableSort) => void) | undefined;
}

const Heading = ({ column: { label, type }, sort, onSort }: HeadingProps) => {
  if (type === "actions" || onSort === undefined) {
    return (
      <th scope="col" class={type}>
        <span class={type === "actions" ? "unseen" : undefined}>{label}</span>
      </th>
    );
  }
  const own = sort?.label === label ? sort : undefined;
  return (
    <th scope="col" class={type} aria-sort={own && (own.isDescending ? "descending" : "ascending")}>
      <button
        type="button"
        class="sort"
        data-repeatable
        onClick={() => onSort({ label, isDescending: own?.isDescending === false })}
      >
        {label}
        {own && (own.isDescending ? <ArrowDown /> : <ArrowUp />)}
      </button>
    </th>
  );
};
