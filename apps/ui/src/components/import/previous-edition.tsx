import { useId, useRef } from "preact/hooks";
import { OPTION_LABELS } from "../../model/data/import-advice.js";
import { Button } from "../button.js";

export interface PreviousEditionProps {
  /** The name of the chosen file. */
  readonly name: string | undefined;
  readonly onFile: (file: File | undefined) => void;
}

/** Renders the choice of the edition that was imported last. */
export const PreviousEdition = ({ name, onFile }: PreviousEditionProps) => {
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  return (
    <div class="form-field previous-edition">
      <label for={id}>{OPTION_LABELS.previous}</label>
      <input
        ref={input}
        id={id}
        type="file"
        hidden
        onChange={({ currentTarget }) => {
          const [file] = currentTarget.files ?? [];
          if (file) onFile(file);
          // Reset the input, so that choosing the same file again fires another change event.
          currentTarget.value = "";
        }}
      />
      <Button onClick={() => (name === undefined ? input.current?.click() : onFile(undefined))}>
        {name === undefined ? "Choose the last edition…" : `Remove ${name}`}
      </Button>
      <span class="hint">With the file that you imported last, only what has changed since is written.</span>
    </div>
  );
};
