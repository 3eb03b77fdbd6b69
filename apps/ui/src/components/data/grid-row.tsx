import type { EntryJson } from "@concordat/http-api/json";
import type { ComponentChildren } from "preact";
import { type Cells, keyOf } from "../../daemon/use-cells.js";
import type { Targets } from "../../daemon/use-related.js";
import type { TableMark } from "../../daemon/use-table.js";
import { type Column, labelOf } from "../../model/data/columns.js";
import { addressOf } from "../../model/data/route.js";
import { ownValue } from "../../model/data/value.js";
import { Badge } from "../badge.js";
import { CellEditor } from "./cell-editor.js";
import { useData } from "./data-context.js";
import type { ClippedColumns } from "./use-clipped-columns.js";
import { ValueCell } from "./value-view.js";
import { WrittenBy } from "./written-by.js";

export interface GridRowProps {
  readonly entry: EntryJson;
  /** Whether the entry has been deleted or no longer matches the filter. */
  readonly isGone: boolean;
  readonly naming: Column | undefined;
  readonly columns: readonly Column[];
  /** The number of decimal places for each numeric column, by name. */
  readonly decimals: ReadonlyMap<string, number | undefined>;
  readonly clipped: ClippedColumns;
  readonly mark: TableMark | undefined;
  readonly targets: Targets;
  readonly cells: Cells;
  /** The key of the cell that receives focus when the user tabs into the table. */
  readonly active: string | undefined;
  readonly isTicked: boolean;
  readonly onTick: (isTicked: boolean) => void;
  readonly onOnly: (condition: string) => void;
}

export const GridRow = (props: GridRowProps) => {
  const { entry, isGone, naming, columns, decimals, clipped, mark, targets, cells, active, isTicked, onTick, onOnly } =
    props;
  const { decisions, schema } = useData();
  const { uuid, attributes, hidden } = entry;
  const tabIndexOf = (name: string): number => (active === keyOf(entry, name) ? 0 : -1);
  const shownIn = (column: Column | undefined, value: ComponentChildren): ComponentChildren => {
    const draft = column && cells.draftOf(entry, column.name);
    if (column === undefined || draft === undefined) return value;
    if (draft.saving) {
      const sent = ownValue(draft.saving.attributes, column.name);
      return (
        sent !== undefined && (
          <ValueCell value={sent} rules={column.rules} targets={targets} decimals={decimals.get(column.name)} />
        )
      );
    }
    return (
      <>
        <span class="covered">{value}</span>
        <CellEditor entry={entry} column={column} draft={draft} cells={cells} onOnly={onOnly}>
          {value}
        </CellEditor>
      </>
    );
  };
  const onClick = (event: Event, { name, rules }: Column): void => {
    // Links, buttons and the editor handle their own clicks.
    if ((event.target as Element).closest("a, button, .editor") === null) cells.begin(entry, name, rules);
  };
  const label = labelOf(entry, schema);
  return (
    <tr class={isGone ? "gone" : mark === undefined ? "" : "marked"} aria-selected={isTicked}>
      <td class="tick" data-uuid={uuid} data-place={uuid}>
        <input
          type="checkbox"
          aria-label={`Select ${label}`}
          tabIndex={active === uuid ? 0 : -1}
          checked={isTicked}
          onChange={({ currentTarget }) => onTick(currentTarget.checked)}
        />
      </td>
      <th
        scope="row"
        data-uuid={uuid}
        data-place={keyOf(entry, naming?.name ?? "")}
        data-name={naming?.name}
        data-label={naming?.name}
        onClick={(event) => naming && onClick(event, naming)}
      >
        {shownIn(
          naming,
          <a
            class="name"
            href={addressOf({ view: "entry", uuid })}
            title={uuid}
            tabIndex={tabIndexOf(naming?.name ?? "")}
          >
            <bdi>{label}</bdi>
          </a>,
        )}
        {decisions.uuids.has(uuid) && (
          <a class="badge warning" href={addressOf({ view: "conflicts" })} tabIndex={tabIndexOf(naming?.name ?? "")}>
            conflict
          </a>
        )}
      </th>
      {columns.map((column) => {
        const { name, rules } = column;
        const value = ownValue(attributes, name);
        const shown = value ?? (hidden?.includes(name) ? undefined : rules?.default);
        const isDefault = value === undefined && shown !== undefined;
        return (
          // biome-ignore lint/a11y/useKeyWithClickEvents: the table handles the keys
          <td
            key={name}
            class={`${mark?.attributes.includes(name) ? "fresh" : ""} ${decimals.get(name) === undefined ? "" : "number"} ${isDefault ? "default" : ""}`}
            title={isDefault ? "Default value (the entry has no value of its own)" : undefined}
            data-uuid={uuid}
            data-place={keyOf(entry, name)}
            data-name={name}
            data-label={name}
            data-clipped={clipped.get(name)}
            tabIndex={tabIndexOf(name)}
            onClick={(event) => onClick(event, column)}
          >
            {shownIn(
              column,
              shown !== undefined && (
                <ValueCell
                  value={shown}
                  rules={rules}
                  targets={targets}
                  tabIndex={tabIndexOf(name)}
                  decimals={decimals.get(name)}
                />
              ),
            )}
            {hidden?.includes(name) && <Badge>hidden</Badge>}
          </td>
        );
      })}
      <td class="written">
        {isGone ? "no longer in this list" : mark && (mark.isNew ? "new " : "changed ")}
        {!isGone && mark?.written && <WrittenBy {...mark.written} />}
      </td>
    </tr>
  );
};
