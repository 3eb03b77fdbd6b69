import type { EntryJson } from "@concordat/http-api/json";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { keyOf, rowsWithDrafts, useCells } from "../../daemon/use-cells.js";
import { useHeldRows } from "../../daemon/use-held-rows.js";
import type { Targets } from "../../daemon/use-related.js";
import type { TableMark } from "../../daemon/use-table.js";
import type { Column } from "../../model/data/columns.js";
import { decimalsOf, numberWidthOf } from "../../model/data/decimals.js";
import { gridStep } from "../../model/data/grid-key.js";
import type { TableRoute } from "../../model/data/route.js";
import { ownValue } from "../../model/data/value.js";
import { lockOf, useData } from "./data-context.js";
import { GridHeading } from "./grid-heading.js";
import { GridRow } from "./grid-row.js";
import { fitNumbers, holdWidths } from "./held-widths.js";
import { useClippedColumns } from "./use-clipped-columns.js";

export interface EntryGridProps {
  readonly caption: string;
  /**
   * The column that contains the entries' names. If it is undefined, an extra first column shows each entry's label.
   */
  readonly naming: Column | undefined;
  readonly columns: readonly Column[];
  readonly entries: readonly EntryJson[];
  readonly isReading: boolean;
  readonly marks: ReadonlyMap<string, TableMark>;
  readonly targets: Targets;
  readonly route: TableRoute;
  /** The table's current sort order, which may be the default order. */
  readonly sort: string | undefined;
  readonly ticked: ReadonlySet<string>;
  readonly onTick: (ticked: ReadonlySet<string>) => void;
  /** Adds a condition to the current filter. */
  readonly onOnly: (condition: string) => void;
}

/** The last focused cell of each list, so that focus can be restored when the user navigates back. */
const places = new Map<string, string>();

/**
 * Renders an editable table. The arrow keys move between cells, and Enter or a click opens a cell. While editing, Tab
 * and Enter save and move to the next cell, and Escape cancels.
 */
