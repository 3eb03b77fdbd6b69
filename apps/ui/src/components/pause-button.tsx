import type { Daemon } from "../daemon/daemon.js";
import { TWINS } from "../model/command-twin.js";
import { ActionButton } from "./action-button.js";

export interface PauseButtonProps {
  readonly daemon: Daemon;
  readonly origin: string;
  readonly isPaused: boolean;
  readonly suffix: string;
  readonly onDone: () => void;
}

export const PauseButton = ({ daemon, origin, isPaused, suffix, onDone }: PauseButtonProps) => {
  const label = isPaused ? "Resume" : "Pause";
  const run = async (): Promise<readonly string[]> => {
    await (isPaused ? daemon.resume(origin) : daemon.pause(origin));
    return [];
  };
  return (
    <ActionButton
      label={label}
      about={origin}
      title={isPaused ? `Resume ${origin}?` : `Pause ${origin}?`}
      command={(isPaused ? TWINS.resume : TWINS.pause)(origin)(suffix)}
      action={label}
      run={run}
      onDone={onDone}
    >
      <p>{isPaused ? RESUME : PAUSE}</p>
    </ActionButton>
  );
};

const PAUSE =
  "The two nodes will stop exchanging changes until you resume replication. The pause persists across restarts.";

const RESUME = "The two nodes will exchange the changes that were made while replication was paused.";
