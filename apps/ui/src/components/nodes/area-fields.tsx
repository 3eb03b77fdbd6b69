import { Plus } from "lucide-preact";
import { useEffect, useState } from "preact/hooks";
import { type AreaTexts, knownAreas, parseAreas, withArea } from "../../model/site-areas.js";
import { Button } from "../button.js";
import { TextField } from "../form-field.js";
import { useShell } from "../shell-context.js";

export interface AreaFieldsProps {
  readonly texts: AreaTexts;
  readonly onChange: (changed: Partial<AreaTexts>) => void;
}

const AREAS_OFFERED = 8;

/** Renders the fields for the areas that a site stores, may change, and may move entries to. */
export const AreaFields = ({ texts, onChange }: AreaFieldsProps) => {
  const held = parseAreas(texts.reads);
  const offered = useKnownAreas().filter((area) => !held.includes(area));
  return (
    <>
      <TextField
        label="Areas that it holds"
        hint="Separate areas with commas."
        required
        value={texts.reads}
        onValue={(reads) => onChange({ reads })}
      />
      {offered.length > 0 && (
        <fieldset class="known-areas">
          <legend class="unseen">Known areas</legend>
          {offered.slice(0, AREAS_OFFERED).map((area) => (
            <Button
              key={area}
              isSmall
              icon={Plus}
              aria-label={`Add the area ${area}`}
              onClick={({ currentTarget }) => {
                // The button disappears, so move focus to the field that the button has just changed.
                currentTarget.parentElement?.previousElementSibling?.querySelector("input")?.focus();
                onChange({ reads: withArea(texts.reads, area) });
              }}
            >
              <bdi>{area}</bdi>
            </Button>
          ))}
        </fieldset>
      )}
      <div class="form-row">
        <TextField
          label="Areas that it may change"
          placeholder="None"
          hint="A single area is the default for new entries. Leave this empty for a read-only site."
          value={texts.writes}
          onValue={(writes) => onChange({ writes })}
        />
        <TextField
          label="Areas that it may move entries to"
          placeholder="No other area"
          hint="List areas, or prefixes such as shop-*. A single * allows any area. Moves are experimental."
          value={texts.gives}
          onValue={(gives) => onChange({ gives })}
        />
      </div>
    </>
  );
};

/**
 * Returns the areas that are assigned to sites. Areas that occur only in entries are added once the node's list of
 * areas has loaded.
 */
const useKnownAreas = (): readonly string[] => {
  const { daemon, overview } = useShell();
  const [listed, setListed] = useState<readonly string[]>([]);
  useEffect(() => {
    const stopped = new AbortController();
    void daemon.areas(stopped.signal).then(
      ({ areas }) => setListed(areas.map(({ area }) => area)),
      () => undefined,
    );
    return () => stopped.abort();
  }, [daemon]);
  return knownAreas(overview.members?.members.flatMap(({ site }) => site ?? []) ?? [], listed);
};
