import type { NodeStatus } from "@concordat/daemon";
import { TWINS } from "../../model/command-twin.js";
import type { NodeRow } from "../../model/node-rows.js";
import { formatDuration, formatTime } from "../../model/quantity.js";
import { renewalLines } from "../../model/renewal-text.js";
import { toneOfExpiry } from "../../model/tone.js";
import { ActionDialog, type ActionOutcome } from "../action-dialog.js";
import { DialogButton } from "../dialog-button.js";
import { Fact, Facts } from "../facts.js";
import { Panel } from "../panel.js";
import { useShell } from "../shell-context.js";
import { ToneText } from "../tone-mark.js";
import { useUnchanged } from "../use-unchanged.js";

interface Certificate {
  readonly notAfter: string;
  /** Absent if the node is not a partner, because such a node reports only its certificate's expiry date. */
  readonly fingerprintSha256?: string;
}

/** Renders the certificates that a node may present. During a renewal, there are two. */
export const CertificatePanel = ({ row: { isSelf, partner, member } }: { readonly row: NodeRow }) => {
  const { overview, can, nowMs } = useShell();
  const { certificate: own } = overview.status;
  const reported = member?.report ? [{ notAfter: member.report.certificateEnds }] : [];
  const certificates: readonly Certificate[] = isSelf && own ? [own] : (partner?.certificates ?? reported);
  if (certificates.length === 0) return null;
  return (
    <Panel
      title={certificates.length === 1 ? "Certificate" : "Certificates"}
      actions={
        isSelf &&
        can.operate && <DialogButton label="Renew…">{(close) => <RenewDialog onClose={close} />}</DialogButton>
      }
    >
      {certificates.map(({ notAfter, fingerprintSha256 }) => {
        const leftMs = Date.parse(notAfter) - nowMs;
        return (
          <Facts key={fingerprintSha256}>
            <Fact name="Expiry">
              <ToneText tone={toneOfExpiry(leftMs)}>
                {leftMs > 0 ? `${formatDuration(leftMs)} left` : "Expired"}
              </ToneText>
            </Fact>
            <Fact name="Valid until">{formatTime(notAfter)}</Fact>
            <Fact name="Fingerprint (SHA-256)" isWide>
              {fingerprintSha256 && <code>{fingerprintSha256}</code>}
            </Fact>
          </Facts>
        );
      })}
    </Panel>
  );
};

const RenewDialog = ({ onClose }: { readonly onClose: () => void }) => {
  const { daemon, overview, suffix } = useShell();
  const expectUnchanged = useUnchanged("the certificate", certificateText(overview.status));
  const renew = async (): Promise<ActionOutcome> => {
    expectUnchanged(certificateText((await daemon.overview()).status));
    return { result: renewalLines(await daemon.renewCertificate()).map((line) => <p key={line}>{line}</p>) };
  };
  return (
    <ActionDialog
      title="Renew this node's certificate?"
      command={TWINS.renew(suffix)}
      action="Renew"
      run={renew}
      onClose={onClose}
    >
      <p>
        The node will generate a new key and certificate, send the certificate to its partners, and switch to it once
        they have accepted it. Replication continues during the renewal.
      </p>
    </ActionDialog>
  );
};

const certificateText = ({ certificate }: NodeStatus): string =>
  certificate
    ? `${certificate.fingerprintSha256.slice(0, 8)}…, valid until ${formatTime(certificate.notAfter)}`
    : "none";
