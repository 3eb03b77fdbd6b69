import type { RevertOutcomeJson } from "@concordat/http-api/json";
import { Undo2 } from "lucide-preact";
import { useRef, useState } from "preact/hooks";
import { describeLeft, leftBy } from "../../daemon/undo-act.js";
import { useTargets } from "../../daemon/use-related.js";
import { siteName } from "../../model/data/areas.js";
import { labelOf } from "../../model/data/columns.js";
import { listed } from "../../model/data/decision.js";
import { recordedAct } from "../../model/data/done-acts.js";
import { type RevertFilter, revertAction, revertCommand, skipText } from "../../model/data/transaction-text.js";
import { formatCount, formatTime } from "../../model/quantity.js";
import { ActionButton } from "../action-button.js";
import { Callout } from "../callout.js";
import { useData } from "../data/data-context.js";
import { EntryLink } from "../data/entry-link.js";
import { Figures } from "../data/figures.js";
import { useShell } from "../shell-context.js";
import { ChangeTable } from "./change-table.js";
import { NotLoaded } from "./history-pages.js";

export interface RevertButtonProps {
  readonly label: string;
  /** A description of what is being reverted, such as "the import of prices.csv". */
  readonly name: string;
  readonly filter: RevertFilter;
  /** The areas that the transaction wrote to, if it was made on a site. */
  readonly areas?: readonly string[] | undefined;
  readonly isSmall?: boolean;
}

/** Renders a button that previews a revert, and runs it once the user has confirmed the preview. */
export const RevertButton = ({ label, name, filter, areas: written, isSmall }: RevertButtonProps) => {
  const { api, acts, canWrite, isHistoryOn, areas, command } = useData();
  const [preview, setPreview] = useState<{ readonly plan?: RevertOutcomeJson; readonly problem?: string }>({});
  const openings = useRef(0);
  const writes = areas?.own?.writes;
  const isForeign = writes !== undefined && written?.every((area) => !writes.includes(area)) === true;
  if (!canWrite || !isHistoryOn || isForeign) return null;
  const { plan } = preview;
  const open = async (): Promise<void> => {
    const opening = ++openings.current;
    setPreview({});
    const read = await api.revert(filter, { isPlan: true }).then(
      (outcome) => ({ plan: outcome }),
      (error: Error) => ({ problem: error.message }),
    );
    if (opening === openings.current) setPreview(read);
  };
  const revert = (): Promise<void> =>
    acts.perform(async () => {
      // The filter may match more transactions by now, so revert only the previewed transactions. Pass the filter as
      // well, because the revert uses its start time to determine which earlier values may also be wrong.
      const previewed = { ...filter, transactions: filter.transactions ?? plan?.transactions.map(({ id }) => id) };
      const outcome = await api.revert(previewed, { isPlan: false });
      const { revert, skipped, recordsSince } = outcome;
      const warning = (await describeLeft(api, leftBy(outcome))).join(" ") || undefined;
      if (revert === undefined)
        throw new Error(`Nothing was reverted. ${warning ?? "The data has changed since the preview."}`);
      const since = recordsSince === undefined ? "" : ` as far back as ${formatTime(recordsSince)}`;
      const act = recordedAct(`${skipped === 0 ? "Reverted" : "Partly reverted"} ${name}${since}`, revert.id);
      return act && { ...act, warning };
    });
  return (
    <ActionButton
      label={label}
      {...(isSmall && { about: name })}
      icon={Undo2}
      isSmall={isSmall}
      isWide
      title={`Revert ${name}?`}
      command={revertCommand(filter, command.suffix, command.isProgram)}
      action={plan && revertAction(plan)}
      isDangerous={plan !== undefined && plan.changed + plan.deleted > 0}
      run={revert}
      onOpen={() => void open()}
    >
      <div class="revert-plan" role="status">
        {plan ? <PlanSummary plan={plan} /> : <NotLoaded {...preview} />}
        {plan?.recordsSince !== undefined && (
          <Callout tone="warning">
            The history is complete only since {formatTime(plan.recordsSince)}, but the selection reaches further back.
            Earlier transactions may be missing and will not be reverted. If the mistake began before that time, recover
            the affected entries from a backup.
          </Callout>
        )}
      </div>
      {plan && <PlanDetails plan={plan} />}
    </ActionButton>
  );
};

const PlanSummary = ({ plan }: { readonly plan: RevertOutcomeJson }) => {
  const { transactions, returned, changed, deleted, skipped } = plan;
  if (revertAction(plan) === undefined) return <p>There is nothing left to revert.</p>;
  const count = transactions.length === 1 ? "one transaction" : `${formatCount(transactions.length)} transactions`;
  return (
    <>
      <p>This undoes {count} on every node. Later changes are kept, and you can undo the revert.</p>
      <Figures
        counts={{
          "Entries to change": changed,
          "To restore": returned,
          "To delete": deleted,
          Skipped: skipped,
        }}
      />
    </>
  );
};

const OFFLINE_NAMED = 3;

const PlanDetails = ({ plan }: { readonly plan: RevertOutcomeJson }) => {
  const { api } = useData();
  const { entries, returned, changed, deleted, skipped, skippedEntries } = plan;
  const uuids = skippedEntries.map(({ uuid }) => uuid);
  const targets = useTargets(api, uuids, "");
  const { offlineWriters, status } = useShell().overview;
  // The overview of an embedded replica has no members, so only the replica's own links are known.
  const origins = offlineWriters ?? status.partners.filter(({ connected }) => !connected).map(({ origin }) => origin);
  const offline = origins.map((origin) => siteName(origin));
  return (
    <>
      {skipped > 0 && (
        <Callout tone="warning">
          <ul class="skipped" aria-label="Skipped entries">
            {skippedEntries.map((one) => (
              <li key={one.uuid}>
                <EntryLink uuid={one.uuid}>
                  {labelOf(targets.get(one.uuid) ?? { uuid: one.uuid, attributes: {} })}
                </EntryLink>{" "}
                {skipText(one)}
              </li>
            ))}
            {skipped > uuids.length && <li>and {formatCount(skipped - uuids.length)} more</li>}
          </ul>
        </Callout>
      )}
      <ChangeTable changes={entries} total={returned + changed + deleted} isPlan />
      {offline.length > 0 && entries.length > 0 && (
        <Callout tone="neutral">
          {offline.length > OFFLINE_NAMED ? `${formatCount(offline.length)} nodes` : listed(offline)}{" "}
          {offline.length === 1 ? "is" : "are"} not connected, and may have newer changes to these entries. Run this
          revert again when {offline.length === 1 ? "it is" : "they are"} back.
        </Callout>
      )}
    </>
  );
};
