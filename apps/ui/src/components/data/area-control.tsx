import { Store, TriangleAlert } from "lucide-preact";
import { useState } from "preact/hooks";
import { type Areas, areaChoices, reachOf } from "../../model/data/areas.js";
import type { FieldProblem } from "./entry-finder.js";

export interface AreaControlProps extends Partial<FieldProblem> {
  readonly id: string;
  readonly areas: Areas;
  /**
   * Whether the area is for a new entry. A site may be allowed to move entries to an area in which it cannot create
   * entries.
   */
  readonly isNew: boolean;
  /** The label of the empty option. If a label is given, the empty option is always offered. */
  readonly none?: string;
  readonly text: string;
  readonly onText: (text: string) => void;
}

/**
 * The value of the option that reveals a text field. It cannot clash with an area, because a typed area name never
 * contains a line break.
 */
const OTHER = "\n";

/** Renders a dropdown of the known areas. If other areas are allowed, the user can also type an area's name. */
export const AreaControl = ({ areas, isNew, none, text, onText, ...names }: AreaControlProps) => {
  const { known, allowsNone, allowsOthers } = areaChoices(areas, isNew);
  const [isOther, setOther] = useState(false);
  const offered = text === "" || isOther || known.includes(text) ? known : [text, ...known];
  return (
    <>
      <select
        {...names}
        value={isOther ? OTHER : text}
        onChange={({ currentTarget: { value } }) => {
          setOther(value === OTHER);
          onText(value === OTHER ? "" : value);
        }}
      >
        {(allowsNone || none !== undefined || (text === "" && !isOther)) && (
          <option value="" disabled={!allowsNone && none === undefined}>
            {none ?? "No area"}
          </option>
        )}
        {offered.map((area) => (
          <option key={area} value={area}>
            {area}
          </option>
        ))}
        {allowsOthers && <option value={OTHER}>Another area…</option>}
      </select>
      {isOther && (
        <input
          type="text"
          class="other-area"
          aria-label="Name of the other area"
          autocomplete="off"
          value={text}
          onInput={({ currentTarget }) => onText(currentTarget.value)}
        />
      )}
    </>
  );
};

export interface AreaReachProps {
  readonly areas: Areas;
  readonly area: string | undefined;
  /** A label that identifies the entries, for use when the context does not make clear which entries are meant. */
  readonly about?: string;
}

/** Shows which sites store an area's entries. */
export const AreaReach = ({ areas, area, about }: AreaReachProps) => {
  const { text, isWarning } = reachOf(areas, area);
  return (
    <span class={isWarning ? "reach warning" : "reach"}>
      {isWarning ? <TriangleAlert /> : <Store />}
      {about === undefined ? text : `${about}: ${text}`}
    </span>
  );
};
