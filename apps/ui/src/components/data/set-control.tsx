import type { AttributeRulesJson, Json } from "@concordat/http-api/json";
import { X } from "lucide-preact";
import { useState } from "preact/hooks";
import { useTargets } from "../../daemon/use-related.js";
import { labelOf } from "../../model/data/columns.js";
import { createPartField } from "../../model/data/field.js";
import { readElements, readField } from "../../model/data/read-field.js";
import { isEqual, shownValue } from "../../model/data/value.js";
import { ChoiceControl } from "./choice-control.js";
import { useData } from "./data-context.js";
import { EntryFinder, type FieldProblem } from "./entry-finder.js";
import { linkedUuids } from "./value-view.js";

export interface SetControlProps extends FieldProblem {
  readonly id: string;
  readonly name: string;
  /** The elements of the set, as a JSON array. */
  readonly text: string;
  readonly rules: AttributeRulesJson | undefined;
  readonly onText: (text: string, problem?: string) => void;
}

/** Renders the elements of a set as removable chips, followed by an input for adding elements. */
export const SetControl = ({ id, name, text, rules, onText, ...problem }: SetControlProps) => {
  const { api, schema } = useData();
  const [typing, setTyping] = useState<{ readonly typed: string; readonly settled: readonly Json[] } | undefined>();
  const reading = readField({ type: "set", text: text === "" ? "[]" : text });
  const all = "value" in reading && Array.isArray(reading.value) ? (reading.value as readonly Json[]) : [];
  const { typed, settled: elements } = typing ?? { typed: "", settled: all };
  const targets = useTargets(api, linkedUuids(elements), "");
  const write = (settled: readonly Json[], more: readonly Json[] = []): void =>
    onText(JSON.stringify([...settled, ...more.filter((one) => !settled.some((other) => isEqual(one, other)))]));
  const part = createPartField(name, rules, elements[0]);
  const add = (text: string): void => {
    const added = readElements(part, text);
    if ("problem" in added) onText(JSON.stringify(elements), added.problem);
    else write(elements, added.value);
  };
  // Add the partially typed text to the set, even before the user confirms it with Enter.
  const follow = (text: string): void => {
    setTyping({ typed: text, settled: elements });
    add(text);
  };
  const remove = (element: Json): void => {
    setTyping(undefined);
    write(all.filter((one) => one !== element));
  };
  const nameOf = (element: Json): string => {
    const target = typeof element === "string" ? targets.get(element) : undefined;
    return target ? labelOf(target, schema) : shownValue(element).text;
  };
  return (
    <>
      <ul class="chips" aria-label={`Elements of ${name}`}>
        {elements.map((element) => (
          <li key={JSON.stringify(element)}>
            <bdi>{nameOf(element)}</bdi>
            <button
              type="button"
              class="quiet"
              aria-label={`Remove ${nameOf(element)}`}
              onClick={() => remove(element)}
            >
              <X />
            </button>
          </li>
        ))}
      </ul>
      {rules?.reference ? (
        <EntryFinder
          id={id}
          api={api}
          kind={rules.target}
          label={`Find an entry to add to ${name}`}
          text={typed}
          onText={(text) => setTyping({ typed: text, settled: elements })}
          onChoose={({ uuid }) => {
            setTyping(undefined);
            write(elements, [uuid]);
          }}
        />
      ) : part.choices ? (
        <ChoiceControl {...problem} id={id} choices={part.choices} none="Add" value="" onText={add} />
      ) : (
        <input
          {...problem}
          id={id}
          type="text"
          placeholder="Add"
          value={typed}
          onInput={({ currentTarget }) => follow(currentTarget.value)}
          onKeyDown={(event) => {
            if (event.key !== "Enter" || typed.trim() === "") return;
            event.preventDefault();
            if ("value" in readElements(part, typed)) setTyping(undefined);
          }}
        />
      )}
    </>
  );
};
