import type { MemberJson } from "@concordat/daemon";
import { formatBytes, formatCount, formatEntries } from "../../model/quantity.js";
import { clockOffsetText, clockTone, diskTone, reportedFindings, type SiteHealth } from "../../model/site-report.js";
import type { Tone } from "../../model/tone.js";
import { Age } from "../age.js";
import { Fact, Facts } from "../facts.js";
import { FindingList } from "../overview/finding-list.js";
import { Panel } from "../panel.js";
import { type Column, Table } from "../table.js";
import { ToneText } from "../tone-mark.js";

const COLUMNS: readonly Column<SiteHealth["warnings"][number]>[] = [
  { label: "Event", cell: ({ event }) => <code>{event}</code> },
  { label: "Message", type: "wide", cell: ({ message }) => <span class="long-text">{message}</span> },
  { label: "Times", type: "number", cell: ({ count }) => formatCount(count) },
  { label: "Last", type: "number", cell: ({ at }) => <Age at={at} /> },
];

const highlighted = (text: string, tone: Tone | undefined) => (tone ? <ToneText tone={tone}>{text}</ToneText> : text);

/** Renders a site's latest report about itself: its conditions, disk, clock and log. */
export const SiteReport = ({ member }: { readonly member: MemberJson | undefined }) => {
  const health = member?.contact?.health;
  if (health === undefined) return null;
  const { clockAheadSeconds, diskFreeBytes, omittedConditions, reportedAt, unsentEntries, warnings } = health;
  const findings = reportedFindings(member?.origin ?? "", health);
  return (
    <>
      <Panel
        title="Report from the site"
        description={
          <>
            Received <Age at={reportedAt} />.
          </>
        }
      >
        <Facts>
          <Fact name="Conditions">{formatCount(findings.length + omittedConditions)}</Fact>
          <Fact name="Free disk space">
            {diskFreeBytes !== undefined && highlighted(formatBytes(diskFreeBytes), diskTone(diskFreeBytes))}
          </Fact>
          <Fact name="Clock">
            {clockAheadSeconds !== undefined &&
              highlighted(clockOffsetText(clockAheadSeconds), clockTone(clockAheadSeconds))}
          </Fact>
          <Fact name="Unsent writes">{unsentEntries !== undefined && formatEntries(unsentEntries)}</Fact>
        </Facts>
      </Panel>
      {findings.length > 0 && (
        <Panel title="Conditions at the site" description="These messages and commands come from the site itself.">
          <FindingList findings={findings} hasLinks={false} />
        </Panel>
      )}
      {warnings.length > 0 && (
        <Panel title="Latest warnings in the site's log">
          <Table label="warnings" columns={COLUMNS} rows={warnings} keyOf={({ event }) => event} />
        </Panel>
      )}
    </>
  );
};
