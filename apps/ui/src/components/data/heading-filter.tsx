import type { Json } from "@concordat/http-api/json";
import { ListFilter } from "lucide-preact";
import { useEffect, useId, useRef, useState } from "preact/hooks";
import { columnCondition, comparisonsFor, takesOperand } from "../../model/data/column-filter.js";
import type { Column } from "../../model/data/columns.js";
import { type FieldType, fieldOf } from "../../model/data/field.js";
import { Button } from "../button.js";
import { FieldControl } from "./field-control.js";

export interface HeadingFilterProps {
  readonly column: Column;
  /** A sample value from the column, which determines the type if the schema does not. */
  readonly example: Json | undefined;
  readonly onOnly: (condition: string) => void;
}

/** The width of the open form, with a margin. */
const WIDTH_PX = 300;

/** Renders the filter button in a column header, and the form that it opens. */
export const HeadingFilter = ({ column, example, onOnly }: HeadingFilterProps) => {
  const [place, setPlace] = useState<{ readonly top: string; readonly left: string } | undefined>();
  const button = useRef<HTMLButtonElement>(null);
  const close = (): void => {
    button.current?.focus();
    setPlace(undefined);
  };
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: Escape or losing focus closes the form
    <span
      class="heading-filter"
      onKeyDown={({ key }) => key === "Escape" && close()}
      onFocusOut={({ currentTarget, relatedTarget }) => {
        if (!currentTarget.contains(relatedTarget as Node | null)) setPlace(undefined);
      }}
    >
      <button
        ref={button}
        type="button"
        class="quiet"
        aria-expanded={place !== undefined}
        aria-label={`Filter by ${column.name}`}
        onClick={({ currentTarget }) => {
          const { bottom, left } = currentTarget.getBoundingClientRect();
          const shownAt = Math.max(10, Math.min(left, innerWidth - WIDTH_PX));
          setPlace(place ? undefined : { top: `${bottom + 4}px`, left: `${shownAt}px` });
        }}
      >
        <ListFilter />
      </button>
      {place && (
        <ComparisonForm
          column={column}
          example={example}
          place={place}
          onOnly={(condition) => {
            close();
            onOnly(condition);
          }}
        />
      )}
    </span>
  );
};

/** Returns the type of the value to compare with. A set or a list is compared element by element. */
const operandType = ({ name, rules }: Column, example: Json | undefined): FieldType => {
  const single = rules?.merge === "set" ? { ...rules, merge: "register" } : rules;
  return fieldOf(name, undefined, single, Array.isArray(example) ? example[0] : example).type;
};

const ComparisonForm = ({ column, example, place, onOnly }: HeadingFilterProps & { readonly place: object }) => {
  const [type] = useState(() => operandType(column, example));
  const comparisons = comparisonsFor(type);
  const [operator, setOperator] = useState(comparisons[0]?.operator ?? "pr");
  const [text, setText] = useState(type === "boolean" ? "true" : "");
  const [problem, setProblem] = useState<string | undefined>();
  const form = useRef<HTMLFormElement>(null);
  const id = useId();
  useEffect(() => {
    const operand = form.current?.querySelector<HTMLElement>(".control :is(input, select)");
    (operand ?? form.current?.querySelector("select"))?.focus();
  }, []);
  // "Contains" always uses a text field, because the user types part of a name instead of picking an entry from a list.
  const field = { name: column.name, type: operator === "co" ? "text" : type, text };
  return (
    <form
      ref={form}
      class="popup"
      style={{ ...place }}
      tabIndex={-1}
      aria-label={`Filter by ${column.name}`}
      onSubmit={(event) => {
        event.preventDefault();
        const reading = columnCondition(field, operator);
        if ("problem" in reading) setProblem(reading.problem);
        else onOnly(String(reading.value));
      }}
    >
      <strong>
        <bdi>{column.name}</bdi>
      </strong>
      <select
        aria-label="Comparison"
        value={operator}
        onChange={({ currentTarget }) => {
          // Move focus to the dropdown, because the new operator may hide the value input. Removing a focused input
          // would close the form.
          currentTarget.focus();
          setOperator(currentTarget.value);
        }}
      >
        {comparisons.map(({ operator: value, words }) => (
          <option key={value} value={value}>
            {words}
          </option>
        ))}
      </select>
      {takesOperand(operator) && (
        <>
          <label class="unseen" for={id}>
            Value
          </label>
          <FieldControl id={id} field={field} rules={column.rules} problem={problem} use="filter" onText={setText} />
        </>
      )}
      <p id={`${id}-problem`} role="alert" class="problem">
        {problem}
      </p>
      <Button type="submit" variant="primary">
        Apply filter
      </Button>
    </form>
  );
};
