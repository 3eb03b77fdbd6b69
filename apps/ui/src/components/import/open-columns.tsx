import type { UploadedColumn } from "@concordat/import";
import { shortened } from "../../model/data/columns.js";
import { type ImportChoices, isUpdated, withUpdated } from "../../model/data/import-choices.js";
import { formatCount } from "../../model/quantity.js";
import { CheckField } from "../form-field.js";

export interface OpenColumnsProps {
  readonly columns: readonly UploadedColumn[];
  readonly choices: ImportChoices;
  readonly onChoices: (choices: ImportChoices) => void;
}

/** Renders a checkbox for each column in which the user decides whether the file's values win. */
export const OpenColumns = ({ columns, choices, onChoices }: OpenColumnsProps) => {
  if (columns.length === 0) return null;
  const choose = (chosen: string, isOn: boolean): void => {
    const names = columns.map(({ column }) => column);
    const updated = names.filter((name) => (name === chosen ? isOn : isUpdated(choices, name)));
    onChoices(withUpdated(choices, updated));
  };
  return (
    <fieldset class="open-columns">
      <legend>Write the file's values to these columns</legend>
      {columns.map((one) => (
        <CheckField
          key={one.column}
          label={one.column}
          hint={describeCells(one)}
          value={isUpdated(choices, one.column)}
          onValue={(isOn) => choose(one.column, isOn)}
        />
      ))}
    </fieldset>
  );
};

const CELLS_SHOWN = 3;

const describeCells = ({ count, examples }: UploadedColumn): string => {
  const shown = (json: unknown): string => (json === null ? "no value" : shortened(JSON.stringify(json), 40));
  const cells = examples
    .slice(0, CELLS_SHOWN)
    .map(({ file, here, line }) => `Line ${formatCount(line)} has ${shown(file)} instead of ${shown(here)}.`);
  return [count === 1 ? "1 cell differs." : `${formatCount(count)} cells differ.`, ...cells].join(" ");
};
