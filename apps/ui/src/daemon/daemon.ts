import type { Overview, ReloadAnswer } from "@concordat/cli";
import type { InviteAnswer, RefreshLine, RenewalAnswer, RuleAnswer, RuleRequest } from "@concordat/daemon";
import type { RefreshRequest } from "../model/refresh-decision.js";
import { jsonLines } from "./json-lines.js";
import { answer, json, post } from "./request.js";

export type MemberAct = "approve" | "promote" | "remove";

/**
 * The requests that the web UI sends to the node. Each method rejects with a `DaemonProblem`, or with the abort reason
 * of its signal.
 */
export interface Daemon {
  overview(signal: AbortSignal): Promise<Overview>;
  settle(id: string, body: object): Promise<void>;
  reload(options: { readonly dryRun: boolean }): Promise<ReloadAnswer>;
  renewCertificate(): Promise<RenewalAnswer>;
  pause(origin: string): Promise<void>;
  resume(origin: string): Promise<void>;
  invite(): Promise<InviteAnswer>;
  revokeInvitation(id: string): Promise<void>;
  changeMember(act: MemberAct, name: string): Promise<void>;
  renameMember(name: string, origin: string): Promise<void>;
  /** Checks the rules against the existing entries, and applies them unless `isDry` is true. */
  changeRules(request: RuleRequest, isDry: boolean): Promise<RuleAnswer>;
  /** Runs a refresh and calls `onLine` for each line of the response. An aborted refresh changes nothing. */
  refresh(request: RefreshRequest, onLine: (line: RefreshLine) => void, signal: AbortSignal): Promise<void>;
}

export const httpDaemon: Daemon = {
  overview: (signal) => json("api/overview", { signal }),
  settle: async (id, body) => {
    await json(`api/v1/conflicts/${encodeURIComponent(id)}/resolve`, post(body));
  },
  reload: ({ dryRun }) => json(`api/reload?dry-run=${dryRun}`, post()),
  renewCertificate: () => json("api/v1/admin/renew-certificate", post({ now: false })),
  pause: async (origin) => {
    await json("api/v1/admin/pause", post({ origin }));
  },
  resume: async (origin) => {
    await json("api/v1/admin/resume", post({ origin }));
  },
  invite: () => json("api/v1/admin/invitations", post({})),
  revokeInvitation: async (id) => {
    await json(`api/v1/admin/invitations/${encodeURIComponent(id)}`, { method: "DELETE" });
  },
  changeMember: async (act, name) => {
    await json(`api/v1/admin/members/${act}`, post({ name }));
  },
  renameMember: async (name, origin) => {
    await json("api/v1/admin/members/rename", post({ name, origin }));
  },
  changeRules: (request, isDry) => json(`api/v1/admin/rules?dry-run=${isDry}`, post(request)),
  refresh: async (request, onLine, signal) => {
    const { body } = await answer("api/v1/admin/refresh", { ...post(request), signal });
    if (body) for await (const line of jsonLines<RefreshLine>(body)) onLine(line);
  },
};

/** Exchanges the one-time token from the link for a session. Returns whether the token was valid. */
export const exchangeToken = async (token: string): Promise<boolean> => {
  const response = await fetch("session", { method: "POST", body: token });
  return response.ok;
};
