import { useState } from "preact/hooks";
import { TWINS } from "../../model/command-twin.js";
import { durationChoice, durationMs, EXPECT_CHOICES, NEVER } from "../../model/durations.js";
import type { NodeRow } from "../../model/node-rows.js";
import { areaChange, areaOptions, areaTextsOf, type SiteAreas } from "../../model/site-areas.js";
import { ActionDialog, type ActionOutcome } from "../action-dialog.js";
import { Callout } from "../callout.js";
import { DialogButton } from "../dialog-button.js";
import { Fact, Facts } from "../facts.js";
import { SelectField } from "../form-field.js";
import { Panel } from "../panel.js";
import { useShell } from "../shell-context.js";
import { useUnchanged } from "../use-unchanged.js";
import { AreaBadges } from "./area-badges.js";
import { AreaFields } from "./area-fields.js";
import { useSameMember } from "./use-same-member.js";

export interface SitePanelProps {
  readonly row: NodeRow;
  readonly areas: SiteAreas;
  readonly canChange: boolean;
}

/** Renders the areas of a site, and how often it is expected to connect. */
export const SitePanel = ({ row, areas, canChange }: SitePanelProps) => {
  const { attribute } = areas;
  const contact = row.member?.contact;
  return (
    <Panel
      title="Site settings"
      description={`An entry's “${attribute}” attribute determines which sites store the entry.`}
      actions={
        canChange && (
          <>
            <DialogButton label="Change areas…">
              {(close) => <AreasDialog row={row} areas={areas} onClose={close} />}
            </DialogButton>
            <DialogButton label="Set overdue time…">
              {(close) => <ExpectDialog row={row} onClose={close} />}
            </DialogButton>
          </>
        )
      }
    >
      <Facts>
        <AreaFacts areas={areas} />
        <Fact name="Reported as overdue">{contact && overdueText(row)}</Fact>
      </Facts>
    </Panel>
  );
};

const AreaFacts = ({ areas: { reads, writes, gives = [] } }: { readonly areas: SiteAreas }) => {
  const listed = (list: readonly string[]) => (list.length === 0 ? "None" : <AreaBadges areas={list} />);
  return (
    <>
      <Fact name="Holds">{listed(reads)}</Fact>
      <Fact name="May change">{listed(writes)}</Fact>
      <Fact name="May move entries to">{writes.length > 0 && (gives.includes("*") ? "Any area" : listed(gives))}</Fact>
    </>
  );
};

const overdueText = ({ member }: NodeRow): string => {
  const seconds = member?.contact?.expectEverySeconds;
  return seconds ? `After ${durationChoice(seconds * 1_000).label} offline` : "Never";
};

interface SiteDialogProps {
  readonly row: NodeRow;
  readonly onClose: () => void;
}

const AreasDialog = ({ row, areas, onClose }: SiteDialogProps & { readonly areas: SiteAreas }) => {
  const { daemon, suffix } = useShell();
  const [before] = useState(areas);
  const [texts, setTexts] = useState(areaTextsOf(before));
  const fields = { texts, onChange: (changed: object) => setTexts((was) => ({ ...was, ...changed })) };
  const change = areaChange(before, texts);
  const options = areaOptions(change);
  const dropped = before.reads.filter((area) => change.reads?.includes(area) === false);
  const readAgain = useSameMember(row);
  const save = async (): Promise<ActionOutcome> => {
    if (Object.keys(change).length === 0) return "close";
    const { areas: now = before, member } = await readAgain();
    if (member?.isRetiring) throw new Error(`Nothing was changed, because someone else has retired ${row.label}.`);
    const merged = areaChange(before, texts, now);
    await daemon.changeAreas(row.name, merged);
    if (JSON.stringify(now) === JSON.stringify(before)) return "close";
    const result = (
      <>
        <p>Someone else had changed the areas in the meantime. Their changes were kept, and yours were added.</p>
        <Facts>
          <AreaFacts areas={{ ...now, ...merged }} />
        </Facts>
      </>
    );
    return { title: `Areas of ${row.label} changed`, result };
  };
  return (
    <ActionDialog
      isForm
      title={`Change the areas of ${row.label}`}
      command={options?.length ? TWINS.member("areas", row.name, ...options)(suffix) : undefined}
      action="Change areas"
      run={save}
      onClose={onClose}
    >
      <AreaFields {...fields} />
      {dropped.length > 0 && (
        <Callout tone="warning">
          The site will no longer return the entries in {dropped.join(", ")}, but their values stay in its files. To
          erase them, run “concordat compact” on the site afterwards. Full nodes keep the entries.
        </Callout>
      )}
      {!row.isOnline && <Callout tone="neutral">The site is offline. It keeps its areas until it reconnects.</Callout>}
    </ActionDialog>
  );
};

const ExpectDialog = ({ row, onClose }: SiteDialogProps) => {
  const { daemon, suffix } = useShell();
  const seconds = row.member?.contact?.expectEverySeconds;
  const present = seconds ? [durationChoice(seconds * 1_000)] : [];
  const [value, setValue] = useState(present[0]?.value ?? NEVER);
  const unusual = present.filter((one) => !EXPECT_CHOICES.some((choice) => choice.value === one.value));
  const readAgain = useSameMember(row);
  const expectUnchanged = useUnchanged("the overdue time", overdueText(row));
  const save = async (): Promise<ActionOutcome> => {
    expectUnchanged(overdueText(await readAgain()));
    await daemon.expectEvery(row.name, durationMs(value));
    return "close";
  };
  return (
    <ActionDialog
      isForm
      title={`When is ${row.label} overdue?`}
      command={TWINS.member("set", row.name, "--expect-every", value)(suffix)}
      action="Save"
      run={save}
      onClose={onClose}
    >
      <SelectField
        label="Report as overdue after"
        hint="A site that stays offline for longer appears as a problem in the overview, the status and the metrics."
        choices={[...EXPECT_CHOICES, ...unusual]}
        value={value}
        onValue={setValue}
      />
    </ActionDialog>
  );
};
