import type { ComponentChildren, ComponentProps } from "preact";
import { useId } from "preact/hooks";

interface Labelled {
  readonly label: string;
  /** Help text that appears below the control. */
  readonly hint?: ComponentChildren;
}

interface Valued<Value> extends Labelled {
  readonly value: Value;
  readonly onValue: (value: Value) => void;
}

type InputAttributes = Pick<ComponentProps<"input">, "required" | "placeholder" | "pattern" | "readOnly">;

export const TextField = ({ label, hint, value, onValue, ...attributes }: Valued<string> & InputAttributes) => (
  <Field label={label} hint={hint}>
    {(names) => (
      <input
        type="text"
        autocomplete="off"
        spellcheck={false}
        value={value}
        onInput={({ currentTarget }) => onValue(currentTarget.value)}
        {...names}
        {...attributes}
      />
    )}
  </Field>
);

export interface Choice<Value extends string> extends Labelled {
  readonly value: Value;
}

interface Chosen<Value extends string> extends Valued<Value> {
  readonly choices: readonly Choice<Value>[];
}

export const SelectField = <Value extends string>({ label, hint, value, onValue, choices }: Chosen<Value>) => (
  <Field label={label} hint={hint}>
    {(names) => (
      <select value={value} onChange={({ currentTarget }) => onValue(currentTarget.value as Value)} {...names}>
        {choices.map((choice) => (
          <option key={choice.value} value={choice.value}>
            {choice.label}
          </option>
        ))}
      </select>
    )}
  </Field>
);

/** Renders a group of radio buttons as cards, for options that need a description. */
export const ChoiceCards = <Value extends string>({ label, value, onValue, choices }: Chosen<Value>) => {
  const name = useId();
  return (
    <fieldset class="choice-cards">
      <legend>{label}</legend>
      {choices.map((choice) => (
        <label key={choice.value}>
          <input type="radio" name={name} checked={choice.value === value} onChange={() => onValue(choice.value)} />
          <span>
            {choice.label} <span class="under">{choice.hint}</span>
          </span>
        </label>
      ))}
    </fieldset>
  );
};

export const CheckField = ({ label, hint, value, onValue }: Valued<boolean>) => (
  <label class="check-field">
    <input type="checkbox" checked={value} onChange={({ currentTarget }) => onValue(currentTarget.checked)} />
    <span>
      {label} {hint && <span class="under">{hint}</span>}
    </span>
  </label>
);

interface FieldProps extends Labelled {
  /** Renders the control with the attributes that connect it to its label and hint. */
  readonly children: (names: { readonly id: string; readonly "aria-describedby"?: string }) => ComponentChildren;
}

const Field = ({ label, hint, children }: FieldProps) => {
  const id = useId();
  return (
    <div class="form-field">
      <label for={id}>{label}</label>
      {children({ id, ...(hint ? { "aria-describedby": `${id}-hint` } : {}) })}
      {hint && (
        <p class="hint" id={`${id}-hint`}>
          {hint}
        </p>
      )}
    </div>
  );
};
