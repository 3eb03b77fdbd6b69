import type { EntryJson } from "@concordat/http-api/json";
import { useContext, useEffect, useId, useState } from "preact/hooks";
import type { DataApi } from "../../daemon/data-api.js";
import { useFound } from "../../daemon/use-found.js";
import { KIND, labelOf } from "../../model/data/columns.js";
import { ownValue } from "../../model/data/value.js";
import { formatEntries } from "../../model/quantity.js";
import { DataContext } from "./data-context.js";

/** ARIA attributes that mark a field as invalid and point to its error message. */
export interface FieldProblem {
  readonly "aria-invalid": boolean;
  readonly "aria-describedby": string;
}

export interface EntryFinderProps {
  /** The ID of the input element. If it is set, the parent component must render the label. */
  readonly id?: string;
  readonly problem?: FieldProblem;
  readonly api: DataApi;
  readonly label: string;
  /** Restricts the search to entries of this kind. */
  readonly kind?: string | undefined;
  readonly text: string;
  readonly onText: (text: string) => void;
  readonly onChoose: (entry: EntryJson) => void;
}

const FOUND_SHOWN = 8;

/**
 * Renders a search box for picking an entry. The arrow keys move through the results, and Enter selects one. If the
 * search is still running, Enter selects the first result when it arrives.
 */
export const EntryFinder = (props: EntryFinderProps) => {
  const { api, label, kind, text, onText, onChoose } = props;
  // The schema may be unavailable, because the Ctrl+K dialog is rendered outside the sections that load it.
  const schema = useContext(DataContext)?.schema;
  const [isOpen, setOpen] = useState(false);
  const [isAwaited, setAwaited] = useState(false);
  const [chosen, setChosen] = useState(0);
  const own = useId();
  const id = props.id ?? `${own}-input`;
  const search = isOpen || isAwaited ? text.trim() || undefined : undefined;
  const { rows, searched, isReading, typos } = useFound(api, { kind, search, limit: FOUND_SHOWN });
  const isListed = isOpen && rows.length > 0;
  const take = (entry: EntryJson | undefined): void => {
    if (entry === undefined) return;
    setOpen(false);
    onChoose(entry);
  };
  useEffect(() => {
    if (!isAwaited || (isReading && rows.length === 0)) return;
    setAwaited(false);
    // The user has not seen the list yet, so a merely similar entry must not be chosen.
    if (!typos) take(rows[0]);
  }, [isAwaited, isReading, rows]);
  const onKey = (event: KeyboardEvent): void => {
    const step = event.key === "ArrowDown" ? 1 : event.key === "ArrowUp" ? -1 : 0;
    if (step !== 0 && rows.length > 0) {
      event.preventDefault();
      setChosen(isListed ? (chosen + step + rows.length) % rows.length : 0);
      setOpen(true);
    } else if (event.key === "Enter" && isListed) {
      event.preventDefault();
      take(rows[chosen]);
    } else if (event.key === "Enter" && search !== undefined && isReading) {
      event.preventDefault();
      setAwaited(true);
    } else if (event.key === "Escape" && isListed) {
      event.preventDefault();
      event.stopPropagation();
      setOpen(false);
    }
  };
  return (
    <div class="finder">
      {props.id === undefined && (
        <label class="unseen" for={id}>
          {label}
        </label>
      )}
      <input
        {...props.problem}
        id={id}
        type="text"
        role="combobox"
        autocomplete="off"
        spellcheck={false}
        placeholder={label}
        aria-expanded={isListed}
        aria-controls={`${id}-options`}
        aria-autocomplete="list"
        aria-activedescendant={isListed ? `${id}-${chosen}` : undefined}
        value={text}
        onInput={({ currentTarget }) => {
          onText(currentTarget.value);
          setOpen(true);
          setAwaited(false);
          setChosen(0);
        }}
        onKeyDown={onKey}
        onBlur={() => setOpen(false)}
      />
      <div id={`${id}-options`} role="listbox" aria-label="Entries" class="options" hidden={!isListed}>
        {isListed &&
          rows.map((entry, index) => (
            // biome-ignore lint/a11y/useKeyWithClickEvents: the input keeps focus and handles the keys
            // biome-ignore lint/a11y/useFocusableInteractive: the input keeps focus
            <div
              key={entry.uuid}
              id={`${id}-${index}`}
              role="option"
              aria-selected={index === chosen}
              onMouseDown={(event) => event.preventDefault()}
              onClick={() => take(entry)}
            >
              <bdi>{labelOf(entry, schema)}</bdi>{" "}
              <span class="hint">{String(ownValue(entry.attributes, KIND) ?? "")}</span>
            </div>
          ))}
      </div>
      <p role="status" class="hint">
        {search !== undefined && (isReading || rows.length === 0) && isOpen
          ? `${isReading ? "Searching" : "No matches"} in ${formatEntries(searched)}`
          : isListed && typos && "No exact match. These entries are similar."}
      </p>
    </div>
  );
};
