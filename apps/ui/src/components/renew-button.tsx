import type { Daemon } from "../daemon/daemon.js";
import { TWINS } from "../model/command-twin.js";
import { renewalLines } from "../model/renewal-text.js";
import { ActionButton } from "./action-button.js";

export interface RenewButtonProps {
  readonly daemon: Daemon;
  readonly suffix: string;
  readonly onDone: () => void;
}

export const RenewButton = ({ daemon, suffix, onDone }: RenewButtonProps) => (
  <ActionButton
    label="Renew…"
    title="Renew this node's certificate?"
    command={TWINS.renew(suffix)}
    action="Renew"
    run={async () => renewalLines(await daemon.renewCertificate())}
    onDone={onDone}
  >
    <p>
      The node will generate a new key and certificate, send the certificate to its partners, and switch to it once they
      have accepted it. Replication continues during the renewal.
    </p>
  </ActionButton>
);
