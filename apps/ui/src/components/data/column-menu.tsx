import { Columns3 } from "lucide-preact";
import type { Column } from "../../model/data/columns.js";
import { Menu } from "./menu.js";

export interface ColumnMenuProps {
  readonly columns: readonly Column[];
  readonly shown: ReadonlySet<string>;
  readonly onChoose: (name: string, isShown: boolean) => void;
}

/** Renders the menu for showing and hiding table columns. */
export const ColumnMenu = ({ columns, shown, onChoose }: ColumnMenuProps) => (
  <Menu
    icon={Columns3}
    label={shown.size < columns.length ? `Columns (${shown.size} of ${columns.length})` : "Columns"}
  >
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
  </Menu>
);
