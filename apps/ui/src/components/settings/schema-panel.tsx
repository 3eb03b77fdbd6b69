import type { RuleJson } from "@concordat/daemon";
import { Plus, TableProperties } from "lucide-preact";
import { TWINS } from "../../model/command-twin.js";
import { constraintLabels, type Settings, settingsOf, settingsText, splitName } from "../../model/schema-form.js";
import { ActionDialog, type ActionOutcome } from "../action-dialog.js";
import { Badge } from "../badge.js";
import { Callout } from "../callout.js";
import { DialogButton } from "../dialog-button.js";
import { EmptyState } from "../empty-state.js";
import { Panel } from "../panel.js";
import { useShell } from "../shell-context.js";
import { type Column, Table } from "../table.js";
import { useUnchanged } from "../use-unchanged.js";
import { AttributeDialog, MERGE_TYPES } from "./attribute-dialog.js";

/** Renders the cluster's shared schema, with one table for each kind. */
export const SchemaPanel = () => {
  const { overview, can } = useShell();
  if (overview.rules === undefined) return <Callout tone="trouble">The node cannot read its schema.</Callout>;
  // The node still lists attributes whose settings were removed, so filter those attributes out.
  const rules = overview.rules.filter((rule) => rule.rules.length > 0).toSorted((a, b) => a.name.localeCompare(b.name));
  const kinds = [...new Set(overview.rules.map(({ name }) => splitName(name).kind))].sort();
  const columns = can.editSchema ? [...COLUMNS, actionColumn(kinds)] : COLUMNS;
  const where = can.operate && !can.editSchema ? " Change it on a full node that accepts writes." : "";
  return (
    <Panel
      title="Schema"
      description={`The types, merge types and constraints of attributes. All nodes share the schema.${where}`}
      actions={
        can.editSchema && (
          <DialogButton variant="primary" icon={Plus} label="Add attribute…">
            {(close) => <AttributeDialog kinds={kinds} onClose={close} />}
          </DialogButton>
        )
      }
    >
      {rules.length === 0 && (
        <EmptyState icon={TableProperties} title="The schema is empty">
          Entries can have any attributes, and the last writer wins. Add an attribute to give it a type, a constraint or
          an index.
        </EmptyState>
      )}
      {kinds.map((kind) => {
        const own = rules.filter(({ name }) => splitName(name).kind === kind);
        return (
          own.length > 0 && (
            <div class="kind-schema" key={kind}>
              <h3>{kind === "" ? "Every kind" : <bdi>{kind}</bdi>}</h3>
              <Table
                label={`attributes of ${kind || "every kind"}`}
                columns={columns}
                rows={own}
                keyOf={({ name }) => name}
              />
            </div>
          )
        );
      })}
    </Panel>
  );
};

const impliedType = ({ merge, reference }: Settings): string =>
  merge === "counter" ? "integer" : reference === undefined ? "any" : "uuid";

const COLUMNS: readonly Column<RuleJson>[] = [
  {
    label: "Attribute",
    cell: ({ name, isOverruled }) => (
      <>
        <bdi>{splitName(name).attribute}</bdi>
        {isOverruled && <span class="under">Overridden by this node's server.toml</span>}
      </>
    ),
  },
  {
    label: "Type",
    cell: ({ rules }) => settingsOf(rules).type ?? <span class="soft">{impliedType(settingsOf(rules))}</span>,
  },
  {
    label: "Merge type",
    cell: ({ rules }) => {
      const { merge = "register" } = settingsOf(rules);
      const label = MERGE_TYPES.find(({ value }) => (value || "register") === merge)?.label ?? merge;
      return <span class={merge === "register" ? "soft" : undefined}>{label}</span>;
    },
  },
  {
    label: "Constraints and indexes",
    type: "wide",
    cell: ({ rules }) => {
      const labels = constraintLabels(settingsOf(rules));
      return (
        labels.length > 0 && (
          <span class="badges">
            {labels.map((label) => (
              <Badge key={label}>{label}</Badge>
            ))}
          </span>
        )
      );
    },
  },
];

const actionColumn = (kinds: readonly string[]): Column<RuleJson> => ({
  label: "Actions",
  type: "actions",
  cell: (rule) => (
    <>
      <DialogButton variant="quiet" label="Edit…" about={rule.name}>
        {(close) => <AttributeDialog rule={rule} kinds={kinds} onClose={close} />}
      </DialogButton>
      <DialogButton variant="quiet" label="Remove…" about={rule.name}>
        {(close) => <RemoveDialog name={rule.name} onClose={close} />}
      </DialogButton>
    </>
  ),
});

const RemoveDialog = ({ name, onClose }: { readonly name: string; readonly onClose: () => void }) => {
  const { daemon, overview, suffix } = useShell();
  const expectUnchanged = useUnchanged(name, settingsText(overview.rules, name));
  const run = async (): Promise<ActionOutcome> => {
    expectUnchanged(settingsText((await daemon.overview()).rules, name));
    await daemon.changeRules({ name }, false);
    return "close";
  };
  return (
    <ActionDialog
      title={`Remove ${name} from the schema?`}
      command={TWINS.unsetRules(name)(suffix)}
      action="Remove"
      isDangerous
      run={run}
      onClose={onClose}
    >
      <p>
        Entries keep their values. All nodes will accept any value for this attribute, until an application declares new
        settings for it.
      </p>
    </ActionDialog>
  );
};
