import { useEffect } from "preact/hooks";
import { useTargets } from "../../daemon/use-related.js";
import { labelOf } from "../../model/data/columns.js";
import { UUID } from "../../model/data/value.js";
import { useData } from "./data-context.js";
import { EntryFinder, type FieldProblem } from "./entry-finder.js";

export interface ReferenceControlProps extends FieldProblem {
  readonly id: string;
  readonly name: string;
  /** The kind that the reference points to, if the schema specifies it. */
  readonly kind: string | undefined;
  /** The UUID of the selected entry, or the search text if no entry is selected yet. */
  readonly text: string;
  readonly onText: (text: string) => void;
}

/** Renders the input for a reference attribute, in which the user picks an entry by name. */
export const ReferenceControl = ({ id, name, kind, text, onText, ...problem }: ReferenceControlProps) => {
  const { api, schema } = useData();
  const isChosen = UUID.test(text);
  const target = useTargets(api, isChosen ? [text.toLowerCase()] : [], "").get(text.toLowerCase());
  useEffect(() => {
    // Select the name once it has replaced the UUID, so that typing starts a new search.
    const input = document.activeElement;
    if (target && input instanceof HTMLInputElement && input.id === id) input.select();
  }, [id, target?.uuid]);
  return (
    <EntryFinder
      id={id}
      problem={problem}
      api={api}
      kind={kind}
      label={`Find an entry for ${name}`}
      text={target ? labelOf(target, schema) : text}
      onText={onText}
      onChoose={({ uuid }) => onText(uuid)}
    />
  );
};
