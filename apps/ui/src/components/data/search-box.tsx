import { Search } from "lucide-preact";
import { useEffect, useId, useRef, useState } from "preact/hooks";
import { isFilter, joined, mistakeIn } from "../../model/data/conditions.js";
import { completionsOf, type FilterWords } from "../../model/data/filter-completion.js";
import { type DisplayOf, findTimeProblem } from "../../model/data/meant-filter.js";
import type { TableRoute } from "../../model/data/route.js";
import { UUID } from "../../model/data/value.js";

export interface SearchBoxProps {
  readonly search: string | undefined;
  readonly filter: string | undefined;
  readonly words: FilterWords;
  readonly displayOf: DisplayOf;
  readonly onFind: (found: Pick<TableRoute, "search" | "filter">) => void;
  readonly onUuid: (uuid: string) => void;
}

/**
 * Renders the search box. A UUID opens its entry. Input that parses as a filter on known attributes is applied as a
 * filter, and any other input is a text search.
 *
 * The "Edit filter" button shows the conditions in filter syntax, with autocompletion. The arrow keys move through the
 * suggestions, Enter or Tab accepts one, and Escape closes the list.
 */
export const SearchBox = ({ search = "", filter, words, displayOf, onFind, onUuid }: SearchBoxProps) => {
  const [text, setText] = useState(search);
  const [isAsFilter, setAsFilter] = useState(false);
  const [mistake, setMistake] = useState<string | undefined>();
  const [caret, setCaret] = useState(0);
  const [isOpen, setOpen] = useState(false);
  const [chosen, setChosen] = useState(-1);
  const input = useRef<HTMLInputElement>(null);
  const id = useId();
  const begin = (asFilter: boolean, shown: string): void => {
    setAsFilter(asFilter);
    setText(shown);
    setMistake(undefined);
    setOpen(false);
  };
  useEffect(() => begin(false, search), [search]);
  // When the filter changes, keep any search text that the user has started typing.
  useEffect(() => (isAsFilter ? begin(false, search) : undefined), [filter]);
  const { from, options } = isAsFilter ? completionsOf(text.slice(0, caret), words) : NOTHING;
  const isListed = isOpen && options.length > 0;

  const take = (index: number): void => {
    const option = options[index];
    if (option === undefined) return;
    const before = `${text.slice(0, from)}${option.text} `;
    setText(before + text.slice(caret).trimStart());
    setCaret(before.length);
    setChosen(-1);
    // Restore the caret after rendering, because the browser moves it to the end when the input's value changes.
    queueMicrotask(() => input.current?.setSelectionRange(before.length, before.length));
  };
  const submit = (): void => {
    setOpen(false);
    const typed = text.trim();
    const timeProblem = findTimeProblem(typed, displayOf);
    setMistake(timeProblem);
    if (timeProblem !== undefined) return;
    if (UUID.test(typed)) onUuid(typed.toLowerCase());
    else if (isAsFilter) {
      const found = typed === "" ? undefined : mistakeIn(typed);
      setMistake(found);
      if (found === undefined) onFind({ search: search || undefined, filter: typed || undefined });
    } else if (typed !== "" && isFilter(typed, words.attributes)) {
      setText(search);
      onFind({ search: search || undefined, filter: joined(filter, typed) });
    } else onFind({ search: typed || undefined, filter });
  };
  const onKey = (event: KeyboardEvent): void => {
    const step = event.key === "ArrowDown" ? 1 : event.key === "ArrowUp" ? -1 : 0;
    if (step !== 0 && options.length > 0) {
      event.preventDefault();
      setOpen(true);
      setChosen((chosen + step + options.length + (chosen < 0 && step < 0 ? 1 : 0)) % options.length);
    } else if ((event.key === "Enter" || event.key === "Tab") && isListed && chosen >= 0) {
      event.preventDefault();
      take(chosen);
    } else if (event.key === "Escape" && isListed) {
      event.preventDefault();
      setOpen(false);
      setChosen(-1);
    }
  };
  const follow = ({ currentTarget }: { readonly currentTarget: HTMLInputElement }): void => {
    setText(currentTarget.value);
    setCaret(currentTarget.selectionStart ?? currentTarget.value.length);
  };

  return (
    // biome-ignore lint/a11y/useSemanticElements: <search> is not supported by all target browsers
    <form
      role="search"
      class="search"
      onSubmit={(event) => {
        event.preventDefault();
        submit();
      }}
    >
      <label class="unseen" for={`${id}-input`}>
        {isAsFilter ? "Filter" : "Search"}
      </label>
      <Search />
      <input
        id={`${id}-input`}
        ref={input}
        type="text"
        role="combobox"
        class={isAsFilter ? "code" : ""}
        spellcheck={false}
        autocomplete="off"
        autocapitalize="off"
        placeholder={isAsFilter ? 'title sw "he" and price gt 5' : "Search by text, number or UUID"}
        aria-expanded={isListed}
        aria-controls={`${id}-options`}
        aria-autocomplete={isAsFilter ? "list" : "none"}
        aria-activedescendant={isListed && chosen >= 0 ? `${id}-${chosen}` : undefined}
        aria-invalid={mistake !== undefined}
        aria-describedby={`${id}-mistake`}
        value={text}
        onInput={(event) => {
          follow(event);
          setOpen(true);
          setChosen(-1);
        }}
        onClick={follow}
        onKeyDown={onKey}
        onKeyUp={({ currentTarget }) => setCaret(currentTarget.selectionStart ?? 0)}
        onBlur={() => setOpen(false)}
      />
      <button type="submit" class="quiet">
        {isAsFilter ? "Filter" : "Search"}
      </button>
      <button
        type="button"
        class="quiet"
        aria-pressed={isAsFilter}
        onClick={() => {
          begin(!isAsFilter, isAsFilter ? search : (filter ?? (text === search ? "" : text)));
          input.current?.focus();
        }}
      >
        Edit filter
      </button>
      {(search !== "" || filter !== undefined) && (
        <button
          type="button"
          class="quiet"
          onClick={() => {
            begin(false, "");
            onFind({ search: undefined, filter: undefined });
            input.current?.focus();
          }}
        >
          Clear
        </button>
      )}
      <div id={`${id}-options`} role="listbox" aria-label="Completions" class="options" hidden={!isListed}>
        {isListed &&
          options.map((option, index) => (
            // biome-ignore lint/a11y/useKeyWithClickEvents: the input keeps focus and handles the keys
            // biome-ignore lint/a11y/useFocusableInteractive: the input keeps focus
            <div
              key={option.text}
              id={`${id}-${index}`}
              role="option"
              aria-selected={index === chosen}
              onMouseDown={(event) => event.preventDefault()}
              onClick={() => take(index)}
            >
              <code>{option.text}</code> <span class="hint">{option.hint}</span>
            </div>
          ))}
      </div>
      <p id={`${id}-mistake`} role="alert" class="problem">
        {mistake}
      </p>
    </form>
  );
};

const NOTHING: ReturnType<typeof completionsOf> = { from: 0, options: [] };
