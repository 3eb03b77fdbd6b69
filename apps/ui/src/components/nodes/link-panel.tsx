import type { NodePartnerJson } from "@concordat/daemon";
import { Pause, Play } from "lucide-preact";
import { useState } from "preact/hooks";
import type { RefreshControl } from "../../daemon/use-refresh.js";
import { TWINS } from "../../model/command-twin.js";
import { behindText, lagText } from "../../model/lag.js";
import { highestLagMs, type LagHistory } from "../../model/lag-history.js";
import type { NodeActions } from "../../model/node-actions.js";
import { labelOf } from "../../model/node-rows.js";
import { formatBytes, formatDuration, formatEntries } from "../../model/quantity.js";
import { headingOf, sentence } from "../../model/sentence.js";
import { toneOfState } from "../../model/tone.js";
import { ActionDialog, type ActionOutcome } from "../action-dialog.js";
import { Age } from "../age.js";
import { Button } from "../button.js";
import { DialogButton } from "../dialog-button.js";
import { Fact, Facts } from "../facts.js";
import { Panel } from "../panel.js";
import { useOwnLabel, useShell } from "../shell-context.js";
import { TimeChart } from "../time-chart.js";
import { ToneText } from "../tone-mark.js";

export interface LinkPanelProps {
  readonly partner: NodePartnerJson;
  readonly lag: LagHistory | undefined;
  readonly actions: NodeActions;
  readonly refresh: RefreshControl;
}

/** Renders a link's state as text. */
export const LinkState = ({ state }: { readonly state: string }) => (
  <ToneText tone={toneOfState(state)}>{state === "away" ? "Not connected" : headingOf(state)}</ToneText>
);

/**
 * Renders the replication link to a partner. The panel names both nodes, because "this node" would be ambiguous on the
 * partner's page.
 */
export const LinkPanel = ({ partner, lag, actions, refresh }: LinkPanelProps) => {
  const { origin, state, message, direction, lastPullAt, lastSuppliedAt, entriesApplied, bytesReceived } = partner;
  const [pulls, supplies] = [direction !== "supply", direction !== "pull"];
  const [here, there] = [useOwnLabel(), labelOf(origin)];
  const highestMs = lag && highestLagMs(lag);
  const when = (at: string | undefined) => (at === undefined ? "Never" : <Age at={at} />);
  return (
    <Panel
      title={`Link with ${here}`}
      description={toneOfState(state) === "under-way" && sentence(message)}
      actions={
        <>
          {actions.pause && <PauseButton origin={origin} isPaused={state === "paused"} />}
          {actions.refresh && (
            <Button disabled={refresh.run?.kind === "running"} onClick={() => refresh.ask(origin)}>
              Replace the data on {here}…
            </Button>
          )}
        </>
      }
    >
      <div class="chart-card">
        <Facts>
          <Fact name="State">
            <LinkState state={state} />
          </Fact>
          <Fact name="Changes flow">{pulls && supplies ? "Both directions" : `Only to ${pulls ? here : there}`}</Fact>
          <Fact name={`Lag of ${here}`}>{pulls && lagText(partner.lag)}</Fact>
          <Fact name={`Lag of ${there}`}>{supplies && behindText(partner.behindBy)}</Fact>
          <Fact name={`Last pulled from ${there}`}>{pulls && when(lastPullAt)}</Fact>
          <Fact name={`Last supplied to ${there}`}>{supplies && when(lastSuppliedAt)}</Fact>
          <Fact name={`Received from ${there}`}>
            {pulls && `${formatEntries(entriesApplied)} · ${formatBytes(bytesReceived)}`}
          </Fact>
        </Facts>
        {pulls && lag && highestMs !== undefined && (
          <figure>
            <figcaption class="hint">Lag of {here}, while this page is open</figcaption>
            <TimeChart
              label={`The highest lag was ${formatDuration(highestMs)}`}
              timesMs={lag.atMs}
              values={lag.lagMs}
              scaleMin={2_000}
              format={formatDuration}
            />
          </figure>
        )}
      </div>
    </Panel>
  );
};

interface PauseProps {
  readonly origin: string;
  readonly isPaused: boolean;
}

const PauseButton = (props: PauseProps) => (
  <DialogButton icon={props.isPaused ? Play : Pause} label={props.isPaused ? "Resume…" : "Pause…"}>
    {(close) => <PauseDialog {...props} onClose={close} />}
  </DialogButton>
);

const PauseDialog = ({ onClose, ...props }: PauseProps & { readonly onClose: () => void }) => {
  const { daemon, suffix } = useShell();
  // The dialog keeps the action that the user chose, even if someone else pauses or resumes the link meanwhile.
  const [{ origin, isPaused }] = useState(props);
  const verb = isPaused ? "Resume" : "Pause";
  const run = async (): Promise<ActionOutcome> => {
    const now = (await daemon.overview()).status.partners.find((partner) => partner.origin === origin);
    if (now && (now.state === "paused") !== isPaused)
      return { result: <p>Someone else had already {isPaused ? "resumed" : "paused"} replication.</p> };
    await (isPaused ? daemon.resume(origin) : daemon.pause(origin));
    return "close";
  };
  return (
    <ActionDialog
      title={`${verb} replication with ${labelOf(origin)}?`}
      command={(isPaused ? TWINS.resume : TWINS.pause)(origin)(suffix)}
      action={verb}
      run={run}
      onClose={onClose}
    >
      <p>
        {isPaused
          ? "The two nodes will exchange the changes that were made while replication was paused."
          : "The two nodes will stop exchanging changes until you resume replication. The pause persists across restarts."}
      </p>
    </ActionDialog>
  );
};
