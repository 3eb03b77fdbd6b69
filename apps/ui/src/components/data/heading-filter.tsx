import type { Json } from "@concordat/http-api/json";
import { useEffect, useId, useRef, useState } from "preact/hooks";
import { plainNumber } from "../../model/data/field.js";
import { pathText } from "../../model/data/filter-completion.js";

export interface HeadingFilterProps {
  readonly name: string;
  /** A sample value from the column, which determines whether the filter is numeric. */
  readonly example: Json | undefined;
  readonly onOnly: (condition: string) => void;
}

/** The width needed to display the open form. */
const WIDTH_PX = 540;

/** Renders the filter button in a column header, and the form that it opens. */
export const HeadingFilter = ({ name, example, onOnly }: HeadingFilterProps) => {
  const [place, setPlace] = useState<{ readonly top: string; readonly left: string } | undefined>();
  const [text, setText] = useState("");
  const id = useId();
  const button = useRef<HTMLButtonElement>(null);
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => input.current?.focus(), [place]);
  const close = (): void => {
    button.current?.focus();
    setText("");
    setPlace(undefined);
  };
  const isNumber = typeof example === "number";
  const choose = (condition: string): void => {
    close();
    onOnly(`${pathText(name)} ${condition}`);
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
        aria-label={`Filter by ${name}`}
        onClick={({ currentTarget }) => {
          const { bottom, left } = currentTarget.getBoundingClientRect();
          const shownAt = Math.max(10, Math.min(left, innerWidth - WIDTH_PX));
          setPlace(place ? undefined : { top: `${bottom}px`, left: `${shownAt}px` });
        }}
      >
        ▾
      </button>
      {place && (
        <form
          style={place}
          onSubmit={(event) => {
            event.preventDefault();
            const typed = text.trim();
            const number = plainNumber(typed);
            const isRead = isNumber && /^-?\d+(\.\d+)?$/.test(number);
            if (typed !== "") choose(isRead ? `eq ${number}` : `co ${JSON.stringify(typed)}`);
          }}
        >
          <label for={id}>{isNumber ? "is" : "contains"}</label>
          <input
            id={id}
            ref={input}
            type="text"
            autocomplete="off"
            value={text}
            onInput={({ currentTarget }) => setText(currentTarget.value)}
          />
          <button type="submit">Apply</button>
          <button type="button" class="quiet" onClick={() => choose("pr")}>
            Has a value
          </button>
          <button type="button" class="quiet" onClick={() => choose("eq null")}>
            Has no value
          </button>
        </form>
      )}
    </span>
  );
};
