import { type AreaTexts, sharedAreas } from "../../model/site-areas.js";
import { TextField } from "../form-field.js";
import { useShell } from "../shell-context.js";

export interface AreaFieldsProps {
  readonly texts: AreaTexts;
  readonly onChange: (changed: Partial<AreaTexts>) => void;
}

const SHARED_AREAS_SHOWN = 6;

/** Renders the fields for the areas that a site holds and may change. */
export const AreaFields = ({ texts, onChange }: AreaFieldsProps) => {
  const sites = useShell().overview.members?.members.flatMap(({ site }) => site ?? []) ?? [];
  const shared = sharedAreas(sites).slice(0, SHARED_AREAS_SHOWN);
  return (
    <div class="form-row">
      <TextField
        label="Areas that it holds"
        hint={`Separate areas with commas.${shared.length > 0 ? ` Several sites hold: ${shared.join(", ")}.` : ""}`}
        required
        value={texts.reads}
        onValue={(reads) => onChange({ reads })}
      />
      <TextField
        label="Areas that it may change"
        hint="New entries get the first one. Leave this empty for a site that only reads."
        value={texts.writes}
        onValue={(writes) => onChange({ writes })}
      />
    </div>
  );
};

/** Renders the field for the other areas to which a site may move entries. */
export const GivesField = ({ texts, onChange }: AreaFieldsProps) => (
  <TextField
    label="Areas that it may move entries to"
    placeholder="Any area"
    hint="List areas or prefixes such as shop-*, or enter none."
    value={texts.gives}
    onValue={(gives) => onChange({ gives })}
  />
);
