import type { Column } from "../../model/data/columns.js";

export interface ColumnMenuProps {
  readonly columns: readonly Column[];
  readonly shown: ReadonlySet<string>;
  readonly onChoose: (name: string, isShown: boolean) => void;
}

/** Renders the menu for showing and hiding table columns. */
export const ColumnMenu = ({ columns, shown, onChoose }: ColumnMenuProps) => (
  <details
    class="menu"
    onFocusOut={({ currentTarget, relatedTarget }) => {
      if (relatedTarget !== null && !currentTarget.contains(relatedTarget as Node)) currentTarget.open = false;
    }}
    onKeyDown={({ key, currentTarget }) => {
      if (key !== "Escape") return;
      currentTarget.open = false;
      currentTarget.querySelector("summary")?.focus();
    }}
  >
    <summary>Columns{shown.size < columns.length && ` (${shown.size} of ${columns.length})`}</summary>
    <fieldset>
      <legend class="unseen">Columns</legend>
      {columns.map(({ name }) => (
        <label key={name}>
          <input
            type="checkbox"
            checked={shown.has(name)}
            onChange={({ currentTarget }) => onChoose(name, currentTarget.checked)}
          />
          <bdi>{name}</bdi>
        </label>
      ))}
    </fieldset>
  </details>
);
