import type { Decisions } from "../../daemon/use-decisions.js";
import type { Activity } from "../../model/activity.js";
import type { NodeRow } from "../../model/node-rows.js";
import { Approvals } from "../nodes/approvals.js";
import { InviteButton } from "../nodes/invite-button.js";
import { LastComparison } from "../nodes/node-facts.js";
import { PageHeader } from "../page-header.js";
import { Panel } from "../panel.js";
import { useShell } from "../shell-context.js";
import { ActivityPanel } from "./activity-panel.js";
import { FindingList } from "./finding-list.js";
import { SummaryTiles } from "./summary-tiles.js";
import { Verdict } from "./verdict.js";

export interface OverviewPageProps {
  readonly rows: readonly NodeRow[];
  readonly activity: Activity;
  readonly decisions: Decisions;
}

export const OverviewPage = ({ rows, activity, decisions }: OverviewPageProps) => {
  const { status, findings } = useShell().overview;
  return (
    <>
      <PageHeader title="Overview">
        <InviteButton rows={rows} />
      </PageHeader>
      <div class="stack">
        <Verdict status={status} hasOfflineNodes={rows.some(({ isOnline }) => isOnline === false)} />
        <Approvals />
        <SummaryTiles rows={rows} decisions={decisions} />
        {status.lastComparison && (
          <p class="hint">
            This node last compared its entries <LastComparison {...status.lastComparison} />.
          </p>
        )}
      </div>
      {findings.length > 0 && (
        <Panel title="Problems">
          <FindingList findings={findings} />
        </Panel>
      )}
      <ActivityPanel activity={activity} />
    </>
  );
};
