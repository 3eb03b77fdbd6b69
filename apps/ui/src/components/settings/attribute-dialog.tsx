import type { RuleJson } from "@concordat/daemon";
import { useState } from "preact/hooks";
import { TWINS } from "../../model/command-twin.js";
import { formatEntries } from "../../model/quantity.js";
import {
  changedWords,
  FLAGS,
  joinName,
  type Settings,
  settingsOf,
  settingsText,
  splitName,
} from "../../model/schema-form.js";
import { ActionDialog, type ActionOutcome } from "../action-dialog.js";
import { Callout } from "../callout.js";
import { CheckField, type Choice, SelectField, TextField } from "../form-field.js";
import { useShell } from "../shell-context.js";
import { useUnchanged } from "../use-unchanged.js";

export interface AttributeDialogProps {
  /** The attribute to edit. If it is omitted, the dialog adds a new attribute. */
  readonly rule?: RuleJson;
  /** The kinds that the schema already declares. An empty string means all kinds. */
  readonly kinds: readonly string[];
  readonly onClose: () => void;
}

type Choices = readonly Choice<string>[];

const TYPES: Choices = [
  { value: "", label: "any" },
  ...["string", "integer", "number", "boolean", "date", "uuid", "bytes", "file", "json"].map((value) => ({
    value,
    label: value,
  })),
];

export const MERGE_TYPES: Choices = [
  { value: "", label: "Last writer wins", hint: "The later of two writes wins." },
  { value: "set", label: "Set", hint: "Elements are added and removed independently." },
  { value: "map", label: "Map", hint: "Each key is written independently." },
  { value: "counter", label: "Counter", hint: "Concurrent increments add up." },
];

const FLAG_TEXTS = {
  required: { label: "Required", hint: "Every entry must have a value." },
  unique: { label: "Unique", hint: "Rejects duplicate values." },
  index: { label: "Indexed", hint: "Speeds up lookups by value." },
  ordered: { label: "Ordered", hint: "Speeds up sorting and ranges." },
} as const;

const MOVES: Choices = [
  { value: "", label: "Only in a cluster without sites" },
  { value: "true", label: "Never (a fixed area)" },
  { value: "false", label: "With sites too (experimental)" },
];

const PARENTS: Choices = [
  { value: "", label: "No" },
  { value: "true", label: "Yes, move with the parent" },
  { value: "cascade", label: "Yes, and delete with the parent" },
];

/**
 * Renders the form for the settings of one attribute. It asks for confirmation before saving settings that existing
 * entries violate.
 */
