import { useState } from "preact/hooks";
import type { Daemon } from "../daemon/daemon.js";
import { TWINS } from "../model/command-twin.js";
import { ActionButton } from "./action-button.js";

export interface RenameButtonProps {
  readonly daemon: Daemon;
  readonly suffix: string;
  readonly onDone: () => void;
  /** The member's current name. */
  readonly name: string;
}

export const RenameButton = ({ daemon, suffix, onDone, name }: RenameButtonProps) => {
  const [origin, setOrigin] = useState(name);
  const run = async (): Promise<readonly string[]> => {
    await daemon.renameMember(name, origin.trim());
    return [];
  };
  return (
    <ActionButton
      label="Rename"
      about={name}
      title={`Rename ${name}?`}
      command={TWINS.rename(name, origin.trim())(suffix)}
      action="Rename"
      run={run}
      onOpen={() => setOrigin(name)}
      onDone={onDone}
    >
      <p>
        All members will connect to the node at its new origin. Make sure that the address already reaches the node.
      </p>
      <label>
        New origin
        <input type="text" value={origin} onInput={({ currentTarget }) => setOrigin(currentTarget.value)} />
      </label>
    </ActionButton>
  );
};
