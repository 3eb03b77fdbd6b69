import type { AttributeRulesJson, Json } from "@concordat/http-api/json";
import { X } from "lucide-preact";
import { useState } from "preact/hooks";
import { useTargets } from "../../daemon/use-related.js";
import { labelOf } from "../../model/data/columns.js";
import { readField } from "../../model/data/field.js";
import { isEqual, shownValue } from "../../model/data/value.js";
import { useData } from "./data-context.js";
import { EntryFinder } from "./entry-finder.js";
import { linkedUuids } from "./value-view.js";

export interface SetControlProps {
  readonly id: string;
  readonly name: string;
  /** The elements of the set, as a JSON array. */
  readonly text: string;
  readonly rules: AttributeRulesJson | undefined;
  readonly onText: (text: string) => void;
}

/** Renders the elements of a set as removable chips, followed by an input for adding elements. */
export const SetControl = ({ id, name, text, rules, onText }: SetControlProps) => {
  const { api, schema } = useData();
  const [typing, setTyping] = useState<{ readonly typed: string; readonly settled: readonly Json[] } | undefined>();
  const reading = readField({ type: "set", text: text === "" ? "[]" : text });
  const all = "value" in reading && Array.isArray(reading.value) ? (reading.value as readonly Json[]) : [];
  const { typed, settled: elements } = typing ?? { typed: "", settled: all };
  const targets = useTargets(api, linkedUuids(elements), "");
  const write = (settled: readonly Json[], more: readonly Json[] = []): void =>
    onText(JSON.stringify([...settled, ...more.filter((one) => !settled.some((other) => isEqual(one, other)))]));
  // Add the partially typed text to the set, even before the user confirms it with Enter.
  const follow = (text: string): void => {
    setTyping({ typed: text, settled: elements });
    write(elements, text.trim() === "" ? [] : elementsIn(text.trim(), elements, rules));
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
      ) : (
        <input
          id={id}
          type="text"
          placeholder="Add"
          value={typed}
          onInput={({ currentTarget }) => follow(currentTarget.value)}
          onKeyDown={(event) => {
            if (event.key !== "Enter" || typed.trim() === "") return;
            event.preventDefault();
            setTyping(undefined);
          }}
        />
      )}
    </>
  );
};

/**
 * Parses typed input into set elements. A JSON array yields all of its elements. Other input yields one element: a
 * number if the set is numeric, and otherwise a string.
 */
const elementsIn = (typed: string, others: readonly Json[], rules: AttributeRulesJson | undefined): readonly Json[] => {
  const list = typed.startsWith("[") ? readField({ type: "set", text: typed }) : undefined;
  if (list && "value" in list && Array.isArray(list.value)) return list.value as readonly Json[];
  const areNumbers = rules?.type === "number" || rules?.type === "integer" || typeof others[0] === "number";
  const number = areNumbers ? readField({ type: "number", text: typed }) : undefined;
  return [number && "value" in number ? number.value : typed];
};