export const EntryGrid = (props: EntryGridProps) => {
  const { caption, naming, columns, entries, isReading, marks, targets, route, sort, ticked, onTick, onOnly } = props;
  const data = useData();
  const { api, writer, acts, areas } = data;
  const list = JSON.stringify(route);
  const cells = useCells(route.kind ?? "", entries, api, writer, acts, areas?.attribute);
  const table = useRef<HTMLTableElement>(null);
  const [active, setActive] = useState(() => places.get(list));
  const deleted = useMemo(
    () => new Set(acts.last?.changes.flatMap(({ uuid, after }) => (after === undefined ? [uuid] : []))),
    [acts.last],
  );
  const [held, holdListeners, isHeld] = useHeldRows(entries, isReading, list);
  const present = new Set(entries.map(({ uuid }) => uuid));
  const rows = [...held, ...rowsWithDrafts(route.kind ?? "", held)].filter(
    ({ uuid }) => !deleted.has(uuid) || present.has(uuid),
  );
  const decimals = new Map(
    columns.map(({ name, rules }) => [
      name,
      decimalsOf(rows.map(({ attributes }) => ownValue(attributes, name) ?? rules?.default)),
    ]),
  );
  const all = [...(naming ? [naming] : []), ...columns];
  useEffect(() => {
    const place = places.get(list);
    const isFree = document.activeElement === document.body || document.activeElement?.tagName === "H1";
    if (place !== undefined && isFree) focusOn(cellAt(table.current, place), true);
  }, [list]);

  // A column must be wide enough for its longest number, because a truncated number would look like a smaller number.
  const numberWidths = all.map(({ name }) => numberWidthOf(rows.map(({ attributes }) => ownValue(attributes, name))));
  const clipped = useClippedColumns(table, all.map(({ name }) => name).join());
  useEffect(
    () => (isHeld && table.current ? holdWidths(table.current) : undefined),
    [isHeld, isReading, list, all.length, targets.size > 0, acts.last],
  );
  useEffect(() => {
    if (isHeld && table.current) fitNumbers(table.current);
  }, [numberWidths.join()]);

  const begin = (cell: HTMLTableCellElement | null | undefined): void => {
    const { uuid, name } = cell?.dataset ?? {};
    const entry = rows.find((one) => one.uuid === uuid);
    const column = all.find((one) => one.name === name);
    if (entry && column) cells.begin(entry, column.name, column.rules);
  };
  // Keep focus in a cell whose value was rejected, so that the user's correction does not end up in another cell.
  useEffect(() => {
    const place = cells.takeRejected();
    const focused = document.activeElement;
    if (place === undefined || (focused !== document.body && !table.current?.tBodies[0]?.contains(focused))) return;
    const cell = cellAt(table.current, place);
    begin(cell);
  });
  const onKey = (event: KeyboardEvent): void => {
    const target = event.target as HTMLElement;
    const cell = target.closest<HTMLTableCellElement>("tbody td, tbody th");
    const entry = rows.find(({ uuid }) => uuid === cell?.dataset.uuid);
    const { name } = cell?.dataset ?? {};
    if (!cell || !entry || event.defaultPrevented) return;
    const isEditing = name !== undefined && target.closest(".editor") !== null;
    // Let Tab move from the area dropdown to the text field for a custom area name.
    if (event.key === "Tab" && !event.shiftKey && target.matches("select:has(+ input)")) return;
    const step = gridStep(event, isEditing, target.matches('select, textarea:not([rows="1"])'));
    const isLink = target.matches("a, button, input") && !isEditing;
    // Let the browser handle Enter when a link, button or checkbox has focus.
    if (step === undefined || (isLink && event.key === "Enter") || (step.act === "type" && name === undefined)) return;
    // Do not prevent the default action for a typed character, so that the browser delivers the character to the input
    // that is about to receive focus.
    if (step.act !== "type") event.preventDefault();
    if (step.act === "cancel") cells.cancel(entry, name ?? "");
    else if (isEditing) cells.leave(entry, name, event.key === "Enter");
    if (step.act === "move" || step.act === "cancel") focusOn(neighbour(cell, step.rows, step.columns));
    else if (step.act === "edit" || lockOf(data, entry, name ?? "") === undefined) {
      const next = step.columns === 0 ? cell : nextToWrite(cell, step.columns);
      if (next) begin(next);
      else focusOn(cell);
    }
  };
  const onFocus = ({ target }: FocusEvent): void => {
    const cell = (target as Element).closest<HTMLTableCellElement>("tbody td, tbody th");
    if (cell === null) return;
    const { place = "" } = cell.dataset;
    places.set(list, place);
    setActive(place);
  };
  const isActiveShown = rows.some(({ uuid }) => active?.startsWith(uuid));
  return (
    <div class="grid" data-keeps-place {...holdListeners}>
      <table
        // biome-ignore lint/a11y/noNoninteractiveElementToInteractiveRole: the arrow keys move between cells, as in any grid
        role="grid"
        class="entries"
        ref={table}
        style={{ "--columns": all.length }}
        aria-label={caption}
        aria-multiselectable
        onKeyDown={onKey}
        onFocusIn={onFocus}
      >
        <thead>
          <tr>
            <td class="tick">
              <input
                type="checkbox"
                aria-label="Select all rows"
                checked={rows.length > 0 && rows.every(({ uuid }) => ticked.has(uuid))}
                onChange={({ currentTarget }) =>
                  onTick(new Set(currentTarget.checked ? rows.map(({ uuid }) => uuid) : []))
                }
              />
            </td>
            {naming === undefined && <th scope="col">Entry</th>}
            {all.map((column) => (
              <GridHeading
                key={column.name}
                column={column}
                isNumeric={decimals.get(column.name) !== undefined}
                route={route}
                sort={sort}
                entries={entries}
                onOnly={onOnly}
              />
            ))}
            <th scope="col" class="written">
              <span class="unseen">Recent changes</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {rows.map((entry, index) => (
            <GridRow
              key={entry.uuid}
              entry={entry}
              isGone={!present.has(entry.uuid)}
              naming={naming}
              columns={columns}
              decimals={decimals}
              clipped={clipped}
              mark={marks.get(entry.uuid)}
              targets={targets}
              cells={cells}
              active={isActiveShown ? active : index === 0 ? keyOf(entry, naming?.name ?? "") : undefined}
              isTicked={ticked.has(entry.uuid)}
              onTick={(isTicked) =>
                onTick(new Set([...ticked].filter((uuid) => uuid !== entry.uuid).concat(isTicked ? entry.uuid : [])))
              }
              onOnly={onOnly}
            />
          ))}
        </tbody>
      </table>
    </div>
  );
};

const cellAt = (table: HTMLTableElement | null, place: string): HTMLTableCellElement | undefined =>
  [...(table?.querySelectorAll<HTMLTableCellElement>("[data-place]") ?? [])].find((one) => one.dataset.place === place);

/** Returns the cell at the given row and column offset, stopping at the edges of the table. */
const neighbour = (cell: HTMLTableCellElement, rows: number, columns: number): HTMLTableCellElement | undefined => {
  const row = cell.parentElement as HTMLTableRowElement;
  const body = row.parentElement as HTMLTableSectionElement;
  const within = (at: number, length: number): number => Math.max(0, Math.min(length - 1, at));
  const next = body.rows[within(row.sectionRowIndex + rows, body.rows.length)];
  return next?.cells[within(cell.cellIndex + columns, next.cells.length - 1)];
};

/** Returns the previous or next editable cell, which may be in another row. */
const nextToWrite = (cell: HTMLTableCellElement, step: number): HTMLTableCellElement | undefined => {
  const all = [...(cell.closest("tbody")?.querySelectorAll<HTMLTableCellElement>("[data-name]") ?? [])];
  return all[all.indexOf(cell) + step];
};

/** Focuses a cell. If the cell contains the link to the entry or a checkbox, that element is focused instead. */
const focusOn = (cell: HTMLTableCellElement | undefined, isBack = false): void => {
  const inside = cell?.querySelector<HTMLElement>(":scope > a.name, :scope > input");
  (inside ?? cell)?.focus({ preventScroll: isBack });
};
