import type { FieldProblem } from "./entry-finder.js";

export interface ChoiceControlProps extends FieldProblem {
  readonly id?: string;
  readonly "aria-label"?: string;
  readonly choices: readonly string[];
  /** The label of the empty option. */
  readonly none?: string;
  readonly value: string;
  readonly onText: (text: string) => void;
}

/** Renders the values of an enum as a dropdown. A stored value that the enum lacks is offered too. */
export const ChoiceControl = ({ choices, none = "No value", value, onText, ...common }: ChoiceControlProps) => (
  <select {...common} value={value} onChange={({ currentTarget }) => onText(currentTarget.value)}>
    {[...new Set(["", ...choices, value])].map((choice) => (
      <option key={choice} value={choice}>
        {choice || none}
      </option>
    ))}
  </select>
);
