import type { AttributeRulesJson } from "@concordat/http-api/json";
import { X } from "lucide-preact";
import {
  createPartField,
  FIELD_TYPES,
  type FieldType,
  MAP_ROW_TYPES,
  type MapRow,
  mapRowsIn,
} from "../../model/data/field.js";
import { Button } from "../button.js";
import { ChoiceControl } from "./choice-control.js";
import type { FieldProblem } from "./entry-finder.js";

export interface MapControlProps extends FieldProblem {
  readonly id: string;
  readonly name: string;
  /** The rows of the map, as JSON. */
  readonly text: string;
  readonly rules: AttributeRulesJson | undefined;
  readonly onText: (text: string) => void;
}

/** Renders a row for each key of a map, followed by a blank row for adding a key. */
export const MapControl = ({ id, name, text, rules, onText, ...problem }: MapControlProps) => {
  const rows = mapRowsIn(text);
  const part = createPartField(name, rules);
  const declared = (rules?.type ?? rules?.inputType) === undefined ? undefined : part.type;
  const usual = MAP_ROW_TYPES.find((type) => type === (declared ?? rows.at(-1)?.type)) ?? "text";
  const shown =
    rows.at(-1)?.key === "" && !rows.at(-1)?.hasEmptyKey ? rows : [...rows, { key: "", type: usual, text: "" }];
  const set = (index: number, row: MapRow): void => onText(JSON.stringify(rows.toSpliced(index, 1, row)));
  const remove = (index: number, button: Element): void => {
    // Move focus to the first input. The last row is about to be removed, and the cell would close if that row had
    // focus.
    button.closest(".map-rows")?.querySelector("input")?.focus();
    onText(JSON.stringify(rows.toSpliced(index, 1)));
  };
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the keys are only kept from the table around a cell
    <div class="map-rows" onKeyDown={keepKey}>
      {shown.map((row, index) => {
        const { key, type } = row;
        const isLast = index === shown.length - 1;
        const about = key === "" ? `the new key of ${name}` : `${key} in ${name}`;
        const value = { ...problem, "aria-label": `Value of ${about}`, value: row.text };
        return (
          <div key={index} class="map-row">
            <input
              {...problem}
              id={isLast ? id : undefined}
              type="text"
              autocomplete="off"
              aria-label={isLast ? `New key of ${name}` : `Key ${index + 1} of ${name}`}
              placeholder="Add a key"
              value={key}
              onInput={({ currentTarget }) => set(index, { ...row, key: currentTarget.value })}
            />
            {type === "boolean" ? (
              <select {...value} onChange={({ currentTarget }) => set(index, { ...row, text: currentTarget.value })}>
                <option value="true">yes</option>
                <option value="false">no</option>
              </select>
            ) : part.choices && type === part.type ? (
              <ChoiceControl {...value} choices={part.choices} onText={(text) => set(index, { ...row, text })} />
            ) : (
              <textarea
                {...value}
                rows={Math.min(ROWS_MAX, row.text.split("\n").length)}
                placeholder="Value"
                onInput={({ currentTarget }) => set(index, { ...row, text: currentTarget.value })}
              />
            )}
            <select
              aria-label={`Type of ${about}`}
              value={type}
              onChange={({ currentTarget }) => set(index, { ...row, type: currentTarget.value as FieldType })}
            >
              {MAP_ROW_TYPES.map((one) => (
                <option key={one} value={one}>
                  {FIELD_TYPES[one]}
                </option>
              ))}
            </select>
            {!isLast && (
              <Button
                variant="quiet"
                icon={X}
                aria-label={`Remove ${about}`}
                onClick={({ currentTarget }) => remove(index, currentTarget)}
              />
            )}
          </div>
        );
      })}
    </div>
  );
};

const ROWS_MAX = 6;

/**
 * In a cell, Tab moves between the map's inputs instead of to the next cell, and Enter activates the focused button.
 */
const keepKey = (event: KeyboardEvent): void => {
  if (event.key === "Tab" || (event.key === "Enter" && (event.target as Element).matches("button")))
    event.stopPropagation();
};