export const AttributeDialog = ({ rule, kinds, onClose }: AttributeDialogProps) => {
  const { daemon, overview, suffix } = useShell();
  const [before] = useState(settingsOf(rule?.rules ?? []));
  const [settings, setSettings] = useState(before);
  const [{ kind, attribute }, setName] = useState(splitName(rule?.name ?? ""));
  /** The number of entries that violate the settings. `command` identifies the settings that were checked. */
  const [counted, setCounted] = useState<{ readonly command: string; readonly breaks: number } | undefined>();
  const name = rule?.name ?? joinName({ kind: kind.trim(), attribute: attribute.trim() });
  const hasKind = kind.trim() !== "";
  const words = changedWords(before, hasKind ? settings : withoutKindSettings(settings));
  const command = TWINS.setRules(name, words)(suffix);
  const breaks = counted?.command === command ? counted.breaks : 0;
  const expectUnchanged = useUnchanged(name, settingsText(overview.rules, name));

  const save = async (): Promise<ActionOutcome> => {
    const { rules } = await daemon.overview();
    if (rule === undefined && rules?.some((one) => one.name === name && one.rules.length > 0))
      throw new Error(`The schema already has ${name}. Edit that attribute instead.`);
    if (words.length === 0 && rule === undefined) throw new Error("Choose a type or at least one other setting.");
    if (words.length === 0) return "close";
    if (rule) expectUnchanged(settingsText(rules, name));
    const answer = await daemon.changeRules({ name, rules: words }, true);
    setCounted({ command, breaks: answer.breaks });
    if (answer.breaks > breaks) return "stay";
    await daemon.changeRules({ name, rules: words }, false);
    return "close";
  };

  const field = (setting: string) => ({
    value: settings[setting] ?? "",
    onValue: (value: string) => setSettings((was) => ({ ...was, [setting]: value })),
  });
  const merge = settings.merge === "register" ? "" : (settings.merge ?? "");
  const targets = [...new Set([...kinds, kind.trim(), settings.reference ?? ""])].filter(
    (one) => one && one !== "true",
  );
  return (
    <ActionDialog
      isForm
      title={rule ? `Edit ${name}` : "Add an attribute"}
      command={attribute.trim() === "" || words.length === 0 ? undefined : command}
      action={breaks > 0 ? "Save anyway" : "Save"}
      run={save}
      onClose={onClose}
    >
      {rule === undefined && (
        <div class="form-row">
          <TextField
            label="Kind"
            placeholder="Every kind"
            pattern="[^.]*"
            value={kind}
            onValue={(value) => setName({ kind: value, attribute })}
          />
          <TextField
            label="Attribute"
            placeholder="price"
            required
            pattern=".*\S.*"
            value={attribute}
            onValue={(value) => setName({ kind, attribute: value })}
          />
        </div>
      )}
      <div class="form-row">
        <SelectField label="Type" choices={TYPES} {...field("type")} />
        <SelectField
          label="Merge type"
          hint={MERGE_TYPES.find(({ value }) => value === merge)?.hint}
          choices={MERGE_TYPES}
          {...field("merge")}
          value={merge}
        />
      </div>
      <div class="form-row">
        {FLAGS.map((flag) => (
          <CheckField
            key={flag}
            {...FLAG_TEXTS[flag]}
            value={settings[flag] === "true"}
            onValue={(isSet) => field(flag).onValue(isSet ? "true" : "")}
          />
        ))}
      </div>
      <div class="form-row">
        <SelectField
          label="Refers to"
          choices={[
            { value: "", label: "Nothing" },
            ...(!hasKind || settings.reference === "true" ? [{ value: "true", label: "Another entry" }] : []),
            ...(hasKind ? targets.map((value) => ({ value, label: value })) : []),
          ]}
          {...field("reference")}
        />
        {hasKind && <TextField label="Default" placeholder="None" {...field("default")} />}
      </div>
      <details class="more-options" open={ADVANCED.some((setting) => before[setting] !== undefined)}>
        <summary>More options</summary>
        <div class="form-row">
          <TextField
            label="Unique together with"
            hint="Other attributes, separated by commas."
            {...field("uniqueWith")}
          />
          <TextField label="Initial value" hint="A string that is stored in each new entry." {...field("initial")} />
          {hasKind && (
            <TextField label="Indexed together with" hint="Other attributes, in index order." {...field("indexWith")} />
          )}
          {hasKind && <SelectField label="The reference is the parent" choices={PARENTS} {...field("belongs")} />}
          {hasKind && (
            <SelectField
              label="Moves between areas"
              hint="Only for the area attribute."
              choices={MOVES}
              {...field("fixed")}
            />
          )}
          {overview.status.history && (
            <CheckField
              label="No history"
              hint="Previous values are not recorded."
              value={settings.history === "false"}
              onValue={(isSet) => field("history").onValue(isSet ? "false" : "")}
            />
          )}
        </div>
      </details>
      <div class="outcome-lines" role="alert">
        {before.fixed === "true" && settings.fixed !== "true" && (
          <Callout tone="warning">Without a fixed area, the promise for sites no longer covers these entries.</Callout>
        )}
        {breaks > 0 && (
          <Callout tone="warning">
            {formatEntries(breaks)} {breaks === 1 ? "violates" : "violate"} these settings. Such entries are kept, and
            listed as conflicts.
          </Callout>
        )}
      </div>
    </ActionDialog>
  );
};

const ADVANCED = ["uniqueWith", "indexWith", "initial", "belongs", "fixed", "history"];

/**
 * Drops the settings that apply only within one kind. The form hides their fields if the attribute applies to all
 * kinds.
 */
const withoutKindSettings = (settings: Settings): Settings => ({
  ...settings,
  default: "",
  indexWith: "",
  belongs: "",
  fixed: "",
  reference: settings.reference === "true" ? "true" : "",
});
