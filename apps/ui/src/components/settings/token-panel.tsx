import type { TokenJson } from "@concordat/daemon";
import { KeyRound, Plus } from "lucide-preact";
import { useState } from "preact/hooks";
import { usePolled } from "../../daemon/use-polled.js";
import { headingOf } from "../../model/sentence.js";
import { Age } from "../age.js";
import { Badge } from "../badge.js";
import { Button } from "../button.js";
import { Callout } from "../callout.js";
import { DialogButton } from "../dialog-button.js";
import { EmptyState } from "../empty-state.js";
import { PagedTable } from "../paged-table.js";
import { Panel } from "../panel.js";
import { useShell } from "../shell-context.js";
import type { Column } from "../table.js";
import { CreateTokenDialog, RevokeTokenDialog } from "./token-dialogs.js";

/** Renders the tokens that applications use to access the HTTP API. */
export const TokenPanel = () => {
  const { daemon, can } = useShell();
  const [{ answer, failure }, reload] = usePolled(daemon.tokens);
  // The dialog is rendered outside the token's row, because it must still show its result after the row has been
  // removed.
  const [revoked, setRevoked] = useState<TokenJson | undefined>();
  const revoke: Column<TokenJson> = {
    label: "Actions",
    type: "actions",
    cell: (token) =>
      (can.manageMembers || !token.everywhere) && (
        <Button variant="quiet" onClick={() => setRevoked(token)}>
          Revoke…<span class="unseen"> {token.name}</span>
        </Button>
      ),
  };
  return (
    <Panel
      title="API tokens"
      description="Applications send a token to use the HTTP API over the network."
      actions={
        can.manageTokens && (
          <DialogButton variant="primary" icon={Plus} label="Create token…">
            {(close) => <CreateTokenDialog onChange={reload} onClose={close} />}
          </DialogButton>
        )
      }
    >
      {failure !== undefined && <Callout tone="trouble">{failure}</Callout>}
      {answer?.tokens.length === 0 && (
        <EmptyState icon={KeyRound} title="No API tokens">
          Give each application its own token, so that you can revoke one without affecting the others.
        </EmptyState>
      )}
      {answer && answer.tokens.length > 0 && (
        <PagedTable
          label="API tokens"
          columns={can.manageTokens ? [...COLUMNS, revoke] : COLUMNS}
          rows={answer.tokens}
          keyOf={({ name, everywhere }) => `${name} ${everywhere}`}
          pageSize={50}
        />
      )}
      {revoked && <RevokeTokenDialog token={revoked} onChange={reload} onClose={() => setRevoked(undefined)} />}
    </Panel>
  );
};

const NEVER = <span class="soft">Never</span>;

const COLUMNS: readonly Column<TokenJson>[] = [
  { label: "Name", cell: ({ name }) => name },
  { label: "Scope", cell: ({ scope }) => <Badge>{headingOf(scope)}</Badge> },
  { label: "Valid on", cell: ({ everywhere }) => (everywhere ? "All full nodes" : "This node") },
  { label: "Created", cell: ({ createdAt }) => <Age at={createdAt} /> },
  { label: "Last used here", cell: ({ lastUsedAt }) => (lastUsedAt ? <Age at={lastUsedAt} /> : NEVER) },
  { label: "Expires", cell: ({ expiresAt }) => (expiresAt ? <Expiry at={expiresAt} /> : NEVER) },
];

const Expiry = ({ at }: { readonly at: string }) =>
  Date.parse(at) <= useShell().nowMs ? <Badge tone="trouble">Expired</Badge> : <Age at={at} />;
